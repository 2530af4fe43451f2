package queue

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// letterService is the ipn service of a site that receives letters.
const letterService = 1

// noHops is the hop count of a letter that starts here, or came over a thin bearer.
const noHops = 0

// How long a bundle may travel, unless its letter has a shorter lifetime.
const (
	opLifetime    = 366 * 24 * time.Hour
	replyLifetime = 24 * time.Hour
)

// Bundle returns a letter's bundle, or nil if the letter is no longer owed. An op always gives the same
// octets; voids and acknowledgements have the latest numbers.
// A void is a letter that names sequence numbers whose ops will never come.
func (q *Letters) Bundle(k Key) ([]byte, error) {
	return q.write(func(v *state.View) ([]byte, error) {
		if k.Author != q.cfg.Self {
			return q.writeTransit(v, k)
		}
		c, letter, err := q.seal(v, k)
		if letter == nil {
			return nil, err
		}
		return wrapInBundle(q.now, q.cfg.Self, letter, c, k, noHops)
	})
}

// letter is like Bundle for one of our own letters, and leaves the bundle out.
func (q *Letters) letter(k Key) ([]byte, error) {
	return q.write(func(v *state.View) ([]byte, error) {
		_, letter, err := q.seal(v, k)
		return letter, err
	})
}

// write runs an encoder on the record. NotFound means that the letter is no longer owed, and gives nil without an
// error.
func (q *Letters) write(from func(*state.View) ([]byte, error)) ([]byte, error) {
	data, err := state.Look(q.cfg.Record, from)
	if fusion.FaultOf(err) == fusion.NotFound && err != nil {
		return nil, nil
	}
	return data, err
}

// seal signs one of our own letters. It returns none if that is no longer owed.
func (q *Letters) seal(v *state.View, k Key) (op.Content, []byte, error) {
	c, err := q.contentOf(v, k)
	if c == nil || err != nil {
		return nil, nil, err
	}
	letter, err := op.Seal(c, q.cfg.Key)
	return c, letter, err
}

func (q *Letters) contentOf(v *state.View, k Key) (op.Content, error) {
	switch k.Kind {
	case op.OpLetter:
		x, err := v.OpAt(k.Dest, k.Incarnation, k.Seq)
		return &x, err
	case op.VoidLetter:
		streams, err := v.Streams(k.Dest)
		for _, s := range streams {
			if s.Incarnation == k.Incarnation && len(s.Voids) > 0 {
				return &op.Void{Origin: q.cfg.Self, Incarnation: k.Incarnation, Dest: k.Dest,
					Numbers: fittingRanges(s.Voids)}, nil
			}
		}
		return nil, err
	case op.AckLetter:
		return q.ackOf(v, k)
	}
	return nil, nil
}

// ackOf acknowledges the numbers of an origin's incarnation. Incarnation 0 says that we have nothing from
// that origin.
func (q *Letters) ackOf(v *state.View, k Key) (op.Content, error) {
	inbox, err := v.Inbox(k.Dest, k.Incarnation)
	if err != nil || (len(inbox.Taken) == 0 && k.Incarnation != 0) {
		return nil, err
	}
	self, err := v.Site()
	if err != nil {
		return nil, err
	}
	return &op.Ack{By: q.cfg.Self, Origin: k.Dest, Incarnation: k.Incarnation,
		Numbers: fittingRanges(inbox.Taken), ByIncarnation: self.Incarnation}, nil
}

// fittingRanges returns as many ranges as fit into a letter. On a fast link each acknowledgement names them
// all, so it may have some 100 kB after a long outage.
func fittingRanges(r op.Ranges) op.Ranges { return r[:min(len(r), op.MaxRanges)] }

// creationSequence returns the sequence number of a creation timestamp. It has only 32 bits, because the
// foreign node ION truncates longer ones. The highest 2 bits hold the kind, the lowest the destination. The
// rest tells apart bundles of the same millisecond.
func creationSequence(kind op.Kind, dest fusion.Site, n uint64) uint64 {
	const kindShift = 30
	destBits := 12
	if dest.Terminal() {
		destBits = 24
	}
	middle := (n << destBits) & (1<<kindShift - 1)
	return uint64(kind)<<kindShift | middle | uint64(dest)
}

// writeTransit returns the bundle of a letter that we forward for another site.
func (q *Letters) writeTransit(v *state.View, k Key) ([]byte, error) {
	t, ok := q.transits[k]
	if !ok {
		return nil, nil
	}
	letter, hops, err := v.TransitLetter(t)
	if err != nil {
		return nil, err
	}
	_, c, err := op.Read(letter)
	if err != nil {
		return nil, err
	}
	return wrapInBundle(q.now, q.cfg.Self, letter, c, k, hops)
}

// BundleID returns the identity of the bundle that brings an op to a destination. Other nodes use it in
// status reports.
func BundleID(x *op.Op, dest fusion.Site) bundle.ID {
	created := bundle.Timestamp{Time: bundle.DTNTimeOf(time.UnixMilli(x.At)),
		Seq: creationSequence(op.OpLetter, dest, x.SequenceAt(dest))}
	return bundle.ID{Source: bundle.Site(x.Origin), Created: created}
}

// BundleOf puts a letter that has come by a thin link into a bundle.
func BundleOf(now time.Time, self fusion.Site, letter []byte, c op.Content, dest fusion.Site) ([]byte, error) {
	return wrapInBundle(now, self, letter, c, Key{Dest: dest, Author: op.Author(c)}, noHops)
}

// wrapInBundle puts a letter into a bundle. An op's bundle has the op's own time and number, so that every
// node writes the same bundle every time.
func wrapInBundle(now time.Time, self fusion.Site, letter []byte, c op.Content, k Key, hops uint8) ([]byte, error) {
	p := bundle.Primary{CRC: bundle.CRC32C, Source: bundle.Site(k.Author),
		Destination: bundle.IPN(uint32(k.Dest), letterService)}
	level := fusion.Immediate
	switch x := c.(type) {
	case *op.Op:
		p.Created = BundleID(x, k.Dest).Created
		p.Lifetime = uint64(opLifetime.Milliseconds())
		if x.Lifetime > 0 {
			p.Lifetime = uint64(x.Lifetime) * 1000
		}
		level = x.Level()
	default:
		foldedIncarnation := k.Incarnation ^ (k.Incarnation >> 32) // only the low bits fit
		p.Created = bundle.Timestamp{Time: bundle.DTNTimeOf(now),
			Seq: creationSequence(k.Kind, k.Dest, foldedIncarnation)}
		p.Lifetime = uint64(replyLifetime.Milliseconds())
	}
	b := bundle.New(p, letter)
	b.SetPrecedence(level)
	if hops > 0 {
		b.SetHops(maxHops, uint64(hops))
		b.SetPreviousNode(bundle.Site(self))
	}
	return b.Append(nil)
}
