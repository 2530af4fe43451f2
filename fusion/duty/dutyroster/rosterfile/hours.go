package rosterfile

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

var (
	clockTime = regexp.MustCompile(`(早上?|上午|下午|晚上?)?([01]?\d|2[0-4])(?::([0-5]\d)(?::00)?|[时点](?:([0-5]\d)分?|(半))?)`)
	wholeDay  = regexp.MustCompile(`^(全天|全日|24小时|[主副正]班)?$`)
)

// hours is a shift's time, from the midnight of its day.
type hours struct {
	from, to   time.Duration
	assumedFor string // the shift's name, if the file doesn't give its hours
}

// TimesIn returns the times of day in a text such as 8:30-17:30 or 晚8点.
func TimesIn(text string) (times []time.Duration) {
	for _, m := range clockTime.FindAllStringSubmatch(input.Plain(text), -1) {
		hour, minute := integer(m[2]), integer(m[3]+m[4])
		if hour < 12 && (m[1] == "下午" || strings.HasPrefix(m[1], "晚")) {
			hour += 12
		}
		if m[5] != "" {
			minute = 30
		}
		times = append(times, time.Duration(hour*60+minute)*time.Minute)
	}
	return times
}

// namedShift is a shift that a file names without its hours.
type namedShift struct {
	name  *regexp.Regexp
	hours func(Options) hours
	// assumed: offices differ about its hours, and the Options don't state them.
	assumed bool
}

const third = day / 3

func thirdOfDay(n time.Duration) func(Options) hours {
	return func(o Options) hours { return hours{from: o.Day + n*third, to: o.Day + (n+1)*third} }
}

func (o Options) midnightWatch() time.Duration { return (o.Night + o.Day + day) / 2 }

var (
	threeShifts = []namedShift{
		{regexp.MustCompile(`[早白日]班|^[早白日]$`), thirdOfDay(0), true},
		{middleShift, thirdOfDay(1), true},
		{regexp.MustCompile(`[晚夜]班|大夜|^[晚夜]$`), thirdOfDay(2), true},
	}
	usualShifts = []namedShift{
		{regexp.MustCompile(`[上前]半夜`), func(o Options) hours { return hours{from: o.Night, to: o.midnightWatch()} }, true},
		{regexp.MustCompile(`[下后]半夜`), func(o Options) hours { return hours{from: o.midnightWatch(), to: o.Day + day} }, true},
		{regexp.MustCompile(`上午`), func(o Options) hours { return hours{from: o.Day, to: day / 2} }, true},
		{regexp.MustCompile(`下午`), func(o Options) hours { return hours{from: day / 2, to: o.Night} }, true},
		{regexp.MustCompile(`[白日早]班|白天|^[白日早]$`), func(o Options) hours { return hours{from: o.Day, to: o.Night} }, false},
		{regexp.MustCompile(`[夜晚]班|夜间|晚上|^[夜晚]$`), func(o Options) hours { return hours{from: o.Night, to: o.Day + day} }, false},
	}
)

// hoursIn returns the hours that the first of the texts names, and else the whole day and false.
func (s *sheetReader) hoursIn(texts ...string) (hours, bool) {
	shifts := usualShifts
	if s.threeShifts {
		shifts = slices.Concat(threeShifts, usualShifts)
	}
	for _, text := range texts {
		if t := TimesIn(text); len(t) == 2 {
			return between(t[0], t[1], strings.Contains(text, "次日")), true
		}
		for _, x := range shifts {
			if name := x.name.FindString(input.Compact(text)); name != "" {
				h := x.hours(s.Options)
				if x.assumed {
					h.assumedFor = name
				}
				return h, true
			}
		}
	}
	return hours{from: s.Day, to: s.Day + day}, false
}

func between(from, to time.Duration, nextDay bool) hours {
	if to <= from || nextDay {
		to += day
	}
	return hours{from: from, to: to}
}

// unbroken matches a period from one day's time to another's: 7月1日8:00至7月3日8:00.
var unbroken = regexp.MustCompile(`\d[:时点].*[-~至到].*\d[日号/.-].*\d[:时点]`)

// shiftsOn returns a shift for each day, or a single one if the date's cell gives an unbroken period.
func (h hours) shiftsOn(days []time.Time, cell string) (shifts []state.RosterShift) {
	if t := TimesIn(cell); len(t) == 2 && len(days) > 1 && unbroken.MatchString(input.Plain(cell)) {
		h, days = hours{from: t[0], to: days[len(days)-1].Sub(days[0]) + t[1]}, days[:1]
	}
	for _, d := range days {
		shifts = append(shifts, state.RosterShift{From: state.MillisOf(d.Add(h.from)), To: state.MillisOf(d.Add(h.to))})
	}
	return shifts
}
