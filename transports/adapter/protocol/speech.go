package protocol

import (
	"bytes"
	"encoding/hex"
	"encoding/json/jsontext"
	"unicode/utf8"
)

// Speech is 50 lines a second, and package json allocates for each. So its usual form is written and read here.

// AppendLine appends what Line returns. Speech has only its Data, and its Talkgroup or Call.
func (m Message) AppendLine(dst []byte) []byte {
	if m.Type != Speech {
		return append(dst, m.Line()...)
	}
	dst = append(dst, `{"type":"speech"`...)
	if m.Talkgroup != "" {
		dst, _ = jsontext.AppendQuote(append(dst, `,"talkgroup":`...), m.Talkgroup) // it replaces invalid octets
	} else if m.Call != "" {
		dst, _ = jsontext.AppendQuote(append(dst, `,"call":`...), m.Call)
	}
	return append(hex.AppendEncode(append(dst, `,"data":"`...), m.Data), "\"}\n"...)
}

// Parser reads the lines of one adapter.
type Parser struct {
	role    Role
	speaks  bool
	samples []byte
}

// NewParser makes the Parser for an adapter of a role.
func NewParser(role Role) *Parser { return &Parser{role: role, speaks: role.Has(Radio)} }

// Parse is like the function Parse, but the Data of speech is valid only until the next call.
func (p *Parser) Parse(line []byte) (m Message, usable bool, err error) {
	if m, digits, isUsual := usualSpeech(line); isUsual && p.speaks {
		p.samples, err = hex.AppendDecode(p.samples[:0], digits)
		if m.Data = p.samples; err == nil && wholeSamples(m.Data) {
			return m, true, nil
		}
	}
	return Parse(p.role, line)
}

// usualSpeech reads a line that has the type speech, perhaps a talkgroup or a call, then data, and nothing else.
func usualSpeech(line []byte) (m Message, digits []byte, isUsual bool) {
	rest, isUsual := skip(line, `{`, `"type"`, `:`, `"speech"`)
	if !isUsual || len(line) > MaxLine {
		return m, nil, false
	}
	talkgroup, rest := field(rest, `"talkgroup"`)
	call, rest := field(rest, `"call"`)
	digits, rest = field(rest, `"data"`)
	m = Message{Type: Speech, Talkgroup: Word(talkgroup), Call: Word(call)}
	return m, digits, string(bytes.Trim(rest, blanks)) == "}" && max(len(talkgroup), len(call)) <= MaxWord
}

// field cuts off the next field, if it has the name and a string without escapes.
func field(line []byte, name string) (value, rest []byte) {
	rest, found := skip(line, `,`, name, `:`, `"`)
	if value, rest, _ = bytes.Cut(rest, []byte(`"`)); !found || bytes.IndexByte(value, '\\') >= 0 || !utf8.Valid(value) {
		return nil, line
	}
	return value, rest
}

const blanks = " \r\n"

func skip(line []byte, tokens ...string) (rest []byte, found bool) {
	for _, token := range tokens {
		if line, found = bytes.CutPrefix(bytes.TrimLeft(line, blanks), []byte(token)); !found {
			return nil, false
		}
	}
	return line, true
}

func wholeSamples(data []byte) bool {
	return len(data) > 0 && len(data) <= MaxSpeech && len(data)%2 == 0
}
