package shortwave

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/shortwave/turns"
)

const (
	// netCall is the AX.25 destination of the net's frames. Earlier releases take them for another station's.
	netCall = "GTNET-1"
)

// stationNet runs package turns on a KISS modem. It outlasts the sessions with the modem.
type stationNet struct {
	radio       *Radio
	destination callSign
	packet      int // the largest, in octets
	members     map[turns.Address]Station
	changed     chan struct{}

	mu      sync.Mutex
	station *turns.Station
	taken   map[*turns.Packet]chan struct{} // closed when the packet goes into a frame
}

func (c callSign) address() turns.Address { return turns.AddressOf(c[:]) }

func newStationNet(r *Radio) *stationNet {
	frame := r.cfg.Packet
	n := &stationNet{radio: r, packet: frame - turns.Overhead, members: map[turns.Address]Station{},
		changed: make(chan struct{}, 1), taken: map[*turns.Packet]chan struct{}{}}
	n.destination, _ = parseCall(netCall)
	cfg := turns.Config{Self: r.self.address(), Frame: frame, AirTime: r.packetTime, Delay: r.cfg.Delay}
	for _, s := range r.cfg.Stations {
		call, _ := parseCall(s.Call) // Check has already parsed it
		address := call.address()
		// Field terminals would never answer a poll. A station whose address is taken keeps its plain link too.
		if _, taken := n.members[address]; !taken && address != cfg.Self && !s.Site.Terminal() {
			n.members[address] = s
			cfg.Others = append(cfg.Others, address)
		}
	}
	n.station = turns.New(cfg, rand.New(rand.NewPCG(cmp.Or(r.cfg.Seed, rand.Uint64()), uint64(cfg.Self))))
	return n
}

func (n *stationNet) wake() {
	select {
	case n.changed <- struct{}{}:
	default:
	}
}

// hear takes a frame of the net. l is nil if its sender isn't listed.
func (n *stationNet) hear(from callSign, l *link, frame []byte) {
	sender := turns.All // no listed station
	if l != nil && l.fromNet != nil {
		sender = from.address()
	}
	n.mu.Lock()
	packets, err := n.station.Hear(time.Now(), sender, frame)
	n.mu.Unlock()
	n.wake()
	if errors.Is(err, turns.ErrCut) && sender != turns.All && len(frame) >= minPacket {
		n.radio.noteCutFrame(l.station, len(frame))
		return
	}
	if err != nil || sender == turns.All {
		n.radio.counters.Strange.Add(1)
		return
	}
	n.radio.counters.Received.Add(1)
	for _, p := range packets {
		l.fromNet.Hear(p)
	}
}

func (n *stationNet) add(p *turns.Packet) (taken <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.taken[p] = make(chan struct{})
	n.station.Add(p)
	n.wake()
	return n.taken[p]
}

func (n *stationNet) withdraw(p *turns.Packet) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.taken, p)
	n.wake()
	return n.station.Withdraw(p)
}

// hearing returns what the net knows of a station, and the sites that it hears.
func (n *stationNet) hearing(station callSign) (h turns.Hearing, hears []fusion.Site) {
	n.mu.Lock()
	defer n.mu.Unlock()
	h = n.station.Hearing(time.Now(), station.address())
	for _, a := range h.Hears {
		hears = append(hears, n.members[a].Site)
	}
	return h, hears
}
