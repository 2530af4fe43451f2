package fusion

import (
	"strings"
	"unicode/utf8"
)

// Shorten cuts s to at most maxOctets octets, without splitting a character.
func Shorten(s string, maxOctets int) string {
	if len(s) <= maxOctets {
		return s
	}
	for maxOctets > 0 && !utf8.RuneStart(s[maxOctets]) {
		maxOctets--
	}
	return s[:maxOctets]
}

// Label sanitises a name from another site for display: valid UTF-8 of at most maxOctets octets, without
// ASCII control characters.
func Label(s string, maxOctets int) string {
	s = Shorten(strings.ToValidUTF8(s, ""), maxOctets)
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return -1
		}
		return r
	}, s)
}
