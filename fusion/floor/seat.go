package floor

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// seat is one participant: usually one leg. In a patch all legs of one device are one seat, so nobody hears
// or counts twice.
type seat struct {
	Participant                   // the rights of all legs together
	legs            []Participant // in the order of joining; messages go to the first
	retryAt         time.Time     // T9: no ordinary request before this time
	warnedAt        time.Time     // when the seat was last told that it sends without permission
	lastUnpermitted time.Time     // when it last sent without permission
}

// standsForSite reports whether the seat represents another site, whose grants it reports.
func (s *seat) standsForSite() bool { return s.Site != 0 }

// mergeRights computes the seat's rights from those of its legs.
func (s *seat) mergeRights() {
	s.Participant = s.legs[0]
	for _, p := range s.legs[1:] {
		s.Priority = max(s.Priority, p.Priority)
		s.GroupPriority = max(s.GroupPriority, p.GroupPriority)
		s.MayTalk = s.MayTalk || p.MayTalk
		s.MayEmergency = s.MayEmergency || p.MayEmergency
		s.Dispatcher = s.Dispatcher || p.Dispatcher
		s.ReceiveOnly = s.ReceiveOnly && p.ReceiveOnly
		s.Monitor = s.Monitor && p.Monitor
	}
}

// legIndex returns the index of a leg in s.legs, or -1.
func (s *seat) legIndex(id fusion.ID) int {
	return slices.IndexFunc(s.legs, func(p Participant) bool { return p.ID == id })
}

// accepts reports whether p is the same device as the seat, from another group.
func (s *seat) accepts(p Participant) bool {
	same := false
	for _, q := range s.legs {
		if q.Group == p.Group {
			return false
		}
		if q.Terminal.IsZero() || p.Terminal.IsZero() { // the device is unknown: go by the unit
			same = same || (q.Unit == p.Unit && p.Unit != 0)
		} else {
			same = same || q.Terminal == p.Terminal
		}
	}
	return same
}

// addLeg gives p a seat, or makes p part of its device's seat.
func (m *Machine) addLeg(p Participant) *seat {
	p.Group = cmp.Or(p.Group, m.cfg.Group)
	p.GroupPriority = cmp.Or(p.GroupPriority, m.cfg.GroupPriority)
	m.mixed = len(m.seats) > 0 && (m.mixed || p.Group != m.seats[0].legs[0].Group)
	if s := m.byID[p.ID]; s != nil {
		s.legs[s.legIndex(p.ID)] = p
		s.mergeRights()
		return s
	}
	s := m.sameDevice(p)
	if s == nil {
		s = &seat{}
		m.seats = append(m.seats, s)
	}
	s.legs = append(s.legs, p)
	s.mergeRights()
	m.byID[p.ID] = s
	return s
}

func (m *Machine) sameDevice(p Participant) *seat {
	if !m.mixed { // a search for each newcomer would cost a large group the square of its size
		return nil
	}
	for _, s := range m.seats {
		if s.accepts(p) {
			return s
		}
	}
	return nil
}

// unseat removes the leg of the input with its queued request, and the seat too if that was its last leg.
func (m *Machine) unseat() {
	s, id := m.seat, m.in.Seat
	delete(m.byID, id)
	m.drop(func(e *entry) bool { return e.Seat == id })
	i := s.legIndex(id)
	s.legs = slices.Delete(s.legs, i, i+1)
	if len(s.legs) > 0 {
		s.mergeRights()
		m.mergeSeats(s)
		return
	}
	m.seats = slices.DeleteFunc(m.seats, func(x *seat) bool { return x == s })
	// An unknown unit's emergency ends with its seat; a known unit's goes on.
	m.alarms = slices.DeleteFunc(m.alarms, func(a alarm) bool { return a.unit == 0 && a.seat == id })
}

// mergeSeats joins two seats of one device. They arise when a leg joins a patched group again before its old
// leg has left.
func (m *Machine) mergeSeats(s *seat) {
	i := slices.IndexFunc(m.seats, func(o *seat) bool {
		refuses := func(p Participant) bool { return !o.accepts(p) }
		return o != s && !slices.ContainsFunc(s.legs, refuses)
	})
	if i < 0 || m.hold.seat == s || m.queueIndex(s) >= 0 { // a seat that talks or waits must stay
		return
	}
	o := m.seats[i]
	for _, p := range s.legs {
		m.byID[p.ID] = o
	}
	o.legs = append(o.legs, s.legs...)
	o.mergeRights()
	m.seats = slices.DeleteFunc(m.seats, func(x *seat) bool { return x == s })
}

// countOthers counts the listed participants of other units.
func (m *Machine) countOthers(except *seat) int {
	n := 0
	for _, s := range m.seats {
		if s != except && !s.Monitor && (s.Unit == 0 || s.Unit != except.Unit) {
			n++
		}
	}
	return n
}

// mayRequest gives the Permission to Request the Floor for a seat (§6.3.4.4.2).
func (m *Machine) mayRequest(s *seat) bool {
	if s.ReceiveOnly || s.Monitor || !s.MayTalk {
		return false
	}
	return m.cfg.Kind != Broadcast || m.hold.seat == nil || m.hold.seat == s
}
