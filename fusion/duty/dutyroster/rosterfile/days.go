package rosterfile

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// dateCells are the cells that say on which days somebody is on duty.
type dateCells struct{ month, date, weekday string }

var (
	namedWeekday = regexp.MustCompile(`(?:星期|周|礼拜)([一二三四五六日天])|\(([一二三四五六日])\)`)
	onlyWeekday  = regexp.MustCompile(`^(?:星期|周|礼拜)?([一二三四五六日天])$`)
	onlyMonth    = regexp.MustCompile(`^(?:(20\d\d)年)?(\d\d?|十[一二]?|[一二三四五六七八九])(?:月份?)?$`)
)

func isWeekday(cell string) bool { return onlyWeekday.MatchString(input.Compact(cell)) }

// isDate reports whether a cell has the form of a date. It takes any month for a bare day.
func isDate(cell string) bool {
	c := calendar{year: 2028, month: 1, today: time.Date(2028, 1, 1, 0, 0, 0, 0, fusion.Beijing())}
	return cell != "" && len(cell) < maxDateCell && c.days(cell) != nil
}

const maxDateCell = 100 // octets

// weekdaysIn returns the weekdays that a cell names, with those between the ends of a range.
func weekdaysIn(cell string) (days []time.Weekday) {
	cell = input.Compact(cell)
	found := namedWeekday.FindAllStringSubmatch(cell, -1)
	if m := onlyWeekday.FindStringSubmatch(cell); m != nil {
		found = [][]string{m}
	}
	for _, m := range found {
		days = append(days, time.Weekday(slices.Index([]rune("日一二三四五六天"), []rune(strings.Join(m[1:], ""))[0])%7))
	}
	if len(days) == 2 && rangeMark.MatchString(cell) {
		for d := (days[0] + 1) % 7; d != days[1]; d = (d + 1) % 7 {
			days = append(days, d)
		}
	}
	return days
}

// daysOf reads a row's days, and checks them against their order, the title's year and the weekday.
func (s *sheetReader) daysOf(c *calendar, x dateCells) []time.Time {
	if x.date == "" || (isWeekday(x.date) && x.weekday == "") {
		return s.undatedDays(dateCells{month: x.month, weekday: cmp.Or(x.date, x.weekday)})
	}
	if m := onlyMonth.FindStringSubmatch(input.Compact(x.month)); m != nil && !strings.ContainsAny(x.date, "月./") {
		x.date = strconv.Itoa(monthNumber(m[2])) + "月" + x.date
	}
	before := c.lastDays
	days := c.days(x.date)
	written := append(weekdaysIn(x.weekday), weekdaysIn(x.date)...)
	switch {
	case days == nil:
		s.doubt(RosterDoubt{Kind: "date", Text: x.date})
	case len(written) > 0 && written[0] != days[0].Weekday():
		s.doubt(RosterDoubt{Kind: "weekday", Text: days[0].Format("2006年1月2日")})
	case before != nil && (days[0].Before(before[0]) || skipsAfterATenth(before[0], days[0], x.date)):
		s.doubt(RosterDoubt{Kind: "order", Text: x.date})
	case c.leavesItsYear(days[0], x.date):
		s.doubt(RosterDoubt{Kind: "year", Text: days[0].Format("2006年1月2日")})
	}
	return days
}

// skipsAfterATenth finds 7.1 before 7.11, where a spreadsheet has made 7.1 of 7.10.
func skipsAfterATenth(before, now time.Time, cell string) bool {
	return strings.Contains(cell, ".") && now.Month() == before.Month() && now.Day() == before.Day()*10+1
}

// weeksWithoutAMonth is for how long a roster by weekdays is laid out if it names no month.
const weeksWithoutAMonth = 4

// undatedDays returns the days of a row that names only a weekday, only a month, or both.
func (s *sheetReader) undatedDays(x dateCells) (days []time.Time) {
	c, weekdays := s.title, weekdaysIn(x.weekday)
	month := onlyMonth.FindStringSubmatch(input.Compact(x.month))
	if month != nil {
		c.year, c.month, c.lastMonth = cmp.Or(integer(month[1]), c.year), monthNumber(month[2]), 0
	}
	if (month == nil && weekdays == nil) || (x.weekday != "" && weekdays == nil) {
		s.doubt(RosterDoubt{Kind: "date", Text: x.month + x.weekday})
		return nil
	}
	from := c.date("1")
	to := from.AddDate(0, (cmp.Or(c.lastMonth, c.month)-c.month+12)%12+1, 0)
	if title := s.title; month == nil && title.days(title.span) != nil {
		from, to = title.lastDays[0], title.lastDays[len(title.lastDays)-1].Add(day)
	} else if from.IsZero() {
		from = time.Date(c.today.Year(), c.today.Month(), c.today.Day(), 0, 0, 0, 0, fusion.Beijing())
		to = from.AddDate(0, 0, 7*weeksWithoutAMonth)
		s.hint(RosterDoubt{Kind: "weeks", Text: strconv.Itoa(weeksWithoutAMonth)})
	}
	for ; from.Before(to); from = from.Add(day) {
		if weekdays == nil || slices.Contains(weekdays, from.Weekday()) {
			days = append(days, from)
		}
	}
	return days
}
