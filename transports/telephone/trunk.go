package telephone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// trunk is the state of one configured trunk.
type trunk struct {
	server     *Server
	cfg        Trunk
	registered atomic.Bool
	answered   atomic.Bool        // the exchange has answered at least once
	stop       context.CancelFunc // ends run; only Server.Run uses it
	running    atomic.Bool

	mu          sync.Mutex
	addrs       []netip.AddrPort             // addresses of all hosts, the one in use first
	addrsByHost map[string][]netip.AddrPort  // the last known addresses of each host
	refusedTCP  map[netip.AddrPort]time.Time // addresses that refused TCP for long requests, and when
	fault       fault
	lastOutage  outage
	carried     bool // an outgoing call was answered

	lastMissed transports.MissedCall

	options optionsProbe // state of the checks by OPTIONS; only run's goroutine uses it
}

func newTrunk(s *Server, cfg Trunk) *trunk {
	return &trunk{server: s, cfg: cfg, addrsByHost: make(map[string][]netip.AddrPort),
		refusedTCP: make(map[netip.AddrPort]time.Time)}
}

func (s *Server) trunk(name string) *trunk {
	for _, t := range s.trunks.configured() {
		if t.cfg.Name == name {
			return t
		}
	}
	return nil
}

// TrunkUp reports whether the trunk can carry calls: it has an address, and is registered if it has to be.
func (s *Server) TrunkUp(name string) bool {
	t := s.trunk(name)
	return t != nil && t.hasAddress() && (!t.cfg.Register || t.registered.Load())
}

func (t *trunk) hasAddress() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.addrs) > 0
}

// owns reports whether calls from an address belong to the trunk.
func (t *trunk) owns(a netip.Addr) bool {
	a = a.Unmap()
	for _, p := range t.cfg.Peers {
		if p.Contains(a) {
			return true
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.addrs, func(h netip.AddrPort) bool { return h.Addr() == a })
}

// targets returns the addresses of the hosts, the one in use first.
func (t *trunk) targets(ctx context.Context) []netip.AddrPort {
	t.mu.Lock()
	have := append([]netip.AddrPort(nil), t.addrs...)
	t.mu.Unlock()
	if len(have) > 0 {
		return have
	}
	t.resolve(ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	return append([]netip.AddrPort(nil), t.addrs...)
}

// resolve looks up the hosts and tells the guard which addresses to expect. A host that isn't found keeps its
// last addresses.
func (t *trunk) resolve(ctx context.Context) {
	var addrs []netip.AddrPort
	for _, h := range t.cfg.Hosts {
		host, port := splitHost(h, sip.DefaultPort(t.cfg.Transport))
		list, err := t.lookUp(ctx, host)
		t.mu.Lock()
		hostAddrs, triedBefore := t.addrsByHost[h]
		if err == nil && len(list) > 0 {
			hostAddrs = nil
			for _, a := range list {
				hostAddrs = append(hostAddrs, netip.AddrPortFrom(a.Unmap(), port))
			}
		}
		t.addrsByHost[h] = hostAddrs
		t.mu.Unlock()
		// A host that was never found is logged only once.
		worthLogging := !triedBefore || len(hostAddrs) > 0
		if err != nil && ctx.Err() == nil && worthLogging {
			t.server.deps.Log.Warn("telephone: trunk host", "trunk", t.cfg.Name, "host", host, "error", err)
		}
		addrs = append(addrs, hostAddrs...)
	}
	t.mu.Lock()
	if len(t.addrs) > 0 {
		toFront(addrs, t.addrs[0]) // the address in use stays first
	}
	t.addrs = addrs
	t.mu.Unlock()
	t.server.expectTrunks()
}

// needsDNS reports whether one of the hosts is a name, which may take long to look up.
func (t *trunk) needsDNS() bool {
	return slices.ContainsFunc(t.cfg.Hosts, func(h string) bool {
		host, _ := splitHost(h, 0)
		_, err := netip.ParseAddr(host)
		return err != nil
	})
}

func (t *trunk) lookUp(ctx context.Context, host string) ([]netip.Addr, error) {
	if a, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{a}, nil
	}
	if t.server.deps.Resolve == nil {
		return nil, errors.New("telephone: nobody looks names up")
	}
	return t.server.deps.Resolve(ctx, host)
}

// hostAt returns the configured host that was found at an address, or "".
func (t *trunk) hostAt(a netip.AddrPort) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, h := range t.cfg.Hosts {
		if slices.Contains(t.addrsByHost[h], a) {
			host, _ := splitHost(h, 0)
			return host
		}
	}
	return ""
}

func splitHost(h string, defaultPort int) (string, uint16) {
	host, p, err := net.SplitHostPort(h)
	if err != nil {
		return h, uint16(defaultPort)
	}
	n, err := strconv.ParseUint(p, 10, 16)
	if err != nil {
		return host, uint16(defaultPort)
	}
	return host, uint16(n)
}

// expectTrunks tells the guard, which limits the rate of messages, that the trunks' addresses are no
// strangers.
func (s *Server) expectTrunks() {
	s.trunks.expecting.Lock()
	defer s.trunks.expecting.Unlock()
	var all []netip.Prefix
	for _, t := range s.trunks.inUse() {
		all = append(all, t.cfg.Peers...)
		t.mu.Lock()
		for _, a := range t.addrs {
			all = append(all, netip.PrefixFrom(a.Addr(), a.Addr().BitLen()))
		}
		t.mu.Unlock()
	}
	s.guard.Expect(all)
}

// prefer makes calls try an address first.
func (t *trunk) prefer(a netip.AddrPort) {
	t.mu.Lock()
	defer t.mu.Unlock()
	toFront(t.addrs, a)
}

func toFront(list []netip.AddrPort, a netip.AddrPort) {
	if i := slices.Index(list, a); i > 0 {
		copy(list[1:i+1], list[:i])
		list[0] = a
	}
}

// addrsInConfigOrder returns the addresses in the configured order, since a preferred host may be back.
func (t *trunk) addrsInConfigOrder() (list []netip.AddrPort) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, h := range t.cfg.Hosts {
		list = append(list, t.addrsByHost[h]...)
	}
	return list
}

// domain returns the exchange's own name, since many exchanges refuse calls to their bare address.
func (t *trunk) domain(a netip.AddrPort) string {
	if t.cfg.Domain != "" {
		return t.cfg.Domain
	}
	if name := t.hostAt(a); name != "" {
		if _, err := netip.ParseAddr(name); err != nil { // a name, not an IP address
			return name
		}
	}
	return sipstack.Host(a.Addr())
}

// uri returns an address at the exchange. With a configured domain it has no port, since the port only serves
// to find the exchange.
func (t *trunk) uri(user string, a netip.AddrPort) sip.Uri {
	u := sip.Uri{Scheme: "sip", User: user, Host: t.domain(a)}
	if t.cfg.Domain == "" {
		u.Port = int(a.Port())
	}
	return u
}

// branch makes the INVITE parameters for one host.
func (t *trunk) branch(to switchboard.Target, host netip.AddrPort) branch {
	user := cmp.Or(t.cfg.User, to.From)
	return branch{
		target: t.uri(to.Digits, host), transport: sip.NetworkToUpper(t.cfg.Transport), dest: host, user: user, trunk: t,
		from: party{to.From, sip.Uri{Scheme: "sip", User: user, Host: t.domain(host)}},
		to:   party{"", sip.Uri{Scheme: "sip", User: to.Digits, Host: t.domain(host)}},
	}
}

// maxResolvePause is the longest pause between attempts while a trunk has no address. After a power cut names
// are often resolved late, and until then the trunk's own calls are treated as a stranger's.
const maxResolvePause = 10 * time.Second

// run maintains the trunk's addresses, and its registration if it has one, until ctx ends. After each failed
// round it waits twice as long, up to a minute.
func (t *trunk) run(ctx context.Context) {
	backoff, lastLogged := jobs.Backoff{First: time.Second, Longest: time.Minute}, ""
	d := t.newCheckDialog()
	for {
		t.resolve(ctx)
		wait, err := t.check(ctx, d)
		if ctx.Err() == nil {
			t.recordCheck(err)
		}
		if err == nil {
			backoff.Reset()
			lastLogged = ""
		} else if ctx.Err() == nil {
			if lastLogged != err.Error() {
				lastLogged = err.Error()
				t.server.deps.Log.Warn("telephone: trunk is not up", "trunk", t.cfg.Name, "error", err)
			}
			wait = backoff.Next()
			if !t.hasAddress() {
				wait = min(wait, maxResolvePause)
			}
		}
		// Shorten the wait by up to a fifth at random, so that a thousand sites don't register at the same
		// moment.
		wait -= time.Duration(sipstack.Random() % uint64(wait/5+1))
		if !jobs.Pause(ctx, wait) {
			t.unregister(d)
			return
		}
	}
}

// check registers with the trunk if configured, or else asks whether the exchange is up. It returns the pause
// until the next check: at most TrunkCheck, since a restarted exchange has often forgotten its registrations.
func (t *trunk) check(ctx context.Context, d *dialog) (time.Duration, error) {
	if t.cfg.Register {
		granted, err := t.registerAny(ctx, d, t.cfg.Expires)
		t.registered.Store(err == nil)
		return min(max(granted*4/5, time.Second), t.server.cfg.Timers.TrunkCheck), err
	}
	if !t.hasAddress() {
		return time.Second, t.noAddress()
	}
	return t.server.cfg.Timers.TrunkCheck, t.sendOptions(ctx, d)
}

func (t *trunk) noAddress() error {
	return fmt.Errorf("telephone: trunk %s: %w", t.cfg.Name, errNoName)
}

// newCheckDialog makes the dialog for all REGISTER or OPTIONS requests of check.
func (t *trunk) newCheckDialog() *dialog {
	return &dialog{callID: sipstack.Tag() + sipstack.Tag(), localTag: sipstack.Tag(), contact: t.cfg.User,
		transport: sip.NetworkToUpper(t.cfg.Transport)}
}

func (t *trunk) unregister(d *dialog) {
	if !t.cfg.Register || !t.registered.Load() || t.hasSuccessor() {
		return
	}
	t.registered.Store(false)
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = t.registerAny(ctx, d, 0) // a lifetime of 0 removes the registration
}

// registerAny registers at the first address that accepts us, and makes calls prefer that address.
func (t *trunk) registerAny(ctx context.Context, d *dialog, expires time.Duration) (granted time.Duration, err error) {
	err = t.noAddress()
	for _, a := range t.addrsInConfigOrder() {
		tryCtx, cancel := context.WithTimeout(ctx, t.server.cfg.Timers.PingTimeout)
		granted, err = t.register(tryCtx, d, a, expires)
		cancel()
		if err == nil {
			t.prefer(a)
			return granted, nil
		}
		if ctx.Err() != nil {
			break
		}
	}
	return 0, err
}

// directTo directs a dialog's requests to one host.
func (t *trunk) directTo(d *dialog, host netip.AddrPort) {
	d.dest = host
	d.local = party{"", sip.Uri{Scheme: "sip", User: t.cfg.User, Host: t.domain(host)}}
	d.remote = d.local
	d.target = t.uri("", host)
}

// register registers with one host (RFC 3261 §10.2).
func (t *trunk) register(ctx context.Context, d *dialog, host netip.AddrPort, expires time.Duration) (time.Duration, error) {
	t.directTo(d, host)
	credentials := t.proof()
	for range maxAttempts {
		req := t.server.inDialog(d, sip.REGISTER, nextCSeq)
		req.AppendHeader(sip.NewHeader("Expires", seconds(expires)))
		credentials.Add(req)
		res, err := t.server.roundTrip(ctx, req)
		if err != nil && t.fallBackToUDP(req) && ctx.Err() == nil {
			continue // a long request has failed over TCP
		}
		if err != nil {
			return 0, asNoAnswer(err)
		}
		switch {
		case res.IsSuccess():
			return granted(res, req.Contact(), expires), nil
		case sipstack.Challenged(res):
			if err := credentials.Take(res); err != nil {
				return 0, fmt.Errorf("telephone: trunk %s: %w", t.cfg.Name, challengeError(err))
			}
		case res.StatusCode == sip.StatusIntervalToBrief && res.GetHeader("Min-Expires") != nil:
			n, err := strconv.ParseUint(res.GetHeader("Min-Expires").Value(), 10, 20)
			if err != nil {
				return 0, fmt.Errorf("telephone: trunk %s: Min-Expires: %w", t.cfg.Name, err)
			}
			expires = time.Duration(n) * time.Second
		default:
			return 0, fmt.Errorf("telephone: trunk %s: %w", t.cfg.Name, refusal(res.StatusCode))
		}
	}
	return 0, fmt.Errorf("telephone: trunk %s: %w", t.cfg.Name, errDenied)
}

// granted returns how long our contact is registered (RFC 3261 §10.2.4). It takes our contact's time, or else
// the Expires header. If that is missing and our contact isn't listed, the exchange has rewritten our
// address: then it takes the longest time of any contact, which is the one just granted.
func granted(res *sip.Response, ours *sip.ContactHeader, asked time.Duration) time.Duration {
	var longest time.Duration
	for _, h := range res.GetHeaders("Contact") {
		c, ok := h.(*sip.ContactHeader)
		if !ok {
			continue
		}
		value, _ := c.Params.Get("expires")
		life := parseSeconds(value)
		if ours != nil && sameContact(c.Address, ours.Address) {
			if life > 0 {
				return min(life, asked)
			}
			longest = 0 // the other contacts are other devices of the account
			break       // use the Expires header
		}
		longest = max(longest, life)
	}
	if h := res.GetHeader("Expires"); h != nil {
		if life := parseSeconds(h.Value()); life > 0 {
			return min(life, asked)
		}
	}
	if longest > 0 {
		return min(longest, asked)
	}
	return asked
}

func parseSeconds(text string) time.Duration {
	n, err := strconv.ParseUint(strings.TrimSpace(text), 10, 31)
	if err != nil {
		return 0
	}
	return time.Duration(n) * time.Second
}

// sameContact compares the parts of an address that exchanges leave unchanged.
func sameContact(a, b sip.Uri) bool {
	port := func(u sip.Uri) int {
		if u.Port == 0 {
			return 5060
		}
		return u.Port
	}
	return a.User == b.User && strings.EqualFold(a.Host, b.Host) && port(a) == port(b)
}
