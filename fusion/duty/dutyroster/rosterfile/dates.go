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

const day = 24 * time.Hour

var (
	weekday     = regexp.MustCompile(`\([^)]*\)|(星期|周)[一二三四五六日天]|[白日夜晚]班|白天|夜间|全天|次日`)
	fullDate    = regexp.MustCompile(`(20\d\d)[-/.](\d\d?)[-/.](\d\d?)`)
	denseDate   = regexp.MustCompile(`\b(20\d\d)(\d\d)(\d\d)\b`)
	shortDate   = regexp.MustCompile(`(\d\d?)[/.](\d\d?)`)
	dashDate    = regexp.MustCompile(`^(\d\d?)-(\d\d?)$`)
	oneDate     = regexp.MustCompile(`^(?:(20\d\d)年)?(?:(\d\d?)月)?(\d\d?)[日号]*$`)
	rangeMark   = regexp.MustCompile(`[-~〜至到]+`)
	nextDate    = regexp.MustCompile(`([日号])(\d)`)
	yearWord    = regexp.MustCompile(`(20\d\d)年`)
	daySpan     = regexp.MustCompile(`\d\d?月\d\d?日?[-~至到]+(?:\d\d?月)?\d\d?日`)
	spelledYear = regexp.MustCompile(`二[〇○零0O][〇○零一二三四五六七八九]{2}年`)
	yearDigits  = strings.NewReplacer("〇", "0", "○", "0", "零", "0", "O", "0", "一", "1", "二", "2", "三", "3", "四", "4",
		"五", "5", "六", "6", "七", "7", "八", "8", "九", "9")
	spelledNumber = regexp.MustCompile(`([二三]?十[一二三四五六七八九]?|[一二三四五六七八九])[月日号]`)
	tenthDate     = regexp.MustCompile(`^(\d\d?)\.([123])$`)
	monthRange    = regexp.MustCompile(`(?:^|\D)(\d\d?)月?[-~至到,](\d\d?)月`)
	monthWord     = regexp.MustCompile(`(\d\d?|十[一二]?|[一二三四五六七八九])月`)
)

// calendar completes dates that lack their year or month, from the title and from the date before.
type calendar struct {
	year, month int    // of the title; 0: it names none
	span        string // of a title such as 7月26日-28日
	lastMonth   int    // of a title such as 7-8月
	newYear     bool   // the title names 元旦 or 春节, so a December is that of the year before
	last, today time.Time
	lastCell    string
	lastDays    []time.Time
}

func integer(digits string) int {
	n, _ := strconv.Atoi(digits) // 0 for none
	return n
}

func (c *calendar) readTitle(text string) {
	text = spelledYear.ReplaceAllStringFunc(text, yearDigits.Replace)
	if m := yearWord.FindStringSubmatch(text); m != nil {
		c.year = integer(m[1])
	}
	if m := monthWord.FindStringSubmatch(text); m != nil {
		c.month, c.lastMonth = monthNumber(m[1]), 0
	}
	if m := monthRange.FindStringSubmatch(text); m != nil {
		c.month, c.lastMonth = integer(m[1]), integer(m[2])
	}
	if span := daySpan.FindString(text); span != "" || monthWord.MatchString(text) {
		c.span = span
	}
	c.newYear = c.newYear || strings.Contains(text, "元旦") || strings.Contains(text, "春节")
}

func monthNumber(word string) int {
	return cmp.Or(integer(word), 1+slices.Index(strings.Fields("一 二 三 四 五 六 七 八 九 十 十一 十二"), word))
}

// inDigits writes 二十一日 as 21日.
func inDigits(word string) string {
	digits, unit := yearDigits.Replace(word[:len(word)-len("日")]), word[len(word)-len("日"):]
	if tens, ones, found := strings.Cut(digits, "十"); found {
		digits = cmp.Or(tens, "1") + cmp.Or(ones, "0")
	}
	return digits + unit
}

// leavesItsYear reports whether a date without a year has run out of the title's, and the title doesn't explain that.
func (c *calendar) leavesItsYear(t time.Time, cell string) bool {
	explained := c.newYear || c.month == 1 || c.month >= 11 || strings.Contains(cell, strconv.Itoa(t.Year()))
	return c.year != 0 && t.Year() != c.year && !explained
}

// withLostZero reads 7.1 behind 7.9 as 7.10, since a spreadsheet drops that zero.
func (c *calendar) withLostZero(cell string) string {
	m := tenthDate.FindStringSubmatch(cell)
	if m == nil || c.last.IsZero() || integer(m[1]) != int(c.last.Month()) {
		return cell
	}
	if ahead := integer(m[2])*10 - c.last.Day(); integer(m[2]) < c.last.Day() && ahead > 0 && ahead <= 7 {
		return cell + "0"
	}
	return cell
}

// days reads a date, a range or a list of them. It returns each day's midnight, or nil if any part is unclear.
func (c *calendar) days(cell string) (days []time.Time) {
	if cell == c.lastCell {
		return c.lastDays
	}
	text := weekday.ReplaceAllString(clockTime.ReplaceAllString(c.withLostZero(input.Plain(cell)), ""), "")
	text = spelledNumber.ReplaceAllStringFunc(spelledYear.ReplaceAllStringFunc(text, yearDigits.Replace), inDigits)
	text = denseDate.ReplaceAllString(fullDate.ReplaceAllString(text, "${1}年${2}月${3}日"), "${1}年${2}月${3}日")
	text = strings.Trim(input.Compact(shortDate.ReplaceAllString(text, "${1}月${2}日")), "-~至,")
	if m := dashDate.FindStringSubmatch(text); m != nil && (c.month == 0 || c.month == integer(m[1])) {
		text = m[1] + "月" + m[2]
	}
	for part := range strings.SplitSeq(nextDate.ReplaceAllString(text, "$1,$2"), ",") {
		ends := rangeMark.Split(part, 2)
		from, to := c.date(ends[0]), c.date(ends[len(ends)-1])
		if from.IsZero() || to.Before(from) || len(days)+int(to.Sub(from)/day) > 366 {
			return nil
		}
		for ; !from.After(to); from = from.Add(day) {
			days = append(days, from)
		}
	}
	if c.last.Sub(days[0]) >= time.Duration(len(days))*day { // 1、16、31日 is followed by 2、17日 of the same month
		c.last = days[0]
	}
	c.lastCell, c.lastDays = cell, days
	return days
}

// date reads one date, or returns zero.
func (c *calendar) date(text string) time.Time {
	m := oneDate.FindStringSubmatch(text)
	if m == nil {
		return time.Time{}
	}
	year, month, number := integer(m[1]), integer(m[2]), integer(m[3])
	if c.last.IsZero() {
		if year == 0 && c.year != 0 && month == 12 && (c.newYear || c.month == 1) {
			year = c.year - 1
		}
		year, month = cmp.Or(year, c.year), cmp.Or(month, c.month)
	} else if month == 0 {
		if month = int(c.last.Month()); c.last.Day()-number > 20 { // 31日 is followed by 1日
			month = month%12 + 1
		}
	}
	if near := cmp.Or(c.last, c.today); year == 0 {
		year = near.Year() + (int(near.Month())-month)/7 // within half a year
	}
	t := time.Date(year, time.Month(month), number, 0, 0, 0, 0, fusion.Beijing())
	if t.Day() != number || int(t.Month()) != month {
		return time.Time{}
	}
	c.last = t
	return t
}
