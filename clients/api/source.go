package api

import (
	"maps"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// addressOf gives the address of a request for the audit log. It ignores forwarding headers, since any client
// can set them.
func addressOf(remote string) string {
	ap, err := netip.ParseAddrPort(remote)
	if err != nil {
		return "unknown"
	}
	return ap.Addr().Unmap().WithZone("").String()
}

// sourceOf gives the address range of a request, to which limits apply.
func sourceOf(remote string) string { return subscriber(addressOf(remote)) }

// subscriber gives identity.Subscriber for an address in text form.
func subscriber(address string) string {
	a, err := netip.ParseAddr(address)
	if err != nil {
		return address
	}
	return identity.Subscriber(a).String()
}

func isLoopback(remote string) bool {
	ap, err := netip.ParseAddrPort(remote)
	return err == nil && ap.Addr().Unmap().IsLoopback()
}

// The most connections at once.
const (
	socketsSource, socketsUser, socketsMost = 512, 16, 2000 // WebSockets from one address, of one user, in all
	connsSource, connsMost                  = 1024, 8192    // TCP connections from one address, in all
)

// maxSources is how many addresses a limiter remembers.
const maxSources = 10000

// limiter limits the requests of each address.
type limiter struct {
	rate  rate.Limit
	burst int
	now   func() time.Time
	mu    sync.Mutex
	each  map[string]*bucket
}

type bucket struct {
	*rate.Limiter
	seen time.Time
}

func newLimiter(perSecond float64, burst int, now func() time.Time) *limiter {
	return &limiter{rate: rate.Limit(perSecond), burst: burst, now: now, each: make(map[string]*bucket)}
}

func (l *limiter) allow(source string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	b := l.each[source]
	if b == nil {
		if len(l.each) >= maxSources {
			l.forget(now)
		}
		b = &bucket{Limiter: rate.NewLimiter(l.rate, l.burst)}
		l.each[source] = b
	}
	b.seen = now
	return b.AllowN(now, 1)
}

// forget drops addresses whose bucket is full again, since a new bucket would be the same.
func (l *limiter) forget(now time.Time) {
	refill := time.Duration(float64(l.burst) / float64(l.rate) * float64(time.Second))
	maps.DeleteFunc(l.each, func(_ string, b *bucket) bool { return now.Sub(b.seen) > refill })
	for s := range l.each { // all are busy: drop any of them
		if len(l.each) < maxSources {
			return
		}
		delete(l.each, s)
	}
}

// tally counts what is open, with a limit for each key and one for all.
type tally struct {
	mu     sync.Mutex
	each   map[string]int
	all    int
	perKey int
	total  int
}

func newTally(perKey, all int) *tally {
	return &tally{each: make(map[string]int), perKey: perKey, total: all}
}

// enter counts one more. ok is false if that exceeds a limit. leave may be called more than once.
func (t *tally) enter(key string) (leave func(), ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.all >= t.total || t.each[key] >= t.perKey {
		return nil, false
	}
	t.all++
	t.each[key]++
	var once sync.Once
	return func() { once.Do(func() { t.drop(key) }) }, true
}

func (t *tally) drop(key string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all--
	if t.each[key]--; t.each[key] == 0 {
		delete(t.each, key)
	}
}

// listener closes connections beyond the limits before they cost a TLS handshake.
type listener struct {
	net.Listener
	open *tally
	over func()
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		leave, ok := l.open.enter(sourceOf(c.RemoteAddr().String()))
		if !ok {
			l.over()
			_ = c.Close()
			continue
		}
		if tcp, ok := c.(*net.TCPConn); ok {
			_ = tcp.SetKeepAlivePeriod(keepAliveAfter) // if that fails, the probes come sooner
		}
		return &counted{Conn: c, leave: leave}, nil
	}
}

// keepAliveAfter is how long a connection is silent before TCP probes it. Idle connections are closed sooner,
// so probes don't wake a phone's radio.
const keepAliveAfter = idleWait + 30*time.Second

type counted struct {
	net.Conn
	leave func()

	begun bool
	plain string // what has been read, if it isn't TLS
}

func (c *counted) Close() error {
	c.leave()
	return c.Conn.Close()
}

// limited refuses requests from an address that sends too many, before it reads anything of them.
func (s *Server) limited(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.rate.allow(rateKey(r)) {
			s.refuse(w, r, fusion.E(fusion.Busy, "too_many_requests", "this address asks too much"))
			return
		}
		next.ServeHTTP(w, r)
	})
}
