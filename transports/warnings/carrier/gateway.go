package carrier

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// Deps are what a Gateway needs.
type Deps struct {
	// Reply takes a text that somebody has sent. After an error the operator is asked to send it again.
	// id is the operator's ID of the text, or empty.
	Reply func(ctx context.Context, from, text, id string) error
	// Share passes reports to the TakeShared of this account at the other nodes. It may be nil.
	Share func([]Report)
	Log   *slog.Logger
}

// Gateway is a notify.Texter, a transports.Gateway and a transports.Tester.
type Gateway struct {
	cfg      Settings
	deps     Deps
	protocol protocol
	dial     func(ctx context.Context, network, address string) (net.Conn, error)

	health   *httpgate.Health        // of the connection
	session  atomic.Pointer[session] // nil: not logged in
	refusals refusals

	rate      *rate.Limiter
	window    chan struct{} // semaphore
	reference atomic.Uint32 // of the last text
	reports   *reports
	inbox     chan delivery
	long      map[longKey]*longReply // only takeReplies uses it
}

// New reads the gateway's password and certificates. Run connects.
func New(s Settings, d Deps) (*Gateway, error) {
	s = s.withDefaults()
	password, err := transports.PasswordIn(s.PasswordFile)
	if err != nil {
		return nil, fmt.Errorf("password_file: %w", err)
	}
	if !fits(password, maxPassword) {
		return nil, fmt.Errorf("password_file: a password has up to %d ASCII characters", maxPassword)
	}
	dialer := &net.Dialer{Timeout: answerTimeout}
	g := &Gateway{
		cfg: s, deps: d, protocol: s.protocol(password), dial: dialer.DialContext,
		health: httpgate.NewHealth(s.Name, "sms_gateway", s.Address, d.Log),
		rate:   rate.NewLimiter(rate.Limit(s.Rate), 1), window: make(chan struct{}, s.Window),
		reports: newReports(), inbox: make(chan delivery, maxWaitingReplies), long: make(map[longKey]*longReply),
	}
	g.reference.Store(uint32(time.Now().UnixMilli())) // a mobile may still hold parts from before a restart
	if s.TLS {
		config := &tls.Config{MinVersion: tls.VersionTLS12}
		if s.CAFile != "" {
			if config.RootCAs, err = httpgate.ReadRoots(s.CAFile); err != nil {
				return nil, err
			}
		}
		g.dial = (&tls.Dialer{NetDialer: dialer, Config: config}).DialContext
	}
	return g, nil
}

// Succeed makes a new gateway take the delivery reports for the texts of the one that it replaces. The IDs of
// another operator would mean other texts.
func (g *Gateway) Succeed(old *Gateway) {
	if g.cfg.Account == old.cfg.Account {
		g.reports = old.reports
	}
}

// Name implements transports.Gateway and notify.Texter.
func (g *Gateway) Name() string { return g.cfg.Name }

// State implements transports.Gateway.
func (g *Gateway) State() transports.GatewayState {
	s := g.health.State()
	s.Device = protocolNames[g.cfg.Protocol]
	if n := g.reports.withoutText(); n > 0 {
		s.Facts = append(s.Facts, transports.Fact{Name: "reports_without_text", Value: strconv.Itoa(n)})
	}
	if s.Up {
		g.refusals.show(&s)
	}
	return s
}

// Answered reports whether the operator has accepted the log-in.
func (g *Gateway) Answered() bool { return g.session.Load() != nil }

// Test implements transports.Tester. It sends no text: a checkup does that.
func (g *Gateway) Test(ctx context.Context, _ transports.Trial, _ func(string)) ([]transports.Finding, error) {
	s := g.session.Load()
	if s == nil {
		return []transports.Finding{{Name: "log-in", Value: fusion.DetailOf(g.notLoggedIn()),
			Advice: "check address, protocol, account and password, and that the operator admits this machine"}}, nil
	}
	login := transports.Finding{Name: "log-in", Value: "accepted, " + protocolNames[g.cfg.Protocol], Good: true}
	began := time.Now()
	_, err := s.ask(ctx, g.protocol.Heartbeat())
	beat := transports.Finding{Name: "heartbeat",
		Value: fmt.Sprint(time.Since(began).Milliseconds(), " ms"), Good: true}
	if err != nil {
		beat.Value, beat.Good = err.Error(), false
	}
	texts := transports.Finding{Name: "texts", Value: "not tried here", Good: true,
		Advice: "guantong checkup sends one"}
	if state := g.State(); !state.Up {
		texts.Value, texts.Good = state.Why, false
	}
	return []transports.Finding{login, beat, texts}, nil
}
