package mask

import (
	"bytes"
	"io"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// Text masks the numbers of mobiles and ID cards in a text.
func Text(text string) string { return string(Plain([]byte(text))) }

// Plain is Text for octets, such as a line of a table. It returns a copy.
func Plain(text []byte) []byte {
	masked := slices.Clone(text)
	hideCards(masked)
	for from := 0; ; {
		m := fusion.MobileInText.FindSubmatchIndex(masked[from:])
		if m == nil {
			return masked
		}
		if isOtherNumber(text, from+m[0]) {
			from += m[0] + 1
			continue
		}
		hide(masked[from+m[4] : from+m[5]])
		from += m[1]
	}
}

func hide(digits []byte) { copy(digits, bytes.Repeat([]byte("*"), len(digits))) }

var (
	wordBefore = regexp.MustCompile(`[0-9A-Za-z]*$`)
	wordFrom   = regexp.MustCompile(`^[0-9A-Za-z]*`)
	idOrTime   = regexp.MustCompile(`^(?:[0-9a-f]{16,}|1[0-9]{12,})$`)
	cursor     = regexp.MustCompile(`^[0-9]+\.[0-9]+$`)
	// The first form is a mobile number with dots. Helpers need the second, a coordinate, whole.
	withDots = regexp.MustCompile(`(1[3-9][0-9]\.[0-9]{4}\.[0-9]{4})|\b[0-9]{2,3}\.[0-9]{1,8}\b`)
)

// isOtherNumber reports whether the digits at a place belong to an ID, a time or a coordinate.
func isOtherNumber(text []byte, at int) bool {
	before, after := around(text, at)
	if idOrTime.Match(wordAt(before, after)) {
		return true
	}
	return slices.ContainsFunc(withDots.FindAllSubmatchIndex(slices.Concat(before, after), -1), func(m []int) bool {
		return m[0] <= len(before) && len(before) < m[1] && m[2] < 0
	})
}

// around returns a text's octets on both sides of a place.
func around(text []byte, at int) (before, after []byte) {
	const reach = 64 // octets, the length of a hash
	return text[max(0, at-reach):at], text[at:min(len(text), at+reach)]
}

func wordAt(before, after []byte) []byte {
	return slices.Concat(wordBefore.Find(before), wordFrom.Find(after))
}

// JSON masks all texts of a document. It leaves a WebRTC session's description and a list's cursor, whose figures only
// look like numbers.
func JSON(document []byte) []byte {
	const shortestNumber = 11 // octets
	masked := slices.Clone(document)
	var key []byte
	for text, rest := nextText(masked); text != nil; text, rest = nextText(rest) {
		isCursor := string(key) == "next" && cursor.Match(text)
		if key = text; len(text) >= shortestNumber && !isCursor && !bytes.HasPrefix(text, []byte(`v=0\r\n`)) {
			copy(text, Plain(text))
		}
	}
	return masked
}

// nextText returns what stands between the next pair of quotes, or nil, and the rest of the document.
func nextText(document []byte) (text, rest []byte) {
	_, rest, _ = bytes.Cut(document, []byte(`"`))
	for i := 0; i < len(rest); i++ {
		switch rest[i] {
		case '\\':
			i++
		case '"':
			return rest[:i], rest[i+1:]
		}
	}
	return nil, nil
}

// Writer masks a stream line by line, since a write may end in the middle of a number.
type Writer struct {
	To   io.Writer
	Mask func([]byte) []byte // Plain or JSON
	line []byte
}

func (w *Writer) Write(p []byte) (int, error) {
	whole := bytes.LastIndexByte(p, '\n') + 1
	if whole > 0 {
		w.line = append(w.line, p[:whole]...)
		if err := w.Flush(); err != nil {
			return 0, err
		}
	}
	w.line = append(w.line, p[whole:]...)
	return len(p), nil
}

// Flush writes the last line.
func (w *Writer) Flush() error {
	if len(w.line) == 0 {
		return nil
	}
	_, err := w.To.Write(w.Mask(w.line))
	w.line = w.line[:0]
	return err
}
