package record

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/dense"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The fixed fields of all records come first. Their payloads and names follow as one value of package dense, which ends
// with all texts. The same methods read and write: each writes its argument or, if c.Reading, overwrites it.

type coder struct {
	*bits.Packer
	Context
	texts compact.Coder

	at       int64         // the time of the first op; 0: there was none yet
	named    uint64        // the incarnation that was named last
	lastUser string        // the log-in name that was spelt last
	audience []op.Sequence // of the previous op
	orders   []fusion.ID   // writing: the orders that the records are about
	known    []any         // IDs that the values may repeat
	values   []any         // pointers to what package dense codes
	complete []func()      // reading: builds payloads once the values are there
	unknown  []*op.Op      // reading: warnings that were made from another template
}

// The kinds of record. An op takes one bit, an acknowledgement two, and the others three.
const (
	opKind = iota
	ackKind
	voidKind
	noteKind
)

// record codes a record, and whether it is the last.
func (c *coder) record(r *Record, last bool) bool {
	kind := noteKind
	switch r.Content.(type) {
	case *op.Op:
		kind = opKind
	case *op.Ack:
		kind = ackKind
	case *op.Void:
		kind = voidKind
	}
	read := opKind
	for read < noteKind && c.flag(kind > read) {
		read++
	}
	switch read {
	case opKind:
		c.op(r, content[op.Op](c, r))
	case ackKind:
		c.ack(r, content[op.Ack](c, r))
	case voidKind:
		v := content[op.Void](c, r)
		c.ends(r, &v.Origin, &v.Incarnation)
		v.Dest = r.Dest
		c.ranges(&v.Numbers)
	default:
		c.value(&r.Note)
	}
	return c.flag(last)
}

// content returns a record's content. A writer gets a copy, since coding assigns to the fields.
func content[T any, P interface {
	*T
	op.Content
}](c *coder, r *Record) P {
	x := P(new(T))
	if !c.Reading {
		*x = *r.Content.(P)
	}
	r.Content = x
	return x
}

// ends codes who has written a letter to whom. That is one bit for our own letter to the receiver.
func (c *coder) ends(r *Record, author *fusion.Site, incarnation *uint64) {
	if c.flag(*author == c.From && r.Dest == c.To && r.Signature == nil && *incarnation == c.Incarnation) {
		*author, r.Dest, *incarnation = c.From, c.To, c.Incarnation
		return
	}
	c.siteOr(author, c.From)
	c.siteOr(&r.Dest, c.To)
	c.incarnation(incarnation)
	if c.flag(r.Signature != nil) {
		signature := make([]byte, ed25519.SignatureSize)
		copy(signature, r.Signature)
		c.octets(signature)
		r.Signature = signature
	}
}

func (c *coder) ack(r *Record, a *op.Ack) {
	c.ends(r, &a.By, &a.ByIncarnation)
	if a.Origin = r.Dest; c.flag(a.Incarnation == c.Acked) {
		a.Incarnation = c.Acked
	} else {
		c.incarnation(&a.Incarnation)
	}
	c.ranges(&a.Numbers)
}

// ranges codes each range as its distance from the previous one, and its length.
func (c *coder) ranges(ranges *op.Ranges) {
	n := c.count(len(*ranges), op.MaxRanges)
	all, next := make(op.Ranges, n), uint64(1)
	copy(all, *ranges)
	for i := range all {
		r := &all[i]
		r.Low = next + c.number(r.Low-next)
		r.High = r.Low + c.number(r.High-r.Low)
		next = r.High + 2 // ranges don't touch
	}
	*ranges = all
}

// incarnation codes a small counter and 32 random bits, unless they were just named.
func (c *coder) incarnation(n *uint64) {
	if usual := cmp.Or(c.named, c.Incarnation); c.flag(*n == usual) {
		*n = usual
		return
	}
	*n = c.number(*n>>32)<<32 | c.bits(*n&math.MaxUint32, 32)
	c.named = *n
}

func (c *coder) siteOr(s *fusion.Site, usual fusion.Site) {
	if c.flag(*s == usual) {
		*s = usual
	} else {
		*s = fusion.Site(c.number(uint64(*s)))
	}
}

// The following methods write their argument, or else return what they have read.

func (c *coder) flag(v bool) bool {
	c.Flag(&v)
	return v
}

func (c *coder) bits(v uint64, n int) uint64 {
	c.Bits(&v, n)
	return v
}

func (c *coder) number(v uint64) uint64 {
	c.Number(&v)
	return v
}

func (c *coder) signed(v int64) int64 {
	zigzag := c.number(uint64(v<<1) ^ uint64(v>>63))
	return int64(zigzag>>1) ^ -int64(zigzag&1)
}

// count codes a number of elements. A reader refuses more than the input has bits, which could exhaust the memory.
func (c *coder) count(n, limit int) int {
	v := c.number(uint64(n))
	if c.Bad = c.Bad || v > uint64(limit) || (c.Reading && v > 8*uint64(len(c.Data))); c.Bad {
		return 0
	}
	return int(v)
}

func (c *coder) octets(b []byte) {
	for i := range b {
		bits.Field(c.Packer, &b[i], 8)
	}
}

// value leaves what a pointer points to for package dense.
func (c *coder) value(pointer any) { c.values = append(c.values, pointer) }

// optional codes a value if it is present, and reports whether it is.
func (c *coder) optional(pointer any, present bool) bool {
	if present = c.flag(present); present {
		c.value(pointer)
	}
	return present
}

func (c *coder) denseContext() dense.Context {
	base := func(s fusion.Site) uint64 { return uint64(fusion.NewNumber(s.Home(), 0)) }
	known := append(slices.Clip(c.known), c.lastUser)
	return dense.Context{At: c.at, Known: known, Bases: [2]uint64{base(c.From), base(cmp.Or(c.To, c.From))}}
}

var errFields = errors.New("a field is missing or doesn't fit")

// writeValues returns the whole code.
func (c *coder) writeValues() ([]byte, error) {
	if c.Bad {
		return nil, errFields
	}
	if len(c.values) == 0 {
		return c.Data, nil
	}
	var all any = c.values
	if len(c.values) == 1 {
		all = c.values[0]
	}
	data, err := command.Marshal(all)
	if err != nil {
		return nil, err
	}
	coded, err := dense.Write(c.Packer, c.denseContext(), c.texts, data)
	return append(c.Data, coded...), err
}

func (c *coder) readValues() error {
	if c.Bad || (len(c.values) == 0 && (len(c.Rest()) > 0 || c.Bad)) {
		return errFields
	}
	if len(c.values) == 0 {
		return nil
	}
	data, err := dense.Read(c.Packer, c.denseContext(), c.texts)
	each := []cbor.RawMessage{data}
	if err == nil && len(c.values) > 1 {
		err = command.Unmarshal(data, &each)
	}
	if err != nil || len(each) != len(c.values) {
		return cmp.Or(err, errFields)
	}
	for i, pointer := range c.values {
		if err := command.Unmarshal(each[i], pointer); err != nil {
			return err
		}
	}
	return nil
}

// buildPayloads runs what waited for the values.
func (c *coder) buildPayloads() error {
	for _, complete := range c.complete {
		if complete(); c.Bad {
			return errFields
		}
	}
	return nil
}

// later has a reader run f once the values are read.
func (c *coder) later(f func()) { c.complete = append(c.complete, f) }
