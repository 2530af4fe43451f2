package rosterfile

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
	"github.com/guantong-net/guantong/fusion/state"
)

// The import stops for an unread cell that may name a person or a time of duty, until the user has checked it.

// longestName is in characters.
const longestName = 6

// namedIn reports whether a text has a person's name anywhere.
func (all People) namedIn(text string) bool {
	letters := []rune(input.Compact(text))
	for i := range letters {
		for end := i + 2; end <= min(i+longestName, len(letters)); end++ {
			if word := string(letters[i:end]); all.knows(word) && !noPerson.MatchString(word) {
				return true
			}
		}
	}
	return false
}

// noPerson matches the names of units that any roster may have in its headings, such as 值班员 and 值班电话.
var noPerson = regexp.MustCompile(`^\d+$|^[值带]班`)

func (s *sheetReader) namesPeople(cells []string) bool {
	return slices.ContainsFunc(cells, s.people.namedIn)
}

var (
	changeOfDuty = regexp.MustCompile(`[调换代顶替]班|对调|互换|请假|休假|出差|取消`)
	signatureRow = regexp.MustCompile(`^([制填][表报]|审核|联系)`)
)

// accountFor looks at a cell that isn't read as people.
func (s *sheetReader) accountFor(c column, name, cell string) {
	switch d := (RosterDoubt{Kind: "column", Text: name}); {
	case c.kind == remarkColumn && (s.people.namedIn(cell) || changeOfDuty.MatchString(cell)):
		s.doubt(RosterDoubt{Kind: "note", Text: cell})
	case c.kind != unknownColumn:
	case s.people.namedIn(s.withTeams(cell)) || monthWord.MatchString(input.Plain(cell)) || len(TimesIn(cell)) > 0,
		isDate(cell) && s.columns != nil && s.nearest(dateColumn, 0) < 0:
		s.doubt(d)
	default:
		s.hint(d)
	}
}

// readNote looks at a line below or above a table. It may give other hours, or another person.
func (s *sheetReader) readNote(text string) {
	otherTime := slices.ContainsFunc(TimesIn(text), func(t time.Duration) bool { return t != s.Day && t != s.Night })
	if !signatureRow.MatchString(input.Compact(text)) && (otherTime || s.people.namedIn(text)) {
		s.doubt(RosterDoubt{Kind: "note", Text: text})
	}
}

// reportUnread reports what no table has taken.
func (s *sheetReader) reportUnread(rows []spreadsheet.Row) {
	if !s.found && len(rows) > 0 && !s.offerColumns(rows) && s.sheet != "" {
		s.line = rows[len(rows)-1].Number
		s.hint(RosterDoubt{Kind: "sheet", Text: s.sheet})
	}
	for _, row := range s.strays {
		if s.line = row.Number; s.found {
			s.doubt(RosterDoubt{Kind: "note", Text: strings.Join(textsOf(row.Cells), " ")})
		}
	}
}

// offerColumns asks what the columns mean, if a row has a date beside people.
func (s *sheetReader) offerColumns(rows []spreadsheet.Row) bool {
	isDay := func(cell string) bool { return isDate(cell) || isWeekday(cell) }
	for _, stray := range s.strays {
		if !slices.ContainsFunc(stray.Cells, isDay) || len(textsOf(stray.Cells)) < 2 {
			continue
		}
		var headings []string
		if i := slices.IndexFunc(rows, func(r spreadsheet.Row) bool { return r.Number == stray.Number }); i > 0 &&
			len(textsOf(rows[i-1].Cells)) > 1 {
			headings = rows[i-1].Cells
		}
		s.line = stray.Number
		for i, cell := range stray.Cells {
			if cell != "" {
				s.doubt(RosterDoubt{Kind: "column", Text: nameOfColumn(cellAt(headings, i), i)})
			}
		}
		return true
	}
	return false
}

// noteIfPast reports a roster that has ended already, which is mostly a wrong year.
func (r *reader) noteIfPast(x state.DutyRoster) {
	if !slices.ContainsFunc(x.Shifts, func(s state.RosterShift) bool { return s.To > state.MillisOf(r.Now) }) {
		r.out.Doubts = append(r.out.Doubts, RosterDoubt{Kind: "past", Text: x.Name, Line: 1})
	}
}
