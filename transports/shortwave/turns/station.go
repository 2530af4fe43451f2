package turns

import (
	"math/rand/v2"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

type phase uint8

const (
	listening phase = iota // the frequency is free, or another station is in control
	sending                // it is our turn
	awaiting               // we have given a station the turn, or several their slots
	pausing                // we are in control, and listen for callers
)

// Station is one station's part in the net. It isn't safe for concurrent use.
type Station struct {
	cfg     Config
	slotted bool // we poll several stations at once
	peers   []*peer
	outbox  window
	access  access
	roll    rollCall
	said    statement

	phase     phase
	until     time.Time // sending: when the next frame is due; awaiting, pausing: when that ends
	turn      turn      // ours, the present or last one
	asked     *peer     // whose turn we await; nil in a round
	round     round
	spare     int       // how many more polls may go unanswered before we give up control
	busySince time.Time // when callers last had a chance
	stranger  time.Time // when an unlisted station was last heard
}

// New returns a station that has heard nothing yet.
func New(cfg Config, rnd *rand.Rand) *Station {
	s := &Station{cfg: cfg, slotted: cfg.slotsPay(), access: access{cfg: cfg, rnd: rnd, told: nothing}}
	s.roll.lead, s.roll.longest = cfg.frames(reportsLead), cfg.frames(usualTurn*len(cfg.Others))
	s.outbox.number = byte(rnd.Uint32()) // receipts from before a restart shouldn't fit
	for _, a := range cfg.Others {
		s.peers = append(s.peers, &peer{address: a, wants: nothing, hears: map[Address]time.Time{}})
	}
	return s
}

// peer returns nil for an unlisted station.
func (s *Station) peer(a Address) *peer {
	for _, p := range s.peers {
		if p.address == a {
			return p
		}
	}
	return nil
}

// Add queues a packet for All or for a listed station. The caller limits how many wait.
func (s *Station) Add(p *Packet) { s.outbox.add(p, s.peer(p.To)) }

// Withdraw takes a packet back. It returns false if Load has taken it.
func (s *Station) Withdraw(p *Packet) bool { return s.outbox.withdraw(p) }

// Level returns the level of our most urgent business, or routine.
func (s *Station) Level() fusion.Precedence {
	level := min(fusion.Routine, s.outbox.unsentFor(nil))
	for _, p := range s.peers {
		level = min(level, s.business(p))
	}
	return level
}

// HasTurn reports whether other stations wait for our frame.
func (s *Station) HasTurn() bool { return s.phase == sending }

// Engaged reports whether other use of the transmitter would break into our turn, or into its answer.
func (s *Station) Engaged() bool { return s.phase == awaiting || s.phase == sending && s.turn.sent > 0 }

// Due reports whether to transmit now. If not, next is when to ask again at the latest; it is zero while idle.
func (s *Station) Due(now time.Time) (due bool, next time.Time) {
	s.outbox.expire(now.Add(-s.cfg.frames(lifetime)))
	if s.phase != listening && !now.Before(s.until) {
		s.timeOut(now)
	}
	next = s.until
	if s.phase == listening {
		next = s.nextCall(now)
	}
	return !next.IsZero() && !next.After(now), next
}

func (s *Station) timeOut(now time.Time) {
	switch s.phase {
	case sending:
		limit := s.cfg.within(1)
		if s.turn.inSlot {
			limit = s.cfg.Delay
		}
		if now.Sub(s.until) > limit { // speech or tuning has held us up, and the others have moved on
			s.phase = listening
		}
	case pausing:
		s.busySince = now
		s.control(now, nil, usualTurn)
	case awaiting:
		if s.inRound() {
			s.endRound(now)
		} else {
			s.roll.answered(now, s.asked.frames > 0, 1)
			s.missed(now, s.asked)
		}
		if s.spare > 0 {
			s.spare--
			s.control(now, nil, usualTurn)
			return
		}
		s.phase = listening
		s.access.failed(now)
		if s.slotted && s.turn.opening {
			s.prepareNextCall()
		}
	}
}

// control starts a turn after which we choose the next station. from has just handed over to us, or is nil.
func (s *Station) control(at time.Time, from *peer, frames int) {
	s.phase, s.until, s.turn = sending, at, turn{from: from, frames: frames}
}
