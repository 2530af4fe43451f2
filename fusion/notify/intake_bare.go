package notify

import (
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Two sources may bring copies ("twins") of one message, and one copy may be bare: only a headline. If the bare copy
// has gone out first, a dispatcher must see the full one when it says more.

// cautions matches advice that still holds after a lifting: 转移人员暂勿返回 ("evacuees must not return yet").
var cautions = regexp.MustCompile(`勿|不[要得]|严禁|暂[不缓]|仍|继续`)

// bare reports whether a message is only a headline, as nmc.cn lists them. Its area is then just its office's.
func bare(w warning.Warning) bool {
	return len(w.Parts) == 1 && !bySite(w) && w.Note == "" && w.Parts[0].Text().For() == w.Parts[0].Text().Title()
}

// leastCover says how much of its copy's area w must cover to make the copy needless. A part is enough if only the
// copy is bare, since a bare message claims its office's whole area.
func leastCover(w, other warning.Warning) warning.Cover {
	if bare(other) && !bare(w) {
		return warning.Partly
	}
	return warning.Inside
}

// afterTwin decides about a message whose copy from another source has gone out.
func (s *screening) afterTwin(twin knownMessage) verdict {
	switch {
	case s.Settings.Rule == ruleShow:
	case s.keepsMoreThan(twin), s.headlineEndedTooMuch(twin):
		return heldAs(state.ArrivalDiffers)
	case s.saysMoreThan(twin):
		s.referTo(twin.ID)
		for _, ended := range twin.Refers {
			s.referTo(ended)
		}
		// A message replaces no later one, and the services differ about the time.
		if s.Warning.ID.Sent.Before(twin.ID.Sent) {
			s.Notes.Add("the headline is dated later, so it stays in force beside this message")
		}
		return heldAs(state.ArrivalFuller)
	}
	return s.duplicateOf(twin)
}

// saysMoreThan reports whether the message is the first full copy of a bare headline that people have got. A lifting
// counts only if it has a caution, and a warning only while the headline is in force.
func (s *screening) saysMoreThan(twin knownMessage) bool {
	w := s.Warning
	fullCopy := func(k knownMessage) bool {
		return (k.distributed() || k.putToDispatcher()) && !bare(k.Warning) && sameMessage(w, k.Warning)
	}
	switch {
	case !bare(twin.Warning) || bare(w) || slices.ContainsFunc(s.known, fullCopy):
		return false
	case w.Lifts():
		return cautions.MatchString(w.CancellationWords(nil))
	}
	return twin.inForce()
}

// supersedesCopy reports whether the dispatcher should decide on this message, and not on its copy.
func (s *screening) supersedesCopy(k knownMessage) bool {
	return s.keepsMoreThan(k) || (bare(k.Warning) && !bare(s.Warning))
}

// headlineEndedTooMuch reports whether a bare copy has replaced a warning that reaches beyond this message.
func (s *screening) headlineEndedTooMuch(twin knownMessage) bool {
	return bare(twin.Warning) && twin.inForce() && slices.ContainsFunc(s.known, func(k knownMessage) bool {
		return k.distributed() && twin.Replaces(k.Warning) && !s.Warning.Replaces(k.Warning) &&
			!covers(s.Warning, k.Warning, warning.Inside)
	})
}
