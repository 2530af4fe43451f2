package turns

import (
	"slices"
	"time"
)

// A poll for All names several stations. Each answers with one frame, in a slot that it counts from that poll.

const (
	maxSlots   = 8 // in one poll; stations of release 0.4 keep off for about ten
	slotsInRow = 3 // a station that still has packets then gets whole turns, which carry more
)

// round is our poll of several stations.
type round struct {
	awaited []*peer // in the order of their slots
	answers int
	packets bool // an answer has brought some
}

// takesSlot reports whether one frame is the right turn for a station.
func (s *Station) takesSlot(now time.Time, p *peer) bool {
	guessed := p.wants == nothing && s.outbox.levelFor(p) == nothing
	return s.readsSlots(p) && !p.silent && p.fullSlots < slotsInRow && (!guessed || s.roll.leads(now))
}

// offerSlots makes a frame poll the stations at the head of the queue. It returns false if fewer than two would answer.
func (s *Station) offerSlots(now time.Time, f *frame, queue []*peer) bool {
	if !s.slotted || s.turn.opening || !s.takesSlot(now, queue[0]) {
		return false
	}
	const perStation = addressSize + receiptHead + 1
	level, room := s.business(queue[0]), (s.cfg.Frame-f.size()-slotsHead)/perStation
	queue = slices.DeleteFunc(slices.Clone(queue), func(p *peer) bool {
		return !s.takesSlot(now, p) || s.business(p) != level || s.yields(now, p) != s.yields(now, queue[0])
	})
	if min(len(queue), room) < 2 {
		return false
	}
	s.asked, s.round = nil, round{awaited: queue[:min(len(queue), room, maxSlots)]}
	s.roll.polling = slices.ContainsFunc(s.round.awaited, s.roll.includes)
	s.roll.prolong(now, s.cfg.slots(len(s.round.awaited)+2)) // the lead mustn't run out during the round
	f.handover, f.grant, f.urgentOnly = poll, longTurn, urgent(level)
	for _, p := range s.round.awaited {
		f.slots, p.offered = append(f.slots, p.address), now
		s.addressed(now, p)
	}
	// Stations that aren't named again may have missed their receipts too, and would call into the slots.
	for _, p := range slices.Concat(s.round.awaited, s.peers) {
		p.inbox.confirm(f, s.cfg.Frame, p.address, maxReceipts)
	}
	return true
}

// awaitSlot takes the slot that a poll gives us.
func (s *Station) awaitSlot(now time.Time, p *peer, f *frame) {
	s.control(now.Add(answerAfter+s.cfg.slots(slices.Index(f.slots, s.cfg.Self))), p, 1)
	s.turn.polled, s.turn.inSlot, s.turn.urgentOnly, s.access.failures = true, true, f.urgentOnly, 0
}

func (s *Station) inRound() bool {
	return s.phase == awaiting && s.asked == nil || s.phase == sending && s.turn.inSlot
}

// hearInRound takes an answer or a call that comes during the slots. p is nil for an unlisted sender.
func (s *Station) hearInRound(now time.Time, p *peer, f *frame) {
	r := &s.round
	i := slices.Index(r.awaited, p)
	if s.phase != awaiting || i < 0 || f.peer != s.cfg.Self || f.opening && len(f.packets) == 0 {
		return
	}
	r.awaited = slices.Delete(r.awaited, i, i+1)
	r.answers++
	r.packets = r.packets || len(f.packets) > 0
	p.served = now
	p.fullSlots += int(bit(p.wants != nothing))
	// A late answer to an earlier poll, or a call, doesn't show that the slots are over.
	if i == len(r.awaited) && !f.opening && s.until.Sub(now) < s.cfg.slot() {
		s.until = now.Add(answerAfter)
	}
}

// endRound keeps control if any station has answered.
func (s *Station) endRound(now time.Time) {
	for _, p := range s.round.awaited {
		s.missed(now, p)
	}
	s.roll.answered(now, s.round.packets, max(s.round.answers, 1))
	if s.round.answers > 0 {
		s.spare = silentAfter
	}
}
