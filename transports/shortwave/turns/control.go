package turns

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// business returns the level of the most urgent reason to give a station a turn.
func (s *Station) business(p *peer) fusion.Precedence {
	return min(s.roll.claim(p), s.outbox.levelFor(p))
}

// claimed returns the most urgent level at which other stations want a turn.
func (s *Station) claimed(now time.Time) fusion.Precedence {
	level := nothing
	for _, p := range s.peers {
		if !p.rests(now) {
			level = min(level, s.roll.claim(p))
		}
	}
	return level
}

// queue returns the stations that need a turn: by level, and then in rotation. Calls are rare, so in a call
// silent stations go last, and the longest silent at the very end.
func (s *Station) queue(now time.Time) []*peer {
	queue := slices.DeleteFunc(slices.Clone(s.peers), func(p *peer) bool {
		return p.rests(now) || s.business(p) == nothing
	})
	yields := func(p *peer) byte { return bit(s.yields(now, p)) }
	silence := func(p *peer) int { return p.misses * int(bit(s.turn.opening && p.silent)) }
	slices.SortStableFunc(queue, func(a, b *peer) int {
		return cmp.Or(cmp.Compare(s.business(a), s.business(b)), cmp.Compare(yields(a), yields(b)),
			cmp.Compare(silence(a), silence(b)), a.offered.Compare(b.offered), cmp.Compare(a.wants, b.wants))
	})
	return queue
}

// yields reports whether a station goes after the callers, since only our own packets are a reason for its turn.
func (s *Station) yields(now time.Time, p *peer) bool {
	return s.roll.leads(now) && s.roll.claim(p) > s.business(p)
}

func (s *Station) alone(now time.Time) bool {
	return len(s.peers) == 1 && now.Sub(s.stranger) >= lately
}

func (s *Station) pauseIsDue(now time.Time) bool {
	every := pauseEvery
	switch {
	case s.turn.opening, s.roll.leads(now) && urgent(s.claimed(now)):
		return false
	case s.alone(now):
		every = pauseAlone
	case urgent(s.Level()):
		every *= 2
	}
	return now.Sub(s.busySince) >= s.cfg.frames(every)
}

// handOver says in the last frame of our turn who goes next. It returns the station to address, or nil.
func (s *Station) handOver(now time.Time, f *frame) *peer {
	queue := s.queue(now)
	switch {
	case s.turn.polled:
		f.handover, f.grant = back, usualTurn
	case len(queue) == 0:
		f.handover = out
	case s.pauseIsDue(now):
		f.handover = pause
	case s.offerSlots(now, f, queue):
		return nil
	default:
		s.offerTurn(now, f, queue[0], len(queue) == 1)
		return queue[0]
	}
	return s.turn.from
}

// offerTurn passes control to our only partner, and keeps it if we have several. So it ends up at the hub.
func (s *Station) offerTurn(now time.Time, f *frame, p *peer, only bool) {
	f.handover, f.grant, f.urgentOnly = poll, shortTurn, urgent(s.business(p))
	if only {
		f.handover, f.urgentOnly = pass, false
	}
	if p.wants != nothing {
		f.grant = usualTurn
		if s.alone(now) {
			f.grant = longTurn
		}
	}
	if s.turn.opening && s.asked != nil && s.asked.silent && !p.silent {
		s.access.failures = 0 // failed calls to a silent station don't show that the frequency is crowded
	}
	f.crowded = s.turn.opening && s.access.failures > 0
	if len(f.packets) == 0 || f.crowded { // we ask for receipts, and need another turn if a packet was lost
		f.wants = min(f.wants, s.outbox.levelFor(p))
	}
	s.asked, s.roll.polling, p.offered = p, s.roll.includes(p), now
}

// afterFrame enters the phase that our frame has announced. The frame will be over at about end.
func (s *Station) afterFrame(end time.Time, f *frame) {
	s.access.waiting = time.Time{}
	switch f.handover {
	case more:
		s.until = end
	case poll, pass:
		// The modem's waits add up over a turn, and a pause is waited out before its callers are answered.
		start := later(end, s.access.paused.Add(s.cfg.calls(pauseWindow+1)))
		start = start.Add(s.cfg.slots(max(len(f.slots)-1, 0)))
		s.phase, s.until = awaiting, start.Add(s.cfg.within(1)+time.Duration(f.index)*s.cfg.Delay/4)
		s.access.told = f.wants
		if s.turn.opening {
			s.access.failures++
			s.access.told = nothing
		}
	case pause:
		s.phase, s.until = pausing, end.Add(s.cfg.calls(pauseWindow+1)+s.cfg.Delay)
		s.roll.sample(end, s.Level())
	case back:
		s.phase = listening
		s.access.overhear(end, f)
		s.access.told = f.wants
	case out:
		s.phase = listening
		s.access.goFirst(end)
	}
}
