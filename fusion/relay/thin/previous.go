package thin

import (
	"cmp"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// Release 0.4 and guest terminals read no records. They get one frame of package compact for each letter, which is
// authenticated but not encrypted. This file has all that makes and reads those frames.

// Flags of the header that precedes a frame when the receiver can't know its author, destination or
// incarnation otherwise.
const (
	headerMark          = 0xe0 // the upper half of the header's first octet
	headerMarkMask      = 0xf0
	hasIncarnation      = 0x01 // 8 octets: the author's incarnation
	hasAuthor           = 0x02 // 3 octets: the author, if it isn't the sender
	hasDestination      = 0x04 // 3 octets: the destination, if it isn't the receiver
	hasAckedIncarnation = 0x08 // 8 octets: the acknowledged incarnation, if the destination isn't the receiver
)

// frameHeader says who sends a frame to whom, and what the other end knows already.
type frameHeader struct {
	from, to         fusion.Site
	incarnation      uint64
	ackedTo          uint64 // all numbers up to this one are acknowledged
	incarnationKnown bool   // sending: the other end knows it; receiving: the header gave it
	ackedIncarnation uint64 // the destination's incarnation that is acknowledged
}

// readsSigned reports whether the neighbour knows the dense and signed frames of release 0.4.
func (p *Pair) readsSigned() bool {
	reads, _ := state.Find(p.cfg.Record, (*state.View).ReadsDenseFrames, p.cfg.Neighbour)
	return reads
}

// frameOf converts a record into a frame.
func (p *Pair) frameOf(now time.Time, r record.Record) (frame []byte, err error) {
	if r.Signature != nil {
		letter, err := op.WithSignature(r.Content, r.Signature)
		if err != nil {
			return nil, err
		}
		return compact.Signed{Letter: letter, Dest: r.Dest}.Frame(p.cfg.Texts)
	}
	h := frameHeader{from: op.Author(r.Content), to: r.Dest}
	switch c := r.Content.(type) {
	case *op.Op:
		h.incarnation = c.Incarnation
		c.Audience = []op.Sequence{{Site: r.Dest, Seq: c.SequenceAt(r.Dest)}} // only a signature needs the others
	case *op.Void:
		h.incarnation = c.Incarnation
	case *op.Ack:
		h.incarnation, h.ackedIncarnation = c.ByIncarnation, c.Incarnation
	}
	if h.from == p.cfg.Self && h.to == p.cfg.Neighbour {
		if h.ackedTo, h.incarnationKnown, err = p.sentBefore(h.incarnation); err != nil {
			return nil, err
		}
	}
	ctx := h.context(p.cfg.Out)
	ctx.Dense = p.readsSigned()
	s := compact.NewSealer(ctx, p.cfg.Texts)
	switch c := r.Content.(type) {
	case *op.Op:
		frame, err = s.Op(now, c, h.ackedTo)
	case *op.Void:
		frame, err = s.Void(c)
	case *op.Ack:
		frame, err = s.Ack(c)
	}
	return append(p.header(h), frame...), err
}

func (h frameHeader) context(key compact.Key) compact.Context {
	return compact.Context{From: h.from, To: h.to, Incarnation: h.incarnation, Key: key}
}

// header returns the header for what the frame itself doesn't say, or nil.
func (p *Pair) header(h frameHeader) []byte {
	b := []byte{headerMark}
	if !h.incarnationKnown {
		b[0] |= hasIncarnation
		b = binary.BigEndian.AppendUint64(b, h.incarnation)
	}
	if h.from != p.cfg.Self {
		b[0] |= hasAuthor
		b = append(b, byte(h.from>>16), byte(h.from>>8), byte(h.from))
	}
	if h.to != p.cfg.Neighbour {
		b[0] |= hasDestination
		b = append(b, byte(h.to>>16), byte(h.to>>8), byte(h.to))
		if h.ackedIncarnation != 0 {
			b[0] |= hasAckedIncarnation
			b = binary.BigEndian.AppendUint64(b, h.ackedIncarnation)
		}
	}
	if b[0] == headerMark {
		return nil
	}
	return b
}

// openFrame expands a frame into a bundle. It returns none for a frame to all that isn't for this site.
func (p *Pair) openFrame(now time.Time, frame []byte) ([]byte, error) {
	if compact.IsSigned(frame) {
		return p.openSignedFrame(now, frame)
	}
	h := frameHeader{from: p.cfg.Neighbour, to: p.cfg.Self}
	body, err := p.readHeader(&h, frame)
	if err != nil {
		return nil, err
	}
	c, err := p.expand(now, h, body)
	if err != nil {
		return nil, err
	}
	letter, err := op.Vouch(c, p.cfg.Self, p.cfg.Key)
	return p.arrived(now, letter, c, h.to, err)
}

// openSignedFrame checks the signature at once, so that a forged frame doesn't even count as a sign of life.
func (p *Pair) openSignedFrame(now time.Time, frame []byte) ([]byte, error) {
	s, err := compact.ReadSigned(p.cfg.Texts, frame)
	if err != nil {
		return nil, err
	}
	c, err := op.Open(s.Letter, func(author fusion.Site) ed25519.PublicKey {
		peer, _ := state.Find(p.cfg.Record, (*state.View).Peer, author)
		return peer.Key
	}, nil)
	dest := cmp.Or(s.Dest, p.cfg.Self)
	if err != nil || !op.IsFor(c, dest) {
		return nil, err
	}
	return p.arrived(now, s.Letter, c, dest, nil)
}

// readHeader reads the header that may precede a frame.
func (p *Pair) readHeader(h *frameHeader, b []byte) ([]byte, error) {
	if len(b) == 0 || b[0]&headerMarkMask != headerMark {
		return b, nil
	}
	flags, r := b[0], bits.Reader{Rest: b[1:], OK: true}
	if flags&hasIncarnation != 0 {
		h.incarnation, h.incarnationKnown = binary.BigEndian.Uint64(r.Take(8)), true
	}
	readSite := func(s *fusion.Site) {
		x := r.Take(3)
		*s = fusion.Site(x[0])<<16 | fusion.Site(x[1])<<8 | fusion.Site(x[2])
	}
	if flags&hasAuthor != 0 {
		readSite(&h.from)
	}
	if flags&hasDestination != 0 {
		readSite(&h.to)
	}
	if flags&hasAckedIncarnation != 0 {
		h.ackedIncarnation = binary.BigEndian.Uint64(r.Take(8))
	}
	if !r.OK || len(r.Rest) == 0 || !h.from.Valid() || !h.to.Valid() || h.from == p.cfg.Self {
		return nil, compact.ErrMalformed
	}
	return r.Rest, p.checkAuthor(h.from)
}

// expand finds the incarnation with which a frame can be decoded. Frames mostly leave it out, but their tag fits only
// the right one.
func (p *Pair) expand(now time.Time, h frameHeader, body []byte) (op.Content, error) {
	theirs, ours, taken, err := p.candidates(h.from, h.to)
	if err != nil {
		return nil, err
	}
	if h.incarnationKnown {
		theirs = []uint64{h.incarnation}
	}
	if h.ackedIncarnation != 0 {
		ours = append([]uint64{h.ackedIncarnation}, ours...)
	}
	err = fmt.Errorf("site %d has not said which incarnation it is: %w", h.from, compact.ErrForged)
	for _, h.incarnation = range theirs {
		for _, ourIncarnation := range ours {
			var c compact.Content
			c, err = compact.NewOpener(h.context(p.cfg.In), ourIncarnation, p.cfg.Texts,
				taken[h.incarnation]).OpenAtAnyTime(now, body)
			if err != nil && !errors.Is(err, compact.ErrReplay) { // a repeated frame is acknowledged again
				continue
			}
			p.mu.Lock()
			p.incarnations[h.from] = h.incarnation
			p.mu.Unlock()
			switch {
			case c.Op != nil:
				return c.Op, nil
			case c.Void != nil:
				return c.Void, nil
			case c.Ack != nil:
				return c.Ack, nil
			}
			return nil, compact.ErrNotOurs
		}
	}
	return nil, err
}
