package beidou

import (
	"bytes"
	"errors"
	"fmt"
)

// maxSentence is the longest sentence in octets: the largest message of 14 000 bits in hexadecimal, and the
// other fields.
const maxSentence = 4096

// ErrSentence means that the octets are not a valid sentence.
var ErrSentence = errors.New("beidou: no sentence")

// Sentence is a line between host and terminal: '$', five letters, fields after commas, '*' and a checksum.
// Fields are octets, because a payload may be raw GB 18030.
type Sentence struct {
	Name   string // such as BDTXR: the sender (CC for the host, BD for the terminal) and the type
	Fields [][]byte
}

// NewSentence returns a sentence with text fields.
func NewSentence(name string, fields ...string) Sentence {
	s := Sentence{Name: name}
	for _, f := range fields {
		s.Fields = append(s.Fields, []byte(f))
	}
	return s
}

// Append appends the sentence with its checksum and CRLF to dst.
func (s Sentence) Append(dst []byte) []byte {
	dst = append(dst, '$')
	from := len(dst)
	dst = append(dst, s.Name...)
	for _, f := range s.Fields {
		dst = append(append(dst, ','), f...)
	}
	return fmt.Appendf(dst, "*%02X\r\n", checksum(dst[from:]))
}

// checksum returns the XOR of all octets between '$' and '*'.
func checksum(b []byte) (sum byte) {
	for _, x := range b {
		sum ^= x
	}
	return sum
}

// ParseSentence parses a sentence from '$' to its checksum. The result refers to line.
func ParseSentence(line []byte) (Sentence, error) {
	line = bytes.TrimRight(line, "\r\n")
	star := len(line) - len("*hh")
	if star < len("$BDTXR") || line[0] != '$' || line[star] != '*' {
		return Sentence{}, ErrSentence
	}
	high, low := hexDigit(line[star+1]), hexDigit(line[star+2])
	if high < 0 || low < 0 || byte(high<<4|low) != checksum(line[1:star]) {
		return Sentence{}, fmt.Errorf("%w: the checksum is wrong", ErrSentence)
	}
	parts := bytes.Split(line[1:star], []byte{','})
	for _, c := range parts[0] {
		if (c < 'A' || c > 'Z') && (c < '0' || c > '9') {
			return Sentence{}, ErrSentence
		}
	}
	return Sentence{Name: string(parts[0]), Fields: parts[1:]}, nil
}

// hexDigit returns the value of a digit, or -1.
func hexDigit(c byte) int {
	switch {
	case c >= '0' && c <= '9':
		return int(c - '0')
	case c >= 'A' && c <= 'F':
		return int(c-'A') + 10
	case c >= 'a' && c <= 'f':
		return int(c-'a') + 10
	}
	return -1
}

// Splitter finds the sentences in the data of a serial port. The data may come in any pieces, and contain
// fragments, noise and an echo.
type Splitter struct {
	line       []byte
	overflowed bool // the line was too long, so the rest of it is ignored
	Bad        int  // lines without a sentence, or with something before it
}

// Feed adds data and calls handle with each complete sentence. The sentence is valid only during the call.
func (s *Splitter) Feed(b []byte, handle func(Sentence)) {
	for len(b) > 0 {
		end := bytes.IndexByte(b, '\n')
		piece := b
		if end >= 0 {
			piece = b[:end]
		}
		b = b[len(piece):]
		s.overflowed = s.overflowed || len(s.line)+len(piece) > maxSentence
		if !s.overflowed {
			s.line = append(s.line, piece...)
		}
		if end < 0 {
			return
		}
		b = b[1:]
		s.endLine(handle)
	}
}

// endLine handles the end of a line. A line that starts a sentence but doesn't complete it is kept, because a
// message may contain line feeds.
func (s *Splitter) endLine(handle func(Sentence)) {
	line := bytes.TrimRight(s.line, "\r")
	dollar := bytes.IndexByte(line, '$')
	if !s.overflowed && dollar >= 0 && !endsWithChecksum(line) {
		s.line = append(s.line, '\n')
		return
	}
	from := -1 // where a valid sentence starts in line; -1: there is none
	if !s.overflowed {
		from = sentenceStart(line)
	}
	if found, err := ParseSentence(line[max(from, 0):]); from >= 0 && err == nil {
		handle(found)
	} else {
		from = -1
	}
	onlySentence := from == 0
	empty := !s.overflowed && len(line) == 0
	if !onlySentence && !empty {
		s.Bad++
	}
	s.line, s.overflowed = s.line[:0], false
}

func endsWithChecksum(line []byte) bool {
	n := len(line)
	return n > 3 && line[n-3] == '*' && hexDigit(line[n-2]) >= 0 && hexDigit(line[n-1]) >= 0
}

// sentenceStart returns the position of the first '$' from which the checksum is right, or -1. A fragment of
// another sentence may precede it.
func sentenceStart(line []byte) int {
	if !endsWithChecksum(line) {
		return -1
	}
	n, at := len(line)-3, -1
	want, sum := byte(hexDigit(line[n+1])<<4|hexDigit(line[n+2])), byte(0)
	for i := n - 1; i >= 0; i-- {
		if line[i] == '$' && sum == want {
			at = i
		}
		sum ^= line[i]
	}
	return at
}
