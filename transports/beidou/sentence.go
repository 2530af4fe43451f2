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
//
// A sentence ends at its checksum. But a message's text may look like one, so once a terminal has shown that it sends
// line ends, its sentences wait for theirs.
type Splitter struct {
	line      []byte
	cut       bool // the line was too long, and has lost its beginning
	justTaken bool // nothing has come since a sentence's checksum
	endsLines bool
	Bad       int // lines without a sentence, or with something before it
}

// Feed adds data and calls handle with each complete sentence. The sentence is valid only during the call.
func (s *Splitter) Feed(b []byte, handle func(Sentence)) {
	for _, c := range b {
		isLineEnd := c == '\r' || c == '\n'
		if isLineEnd || (c == '$' && !s.endsLines) {
			s.take(handle)
		}
		s.endsLines, s.justTaken = s.endsLines || (isLineEnd && s.justTaken), false
		if isLineEnd && (endsWithChecksum(s.line) || bytes.IndexByte(s.line, '$') < 0) {
			s.drop(len(s.line) > 0)
		} else { // a message may contain line ends
			s.add(c)
		}
	}
	if !s.endsLines {
		s.take(handle)
	}
}

func (s *Splitter) add(c byte) {
	if len(s.line) == 2*maxSentence {
		s.line, s.cut = append(s.line[:0], s.line[maxSentence:]...), true
	}
	s.line = append(s.line, c)
}

// take handles the sentence with which the line ends, if there is one.
func (s *Splitter) take(handle func(Sentence)) {
	from := sentenceStart(s.line)
	if from < 0 {
		return
	}
	if found, err := ParseSentence(s.line[from:]); err == nil {
		handle(found)
		s.drop(from > 0)
		s.justTaken = true
	}
}

func (s *Splitter) drop(isBad bool) {
	if isBad || s.cut {
		s.Bad++
	}
	s.line, s.cut = s.line[:0], false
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
