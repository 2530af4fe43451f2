package silentphone

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// If a person's page isn't connected while something urgent (a Thing: an order, an alert or a message) waits
// for them, their telephone is called into the talk group. A target is one such person with one Thing.

const (
	// A call that was busy or failed may not have rung, so it is made again. The pause doubles, to outlast a
	// trunk that is down for a quarter of an hour.
	maxTries   = 6
	retryAfter = 30 * time.Second
)

// ownCall is a call that this node has made.
type ownCall struct {
	target
	answered time.Time // zero while it rings
}

func (s target) isOutside() bool { return s.call.Digits != "" }

func (s target) isExercise() bool { return s.call.Exercise != "" }

func (s target) caller() switchboard.User {
	return switchboard.User{Name: "system", Unit: s.thing.From}
}

// planCall makes the request to call a unit about a thing, without its trunk. shouldRing is false if the unit has
// no telephone or group, or was called about it already.
func (w *Waker) planCall(v *state.View, x Thing, unit fusion.Number) (p switchboard.CallRequest, shouldRing bool, err error) {
	p = switchboard.CallRequest{Exercise: x.Exercise, Real: x.Exercise == ""}
	if p.ID, err = nextTry(v, callID(x.ID, unit), w.deps.Now()); err != nil || p.ID.IsZero() {
		return p, false, err
	}
	if p.Group, err = x.groupFor(v, unit); err != nil || p.Group == 0 {
		return p, false, err
	}
	if w.deps.Registered(unit) {
		p.To = unit
		return p, true, nil
	}
	c, err := v.Contact(unit)
	if err != nil || len(c.Mobiles) == 0 {
		return p, false, err
	}
	p.Digits, p.Owner = c.Mobiles[0], unit
	return p, true, nil
}

// nextTry returns the ID of the call that is due, or zero if none is. id is the first call's. Each retry's ID
// is derived from the one before, so the record shows which calls any node has made.
func nextTry(v *state.View, id fusion.ID, now time.Time) (fusion.ID, error) {
	for try := range maxTries {
		if used, err := v.Used(id); err != nil || !used {
			return id, err
		}
		last, _ := v.Call(id)
		needsRetry := last.Result == "busy" || last.Result == "failed"
		tooSoon := last.End > state.MillisOf(now.Add(-retryAfter<<try))
		if !needsRetry || tooSoon {
			break
		}
		id = id.Derive("again")
	}
	return fusion.ID{}, nil
}

// reviewCalls forgets the calls that have ended, and hangs up mobiles whose owner no longer has an enrolled
// phone.
func (w *Waker) reviewCalls() {
	for id, own := range w.rung {
		switch c, active := w.deps.Call(id); {
		case !active:
			delete(w.rung, id)
		case own.isOutside() && !w.enrolled[own.unit]:
			w.hang(own)
		case own.answered.IsZero():
			own.answered = c.Answered
		}
	}
}

// ringAll rings as many people as there are lines, and returns those who have to wait for one.
func (w *Waker) ringAll(list []target) (waiting []target) {
	// Real calls come first, since their exercise name is empty.
	slices.SortStableFunc(list, func(a, b target) int { return cmp.Compare(a.call.Exercise, b.call.Exercise) })
	// Free lines by trunk. They are counted here, because a trunk learns of a new call only a moment later.
	spare := make(map[string]int)
	for _, s := range list {
		if _, active := w.deps.Call(s.call.ID); active || w.isInCall(s) {
			continue
		}
		if s.isOutside() {
			var lines int
			s.call.Trunk, lines = w.deps.Trunk(s.call)
			if s.call.Trunk == "" {
				continue
			}
			if _, known := spare[s.call.Trunk]; !known {
				spare[s.call.Trunk] = lines
			}
		}
		givesWay := s.isExercise() && w.deps.WarningWaits()
		atLimit := w.linesInUse() >= w.cfg.Lines
		lacksLine := spare[s.call.Trunk] <= 0 || givesWay
		if atLimit || (s.isOutside() && (lacksLine || w.isBusy(s))) {
			waiting = append(waiting, s)
		} else if w.ring(s) {
			spare[s.call.Trunk]--
		}
	}
	return waiting
}

// isInCall reports whether the person is being called into the same group for something else.
func (w *Waker) isInCall(s target) bool {
	for _, own := range w.rung {
		if own.unit == s.unit && own.call.Group == s.call.Group && own.call.Exercise == s.call.Exercise {
			return true
		}
	}
	return false
}

// isBusy reports whether the person's mobile is in another of our calls.
func (w *Waker) isBusy(s target) bool {
	for _, own := range w.rung {
		if own.call.Digits == s.call.Digits {
			return true
		}
	}
	return false
}

// linesInUse counts the calls that ring or hold an outside line.
func (w *Waker) linesInUse() (n int) {
	for _, own := range w.rung {
		if own.isOutside() || own.answered.IsZero() {
			n++
		}
	}
	return n
}

func (w *Waker) hang(own *ownCall) {
	_ = w.deps.Hang(own.call.ID, own.caller()) // fails only if it has just ended
}

// ring calls a telephone. A call that isn't possible now is tried again in the next round.
func (w *Waker) ring(s target) (rings bool) {
	c, err := w.deps.Place(s.caller(), s.call)
	if err != nil {
		if why := fusion.ReasonOf(err); why != w.lastFailure {
			w.lastFailure = why
			w.deps.Log.Warn("a telephone can't ring for a silent page, trying on", "unit", s.unit.String(), "error", err)
		}
		return false
	}
	if c.Status == switchboard.StatusEnded { // the call is over already, and the record doesn't have it yet
		return false
	}
	w.rung[s.call.ID] = &ownCall{target: s}
	w.deps.Log.Info("a telephone rings since the person's page is silent", "unit", s.unit.String(),
		"for", string(s.thing.Kind))
	return true
}
