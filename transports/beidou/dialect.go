package beidou

import "time"

// Host and terminal exchange sentences: NMEA-style lines such as "$BDTXR,field,…*checksum". The terminal
// sends with a subscriber card, whose level limits the size of a message and whose period limits how often it
// sends.

// Generation is the generation of the card and of its sentences: 2 (BDS-2, interface 2.1) or 3 (BDS-3).
type Generation uint8

// Coding is the way in which a sentence holds a payload.
type Coding uint8

// The codings.
const (
	Chinese    Coding = iota + 1 // raw GB 18030; 14 bits per character on air
	Code                         // hexadecimal digits; 4 bits each
	Mixed                        // the prefix "A4", then the octets as hexadecimal digits
	Compressed                   // by the terminal, with its maker's own method
)

// bits returns the size on air of a payload. Card.Octets is its inverse.
func (c Coding) bits(octets int) int {
	switch c {
	case Mixed:
		return (octets + 1) * 8
	case Chinese:
		return octets * 7
	}
	return octets * 8
}

// layout holds the positions of a sentence's fields, counted from 0, or absent. Makers differ in the number
// of fields, which therefore identifies the layout. The payload comes last and may contain commas, so it
// takes all remaining fields.
type layout struct {
	name                             string
	fields                           int
	from, to, clock, coding, payload int
	codings                          []Coding // indexed by the number in the sentence
}

const absent = -1

// The codings by their numbers in the sentences of BDS-2 and of BDS-3.
var (
	codings2 = []Coding{0: Chinese, 1: Code, 2: Mixed}
	codings3 = []Coding{1: Chinese, 2: Code, 3: Mixed, 4: Compressed, 5: Compressed}
)

// messageLayouts holds the layouts of messages from other cards. Of several with the same name the longest
// comes first.
var messageLayouts = []layout{
	// name, number of fields; positions of from, to, clock, coding, payload; codings
	{"BDTXR", 5, 1, absent, 3, 2, 4, codings2},
	{"BDTCI", 7, 0, 1, 3, 4, 6, codings3},
	{"BDTCI", 6, 0, 1, 3, 4, 5, codings3}, // without the reserved field
}

// cardLayouts holds the layouts of card information.
var cardLayouts = []struct {
	name                                        string
	fields                                      int
	number, broadcast, period, level, encrypted int // field positions
	generation                                  Generation
}{
	{"BDICI", 8, 0, 2, 4, 5, 6, 2},
	{"BDICP", 15, 0, 1, 13, 14, 5, 3},
}

// These tables give a message's size in bits, indexed by the card's level. BDS-2 has other values for
// encrypted cards. Level 0 of BDS-3 is the same as level 5. DESIGN.md says where the figures come from.
var (
	capacity2       = []int{1: 110, 2: 408, 3: 628, 4: 848}
	capacity2Cipher = []int{1: 140, 2: 360, 3: 580, 4: 1680}
	capacity3       = []int{0: 14000, 1: 602, 2: 1835, 3: 3600, 4: 6972, 5: 14000}
)

// ordinaryLevel2 is the level of a usual card of BDS-2. Its size is also used for a level that we don't know.
const ordinaryLevel2 = 3

// maxBits is the size of the largest message of any card.
const maxBits = 14000

// Reason says why a terminal didn't send.
type Reason uint8

// The reasons.
const (
	Sent          Reason = iota // no refusal: the message was sent
	PeriodNotOver               // 频度未到: the card's last message is too recent
	Inhibited                   // 发射抑制: the system has told the card not to send
	Silence                     // 无线电静默: somebody has set the terminal to radio silence
	NoSignal                    // 功率未锁定: no satellite is received
	NoCard                      // 未检测到卡: no card is detected
	NoPermission                // 权限不足: the card may not send to this destination, or this much
	LowPower                    // 电量不足: the battery is too low
	Garbled                     // our sentence arrived with a wrong checksum
	Unexplained
)

// reasons3 maps the codes of BDS-3, reasons2 those of the inhibition field of BDS-2.
var (
	reasons3 = map[int]Reason{0: Unexplained, 1: PeriodNotOver, 2: Inhibited, 3: Silence, 4: NoSignal, 5: NoCard, 6: NoPermission, 11: Garbled}
	reasons2 = map[int]Reason{1: Inhibited, 2: LowPower, 3: Silence, 4: NoSignal}
)

// Dialect holds what a maker's terminals expect differently in requests. The zero value follows the standard.
type Dialect struct {
	Frequency   int    // BDS-3 uplink frequency, 1 to 5; 0: 2
	Text        Coding // for texts to people; 0: Mixed
	PayloadLast bool   // BDS-3: the repeat field is before the payload instead of after it
}

// defaultPeriod is used for a card that reports no period.
const defaultPeriod = time.Minute
