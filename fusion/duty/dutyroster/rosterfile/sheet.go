package rosterfile

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
	"github.com/guantong-net/guantong/fusion/state"
)

// sheetReader reads the tables of one sheet.
type sheetReader struct {
	*reader
	sheet, place string
	title        calendar
	calendars    map[string]*calendar // by place, post and column
	teams        map[string]string    // their members' names, from a legend
	threeShifts  bool
	found        bool              // it has a table
	strays       []spreadsheet.Row // with people, outside of any table
	line         int

	// The table that is being read has dates down a column, or else across a row.
	columns  []column
	headings []string // their first row, until the next row is read
	above    []string // the row before, completed
	across   acrossTable
}

var (
	titleRow = regexp.MustCompile(`[值排带]班.{0,6}(表|安排)|^\(?(20\d\d年)?.{1,2}月份?\)?$`)
	noteRow  = regexp.MustCompile(`^(注|备注|说明|要求|值班(要求|室?电话|时间)|[制填][表报]|审核|联系|\d[,.]\D|[一二三四五],)`)
	unitRow  = regexp.MustCompile(`^(?:填报)?单位(?:名称)?(?:\(盖章\))?:(.+)`)
)

// textsOf returns a row's cells without the empty ones, and a merged cell once.
func textsOf(cells []string) []string {
	return slices.Compact(slices.DeleteFunc(slices.Clone(cells), func(c string) bool { return c == "" }))
}

func (s *sheetReader) readRow(row spreadsheet.Row) {
	s.line = row.Number
	cells, texts := row.Cells, textsOf(row.Cells)
	first, headings, renamed := input.Compact(cellAt(texts, 0)), s.headings, s.renamed(cells)
	s.headings = nil
	if headings != nil && s.continuesHeadings(headings, cells) {
		s.columns = columnsOf(headings, renamed)
		return
	}
	switch unit := unitRow.FindStringSubmatch(first); {
	case first == "":
	case s.readAcrossHeading(cells):
		s.columns = nil
	case !s.namesPeople(cells) && columnsOf(renamed, nil) != nil:
		s.columns, s.headings, s.above, s.across = columnsOf(renamed, nil), renamed, nil, acrossTable{}
		s.found = true
	case unit != nil:
		s.readTitle(unit[1])
	case noteRow.MatchString(first):
		s.readNote(strings.Join(texts, " "))
	case len(texts) == 1 && s.isTitle(first):
		s.readTitle(first)
	case s.columns != nil || s.beginWithoutHeadings(cells):
		s.readShifts(s.completed(cells))
	case s.across.begun():
		s.readAcross(cells)
	case s.namesPeople(cells):
		s.strays = append(s.strays, row)
	}
}

func (s *sheetReader) isTitle(text string) bool {
	namesItsMonth := monthWord.MatchString(text) && !isDate(text) && !s.people.namedIn(text)
	return !s.people.knows(text) && (titleRow.MatchString(text) || placeIn(text) == text || namesItsMonth)
}

// renamed returns a row of headings as the user has explained them.
func (s *sheetReader) renamed(cells []string) []string {
	cells = slices.Clone(cells)
	for i := range cells {
		cells[i] = cmp.Or(s.Headings[nameOfColumn(cells[i], i)], cells[i])
	}
	return cells
}

func nameOfColumn(heading string, i int) string {
	return cmp.Or(fusion.Label(input.Compact(heading), state.MaxName), "#"+strconv.Itoa(i+1))
}

// beginWithoutHeadings starts a table all of whose columns the user has named.
func (s *sheetReader) beginWithoutHeadings(cells []string) bool {
	if !s.found && s.namesPeople(cells) {
		s.columns = columnsOf(s.renamed(make([]string, len(cells))), nil)
		s.found = s.columns != nil
	}
	return s.columns != nil
}

func (s *sheetReader) readTitle(text string) {
	s.title.readTitle(text)
	s.place, s.above = cmp.Or(placeIn(s.sheet), placeIn(text), s.place), nil
	s.calendars = make(map[string]*calendar)
}

func (s *sheetReader) continuesHeadings(upper, cells []string) bool {
	at := s.dayColumn(0)
	isHeading := func(c string) bool { x := columnOf(c, ""); return x.kind != unknownColumn && x.roster == "" }
	return (cellAt(cells, at) == "" || columnOf(cells[at], "").kind == s.columns[at].kind) &&
		slices.ContainsFunc(cells, isHeading) && columnsOf(upper, cells) != nil
}

// unheaded returns a column that has a meaning only if the user has given it one.
func (s *sheetReader) unheaded(i int) column { return columnOf(s.Headings[nameOfColumn("", i)], "") }

// dayColumn returns the column that says on which days the people of column i are on duty.
func (s *sheetReader) dayColumn(i int) int {
	for _, kind := range []columnKind{dateColumn, weekdayColumn} {
		if at := s.nearest(kind, i); at >= 0 {
			return at
		}
	}
	return s.nearest(monthColumn, i)
}

// nearest returns the last column of a kind before column i, or else the first behind it, or -1.
func (s *sheetReader) nearest(kind columnKind, i int) int {
	found := -1
	for k, c := range s.columns {
		if c.kind == kind && (k < i || found < 0) {
			found = k
		}
	}
	return found
}

// completed fills in 同上, and the cells that were merged before the table was saved as CSV.
func (s *sheetReader) completed(cells []string) []string {
	for len(s.columns) < len(cells) { // beyond the headings
		s.columns = append(s.columns, s.unheaded(len(s.columns)))
	}
	full := make([]string, len(s.columns))
	for i, c := range s.columns {
		full[i] = cellAt(cells, i)
		sameDay := cellAt(cells, s.dayColumn(i)) == "" && cellAt(cells, s.nearest(placeColumn, i)) == ""
		leadsAllDay := sameDay && strings.Contains(c.post, "领导")
		merged := c.kind == dateColumn || c.kind == placeColumn || c.kind == monthColumn || leadsAllDay ||
			(sameDay && (c.kind == hoursColumn || c.kind == postNameColumn || c.kind == endColumn || c.kind == weekdayColumn))
		if c.kind == peopleColumn && !merged && !sameDay {
			s.doubtIfMerged(c, cellAt(s.above, i), full[i])
		}
		if (full[i] == "" && merged) || full[i] == "同上" || full[i] == "〃" {
			full[i] = cellAt(s.above, i)
		}
	}
	s.above = full
	return full
}

// doubtIfMerged asks about an empty cell behind one with people, since CSV doesn't say whether they were merged.
func (s *sheetReader) doubtIfMerged(c column, before, cell string) {
	if cell == "" && before != "" {
		s.doubt(RosterDoubt{Kind: "empty", Text: c.heading})
	}
}

func (s *sheetReader) readShifts(cells []string) {
	for i, c := range s.columns {
		switch {
		case c.kind == peopleColumn:
			s.readCell(cells, i)
		case cells[i] != "":
			s.accountFor(c, nameOfColumn(c.heading, i), cells[i])
		}
	}
}

// readCell reads the people of a cell, with the dates, hours, post and place that its row gives.
func (s *sheetReader) readCell(cells []string, i int) {
	c := s.columns[i]
	beside := func(kind columnKind) string { return cellAt(cells, s.nearest(kind, i)) }
	t := turn{roster: cmp.Or(c.roster, input.Name(beside(placeColumn))), post: c.post, people: cells[i],
		heading: c.heading, shift: beside(hoursColumn), date: beside(dateColumn)}
	if post := beside(postNameColumn); post != "" && c.post == defaultPost {
		t.post = postIn(post)
	}
	if i+1 < len(cells) && s.columns[i+1].kind == telephoneColumn {
		t.telephones = cells[i+1]
	}
	if end := beside(endColumn); end != "" {
		t.date += "至" + end
	}
	t.days = s.daysOf(s.calendarOf(t.roster+"/"+t.post+strconv.Itoa(i)),
		dateCells{month: beside(monthColumn), date: t.date, weekday: beside(weekdayColumn)})
	s.readTurn(t)
}

func (s *sheetReader) calendarOf(key string) *calendar {
	if s.calendars[key] == nil {
		s.calendars[key] = new(s.title)
	}
	return s.calendars[key]
}
