package notify

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// believeLiftingHeadline makes an all-clear of a message whose type says "warning" and whose headline says "lifted".
func (s *screening) believeLiftingHeadline() {
	w := s.Warning
	if len(w.Parts) == 1 && !w.Lifts() && !bySite(w) && warning.HeadlineOnlyLifts(w.Parts[0].Text().Headline) {
		w.Parts[0].AllClear, s.liftsByWords = true, true
		s.Notes.Add("the headline lifts a warning, although the message's type doesn't")
	}
}

// copiesDoubtedLifting reports whether another source's copy of a lifting is partial, and held or dismissed.
func (s *screening) copiesDoubtedLifting() bool {
	return slices.ContainsFunc(s.known, func(k knownMessage) bool {
		doubted := k.aside.why == state.ArrivalPartial || (k.aside.why == state.ArrivalDismissed && s.liftsMoreThan(k))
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
