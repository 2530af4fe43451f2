package protocol

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"time"
)

// Version changes only if an adapter of the previous version would stop working. New types and fields don't count.
const Version = 1

// The types of lines.
const (
	Start  = "start"
	Hello  = "hello"
	Ping   = "ping"
	OK     = "ok"
	Error  = "error"
	Status = "status"

	Packet = "packet"

	Text    = "text"
	Place   = "place"
	SOS     = "sos"
	Receipt = "receipt"

	Key     = "key"
	Unkey   = "unkey"
	Talk    = "talk"
	Speech  = "speech"
	End     = "end"
	Refused = "refused"

	Dial   = "dial"
	Answer = "answer"
	Hang   = "hang"

	Register = "register"
	Leave    = "leave"
	Code     = "code"
	Check    = "check"
	Locate   = "locate"
	Stun     = "stun"
	Revive   = "revive"
)

// How long an adapter may take.
const (
	HelloWithin  = 30 * time.Second // a Java kit starts slowly
	AnswerWithin = 5 * time.Second  // for a ping, an unkey or a dial
	KeyWithin    = time.Second      // see radio.Air
	RadioWithin  = 20 * time.Second // for a radio to answer a check, a locate, a stun or a revive
	SendWithin   = 2 * time.Minute  // for a packet or a text
)

// Message is one line. It has no nested values, so that a program in C can do without a JSON library.
type Message struct {
	Type string `json:"type"`
	ID   Word   `json:"id,omitempty"`

	// Of start and hello.
	Version    int     `json:"version,omitempty"`
	Role       Role    `json:"role,omitempty"`
	Name       string  `json:"name,omitempty"` // also a talker's
	Device     string  `json:"device,omitempty"`
	MaxPacket  int     `json:"max_packet,omitempty"`
	BitRate    float64 `json:"bit_rate,omitempty"`
	DelayMS    float64 `json:"delay_ms,omitempty"`
	PeriodMS   float64 `json:"period_ms,omitempty"`
	HalfDuplex bool    `json:"half_duplex,omitempty"`
	Characters int     `json:"characters,omitempty"`
	SampleRate int     `json:"sample_rate,omitempty"`
	Talkgroups string  `json:"talkgroups,omitempty"` // joined by blanks
	Can        string  `json:"can,omitempty"`        // the same

	// Of traffic.
	Talkgroup  Word     `json:"talkgroup,omitempty"`
	Call       Word     `json:"call,omitempty"`
	To         Word     `json:"to,omitempty"`
	From       Word     `json:"from,omitempty"`
	Precedence string   `json:"precedence,omitempty"`
	Emergency  bool     `json:"emergency,omitempty"`
	Group      Word     `json:"group,omitempty"`
	Time       float64  `json:"time,omitempty"` // Unix seconds
	Lat        *float64 `json:"lat,omitempty"`
	Lon        *float64 `json:"lon,omitempty"`
	Accuracy   float64  `json:"accuracy,omitempty"`
	Code       Word     `json:"code,omitempty"`
	Stunned    *bool    `json:"stunned,omitempty"`
	Text       string   `json:"text,omitempty"`
	Data       Octets   `json:"data,omitempty"`

	// Of status, receipt and error.
	Up      *bool  `json:"up,omitempty"`
	Fault   string `json:"fault,omitempty"`
	Signal  string `json:"signal,omitempty"`
	Of      Word   `json:"of,omitempty"`
	Arrived *bool  `json:"arrived,omitempty"`
	Final   bool   `json:"final,omitempty"`
	Why     string `json:"why,omitempty"`
}

// Line returns the message with its line feed.
func (m Message) Line() []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(m) // fails only for NaN, and we write no fractions
	return b.Bytes()
}

// Period is the shortest time between the starts of two packets or texts.
func (m Message) Period() time.Duration { return time.Duration(m.PeriodMS * float64(time.Millisecond)) }

// Delay is how long a packet travels.
func (m Message) Delay() time.Duration { return time.Duration(m.DelayMS * float64(time.Millisecond)) }

// At returns the message's time, or now if it has none or one that can't be right.
func (m Message) At(now time.Time) time.Time {
	const maxAge = 30 * 24 * time.Hour
	if m.Time < float64(now.Add(-maxAge).Unix()) || m.Time*1000 > float64(now.UnixMilli()) {
		return now
	}
	return time.UnixMilli(int64(m.Time * 1000))
}

// Word is an ID or an address. It is written as a string, and read from a number too.
type Word string

// UnmarshalJSON implements json.Unmarshaler.
func (w *Word) UnmarshalJSON(value []byte) error {
	var s string
	if json.Unmarshal(value, &s) != nil {
		s = string(value)
	}
	*w = Word(s)
	return nil
}

// Octets are written as hexadecimal digits.
type Octets []byte

// MarshalText implements encoding.TextMarshaler.
func (o Octets) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, o), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (o *Octets) UnmarshalText(text []byte) (err error) {
	*o, err = hex.AppendDecode(nil, text)
	return err
}
