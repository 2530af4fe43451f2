package compact

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/dense"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// signedHead begins a signed frame. Its precedence bits hold 7, which is invalid in any other frame.
const signedHead = byte(ruleDense)<<ruleShift | levelMask<<levelShift

// Signed is a letter that keeps its author's signature on a thin link. So it convinces every site that hears it, and
// those to which it is passed on.
type Signed struct {
	Letter []byte
	Dest   fusion.Site // 0: each site of the op's audience
}

// IsSigned reports whether a frame is for ReadSigned.
func IsSigned(frame []byte) bool { return len(frame) > 0 && frame[0] == signedHead }

// Frame returns the letter's signed frame. It fails with ErrTooLarge unless ReadSigned restores the letter exactly.
func (s Signed) Frame(coder Coder) ([]byte, error) {
	l, content, err := op.Read(s.Letter)
	if err != nil {
		return nil, err
	}
	p := &bits.Packer{}
	bits.Field(p, &l.Kind, 2)
	siteField(p, &s.Dest)
	var code []byte
	if o, isOp := content.(*op.Op); isOp {
		code, err = packDense(addressFields(p, o), coder, p, o)
	} else {
		_, err = dense.Write(p, dense.Context{}, coder, l.Body) // it has no texts
		code = p.Data
	}
	frame := slices.Concat([]byte{signedHead}, l.Signature, code)
	if back, readErr := ReadSigned(coder, frame); cmp.Or(err, readErr) != nil || !bytes.Equal(back.Letter, s.Letter) {
		return nil, fmt.Errorf("a signed letter of %d octets: %w", len(s.Letter), ErrTooLarge)
	}
	return frame, nil
}

// ReadSigned restores a letter. The caller must check its signature.
func ReadSigned(coder Coder, frame []byte) (s Signed, err error) {
	const codeAt = 1 + ed25519.SignatureSize
	if !IsSigned(frame) || len(frame) <= codeAt || len(frame) > MaxFrame {
		return s, ErrMalformed
	}
	l, p := op.Letter{Algorithm: op.Ed25519, Signature: frame[1:codeAt]}, bits.Read(frame[codeAt:])
	bits.Field(p, &l.Kind, 2)
	siteField(p, &s.Dest)
	if l.Kind == op.OpLetter {
		l.Body, err = readSignedOp(p, coder)
	} else {
		l.Body, err = dense.Read(p, dense.Context{}, coder)
	}
	if err != nil {
		return s, fmt.Errorf("expand: %v: %w", err, ErrMalformed)
	}
	s.Letter, err = command.Marshal(&l)
	return s, err
}

func readSignedOp(p *bits.Packer, coder Coder) ([]byte, error) {
	var head op.Op
	ctx := addressFields(p, &head)
	o, err := expandDense(ctx, coder, head.Level(), p)
	if err != nil {
		return nil, err
	}
	o.Audience = append(o.Audience, head.Audience[1:]...)
	return command.Marshal(o)
}

// addressFields reads or writes an op's origin, incarnation, precedence and audience. Other frames take these from the
// Context or the first octet, but any site may read a signed frame. It returns the Context for the first receiver.
func addressFields(p *bits.Packer, o *op.Op) *Context {
	siteField(p, &o.Origin)
	setUps, random := o.Incarnation>>32, uint32(o.Incarnation) // a small counter, and 32 random bits
	p.Number(&setUps)
	bits.Field(p, &random, 32)
	bits.Field(p, &o.Precedence, 3)
	others := uint64(len(o.Audience) - 1)
	if p.Number(&others); p.Reading {
		p.Bad = p.Bad || others >= op.MaxAudience
		o.Audience = make([]op.Sequence, 1+min(others, op.MaxAudience))
	}
	var last op.Sequence
	for i := range o.Audience {
		x := &o.Audience[i]
		gap := x.Site - last.Site - 1 // the audience is sorted, so the gaps are small numbers
		siteField(p, &gap)
		x.Site = last.Site + gap + 1
		if last.Site = x.Site; i == 0 {
			continue // its number is among the dense fields
		}
		d := int64(x.Seq - last.Seq) // a parent's streams to its children have similar numbers
		zigzag := uint64(d<<1) ^ uint64(d>>63)
		p.Number(&zigzag)
		x.Seq = last.Seq + (zigzag>>1 ^ -(zigzag & 1))
		last.Seq = x.Seq
	}
	return &Context{From: o.Origin, To: o.Audience[0].Site, Incarnation: setUps<<32 | uint64(random)}
}

func siteField(p *bits.Packer, s *fusion.Site) {
	n := uint64(*s)
	p.Number(&n)
	*s = fusion.Site(n)
}
