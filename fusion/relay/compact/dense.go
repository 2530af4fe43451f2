package compact

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/dense"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The dense rule codes an op of any type for a thin link, bit by bit and without a schema. Sealer.writeDense makes the
// frame, packDense codes the op in it, and expandDense is packDense's inverse.

// denseTimeBits holds a time in ms until the year 2109.
const denseTimeBits = 42

// denseTail is the part of an op that package dense codes.
type denseTail struct {
	Payload  []byte   `cbor:"1,keyasint"`
	Lifetime uint32   `cbor:"2,keyasint,omitempty"`
	By       string   `cbor:"3,keyasint,omitempty"`
	Exercise string   `cbor:"4,keyasint,omitempty"`
	Flags    op.Flags `cbor:"5,keyasint,omitempty"`
}

// PayloadID returns an ID that each of an op's receivers can compute, so that it isn't sent.
func PayloadID(origin fusion.Site, payload []byte) fusion.ID {
	sum := sha256.Sum256(append(fmt.Appendf(nil, "guantong shared op/1 %d ", origin), payload...))
	return fusion.ID(sum[:len(fusion.ID{})])
}

// denseFields reads or writes the fields that denseTail lacks, and returns the context for coding that tail. The op's
// number and time are sent in full, so neither gaps nor wrong clocks matter. A zero ID stands for the PayloadID.
func (p *opCodec) denseFields() dense.Context {
	p.Number(&p.seq)
	at, hlcOffset := uint64(p.op.At), p.op.HLC-uint64(clock.At(p.op.At))
	p.Bits(&at, denseTimeBits)
	p.Number(&hlcOffset)
	p.op.At, p.op.HLC = int64(at), uint64(clock.At(int64(at)))+hlcOffset
	bits.Field(p.Packer, &p.op.Type, 8)
	hasID := !p.op.ID.IsZero()
	if p.Flag(&hasID); hasID {
		p.opID(rawPayload)
	}
	// The tail often repeats the op's own values, and numbers of the two sites, which then cost only a few bits.
	return dense.Context{At: p.op.At, Known: []any{p.op.ID, p.op.HLC, p.Incarnation},
		Bases: [2]uint64{uint64(fusion.NewNumber(p.From.Home(), 0)), uint64(fusion.NewNumber(p.To.Home(), 0))}}
}

// packDense writes an op to packer, and returns all of packer's octets followed by the op's compressed texts.
func packDense(ctx *Context, coder Coder, packer *bits.Packer, o *op.Op) ([]byte, error) {
	p := opCodec{Context: ctx, Packer: packer, op: *o, seq: o.SequenceAt(ctx.To)}
	if o.ID == PayloadID(o.Origin, o.Payload) {
		p.op.ID = fusion.ID{}
	}
	tail, err1 := command.Marshal(denseTail{o.Payload, o.Lifetime, o.By, o.Exercise, o.Flags})
	texts, err2 := dense.Write(p.Packer, p.denseFields(), coder, tail)
	return slices.Concat(p.Data, texts), cmp.Or(err1, err2)
}

// writeDense makes an op's frame, to which the caller adds the tag. It decodes the frame on trial, and returns nil unless
// that gives the op's full form, expanded.
func (s *Sealer) writeDense(now time.Time, o *op.Op, expanded []byte) []byte {
	if !s.ctx.Dense {
		return nil
	}
	code, err := packDense(&s.ctx, s.coder, &bits.Packer{}, o)
	if err != nil {
		return nil
	}
	frame := append([]byte{s.ctx.head(ruleDense, o.Level())}, code...)
	if back, err := expand(&s.ctx, s.coder, now, 0, frame); err != nil || !bytes.Equal(back.canonical, expanded) {
		return nil
	}
	return frame
}

func expandDense(ctx *Context, coder Coder, level fusion.Precedence, packer *bits.Packer) (*op.Op, error) {
	p := opCodec{Context: ctx, Packer: packer}
	data, err := dense.Read(p.Packer, p.denseFields(), coder)
	var tail denseTail
	if err := cmp.Or(err, command.Unmarshal(data, &tail)); err != nil {
		return nil, err
	}
	o := p.op
	o.Origin, o.Incarnation, o.Version, o.Precedence = ctx.From, ctx.Incarnation, 1, uint8(level)
	o.Payload, o.Lifetime, o.By, o.Exercise, o.Flags = tail.Payload, tail.Lifetime, tail.By, tail.Exercise, tail.Flags
	o.ID = cmp.Or(o.ID, PayloadID(o.Origin, o.Payload))
	o.Audience = []op.Sequence{{Site: ctx.To, Seq: p.seq}}
	return &o, nil
}
