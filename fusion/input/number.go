package input

import (
	"regexp"
	"strings"
)

var (
	scheme = regexp.MustCompile(`(?i)^(tel|callto|phone)\s*:\s*`)
	// +86 (0)577 …: the 0 is only for calls within the country.
	trunkZero    = regexp.MustCompile(`^(\+\s*\d{1,3}[\s-]*)\(0\)`)
	separators   = strings.NewReplacer(" ", "", "-", "", "(", "", ")", "", ".", "", "/", "", "_", "", "~", "")
	dialled      = regexp.MustCompile(`^\+?[0-9*#]{1,20}$`) // longer text may be two numbers in one cell
	zeroDecimals = regexp.MustCompile(`^(\d+)\.0+$`)        // a spreadsheet's number format may add decimals
	// Like zeroDecimals, but with at most three zeros: 6700.0000 is a telephone number of eight digits.
	fewZeroDecimals = regexp.MustCompile(`^(\d+)\.0{1,3}$`)
	thousands       = regexp.MustCompile(`^[1-9]\d{0,2}(,\d{3})+(\.0+)?$`) // 13,900,000,001
	groupedDigits   = regexp.MustCompile(`^\d[\d-]*$`)                     // 1-0801
)

// Telephone returns the characters to dial for a telephone number in any usual notation, or "".
func Telephone(s string) string {
	if m := fewZeroDecimals.FindStringSubmatch(Compact(s)); m != nil {
		s = m[1]
	}
	s = scheme.ReplaceAllString(Plain(s), "")
	s = separators.Replace(trunkZero.ReplaceAllString(s, "$1"))
	if !dialled.MatchString(s) {
		return ""
	}
	return s
}

// Number returns the digits of a unit's, group's or position's number with leading zeros, or "".
func Number(s string) string {
	s = Compact(s)
	if thousands.MatchString(s) {
		s = strings.ReplaceAll(s, ",", "")
	}
	if m := zeroDecimals.FindStringSubmatch(s); m != nil {
		return m[1]
	}
	if !groupedDigits.MatchString(s) {
		return ""
	}
	return strings.ReplaceAll(s, "-", "")
}

// Code returns the characters of a one-time code, which authenticators show in two halves.
func Code(s string) string { return strings.ReplaceAll(Compact(s), "-", "") }

// Telephones reads one or more numbers from a cell. ok is false if a part of the text isn't a number.
func Telephones(s string) (list []string, ok bool) {
	s, short := CutShortNumbers(s)
	s = Plain(s)
	// Commas in a long number separate thousands. Up to three groups are taken as a list of short numbers.
	if thousands.MatchString(s) && len(s) > len("110,119,120") {
		s = strings.ReplaceAll(s, ",", "")
	}
	for range 2 { // twice, because a match consumes the start of the next number
		s = severalNumbers.ReplaceAllString(s, "$1;$2")
	}
	for _, part := range strings.FieldsFunc(s, func(r rune) bool { return strings.ContainsRune(",;|", r) }) {
		if number := Telephone(part); number != "" {
			list = append(list, number)
			continue
		}
		for word := range strings.FieldsSeq(part) {
			number := Telephone(word)
			if len(number) < minSeparateDigits {
				return nil, false
			}
			list = append(list, number)
		}
	}
	return append(list, short...), true
}

// shortNumber finds the short number of an operator's group plan (虚拟网短号) behind a full one. It matches a
// mobile number (group 1) or 7 digits (group 2), a separator, perhaps 短号 ("short number"), and 3 to 6 digits
// (group 3) that end the entry: 13900000001(660001), 67222222/6601.
var shortNumber = regexp.MustCompile(`(?:(1[3-9]\d[ -]?\d{4}[ -]?\d{4})\s*[ (/-]|(\d{7})\s*[(/])\s*(?:短号:?\s*)?` +
	`(\d{3,6})(?:\)|$|[,;|/]| \D| \d{7}\d{4})`)

// CutShortNumbers takes short numbers out of a cell such as 13900000001(660001). They work only between the
// members of the plan, and must never become part of the full number.
func CutShortNumbers(s string) (rest string, short []string) {
	plain := Plain(s)
	for m := shortNumber.FindStringSubmatchIndex(plain); m != nil; m = shortNumber.FindStringSubmatchIndex(plain) {
		fullEnd := max(m[3], m[5]) // of group 1 or 2, whichever has matched
		shortStart, shortEnd := m[6], m[7]
		short = append(short, plain[shortStart:shortEnd])
		plain = plain[:fullEnd] + strings.TrimPrefix(plain[shortEnd:], ")")
		s = plain // a cell without short numbers is returned unchanged
		if len(short) == maxShortNumbers {
			break
		}
	}
	return s, short
}

// maxShortNumbers keeps the work for one cell small.
const maxShortNumbers = 16

// minSeparateDigits is the minimum length of numbers that only a blank or a slash separates. 0577/67222222 is
// a single number.
const minSeparateDigits = 7

// severalNumbers captures the end of one number and the start of the next, as in 67222222/13900000001.
var severalNumbers = regexp.MustCompile(`(\d{7}|1[3-9]\d[ -]\d{4}[ -]\d{4})\s*[/ (]\s*(\+?\d[\d -]{6})`)
