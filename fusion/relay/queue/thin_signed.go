package queue

import (
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// A short frame normally has only a tag, made with a key that the two ends of the thin link share. A letter that is
// broadcast, or passes further sites, may keep its author's signature instead, so that other sites can check it.

func readsSigned(r Record, s fusion.Site) bool {
	reads, _ := state.Find(r, (*state.View).ReadsDenseFrames, s)
	return reads
}

// ReadsSigned reports whether the neighbour knows dense and signed frames, and shared transmissions.
func (t *Thin) ReadsSigned() bool { return readsSigned(t.cfg.Record, t.cfg.Neighbour) }

// needsSignature reports whether a letter goes with its signature. Our own needs none if the neighbour is its
// destination or forwards for that. Letters from or to field terminals, and by older neighbours, always get a tag.
func (t *Thin) needsSignature(author, dest fusion.Site) bool {
	if author == t.cfg.Self {
		p, _ := state.Find(t.cfg.Record, (*state.View).Peer, dest)
		if dest == t.cfg.Neighbour || slices.Contains(p.Via, t.cfg.Neighbour) {
			return false
		}
	}
	return !author.Terminal() && !dest.Terminal() && t.ReadsSigned()
}

// OutToAll converts an op's bundle into one frame for its whole audience.
func (t *Thin) OutToAll(data []byte) ([]byte, error) {
	b, err := bundle.Decode(data, bundle.Limits{})
	if err != nil {
		return nil, err
	}
	return t.sign(compact.Signed{Letter: b.Payload()})
}

func (t *Thin) sign(s compact.Signed) ([]byte, error) {
	frame, err := s.Frame(t.cfg.Coder)
	_, content, _ := op.Read(s.Letter) // Frame has read it
	if o, isOp := content.(*op.Op); isOp && err == nil && t.cfg.Sealed != nil {
		t.cfg.Sealed(o, len(frame))
	}
	return frame, err
}

// openSigned checks the signature at once, so that a forged frame doesn't even count as a sign of life.
func (t *Thin) openSigned(now time.Time, frame []byte) ([]byte, error) {
	s, err := compact.ReadSigned(t.cfg.Coder, frame)
	if err != nil {
		return nil, err
	}
	c, err := op.Open(s.Letter, func(author fusion.Site) ed25519.PublicKey {
		p, _ := state.Find(t.cfg.Record, (*state.View).Peer, author)
		return p.Key
	}, nil)
	dest := cmp.Or(s.Dest, t.cfg.Self)
	if err != nil || sequenceAt(c, dest) == 0 {
		return nil, err
	}
	t.noteArrival(c, dest)
	return wrapInBundle(now, t.cfg.Self, s.Letter, c, Key{Dest: dest, Author: op.Author(c)}, noHops)
}
