package voice

import "github.com/guantong-net/guantong/fusion/voice/codec"

// stage says what a member needs with its next packet.
type stage uint8

const (
	listening    stage = iota // it has had a packet in this audience
	needsMarker               // its first packet starts a new numbering
	needsPreRoll              // it first gets the last packets that it has missed
	stages
)

// fanout is a snapshot of an audience, in the form that deliveries need. One delivery has it at a time.
type fanout struct {
	version uint64 // of the audience
	batches []batch
	targets []Target // of all batches

	// Room for a newcomer's packets. Local variables would escape to the heap.
	packet  Packet
	payload [codec.MaxPayload]byte
}

// batch is the members that one call of an outlet serves.
type batch struct {
	outlet Outlet
	to     []Target
	stage  stage
}

func (a *audience) newFanout() *fanout {
	return &fanout{batches: make([]batch, 0, int(stages)*a.groupRoom), targets: make([]Target, 0, a.targetRoom)}
}

// borrow gives the fanout for one packet, until giveBack. It is brought up to date only now, since thousands
// join or leave between two packets.
func (a *audience) borrow() *fanout {
	a.mu.Lock()
	defer a.mu.Unlock()
	f := a.spare
	a.spare = nil
	if f == nil { // nobody has ever listened, or the stream is closed during a delivery
		f = a.newFanout()
	}
	if f.version == a.version {
		return f
	}
	f.version, f.batches, f.targets = a.version, f.batches[:0], f.targets[:0]
	for s := range stages {
		for _, g := range a.groups {
			a.addBatch(f, g, s)
		}
	}
	return f
}

// addBatch adds a group's members at one stage to f. Newcomers count as listening from the next packet on.
func (a *audience) addBatch(f *fanout, g *outletGroup, s stage) {
	first := len(f.targets)
	for i := range g.entries {
		e := &g.entries[i]
		if e.stage != s {
			continue
		}
		f.targets = append(f.targets, e.target)
		if s != listening {
			e.stage = listening
			e.member.preRoll.Store(false)
			a.version++
		}
	}
	if len(f.targets) > first {
		f.batches = append(f.batches, batch{outlet: g.outlet, to: f.targets[first:], stage: s})
	}
}

func (a *audience) giveBack(f *fanout) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.spare == nil { // otherwise a larger one was made meanwhile
		a.spare = f
	}
}

// deliver sends p to a batch. For newcomers it is marked as the start of a new numbering.
func (f *fanout) deliver(b batch, p *Packet) {
	if b.stage != listening {
		f.packet = *p
		f.packet.Marker = true
		p = &f.packet
	}
	b.outlet.Deliver(p, b.to)
}
