package api

import (
	"maps"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// addressOf gives the address of a request for the audit log.
func addressOf(remote string) string {
	ap, err := netip.ParseAddrPort(remote)
	if err != nil {
		return "unknown"
	}
	return ap.Addr().Unmap().WithZone("").String()
}

// sourceOf gives the address range of a request, to which limits apply.
func sourceOf(remote string) string { return subscriber(addressOf(remote)) }

// subscriber gives the range that one client controls: an IPv4 address itself, or an IPv6 address's /64.
func subscriber(address string) string {
	a, err := netip.ParseAddr(address)
	if err != nil {
		return address
	}
	return identity.Subscriber(a).String()
}

// Limits of simultaneous WebSockets and TCP connections. A source is an address range; see sourceOf.
const (
	maxSocketsPerUser, maxSockets = 16, 6000
	maxConnsPerSource             = 1024 // without a log-in; each user has as many
	connsPerClient, leastConns    = 8, 8192
)

// maxSources is how many addresses a limiter remembers.
const maxSources = 10000

// limiter limits the requests of each address.
type limiter struct {
	rate    rate.Limit
	burst   int
	now     func() time.Time
	mu      sync.Mutex
	buckets map[string]*bucket
}

type bucket struct {
	*rate.Limiter
	seen time.Time
}

func newLimiter(perSecond float64, burst int, now func() time.Time) *limiter {
	return &limiter{rate: rate.Limit(perSecond), burst: burst, now: now, buckets: make(map[string]*bucket)}
}

// spent reports whether allow would refuse.
func (l *limiter) spent(source string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	b := l.buckets[source]
	return b != nil && b.TokensAt(l.now()) < 1
}

func (l *limiter) allow(source string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	b := l.buckets[source]
	if b == nil {
		if len(l.buckets) >= maxSources {
			l.forget(now)
		}
		b = &bucket{Limiter: rate.NewLimiter(l.rate, l.burst)}
		l.buckets[source] = b
	}
	b.seen = now
	return b.AllowN(now, 1)
}

// forget drops addresses whose bucket is full again, since a new bucket would be the same.
func (l *limiter) forget(now time.Time) {
	refill := time.Duration(float64(l.burst) / float64(l.rate) * float64(time.Second))
	maps.DeleteFunc(l.buckets, func(_ string, b *bucket) bool { return now.Sub(b.seen) > refill })
	for s := range l.buckets { // all are busy: drop any of them
		if len(l.buckets) < maxSources {
			return
		}
		delete(l.buckets, s)
	}
}

// tally counts what is open, with a limit for each key and one for all.
type tally struct {
	mu        sync.Mutex
	byKey     map[string]int
	all       int
	maxPerKey int
	maxTotal  int
}

func newTally(maxPerKey, all int) *tally {
	return &tally{byKey: make(map[string]int), maxPerKey: maxPerKey, maxTotal: all}
}

// enter counts one more. ok is false if that exceeds a limit. leave may be called more than once.
func (t *tally) enter(key string) (leave func(), ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.all >= t.maxTotal || t.byKey[key] >= t.maxPerKey {
		return nil, false
	}
	t.all++
	t.byKey[key]++
	var once sync.Once
	return func() { once.Do(func() { t.drop(key) }) }, true
}

func (t *tally) drop(key string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all--
	t.byKey[key]--
	if t.byKey[key] == 0 {
		delete(t.byKey, key)
	}
}

// rateLimit refuses a client that sends too many requests, before it reads anything of them. It goes by the log-in if
// there is one, since thousands of phones may share a carrier's address.
func (s *Server) rateLimit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client := sourceOf(r.RemoteAddr)
		tok, _ := token(r)
		if session, ok := s.deps.Sessions.Peek(tok); ok {
			client = "user " + session.User
			if c := connOf(r); c != nil {
				c.countFor(s.conns, client)
				c.ofPhone.Store(!session.Phone.IsZero())
			}
		}
		if !s.rate.allow(rateKey(client, r)) {
			s.refuse(w, r, fusion.E(fusion.Busy, "too_many_requests", "this user or address asks too much"))
			return
		}
		next.ServeHTTP(w, r)
	})
}
