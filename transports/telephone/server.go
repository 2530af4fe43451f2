package telephone

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo"
	"github.com/emiago/sipgo/sip"
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// Server is the telephone gateway. It implements switchboard.Dialler.
type Server struct {
	cfg       Config
	deps      Deps
	now       func() time.Time
	counters  Counters
	guard     *sipstack.Guard // rate limits by source
	nonces    *sipstack.Nonces
	failures  *quota.Lockouts[failKey]           // failed log-ins
	loggedIn  *lru.Cache[failKey, fusion.Number] // the units that have logged in, by address and user
	registrar *registrar
	conns     *sipstack.Connections
	calls     *calls
	standing  StandingCalls
	lamps     lamps // subscriptions of busy lamps
	ports     *ports
	outlet    *outlet
	library   *library // encoded tones and prompts
	parser    *sip.Parser
	trunks    trunkList
	ua        *sipgo.UserAgent
	client    *sipgo.Client

	videoCalls atomic.Int32 // calls that have ports for video

	udp         *net.UDPConn
	tcp, tls    net.Listener
	opened      map[string]*sipstack.Opened // connections that we open to trunks, by network
	reads       sync.WaitGroup              // goroutines that read the sockets
	handlers    jobs.Group                  // one job for each incoming request
	background  jobs.Group                  // work for calls and trunks
	stackClosed atomic.Bool                 // a closed stack would open a new socket for each request
}

var _ switchboard.Dialler = (*Server)(nil)

// New binds the listeners, so that it can report an address in use. Run serves them.
func New(cfg Config, deps Deps) (*Server, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if deps.Accounts == nil || deps.Incoming == nil || deps.Events == nil {
		return nil, errors.New("telephone: accounts, incoming and events are needed")
	}
	if deps.Now == nil {
		deps.Now = time.Now
	}
	deps.Log = cmp.Or(deps.Log, slog.New(slog.DiscardHandler))
	s := &Server{
		cfg: cfg, deps: deps, now: deps.Now,
		failures: quota.NewLockouts[failKey](cfg.Limits.Sources, lockoutLife),
		lamps:    lamps{all: make(map[string]*lamp)},
		calls:    newCalls(), ports: newPorts(cfg.RTPLow, cfg.RTPHigh), outlet: newOutlet(deps.Now), library: newLibrary(),
		parser: sipstack.Parser(), opened: map[string]*sipstack.Opened{"tcp": sipstack.NewOpened(), "tls": sipstack.NewOpened()},
	}
	if s.loggedIn, err = lru.New[failKey, fusion.Number](cfg.Limits.Sources); err != nil {
		return nil, fmt.Errorf("telephone: sources: %w", err)
	}
	s.ports.host = sipstack.BoundHost(cfg.Advertise, cfg.UDP, cfg.TCP, cfg.TLS)
	s.standing.server = s
	s.parser.MaxMessageLength = cfg.Limits.MessageBytes
	s.guard = sipstack.NewGuard(cfg.Limits.guardLimits(), s.now)
	s.registrar = newRegistrar(s.guard, cfg.DutyUnits)
	s.registrar.onChange = deps.Told
	s.conns = s.connections()
	s.nonces = sipstack.NewNonces(cfg.Timers.NonceLife, cfg.Limits.Sources)
	for _, t := range cfg.Trunks {
		s.trunks.present = append(s.trunks.present, newTrunk(s, t))
	}
	s.trunks.changed = make(chan struct{}, 1)
	if err := s.stack(); err != nil {
		return nil, err
	}
	return s, s.listen()
}

// stack makes the SIP stack with our handlers.
func (s *Server) stack() (err error) {
	if s.ua, s.client, err = sipstack.Stack(s.parser, s.trunkTLS(), &s.counters.Malformed, &s.handlers, s.handle); err != nil {
		return fmt.Errorf("telephone: %w", err)
	}
	return nil
}

// handle takes every request, also from strangers. Receive makes sure that the required headers exist, since
// no handler checks that.
func (s *Server) handle(req *sip.Request, tx sip.ServerTransaction) {
	tx, ok := sipstack.Receive(req, tx, &s.counters.Malformed)
	if !ok {
		return
	}
	switch req.Method {
	case sip.REGISTER:
		s.onRegister(req, tx)
	case sip.INVITE:
		s.onInvite(req, tx)
	case sip.ACK:
		s.onAck(req, tx)
	case sip.BYE:
		s.onBye(req, tx)
	case sip.CANCEL:
		s.onStrayCancel(req, tx)
	case sip.INFO:
		s.onInfo(req, tx)
	case sip.UPDATE:
		s.onUpdate(req, tx)
	case sip.REFER:
		s.onRefer(req, tx)
	case sip.NOTIFY:
		s.onNotify(req, tx)
	case sip.SUBSCRIBE:
		s.onSubscribe(req, tx)
	case sip.PRACK:
		s.onPrack(req, tx)
	case sip.MESSAGE:
		s.onMessage(req, tx)
	case sip.OPTIONS:
		s.onOptions(req, tx)
	default:
		s.respond(tx, notAllowed(req))
	}
}

// trunkTLS returns the TLS configuration for connections that we open.
func (s *Server) trunkTLS() *tls.Config {
	if s.cfg.TLSConfig == nil {
		return nil
	}
	return &tls.Config{RootCAs: s.cfg.TLSConfig.RootCAs, Certificates: s.cfg.TLSConfig.Certificates,
		GetClientCertificate: s.cfg.TLSConfig.GetClientCertificate, MinVersion: tls.VersionTLS12}
}

func (s *Server) listen() (err error) {
	defer func() {
		if err != nil {
			s.closeListeners()
		}
	}()
	if s.cfg.UDP != "" {
		addr, err := net.ResolveUDPAddr("udp", s.cfg.UDP)
		if err != nil {
			return fmt.Errorf("telephone: listen udp: %w", err)
		}
		if s.udp, err = net.ListenUDP("udp", addr); err != nil {
			return fmt.Errorf("telephone: %w", err)
		}
		sipstack.Attach(s.ua, s.udp)
	}
	if s.cfg.TCP != "" {
		if s.tcp, err = transports.ListenTCP(context.Background(), s.cfg.TCP); err != nil {
			return fmt.Errorf("telephone: %w", err)
		}
	}
	if s.cfg.TLS != "" {
		if s.tls, err = transports.ListenTCP(context.Background(), s.cfg.TLS); err != nil {
			return fmt.Errorf("telephone: %w", err)
		}
	}
	return nil
}

func (s *Server) closeListeners() {
	if s.udp != nil {
		_ = s.udp.Close()
	}
	for _, l := range []net.Listener{s.tcp, s.tls} {
		if l != nil {
			_ = l.Close()
		}
	}
}

// Addr returns the bound address of "udp", "tcp" or "tls", or nil if it isn't served.
func (s *Server) Addr(network string) net.Addr {
	switch {
	case network == "udp" && s.udp != nil:
		return s.udp.LocalAddr()
	case network == "tcp" && s.tcp != nil:
		return s.tcp.Addr()
	case network == "tls" && s.tls != nil:
		return s.tls.Addr()
	}
	return nil
}

// Run serves until ctx ends. Then it hangs up every call, gives the far ends 2 s to answer, and returns when
// all its goroutines have ended.
func (s *Server) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, t := range s.trunks.configured() {
		if !t.needsDNS() { // its hosts are IP addresses, so this doesn't wait for DNS
			t.resolve(ctx) // otherwise its first call could be taken for a stranger's
		}
	}
	failed := make(chan error, 3)
	tp := s.ua.TransportLayer()
	if s.udp != nil {
		s.reads.Go(func() { failed <- tp.ServeUDP(s.screen().Socket(s.udp)) })
	}
	if s.tcp != nil {
		s.reads.Go(func() { failed <- tp.ServeTCP(sipstack.Keep(s.conns.Listen(s.tcp), tp.Pool("tcp"))) })
	}
	if s.tls != nil {
		s.reads.Go(func() {
			failed <- tp.ServeTLS(sipstack.Keep(tlsListener{s.conns.Listen(s.tls), s}, tp.Pool("tls")))
		})
	}
	// The stack takes the connections that we open to trunks through listeners, too.
	s.reads.Go(func() { _ = tp.ServeTCP(s.opened["tcp"]) })
	s.reads.Go(func() { _ = tp.ServeTLS(s.opened["tls"]) })
	s.tendTrunks(ctx)
	var err error
	tick := jobs.NewTicker(ctx, time.Second)
	for err == nil && ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case err = <-failed:
			err = fmt.Errorf("telephone: listener ended: %w", orClosed(err))
		case <-tick.Next():
			s.tick(s.now())
			s.tendTrunks(ctx)
		case <-s.trunks.changed:
			s.tendTrunks(ctx)
		}
	}
	cancel()
	s.shutdown()
	return err
}

func orClosed(err error) error {
	if err == nil {
		return net.ErrClosed
	}
	return err
}

func (s *Server) shutdown() {
	for _, c := range s.calls.close() {
		c.Hang(switchboard.Normal)
	}
	grace, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	_ = s.background.Wait(grace)
	s.stackClosed.Store(true)
	s.handlers.Close()
	s.closeListeners()
	_, _ = s.opened["tcp"].Close(), s.opened["tls"].Close()
	s.reads.Wait() // the stack must not get a connection after it has closed the others
	_ = s.ua.Close()
	// Without the stack nothing waits for a far end any more.
	for _, group := range []*jobs.Group{&s.handlers, &s.background} {
		_ = group.Wait(context.Background())
	}
	_ = s.ua.Close() // closes what a request opened at the same moment
}

// tick does what is due, once a second.
func (s *Server) tick(now time.Time) {
	s.registrar.sweep(now)
	s.lamps.sweep(now)
	s.retryLamps(now)
	s.nonces.Expire(now)
	s.guard.Sweep()
	for _, c := range s.calls.all() {
		c.tick(now)
	}
}

// Registered implements switchboard.Dialler. A telephone that is registered at another node counts if it can be
// called from here.
func (s *Server) Registered(unit fusion.Number) bool {
	return len(s.contacts(unit)) > 0 && !s.standing.hasExtension(unit)
}

// Counters returns the counters.
func (s *Server) Counters() *Counters { return &s.counters }

// Calls returns the current number of calls.
func (s *Server) Calls() int { return s.calls.count() }

// Registrations returns how many extensions are registered now.
func (s *Server) Registrations() int { return s.registrar.count() }

// respond answers a request. It only logs a failure, since the peer then repeats its request.
func (s *Server) respond(tx sip.ServerTransaction, res *sip.Response) {
	if err := tx.Respond(res); err != nil {
		s.deps.Log.Debug("telephone: respond", "code", res.StatusCode, "error", err)
	}
}

func newID() (id fusion.ID) {
	_, _ = rand.Read(id[:]) // never fails
	return id
}
