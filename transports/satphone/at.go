package satphone

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/transports"
)

const maxLine = 4096 // octets

// Errors of a command.
var (
	errHung     = errors.New("satphone: the modem does not answer")
	errRestart  = errors.New("satphone: the modem has begun anew")
	errGone     = errors.New("satphone: the port is gone")
	errNoAnswer = errors.New("satphone: the call did not come about")
)

// refusal is the answer ERROR, +CME ERROR or +CMS ERROR (3GPP 27.005 §3.2.5, 27.007 §9.2).
type refusal struct {
	kind string // ERROR, CME, CMS
	code int
}

func (r refusal) Error() string { return fmt.Sprintf("satphone: the modem says %s %d", r.kind, r.code) }

// isCardBusy reports whether the card can't serve a command yet, as in the seconds after it gets power.
func isCardBusy(err error) bool {
	return errors.Is(err, refusal{"CMS", 314}) || errors.Is(err, refusal{"CME", 14})
}

// modem sends AT commands to one port (V.250 and 3GPP 27.007), one at a time, and keeps the unsolicited lines
// that arrive in between. Only one goroutine uses it, apart from read.
type modem struct {
	port        io.ReadWriteCloser
	ear         *transports.Ear
	lines       chan string // "> " is the prompt for a PDU
	readErr     chan error
	unsolicited []string // unsolicited lines in order; a +CDS (status report) has its PDU after a line feed
	echo        bool     // the modem has echoed a command since ATE0 switched echo off
	cardBusy    bool     // a command was refused for that reason since the messages were last listed
}

// read splits the port's input into lines until the port fails.
func (m *modem) read(ctx context.Context) {
	buf, line := make([]byte, 512), []byte(nil)
	emit := func(text string) {
		if text == "OK" || strings.Contains(text, "ERROR") {
			m.ear.Understood()
		}
		select {
		case m.lines <- text:
		case <-ctx.Done():
		}
	}
	for port := m.ear.At(m.port); ; {
		n, err := port.Read(buf)
		for _, c := range buf[:n] {
			switch {
			case c == '\r' || c == '\n':
				if text := string(bytes.TrimSpace(line)); text != "" {
					emit(text)
				}
				line = line[:0]
			case len(line) < maxLine:
				line = append(line, c)
			}
			if string(line) == "> " {
				emit("> ")
				line = line[:0]
			}
		}
		if err != nil {
			m.readErr <- errors.Join(errGone, err)
			return
		}
	}
}

// unsolicitedPrefixes holds the prefixes of unsolicited lines.
var unsolicitedPrefixes = []string{"RING", "+CRING:", "+CLIP:", "+CMTI:", "+CDS:", "+CDSI:", "NO CARRIER", "BUSY",
	"NO ANSWER"}

// banners are lines that a modem prints when it has started.
var banners = []string{"RDY", "^SYSSTART", "PB DONE", "+CFUN: 1", "SMS Ready"}

func hasAnyPrefix(line string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(w string) bool { return strings.HasPrefix(line, w) })
}

// queueUnsolicited handles a line that no command waits for.
func (m *modem) queueUnsolicited(ctx context.Context, line string) error {
	if hasAnyPrefix(line, banners) {
		return errRestart
	}
	if strings.HasPrefix(line, "+CDS:") {
		pdu, err := m.next(ctx, 2*time.Second)
		if err != nil {
			return err
		}
		line += "\n" + pdu
	}
	if hasAnyPrefix(line, unsolicitedPrefixes) && len(m.unsolicited) < 256 {
		m.unsolicited = append(m.unsolicited, line)
	}
	return nil
}

// next returns the next line, or errHung if none comes within limit.
func (m *modem) next(ctx context.Context, limit time.Duration) (string, error) {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case l := <-m.lines:
		return l, nil
	case err := <-m.readErr:
		return "", err
	case <-ctx.Done():
		return "", ctx.Err()
	case <-timer.C:
		return "", errHung
	}
}

// do sends a command and returns the lines of its answer. When the modem prompts for more, do sends body and
// Ctrl-Z. It returns errHung if the answer isn't complete within limit.
func (m *modem) do(ctx context.Context, command, body string, limit time.Duration) (answer []string, err error) {
	if _, err := io.WriteString(m.port, command+"\r"); err != nil {
		return nil, errors.Join(errGone, err)
	}
	until := time.Now().Add(limit)
	// Answer lines begin with the command's name: "+CPIN" for "AT+CPIN?".
	name, _, _ := strings.Cut(strings.TrimPrefix(command, "AT"), "=")
	name = strings.TrimRight(name, "?")
	for {
		line, err := m.next(ctx, time.Until(until))
		switch {
		case err != nil:
			return nil, err
		case line == "OK":
			return answer, nil
		case line == "> ":
			if _, err := io.WriteString(m.port, body+"\x1a"); err != nil {
				return nil, errors.Join(errGone, err)
			}
		case line == command || (body != "" && strings.HasPrefix(line, body)):
			m.echo = true
		case name != "" && strings.HasPrefix(line, name+":"):
			answer = append(answer, line[len(name)+1:])
			if name == "+CMGL" || name == "+CMGR" { // list or read messages: the next line is the message
				pdu, err := m.next(ctx, time.Until(until))
				if err != nil {
					return nil, err
				}
				answer = append(answer, pdu)
			}
		case strings.HasPrefix(command, "ATD") &&
			hasAnyPrefix(line, []string{"NO CARRIER", "BUSY", "NO ANSWER", "NO DIALTONE"}):
			return nil, fmt.Errorf("%w: %s", errNoAnswer, line)
		case line == "ERROR" || (strings.HasPrefix(line, "+CM") && strings.Contains(line, " ERROR:")):
			err := parseRefusal(line)
			m.cardBusy = m.cardBusy || isCardBusy(err)
			return nil, err
		default:
			if err := m.queueUnsolicited(ctx, line); err != nil {
				return nil, err
			}
		}
	}
}

func parseRefusal(line string) error {
	head, code, _ := strings.Cut(line, " ERROR:")
	n, _ := strconv.Atoi(strings.TrimSpace(code)) // 0 if the modem sends words instead
	return refusal{strings.TrimPrefix(head, "+"), n}
}

// fields splits an answer at its commas, and removes spaces and quotes.
func fields(answer string) []string {
	out := strings.Split(answer, ",")
	for i, f := range out {
		out[i] = strings.Trim(f, " \"")
	}
	return out
}
