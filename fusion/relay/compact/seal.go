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

// Sealer encodes frames of one direction. A frame is a letter or bundle, shortened for a thin bearer: a rule
// (rules.go) leaves out what both ends know, and a tag (a truncated HMAC) replaces the signature.
type Sealer struct {
	ctx   Context
	coder Coder
}

// NewSealer makes a Sealer.
func NewSealer(ctx Context, coder Coder) *Sealer { return &Sealer{ctx, coder} }

// A frame's first octet has the rule, the precedence, and a bit for the size of the tag.
const (
	ruleShift   = 4
	levelShift  = 1
	levelMask   = 7
	shortTagBit = 1
)

// head returns the first octet of a frame.
func (c *Context) head(r rule, level fusion.Precedence) byte {
	b := byte(r)<<ruleShift | byte(level)<<levelShift
	if c.ShortTag {
		b |= shortTagBit
	}
	return b
}

// finish appends the tag. It also covers expanded, the full encoding that the other end must restore.
func (s *Sealer) finish(frame, expanded []byte) ([]byte, error) {
	if len(frame)+s.ctx.tagSize() > MaxFrame {
		return nil, fmt.Errorf("a frame of %d octets: %w", len(frame), ErrTooLarge)
	}
	return append(frame, s.ctx.Key.tag(frame, expanded, s.ctx.tagSize())...), nil
}

// Op encodes an op by the rule that leaves out the most. The other end has acknowledged all numbers up to
// ackedTo.
func (s *Sealer) Op(now time.Time, o *op.Op, ackedTo uint64) ([]byte, error) {
	if o.Origin != s.ctx.From || o.SequenceAt(s.ctx.To) == 0 {
		return nil, ErrNotOurs
	}
	expanded, err := command.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("write op: %w", err)
	}
	best, err := s.shortest(now, o, ackedTo, expanded)
	if err != nil {
		return nil, err
	}
	if best == nil {
		best = append([]byte{s.ctx.head(ruleWholeOp, o.Level())}, expanded...)
	}
	if dense := s.writeDense(now, o, expanded); dense != nil && len(dense) < len(best) {
		best = dense
	}
	return s.finish(best, expanded)
}

// shortest encodes an op by the first rule that can restore it exactly, or returns nil if there is none.
func (s *Sealer) shortest(now time.Time, o *op.Op, ackedTo uint64, expanded []byte) ([]byte, error) {
	if o.Incarnation != s.ctx.Incarnation {
		return nil, nil
	}
	ifLossless := func(frame []byte, err error) ([]byte, error) {
		if frame == nil || err != nil {
			return nil, err
		}
		decoded, err := expand(&s.ctx, s.coder, now, ackedTo, frame)
		if err != nil || !bytes.Equal(decoded.canonical, expanded) {
			return nil, nil // the op has something that the rule leaves out
		}
		return frame, nil
	}
	seq, age := o.SequenceAt(s.ctx.To), now.Unix()-o.At/1000
	// The short rules send only the low bits of the number and the time.
	seqFits := seq <= ackedTo+seqAhead && seq+seqBehind > ackedTo
	timeFits := age <= timeRange && age >= -timeRange
	inWindow := seqFits && timeFits
	isMessage := o.Type == op.MessageSent && o.Version == 1 && len(o.Audience) == 1
	if inWindow && isMessage {
		for _, r := range []rule{ruleDutyForm, ruleTextForm, ruleDuty, ruleText} {
			if frame, err := ifLossless(s.byRule(now, r, o, ackedTo)); frame != nil || err != nil {
				return frame, err
			}
		}
	}
	if inWindow {
		formats, msg, messageID := payloadFormats(o)
		for _, format := range formats {
			if frame, err := ifLossless(s.writeRecorded(now, o, format, msg, messageID, ackedTo)); frame != nil || err != nil {
				return frame, err
			}
		}
	}
	if isMessage {
		return ifLossless(s.byRule(now, ruleWide, o, ackedTo))
	}
	return nil, nil
}

// byRule encodes an op by a rule, without a tag. It returns nil if the op doesn't fit.
func (s *Sealer) byRule(now time.Time, r rule, o *op.Op, ackedTo uint64) ([]byte, error) {
	p := opCodec{Context: &s.ctx, Packer: &bits.Packer{}, now: now.Unix(), ackedTo: ackedTo, op: *o,
		seq: o.SequenceAt(s.ctx.To)}
	if command.Unmarshal(o.Payload, &p.msg) != nil {
		return nil, nil // for example, a message with attachments
	}
	p.messageFields(r)
	if p.Bad {
		return nil, nil
	}
	code, err := encodeText(s.coder, r, p.msg.Text)
	if err != nil && fusion.FaultOf(err) == fusion.BadRequest {
		return nil, nil
	}
	return append(append([]byte{s.ctx.head(r, o.Level())}, p.Data...), code...), err
}

// encodeText encodes a text as its rule asks: as a coded report, or compressed.
func encodeText(coder Coder, r rule, text string) ([]byte, error) {
	if r != ruleDutyForm && r != ruleTextForm {
		return coder.Encode(text)
	}
	f, ok := report.Parse(text)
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
	return s.ranges(ruleAck, a, a.Incarnation, a.Numbers)
}

// Void encodes the message that some numbers will never come.
func (s *Sealer) Void(v *op.Void) ([]byte, error) {
	if v.Origin != s.ctx.From || v.Dest != s.ctx.To {
		return nil, ErrNotOurs
	}
	return s.ranges(ruleVoid, v, v.Incarnation, v.Numbers)
}

func (s *Sealer) ranges(r rule, content any, incarnation uint64, numbers op.Ranges) ([]byte, error) {
	expanded, err := command.Marshal(content)
	if err != nil {
		return nil, fmt.Errorf("write ranges: %w", err)
	}
	frame := []byte{s.ctx.head(r, 0)}
	if r == ruleAck {
		// To's incarnation: 16 bits distinguish it from the previous one.
		frame = binary.BigEndian.AppendUint16(frame, uint16(incarnation))
	}
	prevHigh := uint64(0)
	for _, x := range numbers {
		frame = binary.AppendUvarint(binary.AppendUvarint(frame, x.Low-prevHigh), x.High-x.Low)
		prevHigh = x.High
	}
	return s.finish(frame, expanded)
}

// Bundle encodes a bundle: shortened if that restores it exactly, otherwise in full.
func (s *Sealer) Bundle(now time.Time, b *bundle.Bundle) ([]byte, error) {
	expanded, err := b.Append(nil)
	if err != nil {
		return nil, err
	}
	if frame, ok := s.ctx.packBundle(b); ok {
		decoded, err := s.ctx.unpackBundle(now, b.Precedence(), frame[1:])
		if err == nil {
			if again, err := decoded.Append(nil); err == nil && bytes.Equal(again, expanded) {
				return s.finish(frame, expanded)
			}
		}
	}
	return s.finish(append([]byte{s.ctx.head(ruleWholeBundle, b.Precedence())}, expanded...), expanded)
}
