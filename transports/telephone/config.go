package telephone

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net/netip"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Config says where the gateway listens and what it allows. Zero fields get the default given below.
type Config struct {
	UDP, TCP, TLS string      // listen addresses ("[::]:5060"); empty: not served
	TLSConfig     *tls.Config // the server's certificate; needed for TLS
	Realm         string      // digest realm; default "guantong"
	// Algorithms to ask for, in order: "MD5", "SHA-256"; default only MD5, see Account.
	Digest      []string
	Advertise   netip.Addr      // the address in Contact and SDP; default: our address on the way to the peer
	RTPLow      uint16          // lowest RTP port, even; default 30000
	RTPHigh     uint16          // highest RTP port; default 30999
	OpusBitrate int             // bit/s sent to telephones with Opus; default 24000
	Codecs      []codec.ID      // accepted codecs, in our order of preference; default Opus, G722, PCMA, PCMU
	Site        fusion.Site     // completes local numbers; default 1
	Trunks      []Trunk         // other SIP servers
	Limits      Limits          // what strangers and telephones may use
	Timers      Timers          // how long things may take
	DutyUnits   []fusion.Number // the duty telephones, for which Limits keeps connections and calls free
}

// Trunk is another SIP server: an exchange, a trunked-radio switch or a push-to-talk server.
type Trunk struct {
	Name      string            `yaml:"name"`
	Hosts     []string          `yaml:"hosts"`     // host:port in order of preference; names are resolved
	Transport string            `yaml:"transport"` // "udp", "tcp" or "tls"; default "udp"
	Peers     []netip.Prefix    `yaml:"-"`         // where its calls may come from, besides the addresses of Hosts
	Register  bool              `yaml:"register"`  // register with it and keep the registration refreshed
	User      string            `yaml:"user"`      // user name for From, Contact and digest
	Password  string            `yaml:"-"`
	Domain    string            `yaml:"domain"`    // host part of From and To; default: the host
	Expires   time.Duration     `yaml:"-"`         // requested lifetime of the registration; default 10 min
	Codecs    []codec.ID        `yaml:"-"`         // default: Config.Codecs
	Headers   map[string]string `yaml:"headers"`   // added to each INVITE, if the far end needs special headers
	MaxCalls  int               `yaml:"max_calls"` // calls at the same time; default 30

	// Conference marks a conference system. It would answer 119 too, so only calls that name it go there.
	Conference bool `yaml:"conference"`
}

// Limits bound what others can use of this server.
type Limits struct {
	StrangerRate    float64 // datagrams or messages per second from one unknown address; default 20
	StrangerBurst   int     // default 100
	StrangersRate   float64 // from all unknown addresses together; default 400
	StrangersBurst  int     // default 400
	PhoneRate       float64 // messages per second from one registered telephone or trunk; default 50
	PhoneBurst      int     // default 200
	Sources         int     // source addresses to remember; default 65536
	Conns           int     // TCP and TLS connections in all; default 1024
	ConnsPerAddr    int     // connections from one unknown address; default 16
	DutyConns       int     // connections kept free for the addresses of duty telephones; default 16
	MessageBytes    int     // longest SIP message; default 16384
	Calls           int     // calls in all; default 400
	DutyCalls       int     // calls kept free for duty telephones and emergencies; default 4
	CallsPerAccount int     // calls of one extension; default 4
	Contacts        int     // registered contacts of one extension; default 5
	Registrations   int     // extensions registered at the same time; default 10000
	// Failed log-ins of one user from one address before it is blocked for a while; default 5.
	AuthFailures int
}

// Timers bound how long things may take.
type Timers struct {
	NonceLife  time.Duration // how long a nonce is valid; default 5 min
	MinExpires time.Duration // shortest registration; default 60 s
	MaxExpires time.Duration // longest registration; default 1 h
	// How long a call may ring; default 3 min. The switchboard answers waiting callers before that
	// (switchboard.Config.Greet).
	Setup time.Duration
	// Without RTP, RTCP and SIP for this long, the peer is asked by OPTIONS; default 30 s.
	PeerSilence time.Duration
	// How long to wait for its answer; two missed answers end the call; default 10 s.
	PingTimeout    time.Duration
	SessionExpires time.Duration // session timer (RFC 4028); default 30 min
	MinSE          time.Duration // shortest session timer (RFC 4028); default 90 s
	KeepAlive      time.Duration // how often RTP is sent during silence (RFC 6263); default 15 s
	StrangerConn   time.Duration // how long a connection may stay without a log-in; default 30 s
	TrunkCheck     time.Duration // how often to check whether a trunk's far end answers; default 1 min
}

// Account is an extension as the gateway knows it.
type Account = identity.Telephone

// Accounts finds extensions. It is called for each request, so it must be quick.
type Accounts interface {
	ByUser(user string) (Account, bool)
	ByUnit(unit fusion.Number) (Account, bool)
}

// Events tells the switchboard what telephones do.
type Events interface {
	switchboard.LineEvents
	// Join says that a telephone asks to connect the far ends of two of its calls.
	Join(line, with switchboard.Line)
	// TakeOver says that a new line replaces an old one of the same telephone or trunk.
	TakeOver(line, old switchboard.Line)
}

// Deps are what the gateway needs.
type Deps struct {
	Accounts Accounts
	Incoming switchboard.Incoming
	Events   Events
	Log      *slog.Logger
	Now      func() time.Time // default time.Now
	// Resolves the hosts of trunks; nil: they must be addresses.
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)

	// Video gets the far ends' pictures, and has the sources to send them. Without it calls have sound alone.
	// VideoChanged is Switchboard.VideoChanged.
	Video        *video.Switch
	VideoChanged func(switchboard.Line)
	// SetAway is Switchboard.SetAway. It may be nil.
	SetAway func(switchboard.Line, switchboard.Away)

	// Emergency reports whether dialled text leads to an emergency number. Such calls may use the capacity
	// that is kept free. It may be nil.
	Emergency func(dialled string) bool

	// Say is Inbox.Say of an extension. Help gets what comes from a trunk or a refused telephone: help.Gate.Hear. Both
	// may be nil.
	Say  func(context.Context, fusion.Number, inbox.Incoming) (inbox.Outcome, error)
	Help func(help.Call) bool

	// Colleagues reports whether an extension may see another one's calls, and pick up what rings there. Nil
	// allows nobody.
	Colleagues func(extension, at fusion.Number) bool

	// Refused is called when a telephone couldn't register. It must not block, and may be nil.
	Refused func(Refusal)

	// Told is called with all contacts of an extension at this node whenever they change. The calls come in
	// order. It must not block or call the gateway. Elsewhere returns the extension's contacts at other
	// nodes. Both may be nil.
	Told      func(unit fusion.Number, contacts []Contact)
	Elsewhere func(unit fusion.Number) []Contact
}

// Contact is a registered telephone, as a site's nodes tell one another.
type Contact struct {
	Key       string         `json:"key"`       // identifies the telephone, wherever it registers
	URI       string         `json:"uri"`       // as the telephone gave it
	Transport string         `json:"transport"` // UDP, TCP, TLS
	Flow      netip.AddrPort `json:"flow"`      // where it registered from
	Expires   time.Time      `json:"expires"`
	// Login changes with the password that the telephone registered with. Earlier releases leave it empty.
	Login string `json:"login,omitempty"`
}

// withDefaults fills in the defaults and checks the configuration.
func (c Config) withDefaults() (Config, error) {
	c.Realm = cmp.Or(c.Realm, "guantong")
	c.RTPLow = cmp.Or(c.RTPLow, 30000)
	c.RTPHigh = cmp.Or(c.RTPHigh, 30999)
	c.OpusBitrate = cmp.Or(c.OpusBitrate, 24000)
	c.Site = cmp.Or(c.Site, 1)
	if len(c.Digest) == 0 {
		c.Digest = []string{"MD5"}
	}
	if len(c.Codecs) == 0 {
		c.Codecs = []codec.ID{codec.Opus, codec.G722, codec.PCMA, codec.PCMU}
	}
	c.Limits.defaults()
	c.Timers.defaults()
	if c.TLS != "" && c.TLSConfig == nil {
		return c, fmt.Errorf("telephone: TLS needs a certificate")
	}
	if c.RTPLow%2 != 0 || c.RTPHigh <= c.RTPLow {
		return c, fmt.Errorf("telephone: RTP ports %d-%d: from an even port to a higher one", c.RTPLow, c.RTPHigh)
	}
	for i := range c.Trunks {
		if err := c.Trunks[i].defaults(c.Codecs); err != nil {
			return c, err
		}
	}
	return c, nil
}

func (t *Trunk) defaults(codecs []codec.ID) error {
	if t.Name == "" || len(t.Hosts) == 0 {
		return fmt.Errorf("telephone: a trunk needs a name and a host")
	}
	t.Transport = cmp.Or(t.Transport, "udp")
	t.Expires = cmp.Or(t.Expires, 10*time.Minute)
	t.MaxCalls = cmp.Or(t.MaxCalls, 30)
	if len(t.Codecs) == 0 {
		t.Codecs = codecs
	}
	switch t.Transport {
	case "udp", "tcp", "tls":
		return nil
	}
	return fmt.Errorf("telephone: trunk %s: transport %q: one of udp, tcp, tls", t.Name, t.Transport)
}

func (l *Limits) defaults() {
	l.StrangerRate = cmp.Or(l.StrangerRate, 20)
	l.StrangerBurst = cmp.Or(l.StrangerBurst, 100)
	l.StrangersRate = cmp.Or(l.StrangersRate, 400)
	l.StrangersBurst = cmp.Or(l.StrangersBurst, 400)
	l.PhoneRate = cmp.Or(l.PhoneRate, 50)
	l.PhoneBurst = cmp.Or(l.PhoneBurst, 200)
	l.Sources = cmp.Or(l.Sources, 65536)
	l.Conns = cmp.Or(l.Conns, 1024)
	l.ConnsPerAddr = cmp.Or(l.ConnsPerAddr, 16)
	l.DutyConns = cmp.Or(l.DutyConns, 16)
	l.MessageBytes = cmp.Or(l.MessageBytes, 16384)
	l.Calls = cmp.Or(l.Calls, 400)
	l.DutyCalls = cmp.Or(l.DutyCalls, 4)
	l.CallsPerAccount = cmp.Or(l.CallsPerAccount, 4)
	l.Contacts = cmp.Or(l.Contacts, 5)
	l.Registrations = cmp.Or(l.Registrations, 10000)
	l.AuthFailures = cmp.Or(l.AuthFailures, 5)
}

func (t *Timers) defaults() {
	t.NonceLife = cmp.Or(t.NonceLife, 5*time.Minute)
	t.MinExpires = cmp.Or(t.MinExpires, time.Minute)
	t.MaxExpires = cmp.Or(t.MaxExpires, time.Hour)
	t.Setup = cmp.Or(t.Setup, 3*time.Minute)
	t.PeerSilence = cmp.Or(t.PeerSilence, 30*time.Second)
	t.PingTimeout = cmp.Or(t.PingTimeout, 10*time.Second)
	t.SessionExpires = cmp.Or(t.SessionExpires, 30*time.Minute)
	t.MinSE = cmp.Or(t.MinSE, 90*time.Second)
	t.KeepAlive = cmp.Or(t.KeepAlive, 15*time.Second)
	t.StrangerConn = cmp.Or(t.StrangerConn, 30*time.Second)
	t.TrunkCheck = cmp.Or(t.TrunkCheck, time.Minute)
}
