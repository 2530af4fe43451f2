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
	Participant               // the rights of all parts together
	parts       []Participant // in the order of joining; messages go to the first
	retry       time.Time     // T9: no ordinary request before this time
	warnedAt    time.Time     // when the seat was last told that it sends without permission
	strayed     time.Time     // when it last sent without permission
}

// sum computes the seat's rights from those of its parts.
func (s *seat) sum() {
	s.Participant = s.parts[0]
	for _, p := range s.parts[1:] {
		s.Priority = max(s.Priority, p.Priority)
		s.GroupPriority = max(s.GroupPriority, p.GroupPriority)
		s.MayTalk = s.MayTalk || p.MayTalk
		s.MayEmergency = s.MayEmergency || p.MayEmergency
		s.Dispatcher = s.Dispatcher || p.Dispatcher
		s.ReceiveOnly = s.ReceiveOnly && p.ReceiveOnly
		s.Monitor = s.Monitor && p.Monitor
	}
}

// part finds a leg of the seat.
func (s *seat) part(id fusion.ID) int {
	return slices.IndexFunc(s.parts, func(p Participant) bool { return p.ID == id })
}

// takes reports whether p is the same device as the seat, from another group.
func (s *seat) takes(p Participant) bool {
	same := false
	for _, q := range s.parts {
		if q.Group == p.Group {
			return false
		}
		if q.Terminal.IsZero() || p.Terminal.IsZero() {
			same = same || (q.Unit == p.Unit && p.Unit != 0)
		} else {
			same = same || q.Terminal == p.Terminal
		}
	}
	return same
}

// sit gives p a seat, or makes p part of its device's seat.
func (m *Machine) sit(p Participant) *seat {
	p.Group = cmp.Or(p.Group, m.cfg.Group)
	p.GroupPriority = cmp.Or(p.GroupPriority, m.cfg.GroupPriority)
	if s := m.byID[p.ID]; s != nil {
		s.parts[s.part(p.ID)] = p
		s.sum()
		return s
	}
	s := m.sameDevice(p)
	if s == nil {
		s = &seat{}
		m.seats = append(m.seats, s)
	}
	s.parts = append(s.parts, p)
	s.sum()
	m.byID[p.ID] = s
	return s
}

func (m *Machine) sameDevice(p Participant) *seat {
	for _, s := range m.seats {
		if s.takes(p) {
			return s
		}
	}
	return nil
}

// unseat removes the leg of the input with its queued request, and the seat with its last leg.
func (m *Machine) unseat() {
	s, id := m.seat, m.in.Seat
	delete(m.byID, id)
	m.drop(func(e *entry) bool { return e.Seat == id })
	i := s.part(id)
	s.parts = slices.Delete(s.parts, i, i+1)
	if len(s.parts) > 0 {
		s.sum()
		m.reunite(s)
		return
	}
	m.seats = slices.DeleteFunc(m.seats, func(x *seat) bool { return x == s })
	m.alarms = slices.DeleteFunc(m.alarms, func(a alarm) bool { return a.unit == 0 && a.seat == id })
}

// reunite joins two seats of one device. They arise when a leg joins a patched group again before its old leg
// has left.
func (m *Machine) reunite(s *seat) {
	i := slices.IndexFunc(m.seats, func(o *seat) bool {
		return o != s && !slices.ContainsFunc(s.parts, func(p Participant) bool { return !o.takes(p) })
	})
	if i < 0 || m.hold.seat == s || m.queued(s) >= 0 {
		return
	}
	o := m.seats[i]
	for _, p := range s.parts {
		m.byID[p.ID] = o
	}
	o.parts = append(o.parts, s.parts...)
	o.sum()
	m.seats = slices.DeleteFunc(m.seats, func(x *seat) bool { return x == s })
}

// others counts the listed participants of other units.
func (m *Machine) others(than *seat) int {
	n := 0
	for _, s := range m.seats {
		if s != than && !s.Monitor && (s.Unit == 0 || s.Unit != than.Unit) {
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
