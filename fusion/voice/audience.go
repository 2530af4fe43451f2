package voice

import (
	"slices"
	"sync"
)

// This file keeps track of who hears a stream. Packets aren't sent from that list itself, but from a fanout
// (fanout.go): a copy of it in batches, one for each Outlet and stage, so that no lock of the audience is held while
// sending. A member's stage says what it needs with its next packet. A newcomer needsMarker, the flag that says that
// the packets' numbering starts anew, or needsPreRoll: first the last packets of the burst, which it has missed.

// audience is the set of members (listeners) that get the same packets. Members are added and removed with
// Switch.mu held. Deliveries take only the audience's own lock, for the time of a copy.
type audience struct {
	onEmpty func() // called with Switch.mu held when the last member has left

	mu      sync.Mutex
	groups  []*outletGroup
	places  map[*member]place
	version uint64  // counts changes
	spare   *fanout // reused for each packet; nil while a delivery has borrowed it

	targetRoom, groupRoom int // what a fanout has room for
}

// outletGroup is the members that one outlet serves.
type outletGroup struct {
	outlet  Outlet
	entries []entry
}

type entry struct {
	member *member
	target Target
	stage  stage
}

// place says where a member's entry is.
type place struct {
	group *outletGroup
	index int
}

// add adds m, and makes room for it in the fanout, so that the next packet needn't.
func (a *audience) add(m *member) {
	m.audience = a
	e := entry{member: m, target: Target{Sink: m.sink, Handle: m.handle}, stage: needsMarker}
	if m.preRoll.Load() {
		e.stage = needsPreRoll
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.places == nil {
		a.places = make(map[*member]place)
	}
	g := a.groupOf(m.outlet)
	a.places[m] = place{g, len(g.entries)}
	g.entries = append(g.entries, e)
	a.version++
	if len(a.places) > a.targetRoom || len(a.groups) > a.groupRoom {
		a.targetRoom, a.groupRoom = 2*len(a.places), 2*len(a.groups)
		a.spare = a.newFanout()
	}
}

func (a *audience) groupOf(outlet Outlet) *outletGroup {
	for _, g := range a.groups {
		if g.outlet == outlet {
			return g
		}
	}
	g := &outletGroup{outlet: outlet}
	a.groups = append(a.groups, g)
	return g
}

// remove removes m, which may be in another audience already.
func (a *audience) remove(m *member) {
	if m.audience == a {
		m.audience = nil
	}
	a.mu.Lock()
	if at, ok := a.places[m]; ok {
		a.vacate(at)
		delete(a.places, m)
	}
	empty := len(a.places) == 0
	a.mu.Unlock()
	if empty && a.onEmpty != nil {
		a.onEmpty()
	}
}

// vacate removes an entry by moving its group's last one there.
func (a *audience) vacate(at place) {
	g, last := at.group, len(at.group.entries)-1
	g.entries[at.index] = g.entries[last]
	a.places[g.entries[last].member] = at
	g.entries = slices.Delete(g.entries, last, last+1)
	if last == 0 {
		a.groups = without(a.groups, g)
	}
	a.version++
}
