package warning

import (
	"regexp"
	"strconv"
	"time"
)

// timeForm matches 2026-12-01T08:30:00+08:00, and looser forms such as 2026/12/1 8:30.
var timeForm = regexp.MustCompile(`(?i)^(\d{4})[-/](\d\d?)[-/](\d\d?)[T ](\d\d?):(\d\d)(?::(\d\d)(?:[.,]\d+)?)? ?(Z|([-+])(\d\d):?(\d\d)?)?$`)

// The submatches of timeForm.
const (
	year = 1 + iota
	month
	day
	hour
	minute
	second
	zoneSuffix
	offsetSign
	offsetHours
	offsetMinutes
)

// ParseTime reads a time as the formats of warnings and their careless writers spell it, to the second. A
// time without an offset is in the zone given. If that is nil, such a time is refused.
func ParseTime(s string, zone *time.Location) (time.Time, bool) {
	m := timeForm.FindStringSubmatch(s)
	if m == nil {
		return time.Time{}, false
	}
	n := make([]int, len(m))
	for i := range m {
		n[i], _ = strconv.Atoi(m[i]) // a missing part is 0
	}
	offset := n[offsetHours]*3600 + n[offsetMinutes]*60
	if m[offsetSign] == "-" {
		offset = -offset
	}
	if m[zoneSuffix] != "" {
		zone = time.FixedZone("", offset)
	}
	date := time.Date(n[year], time.Month(n[month]), n[day], 0, 0, 0, 0, time.UTC)
	secondOfDay := n[hour]*3600 + n[minute]*60 + n[second] // 24:00:00 is the end of the day
	dayExists := int(date.Month()) == n[month]             // time.Date moves 30 February into March
	validDate := n[year] >= 1970 && n[year] <= 9998 && dayExists
	validClock := n[minute] <= 59 && n[second] <= 59 && secondOfDay <= 24*3600
	validZone := zone != nil && n[offsetMinutes] <= 59 && max(offset, -offset) <= 14*3600
	if !validDate || !validClock || !validZone {
		return time.Time{}, false
	}
	return time.Date(n[year], time.Month(n[month]), n[day], n[hour], n[minute], n[second], 0, zone), true
}
