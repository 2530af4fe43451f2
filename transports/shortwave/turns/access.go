package turns

import (
	"math/rand/v2"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// access decides when a station may call without having been given a turn.
type access struct {
	cfg Config
	rnd *rand.Rand

	free     time.Time         // when the announced turns are over
	reserved time.Time         // free is no earlier while the stations of a round answer
	spread   time.Duration     // callers spread over this time after free
	place    float64           // ours among the callers, 0 to 1
	paused   time.Time         // start of the pause that we may call in
	failures int               // our calls since we were last answered
	told     fusion.Precedence // what the station in control knows that we have
	waiting  time.Time         // since when we have wanted to call
}

func urgent(level fusion.Precedence) bool { return level <= fusion.Flash }

// keepOff leaves the frequency to others until free.
func (a *access) keepOff(free time.Time) {
	a.free, a.spread, a.place, a.paused = later(free, a.reserved), a.cfg.calls(callWindow), a.rnd.Float64(), time.Time{}
}

// goFirst lets the two ends of an exchange go on without a random wait.
func (a *access) goFirst(free time.Time) { a.free, a.spread, a.paused = free, 0, time.Time{} }

// failed backs off. The first tries follow quickly, since they also show whether the station is silent.
func (a *access) failed(now time.Time) {
	a.keepOff(later(now, a.free))
	if a.failures >= silentAfter {
		a.spread *= 2
	}
}

// prepareNextCall follows an unanswered call where calls are long, so that random ones would mostly collide again.
func (s *Station) prepareNextCall() {
	s.outbox.repeatOnce(s.asked) // the packet adds no time to the call
	// A list of one station doesn't show our place, and a long one would keep the last station waiting for minutes.
	if s.access.failures > 1 || len(s.peers) == 1 || len(s.peers) > maxSlots {
		return
	}
	ahead := 0
	for _, p := range s.peers {
		ahead += int(bit(p != s.asked && p.address < s.cfg.Self))
	}
	s.access.spread = time.Duration(len(s.peers)) * s.cfg.exchange()
	s.access.place = float64(ahead) / float64(len(s.peers))
}

// overhear follows a frame that gives us no turn. Its grant covers the answer, which we may not hear.
func (a *access) overhear(now time.Time, f *frame) {
	switch {
	case len(f.slots) > 0: // we may miss the next poll, and mustn't call into its slots
		a.reserved = now.Add(a.cfg.slots(2*len(f.slots)) + a.cfg.within(usualTurn))
	case f.handover != back && !f.opening:
		a.reserved = time.Time{}
	}
	switch f.handover {
	case out:
		a.keepOff(now)
		a.told = nothing
	case pause:
		a.keepOff(now.Add(a.cfg.calls(pauseWindow+1) + a.cfg.within(shortTurn)))
		a.paused = now
	case back:
		a.keepOff(now.Add(a.cfg.within(usualTurn)))
	default:
		frames := f.grant + 1
		if f.crowded { // calls to a dead station mustn't block the frequency
			frames = 1
		} else if f.handover == poll && !f.opening { // we may miss the next poll, and mustn't break in then
			frames += usualTurn
		}
		a.keepOff(now.Add(a.cfg.within(frames)))
	}
}

// next returns when to call for business of this level.
func (a *access) next(now time.Time, level fusion.Precedence) time.Time {
	if a.waiting.IsZero() {
		a.waiting = now
	}
	window := a.cfg.calls(pauseWindow)
	// After each failure fewer callers try in a pause, or many of them would never get through.
	inPause := a.paused.Add(time.Duration(a.place * float64(window) * float64(min(max(a.failures, 1), 4))))
	untold := level < a.told || now.Sub(a.waiting) > a.cfg.frames(forgottenAfter)
	if untold && later(now, inPause).Before(a.paused.Add(window)) {
		return inPause
	}
	at := a.free.Add(time.Duration(a.place * float64(a.spread)))
	if !urgent(level) {
		at = at.Add(a.spread / 2)
	}
	if limit := a.waiting.Add(a.cfg.frames(longestWait)); limit.Before(at) {
		at = limit
	}
	return later(now, at)
}

// nextCall returns when to call, or when a silent station's rest ends, or the zero time.
func (s *Station) nextCall(now time.Time) (at time.Time) {
	level := s.outbox.unsentFor(nil)
	for _, p := range s.peers {
		switch own := s.outbox.levelFor(p); {
		case own == nothing:
		case !p.silent:
			level = min(level, own)
		case !p.rests(now): // callers with better prospects go first
			level = min(level, fusion.Routine)
		case at.IsZero() || p.restUntil.Before(at):
			at = p.restUntil
		}
	}
	if level == nothing {
		s.access.waiting = time.Time{}
		return at
	}
	return s.access.next(now, level)
}
