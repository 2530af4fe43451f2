package notify

import (
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/bulletin"
)

// A change for some townships leaves the earlier warning in force, until a message is about the whole area again.

var wholeArea = regexp.MustCompile(`全[县区市]|所有乡镇`) // "the whole county, district or city", "all townships"

const staysNote = "the message changes the warning only for some townships, so the earlier one stays in force"

// outlasts reports whether a warning may still hold for the rest of its area, although a message replaces it. A rise
// for one township is no all-clear for the county. A downgrade is held instead, unless its codes say where it applies.
func (s *screening) outlasts(r bulletin.Reading, k knownMessage) bool {
	w := s.Warning
	if !k.inForce() || w.Lifts() || bySite(w) || bySite(k.Warning) {
		return false
	}
	rises := w.Colour().Above(k.Colour())
	if slices.ContainsFunc(w.Parts, lacksDivisions) || covers(w, k.Warning, warning.Inside) {
		return rises && !s.statesPlainly(r, k.Warning)
	}
	wide := func(p warning.Part) bool { return slices.ContainsFunc(p.Area.Divisions(), isCountyOrMore) }
	leavesTheCounty := slices.ContainsFunc(k.Parts, wide) && !slices.ContainsFunc(w.Parts, wide)
	return (rises && leavesTheCounty) || !s.endsWholly(w, r, k.Warning)
}

// keepTheRest drops the message's references to the warnings that outlast it, so that they stay in force.
func (s *screening) keepTheRest() {
	w, r := s.Warning, s.read(s.Warning)
	if !s.ends(func(k knownMessage) bool { return s.outlasts(r, k) }) {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(s.known), func(k knownMessage) bool { // the references to keep
		return !k.inForce() || !w.Replaces(k.Warning) || s.outlasts(r, k)
	})
	// An update without references would look as if its warning had been missed.
	if s.ends(func(k knownMessage) bool { return k.inForce() && k.ID.Identifier != w.ID.Identifier }) {
		s.Warning.Kind = warning.Alert
	}
	s.Warning.Refers = nil
	for _, k := range kept {
		s.referTo(k.ID)
	}
	s.changes.Partial = true
	s.Notes.Add(staysNote)
}

// followTheRest links a message for the whole area to the warning that keepTheRest left in force, so that it ends
// too. A lifting may mean only the townships' change, so it is marked ambiguous, and a dispatcher decides.
func (s *screening) followTheRest() {
	w := s.Warning
	if len(w.Parts) != 1 || s.mayKeepSome(w) {
		return
	}
	for _, k := range s.known {
		if !k.inForce() || w.Replaces(k.Warning) || !sameSignal(w, k.Warning) ||
			!covers(w, k.Warning, warning.Inside) {
			continue
		}
		saysSo := wholeArea.MatchString(w.Parts[0].Text().Description) || w.Parts[0].Colour == k.Colour()
		if s.ends(func(part knownMessage) bool {
			widens := !s.areaAssumed && !covers(part.Warning, k.Warning, warning.Inside)
			return part.inForce() && part.ID.Sent.After(k.ID.Sent) && (widens || saysSo)
		}) {
			s.referTo(k.ID)
			s.ambiguous = true
			if w.Lifts() && w.Parts[0].Colour != k.Colour() {
				s.Notes.Add("it would also end this warning: %s", k.Parts[0].Name())
			}
		}
	}
}

// storedAsAlert reports whether this update came before, and keepTheRest turned it into a first issue (warning.Alert).
// Some senders' updates keep their warning's identifier and time, so the ID alone doesn't tell.
func (s *screening) storedAsAlert() bool {
	w := s.Warning
	w.Kind = warning.Alert
	n, _ := s.view.Notice(state.NoticeID(w))
	a, _ := s.view.Arrival(state.NoticeID(w))
	return frozenChanges(n.Intake, n.Notes).Partial || frozenChanges(a.Intake, a.Notes).Partial
}
