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

// Call is an established call.
type Call struct {
	p             *Phone
	id            string
	invited       *sip.Message
	local, remote string // as in From and To of this telephone's requests
	target        string
	hop           netip.AddrPort // where requests go since the other end has moved
	over          chan struct{}  // closed when the call has ended
	once          sync.Once
	transferred   chan string // result of a transfer, such as "200 OK"
	acked         chan struct{}
	took          sync.Once         // for closing acked
	rang          chan *sip.Message // the provisional answer that reports ringing

	mu      sync.Mutex
	seq     int
	version int
	rtp     *net.UDPConn
	speech  media
	answer  *sip.Message // this telephone's answer to an INVITE, until it is acknowledged
}

// newCall adds a call. Invited is the incoming INVITE, or nil for an outgoing call.
func (p *Phone) newCall(id string, invited *sip.Message) (*Call, error) {
	c := &Call{p: p, id: id, invited: invited, over: make(chan struct{}), transferred: make(chan string, 16), acked: make(chan struct{}), rang: make(chan *sip.Message, 1)}
	p.mu.Lock()
	defer p.mu.Unlock()
	select {
	case <-p.over: // Close would wait for ever for a call that it hasn't ended
		return nil, net.ErrClosed
	default:
	}
	if err := c.relocate(); err != nil {
		return nil, err
	}
	p.calls[id] = c
	return c, nil
}

// relocate opens a new socket for speech and closes the old one.
func (c *Call) relocate() error {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: c.p.c.Local.AsSlice()})
	if err != nil {
		return fmt.Errorf("telephones: speech: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rtp != nil {
		_ = c.rtp.Close()
	}
	c.rtp = conn
	c.p.done.Go(func() { c.hear(conn) })
	return nil
}

// end ends the call and removes it from the telephone.
func (c *Call) end() {
	c.once.Do(func() {
		close(c.over)
		c.mu.Lock()
		_ = c.rtp.Close()
		c.mu.Unlock()
		c.p.mu.Lock()
		delete(c.p.calls, c.id)
		c.p.mu.Unlock()
	})
}

func (c *Call) ended() bool {
	select {
	case <-c.over:
		return true
	default:
		return false
	}
}

// describe returns the next session description.
func (c *Call) describe(list []format, way string, answers bool) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
	at := c.p.shown(c.rtp.LocalAddr().(*net.UDPAddr).AddrPort())
	if way == "" { // the old way to hold a call
		at, way = netip.AddrPortFrom(netip.IPv4Unspecified(), at.Port()), "sendrecv"
	}
	c.speech.ours = list
	return c.p.c.describe(at, c.version, list, way, answers)
}

// take applies the server's session description.
func (c *Call) take(text string) error {
	to, list, err := read(text)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.speech.agree(to, list, c.p.c.Several)
}

// Dial calls a number, and returns the call once it is answered.
func (p *Phone) Dial(ctx context.Context, number string) (*Call, error) {
	return p.dial(ctx, number, "")
}

// dial calls a number with a session description of any content. An empty one means the telephone's own.
func (p *Phone) dial(ctx context.Context, number, description string) (*Call, error) {
	c, err := p.newCall(token(), nil)
	if err != nil {
		return nil, err
	}
	c.local, c.remote, c.target = "<"+p.identity(p.c.User)+">;tag="+token(), "<"+p.identity(number)+">", p.identity(number)
	m := c.request("INVITE")
	m.Header = append(m.Header, p.c.Invite...)
	if p.c.Reliable {
		m.Add("require", "100rel")
	}
	if !p.c.NoOffer {
		p.enclose(m, cmp.Or(description, c.describe(p.c.offers(), "sendrecv", false)))
	}
	if err := c.invite(ctx, m, !p.c.NoOffer); err != nil {
		c.end()
		return nil, fmt.Errorf("calls %s: %w", number, err)
	}
	if p.c.Settles {
		if err := c.change(ctx, "sendrecv", c.chosen()); err != nil {
			return c, err
		}
	}
	if p.c.Asks != nil {
		m := c.request(p.c.Asks.Method)
		m.Header, m.Body = append(m.Header, p.c.Asks.Header...), p.c.Asks.Body
		_, _, err = p.ask(ctx, m, &c.seq)
	}
	return c, err
}

// invite sends an INVITE and acknowledges the answer. If the INVITE has no description, the ACK has one.
func (c *Call) invite(ctx context.Context, m *sip.Message, offers bool) error {
	sent, res, err := c.p.ask(ctx, m, &c.seq)
	switch {
	case err != nil:
		return err
	case res.Status != 200:
		return fmt.Errorf("%d %s", res.Status, res.Reason)
	}
	c.mu.Lock()
	c.remote, c.target, c.hop = res.Get("to"), sip.Angled(res.Get("contact")), netip.AddrPort{}
	c.mu.Unlock()
	ack := follow(sent, res, "ACK", c.p.via())
	if !offers {
		_, theirs, err := read(res.Body)
		if err != nil {
			return err
		}
		ack.Body = c.describe(c.p.c.takes(theirs), "sendrecv", true)
		ack.Add("content-type", "application/sdp")
	}
	if err := c.take(res.Body); err != nil {
		return err
	}
	return errors.Join(c.p.write(ack), c.murmur(ctx))
}

// request returns a new request within the call.
func (c *Call) request(method string) *sip.Message {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := &sip.Message{Method: method, URI: c.target, Peer: c.hop, Header: []sip.Field{{Name: "from", Value: c.local}, {Name: "to", Value: c.remote}, {Name: "call-id", Value: c.id}}}
	if method != "BYE" {
		m.Add("contact", c.p.contact())
	}
	return m
}

// enclose adds a session description to a message. Some makes send it as one part of several.
func (p *Phone) enclose(m *sip.Message, description string) {
	if !p.c.Parts {
		m.Header, m.Body = append(m.Header, sip.Field{Name: "content-type", Value: "application/sdp"}), description
		return
	}
	m.Add("content-type", `multipart/mixed;boundary="part"`)
	m.Body = "--part\r\nContent-Type: application/pidf+xml\r\nContent-ID: <where@telephone>\r\n\r\n<presence xmlns=\"urn:ietf:params:xml:ns:pidf\"/>\r\n" +
		"--part\r\nContent-Type: application/sdp\r\n\r\n" + description + "\r\n--part--\r\n"
}

// change sends a new session description.
func (c *Call) change(ctx context.Context, way string, list []format) error {
	m := c.request("INVITE")
	c.p.enclose(m, c.describe(list, way, false))
	return c.invite(ctx, m, true)
}

// Hold puts the other end on hold.
func (c *Call) Hold(ctx context.Context) error {
	return c.change(ctx, map[Hold]string{SendOnly: "sendonly", Inactive: "inactive"}[c.p.c.Hold], c.chosen())
}

// Resume ends the hold.
func (c *Call) Resume(ctx context.Context) error {
	if c.p.c.Relocate {
		if err := c.relocate(); err != nil {
			return err
		}
	}
	if c.p.c.BareResume {
		return c.invite(ctx, c.request("INVITE"), false)
	}
	return c.change(ctx, "sendrecv", c.chosen())
}

// Hang hangs up.
func (c *Call) Hang(ctx context.Context) error {
	defer c.end()
	if c.ended() {
		return nil
	}
	_, _, err := c.p.ask(ctx, c.request("BYE"), &c.seq)
	return err
}
