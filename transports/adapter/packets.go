package adapter

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	maxHeld = 256 // received packets of a peer that wait for a reader
	// reofferEvery is how often the links that their user has closed are offered again: a peer may be enrolled later.
	reofferEvery = 10 * time.Second
)

// addPackets adds the role, and returns its bearer, which must be run too.
func (a *Adapter) addPackets() transports.ThinBearer {
	s := a.settings
	p := &packets{name: s.Name, peers: s.Peers, health: a.health, sender: a.sender, clear: s.Unencrypted,
		changed: make(chan struct{}, 1)}
	a.roles = append(a.roles, p)
	return p
}

// packets is the role that has a link to each peer while the device works.
type packets struct {
	name    string
	peers   []Peer
	clear   bool // see bearer.Profile.Clear
	health  *health
	sender  *sender
	changed chan struct{}

	mu    sync.Mutex
	links map[protocol.Word]*link // by address; nil: the device is down
}

func (p *packets) run(context.Context)               {}
func (p *packets) describe(*transports.GatewayState) {}

func (p *packets) attach(s *session) {
	profile := transports.Profile{Name: p.name, Device: p.name, Rate: int64(s.hello.BitRate), Delay: s.hello.Delay(),
		Frame: s.hello.MaxPacket, Period: s.hello.Period(), HalfDuplex: s.hello.HalfDuplex, Lowest: fusion.Routine,
		Clear: p.clear}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.links = make(map[protocol.Word]*link)
	for _, peer := range p.peers {
		p.links[protocol.Word(peer.Address)] = newLink(peer, profile, p.sender)
	}
	jobs.Poke(p.changed)
}

func (p *packets) detach() {
	p.mu.Lock()
	old := p.links
	p.links = nil
	p.mu.Unlock()
	for _, l := range old {
		l.End()
	}
}

// hear takes a packet. The relay authenticates it, so the address only chooses the key.
func (p *packets) hear(s *session, m protocol.Message) bool {
	if m.Type != protocol.Packet {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	s.reply(m.ID, nil)
	if l := p.links[m.From]; l != nil {
		l.Hear(m.Data)
	} else if p.links != nil {
		p.health.count("unknown_peer") // no fault: others may share the frequency
	}
	return true
}

// Name implements transports.ThinBearer.
func (p *packets) Name() string { return p.name }

// Run implements transports.ThinBearer.
func (p *packets) Run(ctx context.Context, up func(transports.ThinLink)) error {
	defer p.endLinks()
	jobs.Poke(p.changed)
	for range jobs.EveryOrPoked(ctx, reofferEvery, p.changed) {
		for _, l := range p.unoffered() {
			up(l)
		}
	}
	return nil
}

// unoffered returns the new links, after it has replaced the closed ones.
func (p *packets) unoffered() (list []*link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for address, l := range p.links {
		if isClosed(l.Done()) {
			l = newLink(l.peer, l.profile, p.sender)
			p.links[address] = l
		}
		if !l.offered {
			l.offered, list = true, append(list, l)
		}
	}
	return list
}

func (p *packets) endLinks() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.links {
		l.End()
	}
}
