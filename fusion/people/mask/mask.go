package mask

import (
	"bytes"
	"io"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// Text masks the mobile numbers in a text.
func Text(text string) string { return string(Plain([]byte(text))) }

// Plain is Text for octets, such as a line of a table. It returns a copy.
func Plain(text []byte) []byte {
	masked := slices.Clone(text)
	for from := 0; ; {
		m := fusion.MobileInText.FindSubmatchIndex(text[from:])
		if m == nil {
			return masked
		}
		if isOtherNumber(text, from+m[0]) {
			from += m[0] + 1
			continue
		}
		copy(masked[from+m[4]:], bytes.Repeat([]byte("*"), m[5]-m[4]))
		from += m[1]
	}
}

var (
	wordBefore = regexp.MustCompile(`[0-9A-Za-z]*$`)
	wordFrom   = regexp.MustCompile(`^[0-9A-Za-z]*`)
	idOrTime   = regexp.MustCompile(`^(?:[0-9a-f]{16,}|1[0-9]{12,})$`)
	// The first form is a mobile number with dots. Helpers need the second, a coordinate, whole.
	withDots = regexp.MustCompile(`(1[3-9][0-9]\.[0-9]{4}\.[0-9]{4})|\b[0-9]{2,3}\.[0-9]{1,8}\b`)
)

// isOtherNumber reports whether the digits at a place belong to an ID, a time or a coordinate.
func isOtherNumber(text []byte, at int) bool {
	const reach = 64 // octets, the length of a hash
	start := max(0, at-reach)
	text, at = text[start:min(len(text), at+reach)], at-start
	if idOrTime.Match(slices.Concat(wordBefore.Find(text[:at]), wordFrom.Find(text[at:]))) {
		return true
	}
	return slices.ContainsFunc(withDots.FindAllSubmatchIndex(text, -1), func(m []int) bool {
		return m[0] <= at && at < m[1] && m[2] < 0
	})
}

// JSON masks all texts of a document. It leaves a WebRTC session's description, whose figures only look like numbers.
func JSON(document []byte) []byte {
	const shortestNumber = 11 // octets
	masked := slices.Clone(document)
	for text, rest := nextText(masked); text != nil; text, rest = nextText(rest) {
		if len(text) >= shortestNumber && !bytes.HasPrefix(text, []byte(`v=0\r\n`)) {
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
