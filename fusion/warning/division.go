package warning

import "strings"

// Division is the 12-digit code of an administrative division (行政区划): two digits each for province, city
// and county, and three each for township and village. Zeros at the end mean "all of it".
type Division string

// Level is the rank of a division.
type Level uint8

// The levels, from the largest division to the smallest.
const (
	Nation Level = iota
	Province
	City
	County
	Township
	Village
)

// levelDigits says how many digits of a code count at each level.
var levelDigits = [...]int{0, 2, 4, 6, 9, 12}

func (l Level) String() string {
	return [...]string{"nation", "province", "city", "county", "township", "village"}[min(l, Village)]
}

// ParseDivision accepts codes of 6, 9 and 12 digits, and those that some senders fill with zeros to 14.
func ParseDivision(code string) (Division, bool) {
	if len(code) == 14 {
		code = strings.TrimSuffix(code, "00")
	}
	validLength := len(code) == 6 || len(code) == 9 || len(code) == 12
	onlyDigits := strings.Trim(code, "0123456789") == ""
	if !validLength || !onlyDigits {
		return "", false
	}
	d := Division(code + strings.Repeat("0", 12-len(code)))
	switch {
	case d == "100000000000": // map services' code for the whole country
		return "000000000000", true
	case d.Level() != Nation && (code[0] == '0' || code[0] == '9'): // no province has such a code
		return "", false
	}
	return d, true
}

// Level returns the division's rank.
func (d Division) Level() Level {
	used := len(strings.TrimRight(string(d), "0"))
	level := Nation
	for level < Village && levelDigits[level] < used {
		level++
	}
	return level
}

// Contains reports whether another division is this one or lies in it.
func (d Division) Contains(other Division) bool {
	return len(d) == 12 && strings.HasPrefix(string(other), string(d[:levelDigits[d.Level()]]))
}

// Within reports whether the division lies in a larger one.
func (d Division) Within(larger Division) bool { return d != larger && larger.Contains(d) }

// At returns the division of a level in which this one lies, or itself if it isn't below that level.
func (d Division) At(level Level) Division {
	if len(d) != 12 {
		return d
	}
	digits := levelDigits[min(level, Village)]
	return d[:digits] + Division(strings.Repeat("0", 12-digits))
}

// ParseDivisions reads a list of codes with commas, semicolons or blanks between them.
func ParseDivisions(list string) (divisions []Division, unreadable []string) {
	for code := range strings.FieldsFuncSeq(list, func(c rune) bool { return c == ',' || c == ';' || c == ' ' }) {
		if d, ok := ParseDivision(code); ok {
			divisions = append(divisions, d)
		} else {
			unreadable = append(unreadable, code)
		}
	}
	return divisions, unreadable
}
