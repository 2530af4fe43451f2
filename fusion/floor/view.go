package floor

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Waiting is one queued request.
type Waiting struct {
	Holding      // the burst that was asked for; Since: when it was queued
	Position int // 1 is next
}

// Forwards reports whether the seat's packets are to be sent on: it has the floor, or its grace time still
// runs. While it is true, Handle needs only the first packet and then about one a second; while it is false,
// every packet.
func (m *Machine) Forwards(seat fusion.ID) bool {
	return m.hold.seat != nil && m.hold.Seat == seat
}

// Holder tells who has the floor; ok is false if nobody has.
func (m *Machine) Holder() (h Holding, ok bool) { return m.hold.Holding, m.hold.seat != nil }

// Queue lists the queued requests, the next one first.
func (m *Machine) Queue() []Waiting {
	out := make([]Waiting, len(m.queue))
	for i, e := range m.queue {
		out[i] = Waiting{Holding: e.Holding, Position: i + 1}
	}
	return out
}

// Participants lists all participants except monitors. One who joined by several groups of a patch is listed
// once.
func (m *Machine) Participants() []Participant {
	out := make([]Participant, 0, len(m.seats))
	for _, s := range m.seats {
		if !s.Monitor {
			out = append(out, s.Participant)
		}
	}
	return out
}

// Hears lists the seats that get the floor's speech, including monitors and the talker, each participant
// once.
func (m *Machine) Hears() []fusion.ID {
	out := make([]fusion.ID, len(m.seats))
	for i, s := range m.seats {
		out[i] = s.ID
	}
	return out
}

// State gives the floor's state (§6.3.4).
func (m *Machine) State() State { return m.state }

// Seat gives the state towards one seat (§6.3.5) at the time now.
func (m *Machine) Seat(now time.Time, id fusion.ID) SeatState {
	s := m.byID[id]
	switch {
	case s == nil:
		return SeatStartStop
	case m.state == Releasing:
		return SeatReleasing
	case m.Forwards(id) && m.state == PendingRevoke:
		return PendingFloorRevoke
	case m.Forwards(id):
		return Permitted
	case !s.lastUnpermitted.IsZero() && now.Sub(s.lastUnpermitted) < m.cfg.RevokeEvery:
		return NotPermittedSends
	case m.state == Initialising:
		return NotPermittedInitiates
	case m.state == Idle:
		return NotPermittedIdle
	}
	return NotPermittedTaken
}

// Emergencies lists the units whose emergency isn't over; 0 is a unit without a known number.
func (m *Machine) Emergencies() []fusion.Number {
	out := make([]fusion.Number, len(m.alarms))
	for i, a := range m.alarms {
		out[i] = a.unit
	}
	return out
}

// Config gives the floor's settings.
func (m *Machine) Config() Config { return m.cfg }

// Epoch gives the arbiter's number.
func (m *Machine) Epoch() uint64 { return m.epoch }

// Strays counts the ignored inputs of seats that hadn't joined.
func (m *Machine) Strays() uint64 { return m.strays }

// IsListener reports whether Hears lists a seat.
func (m *Machine) IsListener(id fusion.ID) bool {
	s := m.byID[id]
	return s != nil && s.ID == id
}
