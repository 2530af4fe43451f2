package drawing

import "io"

// maxString is how much of a string is read, since strings in maps may contain whole pictures.
const maxString = 4 << 10

// jsonRepairer corrects JSON that common programs write in violation of the standard. It replaces line breaks and
// other control characters in strings by blanks, and NaN for an unknown number by an empty string.
type jsonRepairer struct {
	r              io.Reader
	inString       bool
	truncating     bool // the rest of the string is left out
	stringLen      int  // octets of the string so far
	sinceBackslash int  // octets since the last backslash
	wordLen        int  // letters of NaN or Infinity so far
	minus          bool // a minus sign has been passed on before those letters, so a number must follow
	repaired       bool
}

func (m *jsonRepairer) Read(p []byte) (int, error) {
	for {
		n, err := m.r.Read(p)
		kept := 0
		for _, c := range p[:n] {
			if c, keep := m.repair(c); keep {
				p[kept] = c
				kept++
			}
		}
		if kept > 0 || err != nil {
			return kept, err
		}
	}
}

func (m *jsonRepairer) repair(c byte) (out byte, keep bool) {
	if c < ' ' {
		c = ' '
		m.repaired = m.repaired || m.inString
	}
	if m.inString {
		return c, m.keepInString(c)
	}
	letter := c|0x20 >= 'a' && c|0x20 <= 'z' // 0x20 makes a letter lower case
	switch {
	case c == '"': // a string begins, outside any escape sequence
		*m = jsonRepairer{r: m.r, inString: true, sinceBackslash: longestEscape, repaired: m.repaired}
	case c == 'N' || c == 'I' || (letter && m.wordLen > 0): // a letter of NaN or Infinity
		m.wordLen++
		m.repaired = true
		if m.minus {
			// -Infinity becomes -9e9, an invalid coordinate: three letters are replaced, the rest is dropped.
			const huge = "9e9"
			return huge[min(m.wordLen, len(huge))-1], m.wordLen <= len(huge)
		}
		return '"', m.wordLen <= 2 // two letters become quotes, the rest is dropped
	default:
		m.wordLen, m.minus = 0, c == '-'
	}
	return c, true
}

const longestEscape = 6 // the length of \u5ca9

// keepInString reports whether to keep the next octet of a string.
func (m *jsonRepairer) keepInString(c byte) bool {
	m.stringLen++
	escaped := m.sinceBackslash == 0
	m.sinceBackslash++
	switch {
	case c == '"' && !escaped:
		m.inString = false
		return true
	case c == '\\' && !escaped:
		m.sinceBackslash = 0
	}
	// Never truncate inside an escape sequence.
	if m.stringLen > maxString && m.sinceBackslash > longestEscape {
		m.truncating = true
	}
	return !m.truncating
}
