package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// knownSpan is how far back the intake looks for ended notices to compare a new message with.
const knownSpan = 7 * 24 * time.Hour

// knownMessage is a message in the record: a notice or an arrival.
type knownMessage struct {
	warning.Warning
	source     string
	changes    state.IntakeChanges
	aside      verdict // zero for a notice
	cause      state.NoticeEnd
	replacedBy fusion.ID
}

func (k knownMessage) distributed() bool { return k.aside.passes() }
func (k knownMessage) inForce() bool     { return k.distributed() && k.cause == "" && !k.Lifts() }
func (k knownMessage) undecided() bool {
	return !k.distributed() && k.aside.state != state.ArrivalClosed
}

func (k knownMessage) putToDispatcher() bool {
	return k.aside.state == state.ArrivalHeld || k.aside.why == state.ArrivalDismissed ||
		k.aside.why == state.ArrivalNarrowed
}

// bySite reports whether one of our sites wrote a message, and not an outside issuer.
func bySite(w warning.Warning) bool { return state.NoticeID(w).String() == w.ID.Identifier }

// recentNotices returns the notices that came within knownSpan, the newest first, and then the older open ones. The
// span ends at the message's time or now, whichever is earlier, since either clock may be ahead.
func (s *screening) recentNotices() (notices []state.Notice, _ error) {
	end := min(state.MillisOf(s.Warning.ID.Sent), state.MillisOf(s.clocks.own))
	seen := map[fusion.ID]bool{}
	err1 := s.view.EachNotice(end-state.Millis(knownSpan.Milliseconds()), func(_ state.Millis, n state.Notice) bool {
		notices, seen[n.ID] = append(notices, n), true
		return true
	})
	slices.Reverse(notices)
	open, err2 := s.view.OpenNotices()
	errs := []error{err1, err2}
	for _, id := range open {
		if !seen[id] {
			n, err := s.view.Notice(id)
			notices, errs = append(notices, n), append(errs, err)
		}
	}
	return notices, cmp.Or(errs...)
}

// allArrivals returns the arrivals in a state, the newest first. Retention keeps them few.
func allArrivals(v *state.View, kept state.ArrivalState) ([]state.WarningArrival, error) {
	return state.Collect(v.AllArrivals(kept))
}

func (s *screening) readKnown() error {
	notices, err := s.recentNotices()
	errs := []error{err}
	for _, n := range notices {
		if n.Warning != nil && !distributedBelow(n) {
			s.known = append(s.known, knownMessage{Warning: n.Warning.Warning, source: n.Source,
				changes: frozenChanges(n.Intake, n.Notes), cause: n.Cause, replacedBy: n.ReplacedBy})
		}
	}
	for _, kept := range []state.ArrivalState{state.ArrivalHeld, state.ArrivalShown, state.ArrivalClosed} {
		arrivals, err := allArrivals(s.view, kept)
		errs = append(errs, err)
		for _, a := range arrivals {
			id, w := s.Warning.ID, a.Warning.Warning
			itself := w.ID.Sender == id.Sender && w.ID.Identifier == id.Identifier && w.ID.Sent.Equal(id.Sent) &&
				w.Lifts() == s.Warning.Lifts()
			if !itself && a.Why != state.ArrivalReleased {
				s.known = append(s.known, knownMessage{Warning: w, source: a.Source,
					changes: frozenChanges(a.Intake, a.Notes), aside: verdict{a.State, a.Why}})
			}
		}
	}
	return cmp.Or(errs...)
}

// ends reports whether the new message replaces any known message for which sort is true. It changes nothing.
func (s *screening) ends(sort func(knownMessage) bool) bool {
	return slices.ContainsFunc(s.known, func(k knownMessage) bool { return sort(k) && s.Warning.Replaces(k.Warning) })
}

// refersToArrival reports whether the message is about one that was set aside, even a folded one.
func (s *screening) refersToArrival() bool {
	for _, ref := range s.Warning.Refers {
		for _, kind := range []warning.Kind{warning.Alert, warning.Update} {
			id := state.NoticeID(warning.Warning{ID: ref, Kind: kind, Status: s.Warning.Status})
			if _, err := s.view.Arrival(id); err == nil {
				return true
			}
		}
	}
	return s.ends(func(k knownMessage) bool { return !k.distributed() })
}

// overtaken reports whether the message is outdated, because its own update or lifting has arrived first. If both
// are notices and one refers to the other, the record handles that, so it doesn't count here.
func (s *screening) overtaken(result verdict) bool {
	w := s.Warning
	return !w.Lifts() && result.state != state.ArrivalFolded && slices.ContainsFunc(s.known, func(k knownMessage) bool {
		switch {
		case !k.distributed() && k.source != Label(s.Source):
			return false
		case k.Replaces(w):
			return !k.distributed() || !result.passes()
		case sameMessage(w, k.Warning) && s.ends(knownMessage.inForce): // only this copy says what it replaces
			return false
		}
		return w.Original.Listed && succeeds(k.Warning, w)
	})
}

// closeEarlier closes the arrivals that the message replaces or repeats. A source that is only shown can't silence
// another one's alarm.
func (s *screening) closeEarlier(result verdict) {
	for _, k := range s.known {
		closing := state.ArrivalClosing{ID: state.NoticeID(k.Warning), Why: state.ArrivalReplaced}
		switch {
		case !k.undecided(), s.Settings.Rule == ruleShow && k.source != Label(s.Source):
			continue
		case result.passes() && sameMessage(s.Warning, k.Warning) &&
			covers(s.Warning, k.Warning, leastCover(s.Warning, k.Warning)):
			closing.Why = state.ArrivalDuplicate
		case result.state == state.ArrivalHeld && sameMessage(s.Warning, k.Warning) && s.supersedesCopy(k):
			// The dispatcher decides on this fuller copy instead.
		case !s.Warning.Replaces(k.Warning):
			continue
		}
		s.closes = append(s.closes, closing)
	}
}
