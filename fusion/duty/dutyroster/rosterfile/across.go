package rosterfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
)

// acrossTable has its days across a row. Each row below is a post with people, or a person with marks. A calendar is
// such a table for each week.
type acrossTable struct {
	first    int // the column of the first day
	dates    []string
	weekdays []string
	days     [][]time.Time // of each column; nil until a row needs them
	label    []string      // of the row before, since CSV has a merged cell only once
}

func (t acrossTable) begun() bool { return t.dates != nil || t.weekdays != nil }

const maxLabels = 4 // columns before the days

// runOf returns where a row's cells begin that all pass a test, behind at most a few labels. It returns -1 unless there
// are so many of them.
func runOf(cells []string, least int, passes func(string) bool) int {
	first := slices.IndexFunc(cells, passes)
	if first < 0 || len(textsOf(cells[:first])) > maxLabels {
		return -1
	}
	run := textsOf(cells[first:])
	if last := len(run) - 1; !passes(run[last]) && columnOf(run[last], "").isAside() { // 备注, 合计
		run = run[:last]
	}
	if len(run) < least || slices.ContainsFunc(run, func(cell string) bool { return !passes(cell) }) {
		return -1
	}
	return first
}

// readAcrossHeading reports whether a row has the weekdays or the dates of such a table.
func (s *sheetReader) readAcrossHeading(cells []string) bool {
	t := &s.across
	if first := runOf(cells, 3, isWeekday); first >= 0 && !s.namesPeople(cells) {
		t.weekdays, t.days, s.found = cells, nil, true
		if t.dates == nil {
			t.first = first
		}
		return true
	}
	if t.weekdays != nil && runOf(cells, 1, dayWithPeople.MatchString) >= 0 && s.namesPeople(cells) {
		s.readCalendarWeek(cells)
		return true
	}
	first := runOf(cells, 1, isDate)
	if first < 0 || s.namesPeople(cells) {
		return false
	}
	labelled := slices.ContainsFunc(s.renamed(cells[:first]), func(cell string) bool {
		return columnOf(cell, "").kind != unknownColumn || strings.Contains(cell, "日期")
	})
	several := len(textsOf(cells[first:])) > 1
	if t.weekdays == nil && !(several && (labelled || (s.columns == nil && first > 0))) {
		return false
	}
	if t.weekdays == nil || len(textsOf(cells[:first])) > 0 {
		t.first = first
	}
	t.dates, t.days, s.found = cells, nil, true
	return true
}

// dayWithPeople matches a calendar's cell: 1日 张三.
var dayWithPeople = regexp.MustCompile(`(?s)^((?:\d\d?月)?\d\d?[日号]?)[\s:：]*(\D.*)?$`)

func (s *sheetReader) readCalendarWeek(cells []string) {
	dates, people := make([]string, len(cells)), slices.Clone(cells)
	for i, cell := range cells {
		if m := dayWithPeople.FindStringSubmatch(cell); m != nil {
			dates[i], people[i] = m[1], m[2]
		}
	}
	s.across.dates, s.across.days = dates, nil
	s.readAcross(people)
}

func (s *sheetReader) readAcrossDays() {
	t := &s.across
	t.days = make([][]time.Time, max(len(t.dates), len(t.weekdays)))
	for i := t.first; i < len(t.days); i++ {
		x := dateCells{date: cellAt(t.dates, i), weekday: cellAt(t.weekdays, i)}
		if isDate(x.date) || (t.dates == nil && isWeekday(x.weekday)) {
			t.days[i] = s.daysOf(s.calendarOf("across"), x)
		}
	}
}

func (s *sheetReader) readAcross(cells []string) {
	t := &s.across
	if t.days == nil {
		s.readAcrossDays()
	}
	labels := s.renamed(cells[:min(t.first, len(cells))])
	if len(labels) > 1 && labels[0] == "" && labels[1] != "" {
		labels[0] = cellAt(t.label, 0)
	}
	t.label = labels
	texts := slices.DeleteFunc(textsOf(labels), isDate) // a row's number
	row := columnOf(cmp.Or(cellAt(texts, 0), defaultPost), cellAt(texts, 1))
	person := slices.IndexFunc(texts, func(cell string) bool { return s.people.namedIn(s.withTeams(cell)) })
	byMarks := person >= 0 || (len(texts) > 0 && slices.ContainsFunc(cells[len(labels):], onDutyMark.MatchString))
	for i := len(labels); i < len(cells); i++ {
		x := turn{roster: row.roster, post: row.post, heading: row.heading, people: cells[i], date: cellAt(t.dates, i)}
		if i < len(t.days) {
			x.days = t.days[i]
		}
		switch {
		case x.days == nil && cells[i] != "":
			heading := cmp.Or(x.date, cellAt(t.weekdays, i))
			s.accountFor(columnOf(heading, ""), nameOfColumn(heading, i), cells[i])
		case byMarks:
			s.readMark(turn{post: defaultPost, people: texts[max(person, 0)], days: x.days}, cells[i])
		case row.kind == peopleColumn:
			if x.days != nil && i > len(labels) {
				s.doubtIfMerged(row, cells[i-1], cells[i])
			}
			s.readTurn(x)
		case cells[i] != "":
			s.accountFor(row, nameOfColumn(row.heading, 0), cells[i])
		}
	}
}

var (
	onDutyMark  = regexp.MustCompile(`^\s*([√✓✔●○△▲值全带白日夜晚早中]|[值全带白日夜晚早中]班|全天|[大小]夜)\s*$`)
	offDutyMark = regexp.MustCompile(`^([-/\\×xX休假]|休息|休假|请假|轮休)?$`)
)

// readMark reads a cell in a person's row.
func (s *sheetReader) readMark(t turn, mark string) {
	mark = input.Compact(cmp.Or(s.Headings[input.Compact(mark)], mark))
	_, hasHours := s.hoursIn(mark)
	switch {
	case offDutyMark.MatchString(mark), columnOf(mark, "").isAside():
	case strings.HasPrefix(mark, "带"):
		t.post = postIn("带班")
		s.readTurn(t)
	case hasHours || onDutyMark.MatchString(mark) || columnOf(mark, "").kind == peopleColumn:
		t.heading = mark
		s.readTurn(t)
	default:
		s.doubt(RosterDoubt{Kind: "column", Text: mark})
	}
}
