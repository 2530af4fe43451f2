package power

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// Limits for the answers of upsd, the daemon of Network UPS Tools (NUT).
const (
	maxLine    = 1024 // octets
	maxLines   = 1024
	maxFault   = 160                 // of an error's text
	maxShown   = 64                  // octets of a text from upsd that people see
	maxRuntime = 30 * 24 * time.Hour // no battery lasts longer
)

// unknownValue is a charge or runtime that the UPS doesn't report.
const unknownValue = -1

// ErrAnswer means that upsd's answer is invalid.
var ErrAnswer = errors.New("power: the answer of upsd cannot be read")

// Refusal is an ERR that upsd answered: UNKNOWN-UPS, DATA-STALE, DRIVER-NOT-CONNECTED, ACCESS-DENIED …
type Refusal string

func (r Refusal) Error() string { return "power: upsd says " + string(r) }

// readVars reads the answer to LIST VAR, and returns the variables of a UPS by name.
func readVars(r *bufio.Reader, ups string) (map[string]string, error) {
	line, err := readLine(r)
	if err != nil {
		return nil, err
	}
	if why, refused := strings.CutPrefix(line, "ERR "); refused {
		return nil, Refusal(displayText(why))
	}
	if line != "BEGIN LIST VAR "+ups {
		return nil, fmt.Errorf("%w: %q", ErrAnswer, displayText(line))
	}
	vars := make(map[string]string)
	for range maxLines {
		if line, err = readLine(r); err != nil {
			return nil, err
		}
		if line == "END LIST VAR "+ups {
			return vars, nil
		}
		rest, isVar := strings.CutPrefix(line, "VAR "+ups+" ")
		name, quoted, hasValue := strings.Cut(rest, " ")
		value, wellQuoted := unquote(quoted)
		if !isVar || !hasValue || !wellQuoted {
			return nil, fmt.Errorf("%w: %q", ErrAnswer, displayText(line))
		}
		vars[name] = value
	}
	return nil, fmt.Errorf("%w: more than %d lines", ErrAnswer, maxLines)
}

func readLine(r *bufio.Reader) (string, error) {
	b, err := r.ReadSlice('\n')
	switch {
	case errors.Is(err, bufio.ErrBufferFull):
		return "", fmt.Errorf("%w: a line of more than %d bytes", ErrAnswer, r.Size())
	case errors.Is(err, io.EOF):
		return "", io.ErrUnexpectedEOF
	case err != nil:
		return "", err
	}
	return strings.TrimRight(string(b), "\r\n"), nil
}

// unquote removes the quotes around a value, and the backslashes in it.
func unquote(s string) (string, bool) {
	if len(s) < 2 || s[0] != '"' || s[len(s)-1] != '"' {
		return "", false
	}
	var out strings.Builder
	for i := 1; i < len(s)-1; i++ {
		if s[i] == '\\' {
			i++ // skip the backslash
			if i == len(s)-1 {
				return "", false
			}
		} else if s[i] == '"' {
			return "", false
		}
		out.WriteByte(s[i])
	}
	return out.String(), true
}

// displayText shortens a text from upsd for people, and replaces everything but printable ASCII.
func displayText(s string) string { return printable(s[:min(len(s), maxShown)]) }

func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, s)
}

// stateFromVars derives a State from the variables of a UPS (RFC 9271, names as in NUT's nut-names.txt).
func stateFromVars(vars map[string]string) (State, error) {
	status, ok := vars["ups.status"]
	if !ok {
		return State{}, fmt.Errorf("%w: no ups.status", ErrAnswer)
	}
	s := State{Known: true, Status: displayText(status), Charge: unknownValue, Runtime: unknownValue}
	for word := range strings.FieldsSeq(status) {
		switch word {
		case "OB":
			s.OnBattery = true
		case "LB":
			s.Low = true
		case "FSD":
			s.Forced = true
		case "RB":
			s.Replace = true
		case "CAL":
			s.Testing = true
		}
	}
	s.OnBattery = s.OnBattery && !s.Testing // a test drains the battery on purpose, while mains is there
	if v, err := strconv.ParseFloat(vars["battery.charge"], 64); err == nil && v >= 0 && v <= 100 {
		s.Charge = int(v)
	}
	if v, err := strconv.ParseFloat(vars["battery.runtime"], 64); err == nil && v >= 0 && v <= maxRuntime.Seconds() {
		s.Runtime = time.Duration(v) * time.Second
	}
	return s, nil
}
