package dmr

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// plain writes a name in ASCII if possible: "é" becomes "e", "１" becomes "1". An alias in ASCII has room for
// 31 characters instead of 13, and every radio can show it. Other characters from U+0080 to U+00FF become
// "?", since the repeater software MMDVMHost crashes if they are in a UTF-16 alias.
func plain(name string) string {
	// NFKD splits accents from their letters; NFC joins those that are kept.
	before := rune(0)
	return norm.NFC.String(strings.Map(func(r rune) rune {
		accent := r >= 0x300 && r < 0x370 && before < utf8.RuneSelf // a combining mark on an ASCII letter
		if !accent {
			before = r
		}
		switch {
		case accent:
			return -1
		case r == '·' || r == '•' || r == '・':
			return '.'
		case r == '–' || r == '—':
			return '-'
		case r >= utf8.RuneSelf && r < 0x100:
			return '?'
		}
		return r
	}, norm.NFKD.String(name)))
}
