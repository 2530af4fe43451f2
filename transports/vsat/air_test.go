package vsat_test

import (
	"math/rand/v2"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/inorder"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/vsat"
)

// conditions describes one direction of the simulated link.
type conditions struct {
	rate      int64 // bit/s; 0: no limit
	delay     time.Duration
	jitter    time.Duration
	queue     time.Duration // of the modem; longer waits are dropped; 0: 500 ms
	loss      float64
	duplicate float64 // chance that a datagram arrives twice
	corrupt   float64 // chance that one of its bits is wrong
	mtu       int     // longer IP packets are dropped; 0: none
	minHello  int     // shorter first packets are ignored, as by release 0.4
}

// perfectLink is a link that loses nothing and keeps the order, even if the receiver is slow.
var perfectLink = conditions{}

// network is a simulated network that runs in virtual time.
type network struct {
	underWay     inorder.Timers
	mu           sync.Mutex
	rand         *rand.Rand
	sockets      map[netip.AddrPort]*socket
	conditionsTo map[netip.AddrPort]conditions // by receiver
	freeAt       map[netip.AddrPort]time.Time
	cut          bool
	sent         map[netip.AddrPort]*sendStats // by sender
	spy          func(from, to netip.AddrPort, b []byte)
}

// sendStats counts what a socket has sent.
type sendStats struct {
	first           time.Time
	packets, octets int
	dropped         int // in the modem's queue
	queued          time.Duration
}

func newNetwork(t *testing.T, seed uint64) *network {
	t.Logf("seed %d", seed)
	return &network{rand: rand.New(rand.NewPCG(seed, 7)), sockets: make(map[netip.AddrPort]*socket),
		conditionsTo: make(map[netip.AddrPort]conditions), freeAt: make(map[netip.AddrPort]time.Time),
		sent: make(map[netip.AddrPort]*sendStats)}
}

type datagram struct {
	data []byte
	from netip.AddrPort
}

// socket is a vsat.Conn on the simulated network.
type socket struct {
	network *network
	address netip.AddrPort
	in      chan datagram
	done    chan struct{}
	once    sync.Once
}

func (a *network) newSocket(address string, w conditions) *socket {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := &socket{network: a, address: netip.MustParseAddrPort(address), in: make(chan datagram, 4096), done: make(chan struct{})}
	a.sockets[s.address], a.conditionsTo[s.address], a.sent[s.address] = s, w, &sendStats{}
	return s
}

func (s *socket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	select {
	case d := <-s.in:
		return copy(b, d.data), d.from, nil
	case <-s.done:
		return 0, netip.AddrPort{}, net.ErrClosed
	}
}

func (s *socket) Close() error {
	s.once.Do(func() { close(s.done) })
	return nil
}

func (s *socket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	s.network.carry(s.address, to, append([]byte(nil), b...))
	return len(b), nil
}

// carry delivers a datagram under the present conditions.
func (a *network) carry(from, to netip.AddrPort, data []byte) {
	a.mu.Lock()
	if s := a.sockets[to]; s != nil && a.conditionsTo[to] == perfectLink && !a.cut {
		a.mu.Unlock()
		select {
		case s.in <- datagram{data, from}:
		case <-s.done:
		}
		return
	}
	defer a.mu.Unlock()
	now, w, size := time.Now(), a.conditionsTo[to], len(data)+28 // with IP and UDP headers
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
		start := a.freeAt[to]
		if start.Before(now) {
			start = now
		}
		maxQueue := w.queue
		if maxQueue == 0 {
			maxQueue = 500 * time.Millisecond
		}
		if start.Sub(now) > maxQueue {
			t.dropped++
			return
		}
		t.queued = max(t.queued, start.Sub(now))
		a.freeAt[to] = start.Add(time.Duration(float64(size*8) / float64(w.rate) * float64(time.Second)))
		wait = a.freeAt[to].Sub(now)
	}
	const firstPacket = "H\x01\x00\x00\x00\x00\x00" // initial, and to no session
	wrongSize := (w.mtu > 0 && size > w.mtu) || (len(data) < w.minHello && strings.HasPrefix(string(data), firstPacket))
	if a.cut || wrongSize || a.rand.Float64() < w.loss {
		return
	}
	if a.rand.Float64() < w.corrupt {
		data[a.rand.IntN(len(data))] ^= 1 << a.rand.IntN(8)
	}
	for copies := 1; copies > 0; copies-- {
		if a.rand.Float64() < w.duplicate && copies < 3 {
			copies++
		}
		delay := wait + w.delay
		if w.jitter > 0 {
			delay += time.Duration(a.rand.Int64N(int64(w.jitter)))
		}
		a.underWay.After(delay, func() { a.deliver(to, datagram{append([]byte(nil), data...), from}) })
	}
}

func (a *network) deliver(to netip.AddrPort, d datagram) {
	a.mu.Lock()
	s, cut := a.sockets[to], a.cut
	a.mu.Unlock()
	if s == nil || cut {
		return
	}
	select {
	case s.in <- d:
	default:
	}
}

func (a *network) set(to *socket, w conditions) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.conditionsTo[to.address] = w
}

func (a *network) block(cut bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.cut = cut
}

func (a *network) sendStats(s *socket) sendStats {
	a.mu.Lock()
	defer a.mu.Unlock()
	return *a.sent[s.address]
}

// geo is a geostationary link with a rate in bit/s.
func geo(rate int64, loss float64) conditions {
	return conditions{rate: rate, delay: 280 * time.Millisecond, jitter: 20 * time.Millisecond, loss: loss}
}

// pair is two sites with a link between them. The first one dialled.
type pair struct {
	network       *network
	sockets       [2]*socket
	sites         [2]*site
	links         [2]transports.Link
	handshakeTime time.Duration
}

// inBubble connects two sites in virtual time. The forward direction is from site 1 to site 2.
func inBubble(t *testing.T, seed uint64, forward, back conditions, test func(t *testing.T, p *pair)) {
	withPackets(t, seed, 0, forward, back, test)
}

// withPackets is inBubble with a Config.Packet.
func withPackets(t *testing.T, seed uint64, packet int, forward, back conditions, test func(t *testing.T, p *pair)) {
	bubble.Test(t, func(t *testing.T) {
		p := &pair{network: newNetwork(t, seed)}
		p.sockets[0], p.sockets[1] = p.network.newSocket("10.0.0.1:7401", back), p.network.newSocket("10.0.0.2:7401", forward)
		for i, s := range p.sockets {
			up, down := forward.rate, back.rate
			if i == 1 {
				up, down = back.rate, forward.rate
			}
			p.sites[i] = openSite(t, []fusionSite{1, 2}[i], newAuthority(t), s, s.address, func(c *vsat.Config) {
				c.Up, c.Down, c.Every, c.Packet = up, down, 0, packet
			})
		}
		p.sites[1].enrol(p.sites[0], false)
		p.sites[0].enrol(p.sites[1], true)
		p.links[0] = p.sites[0].awaitLink(t)
		p.handshakeTime = time.Since(p.network.sendStats(p.sockets[0]).first)
		p.links[1] = p.sites[1].awaitLink(t)
		test(t, p)
		p.sites[0].stop()
		p.sites[1].stop()
	})
}

// watch calls spy for every datagram.
func (a *network) watch(spy func(from, to netip.AddrPort, b []byte)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.spy = spy
}

// addSender allows datagrams from an address without a socket.
func (a *network) addSender(address netip.AddrPort) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sent[address] = &sendStats{}
}
