package queue

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// ThinConfig configures a Thin.
type ThinConfig struct {
	Self, Neighbour fusion.Site
	Out, In         compact.Key // the pair's keys, from compact.Keys
	Record          Record
	Key             op.Signer // the site's key, which vouches for what arrives
	Coder           compact.Coder
	Dated           func(time.Time)            // gets the time of each op that arrives; may be nil
	Sealed          func(o *op.Op, octets int) // gets each op that becomes a frame; may be nil
}

// Thin converts bundles into short frames of package compact, for one thin link. Frames that arrive become
// bundles that this site vouches for with its own signature, since frames lack the author's.
// Not safe for concurrent use.
type Thin struct {
	cfg          ThinConfig
	incarnations map[fusion.Site]uint64 // each site's last known incarnation
	fresh        []uint64               // the neighbour's numbers that have come since our last acknowledgement
}

// NewThin makes a Thin for one link.
func NewThin(cfg ThinConfig) *Thin {
	return &Thin{cfg: cfg, incarnations: make(map[fusion.Site]uint64)}
}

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

// ErrSilent is an error of Out: an empty acknowledgement isn't sent on thin links, and counts as sent.
var ErrSilent = errors.New("relay: it says nothing")

// thinHeader says who sends a frame to whom, and what the other end knows already.
type thinHeader struct {
	from, to         fusion.Site
	incarnation      uint64
	ackedTo          uint64 // all numbers up to this one are acknowledged
	incarnationKnown bool   // sending: the other end knows it; receiving: the header gave it
	ackedIncarnation uint64 // the destination's incarnation that is acknowledged
}

// Out converts a bundle into a short frame. An error means that it can't go this way.
func (t *Thin) Out(now time.Time, data []byte) ([]byte, error) {
	b, err := bundle.Decode(data, bundle.Limits{})
	if err != nil {
		return nil, err
	}
	letter, content, err := op.Read(b.Payload())
	if err != nil {
		return nil, err
	}
	if a, isAck := content.(*op.Ack); isAck && len(a.Numbers) == 0 {
		return nil, ErrSilent
	}
	dest := fusion.Site(b.Primary.Destination.Node())
	if letter.Voucher() == 0 && t.needsSignature(op.Author(content), dest) {
		return t.sign(compact.Signed{Letter: b.Payload(), Dest: dest})
	}
	return t.seal(now, content, dest)
}

// maxFresh limits the numbers that a Thin remembers for the next acknowledgement.
const maxFresh = 256

// shorten keeps an acknowledgement small: each op that waits for a fast link leaves a gap in the numbers. It keeps the
// first range, the last few, and those with newly arrived ops. The origin remembers what we acknowledged before.
func (t *Thin) shorten(numbers op.Ranges) (kept op.Ranges) {
	for i, r := range numbers {
		fresh := slices.ContainsFunc(t.fresh, func(n uint64) bool { return r.Low <= n && n <= r.High })
		if fresh || i == 0 || i >= len(numbers)-op.LastRanges {
			kept = append(kept, r)
		}
	}
	t.fresh = slices.DeleteFunc(t.fresh, kept.Has)
	return kept
}

// seal encodes a letter as a short frame. A tag made with the two neighbours' key stands in for its signature.
func (t *Thin) seal(now time.Time, content op.Content, dest fusion.Site) ([]byte, error) {
	h := thinHeader{from: op.Author(content), to: dest}
	switch c := content.(type) {
	case *op.Op:
		h.incarnation = c.Incarnation
		c.Audience = []op.Sequence{{Site: dest, Seq: c.SequenceAt(dest)}} // only a signature needs the others
	case *op.Void:
		h.incarnation = c.Incarnation
	case *op.Ack:
		h.incarnation, h.ackedIncarnation = c.ByIncarnation, c.Incarnation
		if h.from == t.cfg.Self && dest == t.cfg.Neighbour {
			c.Numbers = t.shorten(c.Numbers)
		}
	}
	if err := t.readAcked(&h); err != nil {
		return nil, err
	}
	ctx := t.context(h, t.cfg.Out)
	ctx.Dense = t.ReadsSigned()
	s := compact.NewSealer(ctx, t.cfg.Coder)
	var frame []byte
	var err error
	switch c := content.(type) {
	case *op.Op:
		if frame, err = s.Op(now, c, h.ackedTo); err == nil && t.cfg.Sealed != nil {
			t.cfg.Sealed(c, len(frame))
		}
	case *op.Void:
		frame, err = s.Void(c)
	case *op.Ack:
		frame, err = s.Ack(c)
	}
	return append(t.header(h), frame...), err
}

func (t *Thin) context(h thinHeader, key compact.Key) compact.Context {
	return compact.Context{From: h.from, To: h.to, Incarnation: h.incarnation, Key: key}
}

// readAcked reads which of our numbers the neighbour has acknowledged.
func (t *Thin) readAcked(h *thinHeader) error {
	if h.from != t.cfg.Self || h.to != t.cfg.Neighbour {
		return nil
	}
	return t.cfg.Record.View(func(v *state.View) error {
		streams, err := v.Streams(h.to)
		for _, s := range streams {
			if s.Incarnation == h.incarnation {
				h.ackedTo = s.Acked.Whole()
				// The neighbour tries only a few incarnations, the newest first, and a provisional one counts as old.
				h.incarnationKnown = len(s.Acked) > 0 && !state.IsProvisionalIncarnation(s.Incarnation)
			}
		}
		return err
	})
}

// header returns the header for what the frame itself doesn't say, or nil.
func (t *Thin) header(h thinHeader) []byte {
	b := []byte{headerMark}
	if !h.incarnationKnown {
		b[0] |= hasIncarnation
		b = binary.BigEndian.AppendUint64(b, h.incarnation)
	}
	if h.from != t.cfg.Self {
		b[0] |= hasAuthor
		b = append(b, byte(h.from>>16), byte(h.from>>8), byte(h.from))
	}
	if h.to != t.cfg.Neighbour {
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

// In expands a received frame into a bundle. It returns none for a frame to all that isn't for this site.
func (t *Thin) In(now time.Time, frame []byte) ([]byte, error) {
	if compact.IsSigned(frame) {
		return t.openSigned(now, frame)
	}
	h := thinHeader{from: t.cfg.Neighbour, to: t.cfg.Self}
	body, err := t.readHeader(&h, frame)
	if err != nil {
		return nil, err
	}
	c, err := t.open(now, h, body)
	if err != nil {
		return nil, err
	}
	t.noteArrival(c, h.to)
	letter, err := op.Vouch(c, t.cfg.Self, t.cfg.Key)
	if err != nil {
		return nil, err
	}
	return wrapInBundle(now, t.cfg.Self, letter, c, Key{Dest: h.to, Author: h.from}, noHops)
}

func (t *Thin) noteArrival(c op.Content, dest fusion.Site) {
	o, isOp := c.(*op.Op)
	if isOp && o.Origin == t.cfg.Neighbour && dest == t.cfg.Self {
		t.fresh = append(t.fresh[max(0, len(t.fresh)-maxFresh):], o.SequenceAt(dest))
	}
	if isOp && t.cfg.Dated != nil {
		t.cfg.Dated(time.UnixMilli(o.At))
	}
}

// checkAuthor refuses a message in the name of a site that the neighbour doesn't forward for. The neighbour's
// tag is the only proof of what it says.
func (t *Thin) checkAuthor(author fusion.Site) error {
	if author == t.cfg.Neighbour {
		return nil
	}
	return t.cfg.Record.View(func(v *state.View) error {
		p, err := v.Peer(author)
		if err == nil && !slices.Contains(p.Via, t.cfg.Neighbour) {
			err = fmt.Errorf("site %d for site %d: %w", t.cfg.Neighbour, author, op.ErrVoucher)
		}
		return err
	})
}

// readHeader reads the header that may precede a frame.
func (t *Thin) readHeader(h *thinHeader, b []byte) ([]byte, error) {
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
	if !r.OK || len(r.Rest) == 0 || !h.from.Valid() || !h.to.Valid() || h.from == t.cfg.Self {
		return nil, compact.ErrMalformed
	}
	return r.Rest, t.checkAuthor(h.from)
}

// open finds the incarnation with which a frame can be decoded. Frames mostly leave it out, but their
// authentication tag fits only the right one.
func (t *Thin) open(now time.Time, h thinHeader, body []byte) (op.Content, error) {
	theirs, ours, taken, err := t.candidates(h)
	if err != nil {
		return nil, err
	}
	err = fmt.Errorf("site %d has not said which incarnation it is: %w", h.from, compact.ErrForged)
	for _, theirIncarnation := range theirs {
		h.incarnation = theirIncarnation
		for _, ourIncarnation := range ours {
			var c compact.Content
			c, err = compact.NewOpener(t.context(h, t.cfg.In), ourIncarnation, t.cfg.Coder,
				taken[theirIncarnation]).OpenAtAnyTime(now, body)
			if err != nil && !errors.Is(err, compact.ErrReplay) { // a repeated frame is acknowledged again
				continue
			}
			t.incarnations[h.from] = theirIncarnation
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

// candidates lists the incarnations in which the author may write, and those of ours that it may refer to,
// the latest first.
func (t *Thin) candidates(h thinHeader) (theirs, ours []uint64, taken map[uint64]op.Ranges, err error) {
	taken = make(map[uint64]op.Ranges)
	add := func(list *[]uint64, n uint64) {
		if n != 0 && !slices.Contains(*list, n) {
			*list = append(*list, n)
		}
	}
	if h.incarnationKnown {
		add(&theirs, h.incarnation)
	} else {
		add(&theirs, t.incarnations[h.from])
	}
	add(&ours, h.ackedIncarnation)
	err = t.cfg.Record.View(func(v *state.View) error {
		self, err1 := v.Site()
		sending, err4 := v.SendingIncarnation()
		add(&ours, sending)
		add(&ours, self.Incarnation)
		streams, err2 := v.Streams(h.from)
		for _, s := range slices.Backward(streams) {
			add(&ours, s.Incarnation)
			if !h.incarnationKnown {
				add(&theirs, s.Heard) // the incarnation that last acknowledged our ops
			}
		}
		inboxes, err3 := v.Inboxes(h.from)
		for _, b := range slices.Backward(inboxes) {
			if h.to == t.cfg.Self {
				taken[b.Incarnation] = b.Taken
			}
			if !h.incarnationKnown {
				add(&theirs, b.Incarnation)
			}
		}
		return errors.Join(err1, err2, err3, err4)
	})
	const maxCandidates = 4
	return theirs[:min(len(theirs), maxCandidates)], ours[:min(len(ours), maxCandidates)], taken, err
}
