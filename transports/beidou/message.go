package beidou

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"
)

// This file decodes a terminal's sentences: NMEA-style lines with fields after commas. They differ between
// the system's generations, BDS-2 and BDS-3; a 2 or 3 in a name says which one is meant.

// ErrField means that a field of a complete sentence is invalid.
var ErrField = errors.New("beidou: a field cannot be read")

// Number is the number of a card. Messages are addressed to it.
type Number uint32

// maxNumber is the highest number that fits a sentence.
const maxNumber Number = 99_999_999

// String returns the number as it is usually written, with at least seven digits.
func (n Number) String() string { return fmt.Sprintf("%07d", uint32(n)) }

// Card is a terminal's report about its card.
type Card struct {
	Number     Number // 0 if there is no card
	Generation Generation
	Period     time.Duration // shortest time between two messages
	Level      int           // class of the card, which decides Bits
	Bits       int           // size of a message on air
	Guessed    bool          // the level doesn't tell the size for certain, so Bits is a cautious value
	Broadcast  Number        // its broadcast address (通播地址); 0: none
}

// selfCheck is the size of a card's messages, which some terminals state in their $BDZDX.
type selfCheck struct {
	Card Number
	Bits int
}

// Octets returns how many octets fit one message in a coding.
func (c Card) Octets(coding Coding) int {
	switch coding {
	case Mixed:
		return max(c.Bits/8-1, 0) // a Mixed payload begins with the octet 0xA4
	case Chinese:
		return c.Bits / 14 * 2 // a character has 14 bits on air, and 2 octets here
	}
	return c.Bits / 8
}

// Received is a message from another card.
type Received struct {
	From    Number
	To      Number // 0 if the sentence doesn't say
	Coding  Coding
	Payload []byte // octets; with an odd number of digits the last one has an empty lower half
}

// Feedback is the terminal's answer to a request to send.
type Feedback struct {
	Command string // TXA, TCQ, …
	Reason  Reason
	Wait    time.Duration // until the card may send, if that is the reason; 0 if unknown
}

// Beam is a satellite beam and its signal strength.
type Beam struct {
	ID     int
	Signal int // BDS-2: 0 to 4; BDS-3: dBHz
}

// Beams lists the beams that a terminal receives.
type Beams []Beam

// Report is a position reported by another card, or the terminal's own.
type Report struct {
	Card     Number // 0 for the terminal's own position
	Lat, Lon float64
	Clock    time.Duration // time of the measurement since midnight UTC
	Accuracy float64       // m; 0 if unknown
}

// Read decodes a sentence as Card, Received, Feedback, Beams or Report. It returns nil for kinds that aren't
// needed. The result doesn't refer to the sentence.
func Read(s Sentence) (any, error) {
	switch s.Name {
	case "BDICI", "BDICP":
		return readCard(s)
	case "BDZDX":
		return readSelfCheck(s)
	case "BDTXR", "BDTCI":
		return readMessage(s)
	case "BDFKI":
		return readFeedback(s)
	case "BDBSI":
		return readBeams2(s)
	case "BDPWI":
		return readBeams3(s)
	case "BDDWR", "BDWAA":
		return readReport(s)
	case "BDZDA", "BDRMC", "GBRMC", "GNRMC":
		return readTime(s)
	}
	return nil, nil
}

// number reads field i as a number from 0 to limit. An empty field counts as 0.
func (s Sentence) number(i, limit int) (int, error) {
	if i >= len(s.Fields) {
		return 0, fmt.Errorf("%w: %s has no field %d", ErrField, s.Name, i+1)
	}
	if len(s.Fields[i]) == 0 {
		return 0, nil
	}
	v, err := strconv.ParseUint(string(s.Fields[i]), 10, 32)
	if err != nil || v > uint64(limit) {
		return 0, fmt.Errorf("%w: field %d of %s", ErrField, i+1, s.Name)
	}
	return int(v), nil
}

func (s Sentence) card(i int) (Number, error) {
	n, err := s.number(i, int(maxNumber))
	return Number(n), err
}

func readCard(s Sentence) (any, error) {
	for _, l := range cardLayouts {
		if l.name != s.Name || len(s.Fields) < l.fields {
			continue
		}
		number, err := s.card(l.number)
		period, periodErr := s.number(l.period, 24*3600)
		level, levelErr := s.number(l.level, 9)
		if err := errors.Join(err, periodErr, levelErr); err != nil {
			return nil, err
		}
		c := Card{Number: number, Generation: l.generation, Period: time.Duration(period) * time.Second, Level: level}
		c.Period = cmp.Or(c.Period, defaultPeriod)
		if c.Number != 0 {
			c.Bits, c.Guessed = sizeOfLevel(l.generation, level, string(s.Fields[l.encrypted]) == "E")
			c.Broadcast, _ = s.card(l.broadcast) // the card works without it
		}
		return c, nil
	}
	return nil, fmt.Errorf("%w: %s has %d fields", ErrField, s.Name, len(s.Fields))
}

func sizeOfLevel(g Generation, level int, encrypted bool) (bits int, guessed bool) {
	table := capacity3
	switch {
	case g == 2 && encrypted:
		table = capacity2Cipher
	case g == 2:
		// Some terminals report a card of BDS-3 in the sentence of BDS-2, and its level is then on the other scale.
		table, guessed = capacity2, level != ordinaryLevel2
	}
	if level >= len(table) || table[level] == 0 {
		return capacity2[ordinaryLevel2], true
	}
	return table[level], guessed
}

// readSelfCheck reads $BDZDX: the card, the battery, 21 beams, the period, the level and the size in bits.
func readSelfCheck(s Sentence) (any, error) {
	const bitsField = 25
	card, err := s.card(0)
	bits, bitsErr := s.number(bitsField, maxBits)
	if err := errors.Join(err, bitsErr); err != nil || bits == 0 {
		return nil, err
	}
	return selfCheck{card, bits}, nil
}

// readFeedback reads $BDFKI. In BDS-3 its fields are time, command, success, reason and the seconds to wait.
func readFeedback(s Sentence) (any, error) {
	if len(s.Fields) < 4 {
		return nil, fmt.Errorf("%w: %s has %d fields", ErrField, s.Name, len(s.Fields))
	}
	if len(s.Fields) == 4 { // some terminals omit the waiting time if there is none
		s.Fields = append(s.Fields[:4:4], nil)
	}
	if c := s.Fields[0]; len(c) == 3 && c[0] >= 'A' { // BDS-2 begins with the command's three letters
		return readFeedback2(s)
	}
	code, err := s.number(3, 99)
	waitSeconds, waitErr := s.number(4, 24*3600)
	if err := errors.Join(err, waitErr); err != nil {
		return nil, err
	}
	f := Feedback{Command: string(s.Fields[1]), Wait: time.Duration(waitSeconds) * time.Second}
	if string(s.Fields[2]) != "Y" {
		f.Reason = Unexplained
		if r, known := reasons3[code]; known {
			f.Reason = r
		}
	}
	return f, nil
}

// readFeedback2 reads the feedback of BDS-2: command, success, period set, inhibition, and the waiting time
// as minutes and seconds (mmss).
func readFeedback2(s Sentence) (any, error) {
	inhibition, err := s.number(3, 9)
	wait, waitErr := s.number(4, 9999)
	if err := errors.Join(err, waitErr); err != nil {
		return nil, err
	}
	f := Feedback{Command: string(s.Fields[0]), Wait: time.Duration(wait/100)*time.Minute + time.Duration(wait%100)*time.Second}
	if string(s.Fields[1]) == "Y" {
		return f, nil
	}
	f.Reason = reasons2[inhibition]
	switch {
	case f.Reason != Sent: // reasons2 knows the code; for other codes it yields the zero Reason, Sent
	case f.Wait > 0:
		f.Reason = PeriodNotOver
	default:
		f.Reason = Unexplained
	}
	return f, nil
}

// readBeams2 skips the response beam and the difference beam, and reads the signal strength of ten beams.
func readBeams2(s Sentence) (any, error) {
	var out Beams
	for i := 2; i < len(s.Fields) && i < 12; i++ {
		v, err := s.number(i, 99)
		if err != nil {
			return nil, err
		}
		out = append(out, Beam{ID: i - 1, Signal: v})
	}
	return out, nil
}

// readBeams3 reads two lists, each preceded by its length: the beams of BDS-2 with three fields each, and
// those of BDS-3 with four.
func readBeams3(s Sentence) (any, error) {
	out := Beams{}
	i := 1 // the next field to read
	for fieldsPerBeam := 3; fieldsPerBeam <= 4; fieldsPerBeam++ {
		n, err := s.number(i, 64)
		if err != nil {
			return nil, err
		}
		i++
		for range n {
			id, err := s.number(i, 99)
			signal, signalErr := s.number(i+1, 99)
			if err := errors.Join(err, signalErr); err != nil {
				return nil, err
			}
			out = append(out, Beam{id, signal})
			i += fieldsPerBeam
		}
	}
	return out, nil
}
