package drawing

import "io"

// maxTextLen is the maximum length of text between two tags that is passed on in one piece.
const maxTextLen = 32 << 10

// splitter divides very long XML texts by inserting empty comments at blanks. The XML decoder would otherwise
// hold several copies of a line with a million points.
type splitter struct {
	r       io.Reader
	in      [16 << 10]byte
	out     []byte
	at      int // offset in out of the next octet to read
	err     error
	inTag   bool
	textLen int
}

func (s *splitter) Read(p []byte) (int, error) {
	for s.at == len(s.out) {
		if s.err != nil {
			return 0, s.err
		}
		var n int
		n, s.err = s.r.Read(s.in[:])
		s.out, s.at = s.out[:0], 0
		for _, c := range s.in[:n] {
			s.octet(c)
		}
	}
	n := copy(p, s.out[s.at:])
	s.at += n
	return n, nil
}

func (s *splitter) octet(c byte) {
	if c < ' ' && c != '\n' && c != '\t' && c != '\r' {
		c = ' ' // some programs write control characters, which XML doesn't allow
	}
	s.out = append(s.out, c)
	switch {
	case c == '<':
		s.inTag, s.textLen = true, 0
	case c == '>':
		s.inTag, s.textLen = false, 0
	case !s.inTag:
		s.textLen++
		if s.textLen > maxTextLen && c <= ' ' {
			s.out = append(s.out, "<!---->"...)
			s.textLen = 0
		}
	}
}
