package telephones

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// Config configures a telephone.
type Config struct {
	Profile
	Server   netip.AddrPort // address for the Profile's transport
	TLS      *tls.Config
	Local    netip.Addr // its own address
	User     string
	Password string
	Hear     func(pcm []int16)                 // receives the sound of all calls
	Heard    func(at time.Time, packet []byte) // receives their RTP packets
	Rings    time.Duration                     // time until it answers
	Instead  func() int                        // the only status that a new call gets; nil or 0: it is answered

	admit func(*Call) int // as Instead, for an Exchange
}

// Phone is a telephone. Its methods are safe for concurrent use.
type Phone struct {
	cfg    Config
	wire   wire
	id     string        // Call-ID of its registrations
	Came   chan *Call    // answered incoming calls
	Rang   chan struct{} // receives a value when it rings
	closed chan struct{} // closed by Close

	mu       sync.Mutex
	waiting  map[string]chan *sip.Message // for answers, by branch
	calls    map[string]*Call             // by Call-ID
	login    login
	seq      int
	requests int
	refusals []string
	running  sync.WaitGroup
}

// New opens a telephone. The caller must close it.
func New(c Config) (*Phone, error) {
	w, err := c.open()
	if err != nil {
		return nil, err
	}
	p := &Phone{cfg: c, wire: w, id: token(), Came: make(chan *Call, 16), Rang: make(chan struct{}, 16),
		closed: make(chan struct{}), waiting: make(map[string]chan *sip.Message), calls: make(map[string]*Call)}
	p.running.Go(p.read)
	return p, nil
}

// Close ends the telephone without notice.
func (p *Phone) Close() {
	close(p.closed)
	_ = p.wire.Close()
	p.mu.Lock()
	calls := slices.Collect(maps.Values(p.calls))
	p.mu.Unlock()
	for _, c := range calls {
		c.end()
	}
	p.running.Wait()
}

// Address returns where the telephone takes calls.
func (p *Phone) Address() netip.AddrPort { return p.wire.localAddr() }

// Name returns the make's name.
func (p *Phone) Name() string { return p.cfg.Name }

// Refused returns the requests that the server has refused, and the number of all requests.
func (p *Phone) Refused() (refused []string, requests int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.refusals), p.requests
}

func token() string { return strconv.FormatUint(rand.Uint64(), 16) }

// advertised returns the address that the telephone writes into its messages.
func (p *Phone) advertised(at netip.AddrPort) netip.AddrPort {
	if p.cfg.Inside != "" {
		return netip.AddrPortFrom(netip.MustParseAddr(p.cfg.Inside), at.Port()) // its private address behind a NAT
	}
	return at
}

func (p *Phone) transport() string { return cmp.Or(p.cfg.Transport, "udp") }

func (p *Phone) contact() string {
	uri := fmt.Sprintf("sip:%s@%s", p.cfg.User, p.advertised(p.wire.localAddr()))
	if p.transport() != "udp" {
		uri += ";transport=" + p.transport()
	}
	return "<" + uri + ">"
}

// identity returns a user's address at the server.
func (p *Phone) identity(user string) string { return fmt.Sprintf("sip:%s@%s", user, p.cfg.Server) }

// Register registers the telephone, and sends the subscriptions that its make sends afterwards.
func (p *Phone) Register(ctx context.Context) error {
	expires := cmp.Or(p.cfg.Expires, 3600)
	if p.cfg.Clears { // this make first removes all contacts
		if err := p.register(ctx, 0, "*"); err != nil {
			return err
		}
	}
	contacts := []string{p.contact() + p.cfg.Contact}
	if p.cfg.Replaces { // this make removes its old contact in the same request
		contacts = append(contacts,
			fmt.Sprintf("<sip:%s@%s:5066;ob>;expires=0", p.cfg.User, p.advertised(p.wire.localAddr()).Addr()))
	}
	if err := p.register(ctx, expires, contacts...); err != nil {
		return err
	}
	p.running.Go(func() { p.renew(time.Duration(expires)*time.Second/2, expires, contacts) })
	for _, event := range p.cfg.Events {
		m := p.outOfDialogRequest("SUBSCRIBE", sip.Field{Name: "event", Value: event}, sip.Field{Name: "expires", Value: "3600"})
		if _, _, err := p.sendRequest(ctx, m, &p.seq); err != nil {
			return err
		}
	}
	return nil
}

// renew registers again periodically until the telephone is closed, the first time at once.
func (p *Phone) renew(wait time.Duration, expires int, contacts []string) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
			ctx, cancel := context.WithTimeout(context.Background(), wait)
			// A refusal is recorded, and the next attempt follows anyway.
			_ = p.register(ctx, expires, contacts...)
			cancel()
			timer.Reset(wait)
		case <-p.closed:
			return
		}
	}
}

func (p *Phone) register(ctx context.Context, expires int, contacts ...string) error {
	self := "<" + p.identity(p.cfg.User) + ">"
	m := &sip.Message{Method: "REGISTER", URI: "sip:" + p.cfg.Server.String(), Header: []sip.Field{
		{Name: "from", Value: self + ";tag=" + token()}, {Name: "to", Value: self}, {Name: "call-id", Value: p.id},
	}}
	for _, c := range contacts {
		m.Add("contact", c)
	}
	m.Add("expires", strconv.Itoa(expires))
	_, res, err := p.sendRequest(ctx, m, &p.seq)
	if err == nil && res.Status != 200 {
		err = fmt.Errorf("REGISTER: %d %s", res.Status, res.Reason)
	}
	return err
}

// Text writes to a number (RFC 3428), and returns the answer's status.
func (p *Phone) Text(ctx context.Context, number, text string) (status int, err error) {
	m := p.outOfDialogRequest("MESSAGE", sip.Field{Name: "content-type", Value: "text/plain"})
	m.URI, m.Body = p.identity(number), text
	_, res, err := p.sendRequest(ctx, m, new(int))
	if err != nil {
		return 0, err
	}
	return res.Status, nil
}

// outOfDialogRequest returns a request to its own account, outside of calls.
func (p *Phone) outOfDialogRequest(method string, more ...sip.Field) *sip.Message {
	self := "<" + p.identity(p.cfg.User) + ">"
	return &sip.Message{Method: method, URI: p.identity(p.cfg.User), Header: append([]sip.Field{
		{Name: "from", Value: self + ";tag=" + token()}, {Name: "to", Value: self}, {Name: "call-id", Value: token()}, {Name: "contact", Value: p.contact()},
	}, more...)}
}

// Habits returns the make's habits.
func (p *Phone) Habits() Habits { return p.cfg.Habits }
