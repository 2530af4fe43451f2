package notify

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

var (
	townshipEnding = regexp.MustCompile(`[镇乡村][^市县区]|街道`)
	liftingClause  = regexp.MustCompile(`[^，,；;：。]*(?:解除|取消)[^，,；;：。]*`)
	// stillWarns matches the words with which a lifting keeps or issues a warning.
	stillWarns = regexp.MustCompile(`(?:继续|仍然?)[有生]效|(?:维持|其[余他它])[^，。]*预警|预警(?:信号)?(?:继续|维持|不变)|` +
		`(?:同时|并|改|现)发[^的，。]*预警|[降调]\p{Han}?为.色`)
)

// believeLiftingHeadline makes an all-clear of a message whose type says "warning" and whose headline says "lifted".
func (s *screening) believeLiftingHeadline() {
	w := s.Warning
	if len(w.Parts) == 1 && !w.Lifts() && !bySite(w) && warning.HeadlineOnlyLifts(w.Parts[0].Text().Headline) {
		w.Parts[0].AllClear, s.liftsByWords = true, true
		s.Notes.Add("the headline lifts a warning, although the message's type doesn't")
	}
}

// namesLiftedTownship ignores the office's name, which may have such an ending too.
func namesLiftedTownship(p warning.Part) bool {
	t := p.Text()
	return slices.ContainsFunc(liftingClause.FindAllString(t.Headline+"。"+t.Description, -1), func(clause string) bool {
		return townshipEnding.MatchString(strings.TrimPrefix(clause, warning.ReadHeadline(clause).Office))
	})
}

// liftsOnlyAPart reports whether a lifting's codes or words may leave some of its warning in force. The record would
// end the whole warning.
func (s *screening) liftsOnlyAPart(sort func(knownMessage) bool) bool {
	w := s.Warning
	coded := len(w.Parts) > 0 && !s.areaAssumed && !slices.ContainsFunc(w.Parts, lacksDivisions)
	narrowerThanCodes := slices.ContainsFunc(w.Parts, func(p warning.Part) bool {
		return namesLiftedTownship(p) && (!coded || slices.ContainsFunc(p.Area.Divisions(), isCountyOrMore))
	})
	return s.ends(func(k knownMessage) bool {
		if !sort(k) || k.Lifts() || bySite(k.Warning) {
			return false
		}
		return (coded && !covers(w, k.Warning, warning.Inside)) ||
			narrowerThanCodes ||
			stillWarns.MatchString(w.CancellationWords([]warning.Warning{k.Warning}))
	})
}

// copiesDoubtedLifting reports whether another source's copy of a lifting is partial, and held or dismissed.
func (s *screening) copiesDoubtedLifting() bool {
	return slices.ContainsFunc(s.known, func(k knownMessage) bool {
		doubted := k.aside.why == state.ArrivalPartial || (k.aside.why == state.ArrivalDismissed && s.liftsMoreThan(k))
		return doubted && sameMessage(s.Warning, k.Warning)
	})
}

func (s *screening) liftsMoreThan(k knownMessage) bool {
	return saysSomeStays(k.Warning) || !covers(k.Warning, s.Warning, warning.Inside)
}

// keepsMoreThan reports whether a message leaves a warning in force that its other copy may end.
func (s *screening) keepsMoreThan(twin knownMessage) bool {
	if saysSomeStays(twin.Warning) {
		return false
	}
	narrower := s.Warning.Lifts() && !covers(s.Warning, twin.Warning, warning.Inside)
	return saysSomeStays(s.Warning) || (narrower && s.liftsOnlyAPart(knownMessage.distributed))
}

func saysSomeStays(w warning.Warning) bool {
	return slices.ContainsFunc(w.Parts, func(p warning.Part) bool {
		words := p.Text().Headline + "。" + p.Text().Description
		return keepsTheRest.MatchString(words) || (w.Lifts() && (stillWarns.MatchString(words) || namesLiftedTownship(p)))
	})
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
