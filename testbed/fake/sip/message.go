package sip

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// Message is a SIP request or response (RFC 3261 §7), as much of it as a telephone needs.
type Message struct {
	Method string // of a request
	URI    string
	Status int // of a response
	Reason string
	Header []Field // in order; names in lower case, compact forms written out
	Body   string
	// Peer is the address that the message came from, or to which it goes. Zero means the server.
	Peer netip.AddrPort
}

// Field is a header line.
type Field struct{ Name, Value string }

var errSIP = errors.New("sip: not a SIP message")

// Parse reads a datagram. Header lines that are folded are joined.
func Parse(b []byte) (*Message, error) {
	head, body, ok := strings.Cut(string(b), "\r\n\r\n")
	if !ok {
		return nil, errSIP
	}
	lines := strings.Split(strings.NewReplacer("\r\n ", " ", "\r\n\t", " ").Replace(head), "\r\n")
	m := &Message{Body: body}
	if err := m.parseStartLine(lines[0]); err != nil {
		return nil, err
	}
	for _, l := range lines[1:] {
		name, value, ok := strings.Cut(l, ":")
		if !ok {
			return nil, errSIP
		}
		m.Header = append(m.Header, Field{longName(strings.ToLower(strings.TrimSpace(name))), strings.TrimSpace(value)})
	}
	if n, err := strconv.Atoi(m.Get("content-length")); err == nil && n >= 0 && n < len(m.Body) {
		m.Body = m.Body[:n]
	}
	return m, nil
}

func (m *Message) parseStartLine(line string) error {
	p := strings.SplitN(line, " ", 3)
	if len(p) != 3 {
		return errSIP
	}
	if p[0] == "SIP/2.0" {
		var err error
		m.Reason = p[2]
		if m.Status, err = strconv.Atoi(p[1]); err != nil || m.Status < 100 || m.Status > 699 {
			return errSIP
		}
		return nil
	}
	if p[2] != "SIP/2.0" {
		return errSIP
	}
	m.Method, m.URI = p[0], p[1]
	return nil
}

func longName(n string) string {
	switch n {
	case "v":
		return "via"
	case "f":
		return "from"
	case "t":
		return "to"
	case "i":
		return "call-id"
	case "m":
		return "contact"
	case "l":
		return "content-length"
	}
	return n
}

// Add appends a header.
func (m *Message) Add(name, value string) {
	m.Header = append(m.Header, Field{Name: name, Value: value})
}

// Get returns the first header with a name.
func (m *Message) Get(name string) string {
	for _, f := range m.Header {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// All returns all headers with a name.
func (m *Message) All(name string) []string {
	var out []string
	for _, f := range m.Header {
		if f.Name == name {
			out = append(out, f.Value)
		}
	}
	return out
}

// Bytes encodes the message with its length.
func (m *Message) Bytes() []byte { return m.Spelled(func(name string) string { return name }) }

// Spelled encodes the message. The function spell returns how a header's name is written.
func (m *Message) Spelled(spell func(name string) string) []byte {
	var b strings.Builder
	if m.Method != "" {
		fmt.Fprintf(&b, "%s %s SIP/2.0\r\n", m.Method, m.URI)
	} else {
		fmt.Fprintf(&b, "SIP/2.0 %d %s\r\n", m.Status, m.Reason)
	}
	for _, f := range m.Header {
		fmt.Fprintf(&b, "%s: %s\r\n", spell(f.Name), f.Value)
	}
	fmt.Fprintf(&b, "%s: %d\r\n\r\n%s", spell("content-length"), len(m.Body), m.Body)
	return []byte(b.String())
}

// Reply returns the response to a request, for its sender. It copies the headers that identify the request
// (RFC 3261 §8.2.6).
func (m *Message) Reply(status int, reason, tag string) *Message {
	out := &Message{Status: status, Reason: reason, Peer: m.Peer}
	for _, f := range m.Header {
		switch f.Name {
		case "via", "from", "call-id", "cseq", "record-route":
			out.Header = append(out.Header, f)
		case "to":
			if !strings.Contains(f.Value, "tag=") {
				f.Value += ";tag=" + tag
			}
			out.Header = append(out.Header, f)
		}
	}
	return out
}

// Branch identifies the transaction: it is the branch of the topmost Via.
func (m *Message) Branch() string { return Parameter(m.Get("via"), "branch") }

// Parameter returns a parameter of a header's value. It is empty if the parameter isn't there.
func Parameter(value, name string) string {
	for p := range strings.SplitSeq(value, ";") {
		if v, ok := strings.CutPrefix(strings.TrimSpace(p), name+"="); ok {
			return v
		}
	}
	return ""
}

// Angled returns the address between < and >, or the value without its parameters.
func Angled(value string) string {
	if _, rest, ok := strings.Cut(value, "<"); ok {
		in, _, _ := strings.Cut(rest, ">")
		return in
	}
	v, _, _ := strings.Cut(value, ";")
	return strings.TrimSpace(v)
}
