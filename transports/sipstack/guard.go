package sipstack

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Rate bounds how often something may happen: on average in a second, and at once. A zero Rate is no bound.
type Rate struct {
	Second float64
	Burst  int
}

func (r Rate) limiter() *rate.Limiter {
	if r == (Rate{}) {
		return rate.NewLimiter(rate.Inf, 1) // always holds its one token
	}
	return rate.NewLimiter(rate.Limit(r.Second), r.Burst)
}

// Limits bound what senders may use.
type Limits struct {
	Stranger  Rate           // messages of one stranger's address
	Strangers Rate           // messages of all strangers together
	Known     Rate           // messages of one known source
	Octets    Rate           // octets of one known source
	Sources   int            // how many sources are stored, of strangers and of known ones each
	From      []netip.Prefix // where strangers may come from; empty: anywhere
}

// Guard decides, before a message is parsed or stored, whether to accept it from its source. A known source
// has limits of its own. A stranger uses up the limit of its address and the one of all strangers, so a flood
// of strangers doesn't touch the known sources.
type Guard struct {
	limits Limits
	now    func() time.Time

	mu        sync.Mutex
	strangers *rate.Limiter
	sources   map[netip.Addr]*rate.Limiter // strangers
	known     map[netip.AddrPort]*usage
	overflow  *usage             // shared by the known sources that found no room in known
	hosts     map[netip.Addr]int // addresses that are known at every port, each with its number of holds
	peers     []netip.Prefix     // addresses that are known without a login
}

// usage is what a known source has used. The entry with port 0 stands for all ports of an address.
type usage struct {
	messages, octets *rate.Limiter
	held             int // calls of Hold, which makes a source known, that weren't released yet
}

func (l Limits) newUsage() *usage {
	return &usage{messages: l.Known.limiter(), octets: l.Octets.limiter()}
}

// Verdict is a guard's decision about a message.
type Verdict int

// The verdicts.
const (
	Drop Verdict = iota // the source sends too much
	Stranger
	Known
)

// NewGuard makes a guard that knows no source.
func NewGuard(l Limits, now func() time.Time) *Guard {
	return &Guard{
		limits: l, now: now, strangers: l.Strangers.limiter(), overflow: l.newUsage(),
		sources: make(map[netip.Addr]*rate.Limiter),
		known:   make(map[netip.AddrPort]*usage), hosts: make(map[netip.Addr]int),
	}
}

// Admit charges one message, or one read of a connection, to its source.
func (g *Guard) Admit(src netip.AddrPort, octets int) Verdict {
	src = Canonical(src)
	now, l := g.now(), &g.limits
	g.mu.Lock()
	defer g.mu.Unlock()
	if key, known := g.key(src); known {
		if used := g.usage(key); !chargeBoth(now, used.messages, used.octets, octets) {
			return Drop
		}
		return Known
	}
	if !within(l.From, src.Addr()) && len(l.From) > 0 {
		return Drop
	}
	if !chargeBoth(now, g.source(src.Addr()), g.strangers, 1) {
		return Drop
	}
	return Stranger
}

// chargeBoth takes one token from the first bucket and n from the second, or nothing from either.
func chargeBoth(now time.Time, first, second *rate.Limiter, n int) bool {
	return first.TokensAt(now) >= 1 && second.AllowN(now, n) && first.AllowN(now, 1)
}

func (g *Guard) usage(key netip.AddrPort) *usage {
	used := g.known[key]
	if used == nil {
		if len(g.known) >= g.limits.Sources {
			return g.overflow
		}
		used = g.limits.newUsage()
		g.known[key] = used
	}
	return used
}

// source finds a stranger's bucket. A full table evicts an arbitrary address, which begins with a full bucket
// again; the limit of all strangers still holds.
func (g *Guard) source(a netip.Addr) *rate.Limiter {
	b := g.sources[a]
	if b != nil {
		return b
	}
	if len(g.sources) >= g.limits.Sources {
		for old := range g.sources {
			delete(g.sources, old)
			break
		}
	}
	b = g.limits.Stranger.limiter()
	g.sources[a] = b
	return b
}

// Sweep forgets sources whose buckets are full again. It is called regularly.
func (g *Guard) Sweep() {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.now()
	isFull := func(b *rate.Limiter) bool { return b.TokensAt(now) >= float64(b.Burst()) }
	maps.DeleteFunc(g.sources, func(_ netip.Addr, b *rate.Limiter) bool { return isFull(b) })
	maps.DeleteFunc(g.known, func(_ netip.AddrPort, used *usage) bool {
		return used.held == 0 && isFull(used.messages) && isFull(used.octets)
	})
}
