package mandarin

import (
	"strconv"
	"strings"
)

const (
	number    = `\d+(?:\.\d+)?`
	maxDigits = 12 // a longer number is a code
)

// spell reads each digit by itself, as in a year.
func spell(digits string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return []rune("零一二三四五六七八九")[r-'0']
		}
		return r
	}, digits)
}

// dial reads digits as in a telephone number, where 1 is 幺 because 一 sounds like 七.
func dial(digits string) string { return spell(strings.ReplaceAll(digits, "1", "幺")) }

// decimal reads a number that may have a fraction.
func decimal(digits string) string {
	whole, fraction, hasFraction := strings.Cut(digits, ".")
	words := dial(whole)
	if n, err := strconv.ParseInt(whole, 10, 64); err == nil && len(whole) <= maxDigits {
		words = cardinal(n)
	}
	if hasFraction {
		words += "点" + spell(fraction)
	}
	return words
}

// cardinal reads a whole number. At its beginning 一十 is 十, and 二 is 两 before 千, 万 and 亿.
func cardinal(n int64) string {
	words := byPlaces(n)
	switch {
	case strings.HasPrefix(words, "一十"):
		return strings.TrimPrefix(words, "一")
	case beginsWith(words, "二千 二万 二亿"):
		return "两" + strings.TrimPrefix(words, "二")
	}
	return words
}

// byPlaces names each digit's place, with 零 (zero) for skipped places: 1050 is 一千零五十.
func byPlaces(n int64) string {
	names := []string{"亿", "万", "千", "百", "十"}
	for i, place := range []int64{1e8, 1e4, 1000, 100, 10} {
		if n < place {
			continue
		}
		words, rest := byPlaces(n/place)+names[i], n%place
		switch {
		case rest == 0:
			return words
		case rest < place/10:
			words += "零"
		}
		return words + byPlaces(rest)
	}
	return spell(strconv.FormatInt(n, 10))
}
