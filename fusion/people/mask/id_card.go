package mask

import (
	"bytes"
	"regexp"
	"unicode/utf8"
)

// An ID card's number (身份证号, GB 11643) has a division, a date of birth, a serial number and a check digit. The
// form from before 1999 lacks the century and the check digit.
const (
	cardDigits, oldCardDigits = 18, 15
	shownFirst, shownLast     = 3, 4 // digits, as of a mobile number

	division    = `(?:1[1-5]|2[1-3]|3[1-7]|4[1-6]|5[0-4]|6[1-5]|71|8[1-3])\d{4}`
	monthAndDay = `(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])`
)

var (
	card    = regexp.MustCompile(`^` + division + `(?:19|20)\d\d` + monthAndDay + `\d{3}[\dX]$`)
	oldCard = regexp.MustCompile(`^` + division + `\d\d` + monthAndDay + `\d{3}$`)

	digitRun      = regexp.MustCompile(`(?:[0-9０-９][-－—\x{a0}\x{3000} ]{0,2}){14,}[0-9０-９xXｘＸ×]`)
	degreesBefore = regexp.MustCompile(`[0-9]{2}\.$`)
	hexID         = regexp.MustCompile(`^[0-9a-f]{32,}$`)
)

// run is a long row of digits in a text, without the gaps between them.
type run struct {
	digits   []byte // in ASCII; the last may be X
	from, to []int  // the octets of each in the text
}

func runIn(text []byte, from, to int) (r run) {
	for i, c := range string(text[from:to]) {
		digit := c
		switch {
		case c >= '０' && c <= '９':
			digit += '0' - '０'
		case bytes.ContainsRune([]byte("xXｘＸ×"), c):
			digit = 'X'
		case c < '0' || c > '9':
			continue
		}
		r.digits = append(r.digits, byte(digit))
		r.from, r.to = append(r.from, from+i), append(r.to, from+i+utf8.RuneLen(c))
	}
	return r
}

// breaksAt reports whether a number may begin or end in front of a digit.
func (r run) breaksAt(i int) bool {
	return i == 0 || i == len(r.digits) || r.to[i-1] < r.from[i] || r.digits[i] == 'X'
}

// hasCardAt accepts a mistyped number too, unless further digits touch it.
func (r run) hasCardAt(i int) bool {
	const longestOther = 20 // digits of a bank card's number or a camera's
	end := i + cardDigits
	if end > len(r.digits) || !card.Match(r.digits[i:end]) {
		return false
	}
	standsAlone := r.breaksAt(i) && r.breaksAt(end)
	return standsAlone || (len(r.digits) > longestOther && checkDigit(r.digits[i:end-1]) == r.digits[end-1])
}

// hasOldCardAt allows gaps only around the date, or a list of three units' numbers would often pass.
func (r run) hasOldCardAt(i int) bool {
	const dateAt, serialAt = 6, 12
	end := i + oldCardDigits
	if end > len(r.digits) {
		return false
	}
	for at := i + 1; at < end; at++ {
		if r.breaksAt(at) && at-i != dateAt && at-i != serialAt {
			return false
		}
	}
	return r.breaksAt(i) && r.breaksAt(end) && oldCard.Match(r.digits[i:end])
}

// checkDigit follows ISO 7064, MOD 11-2.
func checkDigit(digits []byte) byte {
	sum := 0
	for _, d := range digits {
		sum = (sum + int(d-'0')) * 2 % 11
	}
	return "10X98765432"[sum]
}

// hideCards masks the numbers of ID cards in place.
func hideCards(text []byte) {
	for _, m := range digitRun.FindAllIndex(text, -1) {
		before, after := around(text, m[0])
		if hexID.Match(wordAt(before, after)) {
			continue
		}
		r, isFraction := runIn(text, m[0], m[1]), degreesBefore.Match(before)
		for i := 0; i < len(r.digits); i++ {
			n := cardDigits
			if !r.hasCardAt(i) {
				// A program may write a coordinate with 15 decimals.
				if n = oldCardDigits; !r.hasOldCardAt(i) || (i == 0 && isFraction) {
					continue
				}
			}
			hide(text[r.from[i+shownFirst]:r.to[i+n-shownLast-1]])
			i += n - 1
		}
	}
}
