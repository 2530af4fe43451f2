package rosterfile

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// RosterDoubt is something in a file that a person must look at. It is named once, with its first row.
type RosterDoubt struct {
	// Kind says what is the matter. These need consent: unknown, ambiguous, remark and date (left out); order, weekday
	// and year (a date may be wrong); empty (maybe merged); note and wide (not read); and column, if it has people, months or times. These are
	// hints: mobile (not the one in the address book), hours (taken as the whole day), assumed (a shift's hours), weeks
	// (no month is named), past, sheet and any other column (not read).
	Kind       string          `json:"kind"`
	Text       string          `json:"text"`                 // what the file says
	Roster     string          `json:"roster,omitempty"`     // the roster's name
	Sheet      string          `json:"sheet,omitempty"`      // the sheet's name
	Line       int             `json:"line"`                 // its first row
	Candidates []fusion.Number `json:"candidates,omitempty"` // the people who may be meant
}

const maxDoubts, maxCandidates = 500, 10

// doubt stops the import until somebody has looked.
func (s *sheetReader) doubt(d RosterDoubt) {
	s.out.Incomplete = true
	s.hint(d)
}

func (s *sheetReader) hint(d RosterDoubt) {
	d.Sheet, d.Line, d.Text = s.sheet, s.line, fusion.Label(d.Text, state.MaxName)
	ofAllDates := d.Kind == "weekday" || d.Kind == "year" // the first date stands for those behind it
	same := func(x RosterDoubt) bool {
		return x.Kind == d.Kind && (x.Text == d.Text || (ofAllDates && x.Sheet == d.Sheet)) && x.Roster == d.Roster
	}
	if len(s.out.Doubts) < maxDoubts && !slices.ContainsFunc(s.out.Doubts, same) {
		d.Candidates = d.Candidates[:min(len(d.Candidates), maxCandidates)]
		s.out.Doubts = append(s.out.Doubts, d)
	}
}

// identify returns the person whom a mention means, or 0.
func (s *sheetReader) identify(m Mention, roster string) fusion.Number {
	if !s.isHarmless(m) {
		d := RosterDoubt{Kind: "remark", Text: fusion.Label(m.Name+"("+m.Remark+")", state.MaxName), Roster: roster}
		chosen := s.Chosen[roster+"/"+d.Text]
		if d.Candidates, _ = s.people.Find(m, roster); chosen == 0 {
			s.doubt(d)
		}
		return chosen
	}
	if chosen := s.Chosen[roster+"/"+m.String()]; chosen != 0 || m.String() == "" {
		return chosen
	}
	units, otherNumber := s.people.Find(m, roster)
	d := RosterDoubt{Kind: "ambiguous", Text: m.String(), Roster: roster, Candidates: units}
	switch len(units) {
	case 1:
		if d.Kind = "mobile"; otherNumber && len(m.Digits) == 11 && m.Digits[0] == '1' {
			s.hint(d)
		}
		return units[0]
	case 0:
		d.Kind, d.Candidates = "unknown", s.people.byWord[m.Digits]
	}
	s.doubt(d)
	return 0
}

// jobTitle matches a remark such as 副镇长 or 党政办.
var jobTitle = regexp.MustCompile(`^\p{Han}*(长|主任|主席|书记|员|干部|干事|助理|领导|[主副带]班|[办所站科股室局队村镇乡]|中心|街道|司机)$|^[男女正副主大小]$`)

// isHarmless reports whether a remark leaves its person on duty: it gives hours, a job or an office. 请假 and 李四代
// don't.
func (s *sheetReader) isHarmless(m Mention) bool {
	remark := input.Compact(m.Remark)
	if s.people.namedIn(remark) || changeOfDuty.MatchString(remark) {
		return false
	}
	_, hasHours := s.hoursIn(remark)
	units, _ := s.people.Find(m, "")
	return hasHours || wholeDay.MatchString(remark) || jobTitle.MatchString(remark) ||
		slices.ContainsFunc(units, func(n fusion.Number) bool { return strings.Contains(s.people.Person(n).Org, remark) })
}
