package compact

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// MaxFrame is the largest frame in octets. Anything larger is too much for a thin bearer.
const MaxFrame = 32 << 10

// Coder compresses texts: *text.Coder.
type Coder = report.Coder

// Errors of Sealer and Opener.
var (
	ErrTooLarge  = fusion.E(fusion.BadRequest, "frame_too_large", "more than a thin bearer carries")
	ErrNotOurs   = fusion.E(fusion.BadRequest, "frame_not_ours", "not an op from the one site of the pair to the other")
	ErrMalformed = fusion.E(fusion.BadRequest, "frame_malformed", "not a frame of a thin bearer")
	ErrForged    = fusion.E(fusion.NotAllowed, "frame_forged", "the tag is not of this pair, direction, incarnation and content")
	ErrReplay    = fusion.E(fusion.Conflict, "frame_replayed", "opened before")
)

// Sealer encodes frames of one direction.
type Sealer struct {
	ctx   Context
	coder Coder
}

// NewSealer makes a Sealer.
func NewSealer(ctx Context, coder Coder) *Sealer { return &Sealer{ctx, coder} }

// head returns the first octet of a frame.
func (c *Context) head(r rule, level fusion.Precedence) byte {
	b := byte(r)<<4 | byte(level)<<1
	if c.ShortTag {
		b |= 1
	}
	return b
}

func (s *Sealer) finish(frame, expanded []byte) ([]byte, error) {
	if len(frame)+s.ctx.tagSize() > MaxFrame {
		return nil, fmt.Errorf("a frame of %d octets: %w", len(frame), ErrTooLarge)
	}
	return append(frame, s.ctx.Key.tag(frame, expanded, s.ctx.tagSize())...), nil
}

// Op encodes an op by the rule that leaves out the most. The other end has acknowledged all numbers up to
// whole.
func (s *Sealer) Op(now time.Time, o *op.Op, whole uint64) ([]byte, error) {
	if o.Origin != s.ctx.From || o.SequenceAt(s.ctx.To) == 0 {
		return nil, ErrNotOurs
	}
	expanded, err := command.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("write op: %w", err)
	}
	best, err := s.shortest(now, o, whole, expanded)
	if err != nil {
		return nil, err
	}
	if best == nil {
		best = append([]byte{s.ctx.head(wholeOp, o.Level())}, expanded...)
	}
	return s.finish(best, expanded)
}

// shortest encodes an op by the first rule that can restore it exactly, or returns nil if there is none.
func (s *Sealer) shortest(now time.Time, o *op.Op, whole uint64, expanded []byte) ([]byte, error) {
	if o.Incarnation != s.ctx.Incarnation {
		return nil, nil
	}
	try := func(frame []byte, err error) ([]byte, error) {
		if frame == nil || err != nil {
			return nil, err
		}
		back, err := expand(&s.ctx, s.coder, now, whole, frame)
		if err != nil || !bytes.Equal(back.canonical, expanded) {
			return nil, nil // the op has something that the rule leaves out
		}
		return frame, nil
	}
	seq, age := o.SequenceAt(s.ctx.To), now.Unix()-o.At/1000
	near := seq <= whole+seqAhead && seq+seqBehind > whole && age <= timeRange && age >= -timeRange
	message := o.Type == op.MessageSent && o.Version == 1 && len(o.Audience) == 1
	if near && message {
		for _, r := range []rule{dutyForm, textForm, duty, text} {
			if frame, err := try(s.byRule(now, r, o, whole)); frame != nil || err != nil {
				return frame, err
			}
		}
	}
	if near {
		list, msg, about := manners(o)
		for _, how := range list {
			if frame, err := try(s.writeRecorded(now, o, how, msg, about, whole)); frame != nil || err != nil {
				return frame, err
			}
		}
	}
	if message {
		return try(s.byRule(now, wide, o, whole))
	}
	return nil, nil
}

// byRule encodes an op by a rule, without a tag. It returns nil if the op doesn't fit.
func (s *Sealer) byRule(now time.Time, r rule, o *op.Op, whole uint64) ([]byte, error) {
	p := pass{Context: &s.ctx, Packer: &bits.Packer{}, now: now.Unix(), whole: whole, op: *o, seq: o.SequenceAt(s.ctx.To)}
	if command.Unmarshal(o.Payload, &p.msg) != nil {
		return nil, nil // for example, a message with attachments
	}
	p.message(r)
	if p.Bad {
		return nil, nil
	}
	words, err := write(s.coder, r, p.msg.Text)
	if err != nil && fusion.FaultOf(err) == fusion.BadRequest {
		return nil, nil
	}
	return append(append([]byte{s.ctx.head(r, o.Level())}, p.Data...), words...), err
}

// write encodes a text in the way of its rule.
func write(coder Coder, r rule, words string) ([]byte, error) {
	if r != dutyForm && r != textForm {
		return coder.Encode(words)
	}
	f, ok := report.Parse(words)
	if !ok {
		return nil, report.ErrForm
	}
	return f.Append(nil, coder)
}

// Ack encodes an acknowledgement of To's numbers by From.
func (s *Sealer) Ack(a *op.Ack) ([]byte, error) {
	if a.By != s.ctx.From || a.Origin != s.ctx.To || a.ByIncarnation != s.ctx.Incarnation {
		return nil, ErrNotOurs
	}
	return s.ranges(ack, a, a.Incarnation, a.Numbers)
}

// Void encodes the message that some numbers will never come.
func (s *Sealer) Void(v *op.Void) ([]byte, error) {
	if v.Origin != s.ctx.From || v.Dest != s.ctx.To {
		return nil, ErrNotOurs
	}
	return s.ranges(void, v, v.Incarnation, v.Numbers)
}

func (s *Sealer) ranges(r rule, content any, incarnation uint64, numbers op.Ranges) ([]byte, error) {
	expanded, err := command.Marshal(content)
	if err != nil {
		return nil, fmt.Errorf("write ranges: %w", err)
	}
	frame := []byte{s.ctx.head(r, 0)}
	if r == ack {
		// To's incarnation: 16 bits distinguish it from the previous one.
		frame = binary.BigEndian.AppendUint16(frame, uint16(incarnation))
	}
	before := uint64(0)
	for _, x := range numbers {
		frame = binary.AppendUvarint(binary.AppendUvarint(frame, x.Low-before), x.High-x.Low)
		before = x.High
	}
	return s.finish(frame, expanded)
}

// Bundle encodes a bundle.
func (s *Sealer) Bundle(now time.Time, b *bundle.Bundle) ([]byte, error) {
	expanded, err := b.Append(nil)
	if err != nil {
		return nil, err
	}
	if frame, ok := s.ctx.packBundle(b); ok {
		back, err := s.ctx.unpackBundle(now, b.Precedence(), frame[1:])
		if err == nil {
			if again, err := back.Append(nil); err == nil && bytes.Equal(again, expanded) {
				return s.finish(frame, expanded)
			}
		}
	}
	return s.finish(append([]byte{s.ctx.head(wholeRule, b.Precedence())}, expanded...), expanded)
}
