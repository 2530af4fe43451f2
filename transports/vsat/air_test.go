package vsat_test

import (
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/vsat"
)

// weather describes one direction of the simulated link.
type weather struct {
	rate   int64 // bit/s; 0: no limit
	delay  time.Duration
	jitter time.Duration
	queue  time.Duration // of the modem; longer waits are dropped; 0: 500 ms
	loss   float64
	twice  float64 // chance that a datagram arrives twice
	flip   float64 // chance that one of its bits is wrong
}

// wire is a link that loses nothing and keeps the order, even if the receiver is slow.
var wire = weather{}

// air is a simulated network in the bubble's time.
type air struct {
	mu    sync.Mutex
	rand  *rand.Rand
	seats map[netip.AddrPort]*seat
	to    map[netip.AddrPort]weather // by receiver
	free  map[netip.AddrPort]time.Time
	cut   bool
	sent  map[netip.AddrPort]*tally // by sender
	spy   func(from, to netip.AddrPort, b []byte)
}

// tally counts what a seat has sent.
type tally struct {
	first           time.Time
	packets, octets int
	dropped         int // in the modem's queue
	queued          time.Duration
}

func newAir(t *testing.T, seed uint64) *air {
	t.Logf("seed %d", seed)
	return &air{rand: rand.New(rand.NewPCG(seed, 7)), seats: make(map[netip.AddrPort]*seat), to: make(map[netip.AddrPort]weather),
		free: make(map[netip.AddrPort]time.Time), sent: make(map[netip.AddrPort]*tally)}
}

type datagram struct {
	data []byte
	from netip.AddrPort
}

// seat is a socket on the simulated network.
type seat struct {
	air  *air
	at   netip.AddrPort
	in   chan datagram
	done chan struct{}
	once sync.Once
}

func (a *air) seat(at string, w weather) *seat {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := &seat{air: a, at: netip.MustParseAddrPort(at), in: make(chan datagram, 4096), done: make(chan struct{})}
	a.seats[s.at], a.to[s.at], a.sent[s.at] = s, w, &tally{}
	return s
}

func (s *seat) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	select {
	case d := <-s.in:
		return copy(b, d.data), d.from, nil
	case <-s.done:
		return 0, netip.AddrPort{}, net.ErrClosed
	}
}

func (s *seat) Close() error {
	s.once.Do(func() { close(s.done) })
	return nil
}

func (s *seat) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	s.air.carry(s.at, to, append([]byte(nil), b...))
	return len(b), nil
}

// carry delivers a datagram under the present weather.
func (a *air) carry(from, to netip.AddrPort, data []byte) {
	a.mu.Lock()
	if s := a.seats[to]; s != nil && a.to[to] == wire && !a.cut {
		a.mu.Unlock()
		select {
		case s.in <- datagram{data, from}:
		case <-s.done:
		}
		return
	}
	defer a.mu.Unlock()
	now, w, size := time.Now(), a.to[to], len(data)+28
	if a.spy != nil {
		a.spy(from, to, data)
	}
	t := a.sent[from]
	if t.packets == 0 {
		t.first = now
	}
	t.packets++
	t.octets += size
	wait := time.Duration(0)
	if w.rate > 0 {
		start := a.free[to]
		if start.Before(now) {
			start = now
		}
		most := w.queue
		if most == 0 {
			most = 500 * time.Millisecond
		}
		if start.Sub(now) > most {
			t.dropped++
			return
		}
		t.queued = max(t.queued, start.Sub(now))
		a.free[to] = start.Add(time.Duration(float64(size*8) / float64(w.rate) * float64(time.Second)))
		wait = a.free[to].Sub(now)
	}
	if a.cut || a.rand.Float64() < w.loss {
		return
	}
	if a.rand.Float64() < w.flip {
		data[a.rand.IntN(len(data))] ^= 1 << a.rand.IntN(8)
	}
	for copies := 1; copies > 0; copies-- {
		if a.rand.Float64() < w.twice && copies < 3 {
			copies++
		}
		late := wait + w.delay
		if w.jitter > 0 {
			late += time.Duration(a.rand.Int64N(int64(w.jitter)))
		}
		time.AfterFunc(late, func() { a.land(to, datagram{append([]byte(nil), data...), from}) })
	}
}

func (a *air) land(to netip.AddrPort, d datagram) {
	a.mu.Lock()
	s, cut := a.seats[to], a.cut
	a.mu.Unlock()
	if s == nil || cut {
		return
	}
	select {
	case s.in <- d:
	default:
	}
}

func (a *air) set(to *seat, w weather) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.to[to.at] = w
}

func (a *air) block(cut bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.cut = cut
}

func (a *air) tally(s *seat) tally {
	a.mu.Lock()
	defer a.mu.Unlock()
	return *a.sent[s.at]
}

// geo is a geostationary link with a rate in bit/s.
func geo(rate int64, loss float64) weather {
	return weather{rate: rate, delay: 280 * time.Millisecond, jitter: 20 * time.Millisecond, loss: loss}
}

// pair is two sites with a link between them. The first one dialled.
type pair struct {
	air    *air
	seats  [2]*seat
	sites  [2]*site
	links  [2]transports.Link
	upTook time.Duration
}

// inBubble connects two sites in virtual time. there is the weather from site 1 to site 2, back the reverse.
func inBubble(t *testing.T, seed uint64, there, back weather, test func(t *testing.T, p *pair)) {
	bubble.Test(t, func(t *testing.T) {
		p := &pair{air: newAir(t, seed)}
		p.seats[0], p.seats[1] = p.air.seat("10.0.0.1:7401", back), p.air.seat("10.0.0.2:7401", there)
		for i, s := range p.seats {
			up, down := there.rate, back.rate
			if i == 1 {
				up, down = back.rate, there.rate
			}
			p.sites[i] = openSite(t, []fusionSite{1, 2}[i], newAuthority(t), s, s.at, func(c *vsat.Config) {
				c.Up, c.Down, c.Every = up, down, 0
			})
		}
		p.sites[1].enrol(p.sites[0], false)
		p.sites[0].enrol(p.sites[1], true)
		p.links[0] = p.sites[0].link(t)
		p.upTook = time.Since(p.air.tally(p.seats[0]).first)
		p.links[1] = p.sites[1].link(t)
		test(t, p)
		p.sites[0].stop()
		p.sites[1].stop()
	})
}

// watch calls spy for every datagram.
func (a *air) watch(spy func(from, to netip.AddrPort, b []byte)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.spy = spy
}

// tell allows datagrams from an address without a seat.
func (a *air) tell(at netip.AddrPort) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sent[at] = &tally{}
}
