package beidou

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion/input"
)

const (
	mixedPrefix  = 0xa4 // first octet of a Mixed payload
	asciiDEL     = 0x7f
	minLeadOctet = 0x81 // in GB 18030, from here on an octet begins a character of 2 or 4 octets
	maxParts     = 99   // part numbers have two digits
)

// readMessage finds the sentence's layout and decodes the payload.
func readMessage(s Sentence) (any, error) {
	for _, l := range messageLayouts {
		if l.name != s.Name || len(s.Fields) < l.fields {
			continue
		}
		from, err := s.card(l.from)
		coding, codingErr := s.number(l.coding, len(l.codings)-1)
		if err := errors.Join(err, codingErr); err != nil {
			return nil, err
		}
		m := Received{From: from, Coding: l.codings[coding]}
		if l.to != absent {
			m.To, _ = s.card(l.to) // a message with an unreadable recipient counts as ours
		}
		m.Payload = payload(m.Coding, bytes.Join(s.Fields[l.payload:], []byte{','}))
		return m, nil
	}
	return nil, fmt.Errorf("%w: %s has %d fields", ErrField, s.Name, len(s.Fields))
}

// payload decodes a payload field. The codings Chinese and Compressed come as raw octets. Code (binary data)
// and Mixed (text) normally come as hexadecimal digits, but some terminals write Mixed as raw octets.
func payload(c Coding, field []byte) []byte {
	if c == Chinese || c == Compressed {
		return bytes.Clone(field)
	}
	out := unhex(field)
	if out == nil {
		out = bytes.Clone(field)
	}
	if c == Mixed && len(out) > 0 && out[0] == mixedPrefix {
		out = out[1:]
	}
	return out
}

// unhex decodes hexadecimal digits. It returns nil if there is anything else.
func unhex(b []byte) []byte {
	out := make([]byte, 0, len(b)/2+1)
	for i, c := range b {
		d := hexDigit(c)
		switch {
		case d < 0:
			return nil
		case i%2 == 0:
			out = append(out, byte(d)<<4)
		default:
			out[i/2] |= byte(d)
		}
	}
	return out
}

// Text returns the payload as text, or else the words that can be found in it.
func (m Received) Text() string {
	if len(m.Payload) == 0 {
		return ""
	}
	return input.Words(m.Payload)
}

// fullWidth replaces characters with a meaning in sentences, which a Chinese payload must not contain.
var fullWidth = strings.NewReplacer(",", "，", "*", "＊", "$", "＄", "\r", "", "\n", "　")

// encodeText encodes a text for sending. In the coding Chinese all characters must have two octets.
func encodeText(c Coding, text string) ([]byte, error) {
	if c == Chinese {
		text = strings.Map(func(r rune) rune {
			if r > ' ' && r < asciiDEL {
				return r + 0xfee0 // its full-width form
			}
			if r == ' ' {
				return '　'
			}
			return r
		}, fullWidth.Replace(text))
	}
	out, err := simplifiedchinese.GB18030.NewEncoder().Bytes([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("write text as GB 18030: %w", err)
	}
	return out, nil
}

// cutText returns how many octets of GB 18030 text fit into room without cutting a character.
func cutText(b []byte, room int) int {
	n := 0
	for n < len(b) {
		size := 1
		if b[n] >= minLeadOctet {
			size = 2
			if n+1 < len(b) && b[n+1] >= '0' && b[n+1] <= '9' { // a digit as second octet marks the long form
				size = 4
			}
		}
		if n+size > room || n+size > len(b) {
			break
		}
		n += size
	}
	return n
}

// splitText splits a text into payloads at whole characters. If there are several, each starts with its
// number.
func splitText(c Coding, text string, room int) ([][]byte, error) {
	encoded, err := encodeText(c, text)
	if err != nil || len(encoded) <= room {
		return [][]byte{encoded}, err
	}
	const prefixRoom = 8 // octets for the part's number: "12/34 ", or only "12 " in two-octet characters
	var parts [][]byte
	for len(encoded) > 0 {
		n := cutText(encoded, room-prefixRoom)
		if n == 0 || len(parts) == maxParts {
			return nil, ErrTooLarge
		}
		parts, encoded = append(parts, encoded[:n]), encoded[n:]
	}
	for i, p := range parts {
		mark := fmt.Sprintf("%d/%d ", i+1, len(parts))
		if c == Chinese {
			mark = fmt.Sprintf("%d ", i+1)
		}
		b, err := encodeText(c, mark)
		if err != nil {
			return nil, err
		}
		parts[i] = append(b, p...)
	}
	return parts, nil
}

// request returns the sentence that makes a terminal send a payload to a card.
func (d Dialect) request(g Generation, to Number, c Coding, octets []byte) Sentence {
	field := string(octets)
	switch c {
	case Code:
		field = fmt.Sprintf("%X", octets)
	case Mixed:
		field = fmt.Sprintf("A4%X", octets)
	}
	if g == 2 {
		// The fields of BDS-2 are recipient, category, coding (counted from 0) and payload.
		// Category "1" is an ordinary message. An urgent one ("0") would hold only 188 bits.
		return NewSentence("CCTXA", to.String(), "1", strconv.Itoa(int(c)-int(Chinese)), field)
	}
	// BDS-3 has a repeat field, which we leave unused. Makers put it before or after the payload.
	frequency := cmp.Or(d.Frequency, 2)
	head := []string{to.String(), strconv.Itoa(frequency), "1", strconv.Itoa(int(c))}
	if d.PayloadLast {
		return NewSentence("CCTCQ", append(head, "", field)...)
	}
	return NewSentence("CCTCQ", append(head, field, "0")...)
}
