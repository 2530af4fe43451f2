package text

import (
	_ "embed" // for the table
	"slices"
	"unicode/utf8"
)

// twoOctets lists the characters of all two-octet codes of GB 18030-2005, two octets each, with leads 81–FE
// and trails 40–7E and 80–FE. Other codes need no table: one octet is ASCII, and four octets number
// the remaining characters in order. It must never change, since both ends need the same table.
//
//go:embed gb18030.bin
var twoOctets string

const (
	leads  = 126
	trails = 190
	// supplementaryBase is the number of the four-octet code of U+10000.
	supplementaryBase = 189000
)

// charset converts between UTF-8 and GB 18030, one to one.
type charset struct {
	code [1 << 16]uint16 // the two-octet code; 0: none
	runs []run           // characters with four octets, below U+10000
}

// run is a range of consecutive characters with consecutive code numbers.
type run struct{ char, number int }

func newCharset() *charset {
	c := &charset{}
	for i := range leads * trails {
		trail := 0x40 + i%trails
		if trail > 0x7e {
			trail++
		}
		lead := 0x81 + i/trails
		char := int(twoOctets[2*i])<<8 | int(twoOctets[2*i+1])
		c.code[char] = uint16(lead)<<8 | uint16(trail)
	}
	number, inRun := 0, false
	for r := 0x80; r < 1<<16; r++ {
		needsFour := c.code[r] == 0 && (r < 0xd800 || r > 0xdfff) // surrogates have no code
		if needsFour && !inRun {
			c.runs = append(c.runs, run{r, number})
		}
		inRun = needsFour
		if needsFour {
			number++
		}
	}
	return c
}

// append appends a valid UTF-8 text in GB 18030 to dst.
func (c *charset) append(dst []byte, text string) []byte {
	for _, r := range text {
		switch {
		case r < 0x80:
			dst = append(dst, byte(r))
		case r >= 1<<16:
			dst = appendFourOctets(dst, supplementaryBase+int(r)-(1<<16))
		case c.code[r] != 0:
			dst = append(dst, byte(c.code[r]>>8), byte(c.code[r]))
		default:
			i, exact := slices.BinarySearchFunc(c.runs, int(r), func(x run, r int) int { return x.char - r })
			if !exact {
				i--
			}
			dst = appendFourOctets(dst, c.runs[i].number+int(r)-c.runs[i].char)
		}
	}
	return dst
}

// appendFourOctets appends the four-octet code number n. Its octets range over 81–FE, 30–39, 81–FE and 30–39.
func appendFourOctets(dst []byte, n int) []byte {
	return append(dst, byte(0x81+n/12600), byte(0x30+n/1260%10), byte(0x81+n/10%126), byte(0x30+n%10))
}

// charLength returns how many octets the first character of gb has, or 0 if it is invalid.
func charLength(gb []byte) int {
	switch {
	case len(gb) == 0 || gb[0] == 0x80 || gb[0] == 0xff:
		return 0
	case gb[0] < 0x80:
		return 1
	case len(gb) >= 2 && gb[1] >= 0x40 && gb[1] != 0x7f && gb[1] != 0xff:
		return 2
	case len(gb) >= 4 && isDigit(gb[1]) && gb[2] >= 0x81 && gb[2] <= 0xfe && isDigit(gb[3]):
		return 4
	}
	return 0
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }

// decode converts a text to UTF-8. Ok is false if it isn't valid GB 18030.
func (c *charset) decode(gb []byte) (text string, ok bool) {
	out := make([]byte, 0, 3*len(gb)/2)
	for len(gb) > 0 {
		n := charLength(gb)
		r := c.char(gb, n)
		if r < 0 {
			return "", false
		}
		out, gb = utf8.AppendRune(out, r), gb[n:]
	}
	return string(out), true
}

// char decodes the first character of gb, which has n octets. It returns -1 for an invalid one.
func (c *charset) char(gb []byte, n int) rune {
	switch n {
	case 1:
		return rune(gb[0])
	case 2:
		trail := int(gb[1]) - 0x40
		if gb[1] > 0x7f {
			trail--
		}
		i := 2 * (int(gb[0]-0x81)*trails + trail)
		return rune(twoOctets[i])<<8 | rune(twoOctets[i+1])
	case 4:
		return c.fourOctetChar(((int(gb[0]-0x81)*10+int(gb[1]-'0'))*126+int(gb[2]-0x81))*10 + int(gb[3]-'0'))
	}
	return -1
}

// fourOctetChar returns the character of a four-octet code, or -1 if it isn't assigned.
func (c *charset) fourOctetChar(number int) rune {
	if number >= supplementaryBase {
		if r := rune(number - supplementaryBase + (1 << 16)); r <= utf8.MaxRune {
			return r
		}
		return -1
	}
	i, exact := slices.BinarySearchFunc(c.runs, number, func(x run, n int) int { return x.number - n })
	if !exact {
		i--
	}
	r := c.runs[i].char + number - c.runs[i].number
	if r >= 1<<16 || (i+1 < len(c.runs) && number >= c.runs[i+1].number) {
		return -1
	}
	return rune(r)
}
