package voice

import (
	"slices"
	"sync/atomic"
)

// audience is the set of members (listeners) that get the same packets. Switch.mu guards the list. Deliveries
// read the fanout, which is replaced as a whole and never changed.
type audience struct {
	members []*member
	fan     atomic.Pointer[fanout] // nil if the members have changed since
	onEmpty func()                 // called with Switch.mu held when the last member has left
}

// fanout is a snapshot of an audience, in the form that deliveries need.
type fanout struct {
	batches   []batch
	newcomers []newcomer
}

// newcomer is a member that hasn't had a packet in this audience yet.
type newcomer struct {
	member  *member
	outlet  Outlet
	to      []Target // the member only
	preRoll bool     // it first gets the last packets that it has missed
}

// batch is the members that one call of an outlet serves.
type batch struct {
	outlet Outlet
	to     []Target
}

func (a *audience) add(m *member) {
	m.audience, m.fresh = a, true
	a.members = append(a.members, m)
	a.fan.Store(nil)
}

// remove removes m, which may be in another audience already.
func (a *audience) remove(m *member) {
	if m.audience == a {
		m.audience = nil
	}
	if i := slices.Index(a.members, m); i >= 0 {
		a.members = slices.Delete(a.members, i, i+1)
	}
	a.fan.Store(nil)
	if len(a.members) == 0 && a.onEmpty != nil {
		a.onEmpty()
	}
}

// fanoutOf makes the snapshot only when a packet needs it, since thousands join or leave between two packets.
// Switch.mu isn't held.
func (sw *Switch) fanoutOf(a *audience) *fanout {
	if f := a.fan.Load(); f != nil {
		return f
	}
	sw.mu.Lock()
	defer sw.mu.Unlock()
	a.publish()
	return a.fan.Load()
}

// publish replaces the fanout by a snapshot of the present members.
func (a *audience) publish() {
	f := &fanout{}
	index := make(map[Outlet]int)
	for _, m := range a.members {
		t := Target{Sink: m.sink, Handle: m.handle}
		if m.fresh {
			f.newcomers = append(f.newcomers, newcomer{member: m, outlet: m.outlet, to: []Target{t}, preRoll: m.preRoll})
			continue
		}
		i, ok := index[m.outlet]
		if !ok {
			i = len(f.batches)
			index[m.outlet] = i
			f.batches = append(f.batches, batch{outlet: m.outlet})
		}
		f.batches[i].to = append(f.batches[i].to, t)
	}
	a.fan.Store(f)
}

// promoteNewcomers notes that the newcomers of f have had their first packet.
func (a *audience) promoteNewcomers(f *fanout) {
	for i := range f.newcomers {
		// Skip a member that has moved, or has begun again with another handle, since the snapshot.
		if m := f.newcomers[i].member; m.audience == a && m.handle == f.newcomers[i].to[0].Handle {
			m.fresh, m.preRoll = false, false
		}
	}
	a.publish()
}

// deliver sends p to all but newcomers, with one call for each outlet.
func (f *fanout) deliver(p *Packet) {
	for i := range f.batches {
		f.batches[i].outlet.Deliver(p, f.batches[i].to)
	}
}

// deliverToNewcomers sends p to newcomers, marked as the start of a new numbering.
func (f *fanout) deliverToNewcomers(p *Packet) {
	first := *p
	first.Marker = true
	for i := range f.newcomers {
		f.newcomers[i].outlet.Deliver(&first, f.newcomers[i].to)
	}
}
