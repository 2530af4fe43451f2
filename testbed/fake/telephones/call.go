package telephones

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"

	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// Call is one call of a simulated telephone. phone.cfg holds the quirks of the make (brand) that it imitates.
type Call struct {
	phone          *Phone
	id             string
	incomingInvite *sip.Message   // the incoming INVITE; nil for an outgoing call
	local, remote  string         // as in From and To of this telephone's requests
	target         string         // Request-URI of those requests
	hop            netip.AddrPort // where requests go if the other end has moved; otherwise zero
	done           chan struct{}  // closed when the call has ended
	endOnce        sync.Once
	transferred    chan string // result of a transfer, such as "200 OK"
	acked          chan struct{}
	ackOnce        sync.Once
	rang           chan *sip.Message // the provisional answer that reports ringing

	mu         sync.Mutex
	seq        int // the last CSeq number
	sdpVersion int
	rtp        *net.UDPConn
	speech     media
	answer     *sip.Message // this telephone's answer to an INVITE, until it is acknowledged
}

// newCall adds a call. incomingInvite is nil for an outgoing call.
func (p *Phone) newCall(id string, incomingInvite *sip.Message) (*Call, error) {
	c := &Call{phone: p, id: id, incomingInvite: incomingInvite, done: make(chan struct{}), transferred: make(chan string, 16),
		acked: make(chan struct{}), rang: make(chan *sip.Message, 1)}
	p.mu.Lock()
	defer p.mu.Unlock()
	select {
	case <-p.closed: // Close would wait for ever for a call that it hasn't ended
		return nil, net.ErrClosed
	default:
	}
	if err := c.openRTPSocket(); err != nil {
		return nil, err
	}
	p.calls[id] = c
	return c, nil
}

// openRTPSocket opens a new socket for speech and closes the old one.
func (c *Call) openRTPSocket() error {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: c.phone.cfg.Local.AsSlice()})
	if err != nil {
		return fmt.Errorf("telephones: speech: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rtp != nil {
		_ = c.rtp.Close()
	}
	c.rtp = conn
	c.phone.running.Go(func() { c.receiveRTP(conn) })
	return nil
}

// end ends the call and removes it from the telephone.
func (c *Call) end() {
	c.endOnce.Do(func() {
		close(c.done)
		c.mu.Lock()
		_ = c.rtp.Close()
		c.mu.Unlock()
		c.phone.mu.Lock()
		delete(c.phone.calls, c.id)
		c.phone.mu.Unlock()
	})
}

func (c *Call) ended() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

// describe returns the next session description, and notes its formats as ours.
func (c *Call) describe(formats []format, direction string, isAnswer bool) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sdpVersion++
	at := c.phone.advertised(c.rtp.LocalAddr().(*net.UDPAddr).AddrPort())
	if direction == "" { // the old form of hold, by the address 0.0.0.0
		at, direction = netip.AddrPortFrom(netip.IPv4Unspecified(), at.Port()), "sendrecv"
	}
	c.speech.ours = formats
	return c.phone.cfg.describe(at, c.sdpVersion, formats, direction, isAnswer)
}

// applySDP applies the server's session description.
func (c *Call) applySDP(text string) error {
	to, formats, err := parseSDP(text)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.speech.negotiate(to, formats, c.phone.cfg.Several)
}

// Dial calls a number, and returns the call once it is answered.
func (p *Phone) Dial(ctx context.Context, number string) (*Call, error) {
	return p.dial(ctx, number, "")
}

// dial calls a number and offers the given SDP. If description is empty, it makes the telephone's usual
// offer.
func (p *Phone) dial(ctx context.Context, number, description string) (*Call, error) {
	c, err := p.newCall(token(), nil)
	if err != nil {
		return nil, err
	}
	c.local = "<" + p.identity(p.cfg.User) + ">;tag=" + token()
	c.remote = "<" + p.identity(number) + ">"
	c.target = p.identity(number)
	m := c.request("INVITE")
	m.Header = append(m.Header, p.cfg.Invite...)
	if p.cfg.Reliable {
		m.Add("require", "100rel")
	}
	if !p.cfg.NoOffer {
		p.attachSDP(m, cmp.Or(description, c.describe(p.cfg.offers(), "sendrecv", false)))
	}
	if err := c.invite(ctx, m, !p.cfg.NoOffer); err != nil {
		c.end()
		return nil, fmt.Errorf("calls %s: %w", number, err)
	}
	if p.cfg.Settles { // this make at once narrows the call to the chosen codec
		if err := c.reinvite(ctx, "sendrecv", c.chosen()); err != nil {
			return c, err
		}
	}
	if p.cfg.Asks != nil { // this make sends a request as soon as its call is answered
		m := c.request(p.cfg.Asks.Method)
		m.Header, m.Body = append(m.Header, p.cfg.Asks.Header...), p.cfg.Asks.Body
		_, _, err = p.sendRequest(ctx, m, &c.seq)
	}
	return c, err
}

// invite sends an INVITE and acknowledges the answer. If the INVITE has no description, the ACK has one.
func (c *Call) invite(ctx context.Context, m *sip.Message, hasOffer bool) error {
	sent, res, err := c.phone.sendRequest(ctx, m, &c.seq)
	switch {
	case err != nil:
		return err
	case res.Status != 200:
		return fmt.Errorf("%d %s", res.Status, res.Reason)
	}
	c.mu.Lock()
	c.remote = res.Get("to")
	c.target = sip.Angled(res.Get("contact")) // the URI between < and >
	c.hop = netip.AddrPort{}
	c.mu.Unlock()
	ack := relatedRequest(sent, res, "ACK", c.phone.via())
	if !hasOffer {
		_, theirs, err := parseSDP(res.Body)
		if err != nil {
			return err
		}
		ack.Body = c.describe(c.phone.cfg.answerFormats(theirs), "sendrecv", true)
		ack.Add("content-type", "application/sdp")
	}
	if err := c.applySDP(res.Body); err != nil {
		return err
	}
	return errors.Join(c.phone.write(ack), c.sendSilence(ctx)) // a NAT admits speech only after we sent some
}

// request returns a new request within the call.
func (c *Call) request(method string) *sip.Message {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := &sip.Message{Method: method, URI: c.target, Peer: c.hop, Header: []sip.Field{{Name: "from", Value: c.local}, {Name: "to", Value: c.remote}, {Name: "call-id", Value: c.id}}}
	if method != "BYE" {
		m.Add("contact", c.phone.contact())
	}
	return m
}

// attachSDP adds a session description to a message. Some makes send it as one part of several.
func (p *Phone) attachSDP(m *sip.Message, description string) {
	if !p.cfg.Parts {
		m.Header, m.Body = append(m.Header, sip.Field{Name: "content-type", Value: "application/sdp"}), description
		return
	}
	m.Add("content-type", `multipart/mixed;boundary="part"`)
	m.Body = "--part\r\nContent-Type: application/pidf+xml\r\nContent-ID: <where@telephone>\r\n\r\n<presence xmlns=\"urn:ietf:params:xml:ns:pidf\"/>\r\n" +
		"--part\r\nContent-Type: application/sdp\r\n\r\n" + description + "\r\n--part--\r\n"
}

// reinvite sends a new session description.
func (c *Call) reinvite(ctx context.Context, direction string, formats []format) error {
	m := c.request("INVITE")
	c.phone.attachSDP(m, c.describe(formats, direction, false))
	return c.invite(ctx, m, true)
}

// Hold puts the other end on hold. A make that holds by the address 0.0.0.0 gets the empty direction.
func (c *Call) Hold(ctx context.Context) error {
	direction := map[Hold]string{SendOnly: "sendonly", Inactive: "inactive"}[c.phone.cfg.Hold]
	return c.reinvite(ctx, direction, c.chosen())
}

// Resume ends the hold.
func (c *Call) Resume(ctx context.Context) error {
	if c.phone.cfg.Relocate { // this make resumes on a new RTP port
		if err := c.openRTPSocket(); err != nil {
			return err
		}
	}
	if c.phone.cfg.BareResume { // this make's INVITE has no offer here
		return c.invite(ctx, c.request("INVITE"), false)
	}
	return c.reinvite(ctx, "sendrecv", c.chosen())
}

// Hang hangs up.
func (c *Call) Hang(ctx context.Context) error {
	defer c.end()
	if c.ended() {
		return nil
	}
	_, _, err := c.phone.sendRequest(ctx, c.request("BYE"), &c.seq)
	return err
}
