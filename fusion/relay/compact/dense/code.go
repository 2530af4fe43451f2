package dense

import (
	"errors"
	mathbits "math/bits"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Context is what both ends know of the data.
type Context struct {
	At    int64     // a time near its times, in ms since 1970
	Bases [2]uint64 // many of its numbers are a little above one of these
	Known []any     // values that it may contain
}

// Coder compresses texts.
type Coder interface {
	Encode(string) ([]byte, error)
	Decode([]byte) (string, error)
}

// ErrMalformed refuses data that can't be coded, or a code that can't be read.
var ErrMalformed = errors.New("dense: malformed, or too large")

// Limits of the data.
const (
	maxOctets = 32 << 10
	maxDepth  = 24
	maxKnown  = 256
)

// kind begins each value. The usual ones take three bits, and the others six.
type kind uint8

const (
	numberKind kind = iota
	knownKind
	textKind
	arrayKind
	recordKind // a map whose keys are numbers from 1 on
	nestedKind // a byte string that holds CBOR
	basedKind  // a number above one of Context.Bases

	bytesKind
	millisKind
	secondsKind
	decimalKind
	hexKind // a text of hexadecimal digits
	mapKind // a map whose keys are texts
	rawKind // any other value, as CBOR
)

const (
	baseBits      = 14
	decimalPlaces = 8 // at most 7, a centimetre in degrees
	textSeparator = "\n"
)

// usual are frequent values of ops.
var usual = []any{nil, true, false, "", 24 * 3600, 72 * 3600, "person", "talk", "system", "zh-CN", "alert", "update",
	"cancel", "actual", "public"}

// code is the state of a reader or a writer.
type code struct {
	*bits.Packer
	Context
	known []any
}

func newCode(p *bits.Packer, ctx Context) code {
	c := code{Packer: p, Context: ctx}
	data, err := command.Marshal(slices.Concat(usual, ctx.Known)) // gives them the types of decoded values
	p.Bad = p.Bad || err != nil || cbor.Unmarshal(data, &c.known) != nil
	return c
}

// The following methods write their argument, or else return what they have read.

func (c *code) bits(v uint64, n int) uint64 {
	c.Bits(&v, n)
	return v
}

func (c *code) number(v uint64) uint64 {
	c.Number(&v)
	return v
}

func (c *code) signed(v int64) int64 {
	zigzag := c.number(uint64(v<<1) ^ uint64(v>>63))
	return int64(zigzag>>1) ^ -int64(zigzag&1)
}

func (c *code) kind(k kind) kind {
	if first := kind(c.bits(uint64(min(k, bytesKind)), 3)); first < bytesKind {
		return first
	}
	return bytesKind + kind(c.bits(uint64(k-bytesKind), 3))
}

func (c *code) index(i int) int { return int(c.bits(uint64(i), mathbits.Len(uint(len(c.known)-1)))) }

// length codes a count of elements. A reader refuses a count above the input's bits, which could exhaust the memory.
func (c *code) length(n int) int {
	v := c.number(uint64(n))
	if c.Bad = c.Bad || (c.Reading && v > 8*uint64(len(c.Data))); c.Bad {
		return 0
	}
	return int(v)
}

func (c *code) octets(b []byte) []byte {
	out := make([]byte, c.length(len(b)))
	copy(out, b)
	for i := range out {
		bits.Field(c.Packer, &out[i], 8)
	}
	return out
}

// learn adds a value to the known ones, if its index is shorter than the value. Reader and writer learn alike.
func (c *code) learn(k kind, v any) {
	n, _ := v.(uint64)
	worthIt := k == textKind || k == bytesKind || k == hexKind || n > 255
	if worthIt && k != knownKind && len(c.known) < maxKnown {
		c.known = append(c.known, v)
	}
}
