package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A message from outside either passes, and becomes a notice, or is set aside as an arrival. An arrival is held for
// a dispatcher, only shown, folded away (old, or for another area), or closed (nothing remains to do).

// verdict says where a received message is set aside, and why. The zero verdict distributes it.
type verdict struct {
	state state.ArrivalState
	why   state.ArrivalReason
}

func heldAs(why state.ArrivalReason) verdict   { return verdict{state.ArrivalHeld, why} }
func foldedAs(why state.ArrivalReason) verdict { return verdict{state.ArrivalFolded, why} }
func closedAs(why state.ArrivalReason) verdict { return verdict{state.ArrivalClosed, why} }
func (v verdict) passes() bool                 { return v.state == "" }

// screening decides about one received message. See "Intake" in DESIGN.md.
type screening struct {
	Received // its warning gains an area and references
	view     *state.View
	clocks   knownTimes

	changes      state.IntakeChanges
	areaAssumed  bool
	liftsByWords bool // only its headline makes it a lifting
	known        []knownMessage
	places       map[string]warning.Division // ours, by name
	ambiguous    bool                        // a lifting without references fits several warnings

	taken  Taken
	closes []state.ArrivalClosing // the arrivals that need no decision any more
}

// Foresee says what would become of a message by one clock. It stores nothing.
func Foresee(v *state.View, r Received, now time.Time) (Taken, error) {
	s := screening{Received: r, clocks: knownTimes{own: now}}
	err := s.run(v)
	return s.taken, err
}

func (s *screening) run(v *state.View) error {
	s.view, s.Warning.Parts, s.Notes = v, slices.Clone(s.Warning.Parts), slices.Clone(s.Notes)
	s.Warning.Refers = slices.Clone(s.Warning.Refers)
	s.assumeArea()
	s.believeLiftingHeadline()
	before := s.findItself()
	if s.taken.Repeated {
		return nil
	}
	if err := cmp.Or(s.readKnown(), s.readPlaces()); err != nil {
		return err
	}
	result, err := s.decide()
	s.taken = Taken{ID: state.NoticeID(s.Warning), Aside: result.state, Why: result.why}
	switch {
	case before.State == "": // the message is new
	case result.passes():
		s.closes = append(s.closes, state.ArrivalClosing{ID: before.ID, Why: state.ArrivalDuplicate})
	case !result.state.After(before.State): // an arrival only moves forward: folded, shown, held, closed
		s.taken = repeatOf(before)
	}
	return err
}

func repeatOf(a state.WarningArrival) Taken {
	return Taken{ID: a.ID, Repeated: true, Aside: a.State, Why: a.Why}
}

// findItself looks for the message in the record, also as the update that linking may have made of it. An arrival
// that isn't closed is judged again, since this source may have another area or rule.
func (s *screening) findItself() (before state.WarningArrival) {
	ids := []fusion.ID{state.NoticeID(s.Warning)}
	switch w := s.Warning; {
	case w.Kind == warning.Alert:
		w.Kind = warning.Update
		ids = append(ids, state.NoticeID(w))
	case w.Kind == warning.Update && !w.Lifts() && s.storedAsAlert():
		w.Kind = warning.Alert
		ids = append(ids, state.NoticeID(w))
	}
	for _, id := range ids {
		// A notice that a site below has only shown to us has yet to be distributed here.
		if n, err := s.view.Notice(id); err == nil && !distributedBelow(n) {
			s.taken = Taken{ID: id, Repeated: true}
			return before
		}
		if a, err := s.view.Arrival(id); err == nil {
			before = a
		}
	}
	// Another source may know which warning a lifting ends.
	if before.State == state.ArrivalClosed && before.Why != state.ArrivalLiftsNothing {
		s.taken = repeatOf(before)
	}
	return before
}

// decide links the message to the known ones and judges it. A copy of a message that has gone out, or that a
// dispatcher was asked about, is normally closed as a duplicate.
func (s *screening) decide() (verdict, error) {
	s.followReferences()
	s.inheritArea()
	place, err := s.place()
	s.followChangeOfColour()
	if twin, found := s.twin(knownMessage.distributed); found && !s.ends(knownMessage.inForce) {
		err = cmp.Or(err, s.keepAddedDivisions())
		return s.afterTwin(twin), err
	}
	s.followHeadline()
	result := s.forWarning(place)
	err = cmp.Or(err, s.keepAddedDivisions())
	if s.Warning.Lifts() {
		result = s.forLifting(place)
	}
	if twin, found := s.twin(knownMessage.putToDispatcher); found && result.state == state.ArrivalHeld &&
		!s.supersedesCopy(twin) {
		return s.duplicateOf(twin), err
	}
	if s.overtaken(result) {
		result = closedAs(state.ArrivalReplaced)
		if !s.Warning.Original.Listed && s.ends(knownMessage.inForce) {
			result = heldAs(state.ArrivalAmbiguous)
		}
	}
	s.closeEarlier(result)
	return result, err
}

func (s *screening) forWarning(place verdict) verdict {
	age, updates := s.age(), s.ends(knownMessage.inForce)
	if updates && place.state == state.ArrivalFolded { // people must learn that their warning has moved away
		if place = (verdict{}); slices.ContainsFunc(s.Warning.Parts, lacksDivisions) {
			place = heldAs(state.ArrivalUnplaced)
		}
	}
	switch {
	case place.state == state.ArrivalFolded:
		return place
	case age.state == state.ArrivalFolded && !updates:
		return age
	case s.Settings.Rule == ruleShow:
		return verdict{state.ArrivalShown, state.ArrivalByRule}
	case s.Warning.Status == warning.Test, s.justEnded() && s.Settings.passes():
		return verdict{} // its notice goes to nobody
	case !age.passes():
		return heldAs(state.ArrivalMaybeOld)
	case s.mayEndTooMuch(knownMessage.inForce):
		return s.holdDoubted()
	case place.passes() && s.Settings.Rule == ruleHold:
		return heldAs(state.ArrivalByRule)
	}
	return place
}

// forLifting passes a lifting if its warning was distributed, and there is no doubt about what it ends. A lifting of
// an unknown warning passes only if it is meant for us, since its warning may still arrive.
func (s *screening) forLifting(place verdict) verdict {
	sameSource := s.ends(func(k knownMessage) bool { return k.distributed() && k.source == Label(s.Source) })
	switch lifts := s.ends(knownMessage.distributed); {
	case lifts && !sameSource && s.Settings.Rule == ruleShow:
		return verdict{state.ArrivalShown, state.ArrivalByRule}
	case lifts && s.ambiguous:
		return heldAs(state.ArrivalAmbiguous)
	case s.mayEndTooMuch(knownMessage.inForce), lifts && s.copiesDoubtedLifting():
		return s.holdDoubted()
	case lifts && !sameSource && s.Settings.Rule == ruleHold:
		return heldAs(state.ArrivalByRule)
	case lifts:
		return verdict{}
	case place.state == state.ArrivalFolded:
		return place
	case !s.Settings.passes(), s.Warning.Original.Listed, s.Polled && !place.passes(), s.refersToArrival(),
		s.age().state == state.ArrivalFolded:
		return closedAs(state.ArrivalLiftsNothing)
	}
	return verdict{}
}
