package input

import (
	"strings"
	"unicode"
)

// lookalikes replaces characters by the ASCII characters that look the same, or that are on the same key of a
// Chinese keyboard.
var lookalikes = strings.NewReplacer(
	"“", `"`, "”", `"`, "„", `"`, "″", `"`, "〃", `"`, "‘", "'", "’", "'", "‚", "'", "′", "'", "´", "'", "`", "'", "ʹ", "'", "ʼ", "'",
	"，", ",", "、", ",", "；", ";", "：", ":", "∶", ":", "。", ".", "．", ".", "·", ".",
	"‐", "-", "‑", "-", "‒", "-", "–", "-", "—", "-", "―", "-", "−", "-", "﹣", "-", "ー", "-",
	"【", "(", "】", ")", "〔", "(", "〕", ")", "〈", "(", "〉", ")", "《", "(", "》", ")",
	"º", "°", "˚", "°", "∘", "°", "⁰", "°",
)

// Visible replaces any white space by single blanks. It removes invisible characters: direction marks,
// zero-width blanks, byte-order marks, soft hyphens.
func Visible(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r), r == '\u2800', r == '\u3164': // Braille blank, Hangul filler
			return ' '
		case unicode.Is(unicode.Cf, r), unicode.Is(unicode.Cc, r), unicode.Is(unicode.Variation_Selector, r):
			return -1
		}
		return r
	}, s)
	return strings.Join(strings.Fields(s), " ")
}

// Plain is like Visible, but also replaces full-width characters and look-alikes by ASCII. Use it for numbers
// and codes, not for text that people read.
func Plain(s string) string {
	s = strings.Map(func(r rune) rune {
		if r >= '！' && r <= '～' {
			return r - '！' + '!'
		}
		return r
	}, lookalikes.Replace(Visible(s)))
	return strings.TrimSpace(s)
}

// Compact is like Plain, but removes all white space. Use it for keys and cards, which mail and chat programs
// break into lines.
func Compact(s string) string { return strings.ReplaceAll(Plain(s), " ", "") }

// Name cleans up the name of a person, unit or location. It removes blanks that only align Chinese
// characters: 张　三 becomes 张三.
func Name(s string) string {
	words := strings.Fields(Visible(s))
	var out strings.Builder
	for i, w := range words {
		if i > 0 && !(endsWithHan(words[i-1]) && startsWithHan(w)) {
			out.WriteByte(' ')
		}
		out.WriteString(w)
	}
	return out.String()
}

func endsWithHan(s string) bool {
	r := []rune(s)
	return unicode.Is(unicode.Han, r[len(r)-1])
}

func startsWithHan(s string) bool { return unicode.Is(unicode.Han, []rune(s)[0]) }
