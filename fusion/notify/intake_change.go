package notify

import (
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Weather offices often say only in words that a message changes a warning. The follow… methods add the missing
// references, by which the record ends the earlier warning. In doubt both stay in force.

func isCountyOrMore(d warning.Division) bool { return d.Level() <= warning.County }

// followChangeOfColour links a warning to those that it says it changes, even if it repeats another source's bare
// headline.
func (s *screening) followChangeOfColour() {
	if !s.Warning.Lifts() {
		s.followNamedSignals()
		s.keepTheRest()
	}
}

// followTwins also ends other sources' copies of the message itself, and of the warnings that it ends.
func (s *screening) followTwins() {
	if !s.ends(knownMessage.inForce) {
		return
	}
	for _, k := range s.known {
		copied := func(x knownMessage) bool {
			return sameMessage(x.Warning, k.Warning) && covers(x.Warning, k.Warning, warning.Inside)
		}
		if k.inForce() && (copied(knownMessage{Warning: s.Warning}) || s.ends(copied)) {
			s.referTo(k.ID)
		}
	}
}

// followStatus links an entry that its service calls an update, if only one warning can be meant.
func (s *screening) followStatus() {
	w := s.Warning
	if !w.Original.Listed || w.Kind != warning.Update || w.Lifts() || len(w.Refers) > 0 || s.changes.Partial {
		return
	}
	r := s.read(w)
	meant := slices.DeleteFunc(slices.Clone(s.known), func(k knownMessage) bool {
		return !k.inForce() || s.outlasts(r, k) || !w.ID.Sent.After(k.ID.Sent) || !sameSignal(w, k.Warning) ||
			!covers(w, k.Warning, warning.Inside)
	})
	if len(meant) == 1 {
		s.referTo(meant[0].ID)
	}
}

// standsFor returns the messages that end when an arrival is replaced: normally those that it refers to. If its
// distributed copy was only for some townships, just that copy ends, and the earlier warning stays in force.
func (s *screening) standsFor(arrival knownMessage) []warning.ID {
	for _, k := range s.known {
		if k.distributed() && sameMessage(arrival.Warning, k.Warning) &&
			(s.mayKeepSome(k.Warning) || !covers(k.Warning, arrival.Warning, warning.Inside)) {
			return []warning.ID{k.ID}
		}
	}
	return arrival.Refers
}

// believeLiftingHeadline makes an all-clear of a message whose type says "warning" and whose headline says "lifted".
func (s *screening) believeLiftingHeadline() {
	w := s.Warning
	if len(w.Parts) == 1 && !w.Lifts() && !bySite(w) && warning.HeadlineOnlyLifts(w.Parts[0].Text().Headline) {
		w.Parts[0].AllClear, s.liftsByWords = true, true
		s.Notes.Add("the headline lifts a warning, although the message's type doesn't")
	}
}

// copiesDoubtedLifting reports whether another source's copy of this lifting seemed to lift only a part of the
// warning, and was held or dismissed. This copy must then not pass in its place.
func (s *screening) copiesDoubtedLifting() bool {
	return slices.ContainsFunc(s.known, func(k knownMessage) bool {
		doubted := k.aside.why == state.ArrivalPartial || k.aside.why == state.ArrivalNarrowed ||
			(k.aside.why == state.ArrivalDismissed && s.liftsMoreThan(k))
		return doubted && sameMessage(s.Warning, k.Warning)
	})
}

func (s *screening) liftsMoreThan(k knownMessage) bool {
	return s.mayKeepSome(k.Warning) || !covers(k.Warning, s.Warning, warning.Inside)
}

// keepsMoreThan reports whether a message leaves a warning in force that its other copy may end.
func (s *screening) keepsMoreThan(twin knownMessage) bool {
	if s.mayKeepSome(twin.Warning) {
		return false
	}
	narrower := s.Warning.Lifts() && !covers(s.Warning, twin.Warning, warning.Inside)
	return s.mayKeepSome(s.Warning) || (narrower && s.mayEndTooMuch(knownMessage.distributed))
}

// followSameMinute links a lifting to a warning of its own time. Lists give only minutes, so either may be the later.
func (s *screening) followSameMinute() {
	if !s.Warning.Lifts() || !s.Warning.Original.Listed || s.ends(knownMessage.inForce) {
		return
	}
	later := s.Warning
	later.ID.Sent = later.ID.Sent.Add(time.Second)
	for _, k := range s.known {
		if k.inForce() && k.ID.Sent.Equal(s.Warning.ID.Sent) && succeeds(later, k.Warning) {
			s.referTo(k.ID)
			s.ambiguous = true
		}
	}
}

// frozenChanges completes x from a warning's notes, since release 0.3 stored the intake's changes only as notes.
// The texts are repeated here because they must match the stored ones, even if the notes are reworded.
func frozenChanges(x state.IntakeChanges, notes warning.Notes) state.IntakeChanges {
	for _, note := range notes {
		x.Enlarged = x.Enlarged || strings.HasPrefix(note, "the text names more places than the codes; added: ") ||
			strings.HasPrefix(note, "places that were added to the earlier message stay: ")
		x.Chosen = x.Chosen || note == "a dispatcher chose the area"
		x.Partial = x.Partial ||
			note == "the message changes the warning only for some townships, so the earlier one stays in force"
	}
	return x
}
