package protocol

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

var errNoObject = errors.New("a line must be one JSON object: write anything else to standard error")

// Parse reads a line of an adapter. The error says what is wrong with it. A flawed line is still usable if its
// flaw could be left out, since a call for help must not fail for a detail.
func Parse(role Role, line []byte) (m Message, usable bool, err error) {
	if len(line) > MaxLine {
		return salvage(role, m, line[:MaxLine], fmt.Errorf("a line is longer than %d octets", MaxLine))
	}
	line, encodingErr := asUTF8(bytes.TrimSpace(line))
	if !bytes.HasPrefix(line, []byte("{")) {
		return salvage(role, m, line, errNoObject)
	}
	if err := json.Unmarshal(line, &m); err != nil {
		return salvage(role, m, line, plain(err))
	}
	flaw := mend(&m)
	if err := check(role, m); err != nil {
		return m, false, err
	}
	return m, true, cmp.Or(encodingErr, flaw)
}

// asUTF8 converts a line in GBK, which many makers' kits deliver.
func asUTF8(line []byte) ([]byte, error) {
	if utf8.Valid(line) {
		return line, nil
	}
	if text, err := input.Text(line); err == nil {
		line = []byte(text)
	}
	return line, errors.New("a line must be in UTF-8")
}

// plain words an error of package json without the names of Go.
func plain(err error) error {
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("%s can't be a JSON %s", e.Field, e.Value)
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("the line isn't JSON: %w", err)
	}
	return errors.New("data must be pairs of hexadecimal digits")
}

var (
	sosPattern  = regexp.MustCompile(`"type"\s*:\s*"sos"`)
	idPattern   = regexp.MustCompile(`"id"\s*:\s*"?([^",}\s]+)`)
	fromPattern = regexp.MustCompile(`"from"\s*:\s*"?([^",}\s]+)`)
)

// salvage finds an SOS in a broken line, such as one whose place is NaN. A human gets to see the line.
func salvage(role Role, m Message, line []byte, flaw error) (_ Message, usable bool, _ error) {
	if !mayWrite(role, SOS) || !sosPattern.Match(line) {
		return Message{Type: m.Type, ID: shortened(m.ID)}, false, flaw
	}
	find := func(p *regexp.Regexp) Word {
		if found := p.FindSubmatch(line); found != nil {
			return Word(input.Excerpt(string(found[1])))
		}
		return ""
	}
	m = Message{Type: SOS, ID: cmp.Or(m.ID, find(idPattern)), From: cmp.Or(m.From, find(fromPattern)),
		Text: m.Text + " " + input.Excerpt(string(line))}
	_ = mend(&m) // the first flaw is reported
	return m, true, flaw
}

// mend leaves out the details that can't be right, and returns the first flaw.
func mend(m *Message) (flaw error) {
	note := func(format string, args ...any) {
		if flaw == nil {
			flaw = fmt.Errorf(format, args...)
		}
	}
	if len(m.ID) > MaxWord || len(m.From) > MaxWord {
		note("id and from have at most %d octets", MaxWord)
		m.ID, m.From = shortened(m.ID), Word(fusion.Shorten(string(m.From), MaxWord))
	}
	if len(m.Call) > MaxWord || len(m.Talkgroup) > MaxWord || len(m.Code) > MaxWord {
		note("call, talkgroup and code have at most %d octets", MaxWord)
		m.Call, m.Talkgroup, m.Code = shortened(m.Call), shortened(m.Talkgroup), shortened(m.Code)
	}
	if (m.Type == Text || m.Type == SOS || m.Type == Code) && (m.ID == "" || m.From == "") {
		note("%s needs id and from", m.Type)
		m.From = cmp.Or(m.From, "?")
	}
	if len(m.Text) > MaxText {
		note("text has at most %d octets", MaxText)
		m.Text = fusion.Shorten(m.Text, MaxText)
	}
	if (m.Lat != nil || m.Lon != nil) && !isPlace(m.Lat, m.Lon) {
		note("lat and lon come together, in degrees")
		m.Lat, m.Lon = nil, nil
	}
	const year2020, year2200 = 1.5e9, 7.2e9
	if m.Time != 0 && (m.Time < year2020 || m.Time > year2200) {
		note("time is in seconds since 1970")
		m.Time = 0
	}
	if m.Accuracy < 0 {
		note("accuracy can't be negative")
		m.Accuracy = 0
	}
	return flaw
}

// shortened replaces a long ID by a hash, since two IDs that were cut might be taken for a repetition.
func shortened(id Word) Word {
	if len(id) <= MaxWord {
		return id
	}
	return Word(fusion.ID{}.Derive(string(id)).String())
}

func isPlace(lat, lon *float64) bool {
	return lat != nil && lon != nil && *lat >= -90 && *lat <= 90 && *lon >= -180 && *lon <= 180
}
