package gb28181

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo"
	"github.com/emiago/sipgo/sip"
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// Server is the gateway. It implements transports.Gateway.
type Server struct {
	cfg        Config
	deps       Deps
	configured map[ID]Device // devices and cameras
	nonces     *sipstack.Nonces
	guard      *sipstack.Guard // knows the addresses of registered devices and higher platforms
	bad        counters
	ports      ports
	talkbacks  []*talkback // devices that take part in talk groups
	platforms  []*platformClient

	mu            sync.Mutex
	runCtx        context.Context // context of Run; nil: it isn't running
	jobs          jobs.Group      // work on behalf of devices
	stack         *stack
	since         time.Time
	listenError   string
	devices       map[ID]*device
	lockouts      lockouts     // delays after wrong passwords, and the networks (places) exempt from them
	visits        map[ID]Visit // registrations that are stored across restarts
	visitsDirty   bool
	visitsSavedAt time.Time
	dialogs       map[string]*dialog // by Call-ID
	questions     map[string]*question
	sn            uint64        // serial number of the last document
	lastRefused   string        // the last refused registration, to show
	lastUnitless  string        // the last alarm without a unit, to show
	refusalLog    *rate.Limiter // limits the log entries about refusals
}

var _ transports.Gateway = (*Server)(nil)

// stack is the SIP stack of one Run.
type stack struct {
	ua       *sipgo.UserAgent
	client   *sipgo.Client
	parser   *sip.Parser
	udp      *net.UDPConn
	tcp      net.Listener
	opened   *sipstack.Opened // connections to higher platforms
	port     int
	reads    sync.WaitGroup // goroutines that read the sockets
	handlers jobs.Group     // handlers of requests
	closing  atomic.Bool    // stops requests, for each of which sipgo would open a new socket
}

// New makes the gateway. Run binds its sockets.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Check(); err != nil {
		return nil, fmt.Errorf("GB/T 28181: %w", err)
	}
	if deps.Now == nil {
		deps.Now = time.Now
	}
	deps.Log = cmp.Or(deps.Log, slog.New(slog.DiscardHandler))
	cfg = cfg.withDefaults()
	s := &Server{
		cfg: cfg, deps: deps, configured: make(map[ID]Device), devices: make(map[ID]*device),
		dialogs: make(map[string]*dialog), visits: make(map[ID]Visit), questions: make(map[string]*question),
		since: deps.Now(), guard: sipstack.NewGuard(cfg.limits(), deps.Now),
		refusalLog: rate.NewLimiter(refusalLogRate, refusalLogBurst),
		lockouts:   lockouts{locks: make(map[lockoutKey]*quota.Lockout), places: make(map[ID][]netip.Prefix)},
		ports:      ports{host: sipstack.BoundHost(cfg.Advertise, cfg.Listen), low: cfg.Low, high: cfg.High},
	}
	s.nonces = sipstack.NewNonces(nonceLife, maxNonces)
	s.sn = sipstack.Random() >> 40 // a random start of 24 bits
	s.loadPlaces()
	s.loadVisits()
	for _, d := range cfg.Devices {
		s.configured[d.ID] = d
		if len(d.Groups) == 0 {
			continue
		}
		t, err := newTalkback(s, d)
		if err != nil {
			return nil, fmt.Errorf("GB/T 28181: device %s: %w", d.ID, err)
		}
		s.talkbacks = append(s.talkbacks, t)
	}
	for _, p := range cfg.Upwards {
		s.platforms = append(s.platforms, newPlatformClient(s, p))
	}
	return s, nil
}

// Name implements transports.Gateway.
func (s *Server) Name() string { return s.cfg.Name }

// Addr returns the address that it listens at, or "" if it isn't running.
func (s *Server) Addr() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stack == nil {
		return ""
	}
	return s.stack.udp.LocalAddr().String()
}

// Run implements transports.Gateway.
func (s *Server) Run(ctx context.Context) error {
	st, err := s.listen()
	if err != nil {
		s.mu.Lock()
		s.listenError = err.Error()
		s.mu.Unlock()
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	s.mu.Lock()
	s.runCtx, s.stack = ctx, st
	s.listenError, s.since = "", s.deps.Now()
	s.mu.Unlock()
	failed := s.read(st)
	for _, t := range s.talkbacks {
		s.jobs.Go(func() { _ = t.channel.Run(ctx) })
	}
	for _, u := range s.platforms {
		s.jobs.Go(func() { u.run(ctx) })
	}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for ctx.Err() == nil && err == nil {
		select {
		case <-ctx.Done():
		case err = <-failed:
			err = fmt.Errorf("GB/T 28181: it does not listen any more: %w", errors.Join(err, net.ErrClosed))
		case <-tick.C:
			s.sweep(s.deps.Now())
		}
	}
	s.closeDown(stop)
	return err
}

// read starts reading the sockets. The channel gets an error when one can't be read any more.
func (s *Server) read(st *stack) (failed <-chan error) {
	ended := make(chan error, 2)
	tp := st.ua.TransportLayer()
	st.reads.Go(func() { ended <- tp.ServeUDP(s.screen(st.parser).Socket(st.udp)) })
	st.reads.Go(func() { ended <- tp.ServeTCP(sipstack.Keep(s.connections().Listen(st.tcp), tp.Pool("tcp"))) })
	st.reads.Go(func() { _ = tp.ServeTCP(st.opened) })
	return ended
}

// reach makes sure that there is a connection to a TCP peer.
func (st *stack) reach(ctx context.Context, h hop) error {
	if h.transport != "TCP" {
		return nil
	}
	return st.opened.Reach(ctx, st.ua, "tcp", h.to, func(ctx context.Context) (net.Conn, error) {
		return sipstack.Dialer().DialContext(ctx, "tcp", h.to.String())
	})
}

// hangUpTimeout is how long peers may take to answer when the gateway hangs up.
const hangUpTimeout = 4 * time.Second

// closeDown ends all calls, closes the sockets and takes all devices offline.
func (s *Server) closeDown(stop func()) {
	s.mu.Lock()
	stop() // from here on no new work begins
	st := s.stack
	s.mu.Unlock()
	grace, cancel := context.WithTimeout(context.Background(), hangUpTimeout)
	defer cancel()
	_ = s.jobs.Wait(grace)
	st.close(&s.jobs)
	s.mu.Lock()
	s.runCtx, s.stack, s.since = nil, nil, s.deps.Now()
	list := slices.Collect(maps.Values(s.devices))
	s.mu.Unlock()
	for _, d := range list {
		d.goOffline("the gateway has stopped")
	}
	s.savePlaces()
	s.mu.Lock()
	s.visitsDirty = true // saves when each device was last heard
	s.mu.Unlock()
	s.saveVisits(s.deps.Now())
}

// close closes the sockets and returns when no handler and no job is running any more. Writes that wait for a
// peer end with the peer's connection.
func (st *stack) close(background *jobs.Group) {
	st.closing.Store(true)
	st.handlers.Close()
	_, _, _ = st.udp.Close(), st.tcp.Close(), st.opened.Close()
	st.reads.Wait() // the stack must not get a connection after it has closed the others
	_ = st.ua.Close()
	_ = st.handlers.Wait(context.Background())
	_ = background.Wait(context.Background())
	_ = st.ua.Close() // closes what a handler opened at the same moment
}

// portTries is how many ports are tried if the configuration leaves the port open.
const portTries = 20

// listen makes the SIP stack and binds its sockets.
func (s *Server) listen() (*stack, error) {
	at, err := net.ResolveUDPAddr("udp", s.cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("GB/T 28181: %w", err)
	}
	st := &stack{opened: sipstack.NewOpened()}
	for range portTries {
		if st.udp, err = net.ListenUDP("udp", at); err != nil {
			return nil, fmt.Errorf("GB/T 28181: %w", err)
		}
		st.port = st.udp.LocalAddr().(*net.UDPAddr).Port
		st.tcp, err = transports.ListenTCP(context.Background(), net.JoinHostPort(hostText(at), strconv.Itoa(st.port)))
		fixedPort := at.Port != 0
		if err == nil || fixedPort {
			break
		}
		_ = st.udp.Close() // UDP and TCP must use the same port
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("GB/T 28181: %w", err), st.udp.Close())
	}
	_ = st.udp.SetReadBuffer(1 << 20) // for a hundred devices that register at once
	if err := s.initStack(st); err != nil {
		return nil, errors.Join(err, st.udp.Close(), st.tcp.Close())
	}
	sipstack.Attach(st.ua, st.udp)
	return st, nil
}

func hostText(a *net.UDPAddr) string {
	if a.IP == nil {
		return ""
	}
	return a.IP.String()
}

// maxMessage is the longest SIP message that is read, in octets.
const maxMessage = 65_535

func (s *Server) initStack(st *stack) (err error) {
	st.parser = sipstack.Parser()
	st.parser.MaxMessageLength = maxMessage
	if st.ua, st.client, err = sipstack.Stack(st.parser, nil, &s.bad.malformed, &st.handlers, s.handle); err != nil {
		return fmt.Errorf("GB/T 28181: %w", err)
	}
	return nil
}

// handle takes every request, also from strangers. Receive makes sure that the required headers exist, since
// no handler checks that.
func (s *Server) handle(req *sip.Request, tx sip.ServerTransaction) {
	tx, ok := sipstack.Receive(req, tx, &s.bad.malformed)
	if !ok {
		return
	}
	switch req.Method {
	case sip.REGISTER:
		s.onRegister(req, tx)
	case sip.MESSAGE:
		s.onMessage(req, tx)
	case sip.NOTIFY:
		s.onNotify(req, tx)
	case sip.INVITE:
		s.onInvite(req, tx)
	case sip.INFO:
		s.onInfo(req, tx)
	case sip.SUBSCRIBE:
		s.onSubscribe(req, tx)
	case sip.BYE:
		s.onBye(req, tx)
	case sip.ACK:
		s.onAck(req)
	case sip.CANCEL, sip.OPTIONS:
		s.answer(tx, req, 200, "OK")
	default:
		s.answer(tx, req, 405, "Method Not Allowed")
	}
}

// answer answers a request. It only logs a failure, since the peer then repeats its request.
func (s *Server) answer(tx sip.ServerTransaction, req *sip.Request, code int, reason string, headers ...sip.Header) {
	res := sip.NewResponseFromRequest(req, code, reason, nil)
	for _, h := range headers {
		res.AppendHeader(h)
	}
	if err := tx.Respond(res); err != nil {
		s.deps.Log.Debug("GB/T 28181: answer", "code", code, "error", err)
	}
}

// spawn runs f on behalf of a device, unless the gateway is stopping.
func (s *Server) spawn(f func(ctx context.Context)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runCtx == nil || s.runCtx.Err() != nil {
		return false
	}
	ctx := s.runCtx
	s.jobs.Go(func() { f(ctx) })
	return true
}

// localAddr returns our address as a peer should see it.
func (s *Server) localAddr(peer netip.Addr) netip.Addr {
	if s.cfg.Advertise.IsValid() {
		return s.cfg.Advertise
	}
	if s.ports.host.IsValid() {
		return s.ports.host
	}
	return sipstack.OwnAddress(peer)
}
