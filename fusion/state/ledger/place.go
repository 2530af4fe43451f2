package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// slot identifies one op in a stream: the numbered ops from one of our incarnations to one destination.
type slot struct {
	Dest        fusion.Site `cbor:"1,keyasint"`
	Incarnation uint64      `cbor:"2,keyasint"`
	Seq         uint64      `cbor:"3,keyasint"`
}

func (p slot) streamKey() kv.Key { return tStream.OfSite(p.Dest).U64(p.Incarnation) }
func (p slot) entryKey() kv.Key  { return tOut.OfSite(p.Dest).U64(p.Incarnation).U64(p.Seq) }
func (p slot) expiryKey(at int64) kv.Key {
	return tOutExpiry.Key().Time(at).Site(p.Dest).U64(p.Incarnation).U64(p.Seq)
}

// rankKey sorts ops for eviction: the lowest precedence first, and within it the largest.
func (p slot) rankKey(e entry) kv.Key {
	size := ^uint64(e.Size) // inverted, so that the largest sorts first
	if e.First {            // the op is to be evicted first within its precedence, whatever its size
		size = 0
	}
	rank := lowestPrecedence - e.Precedence // 0 for the least urgent
	return append(tOutRank.OfSite(p.Dest), rank).U64(size).U64(p.Incarnation).U64(p.Seq)
}

const (
	lowestPrecedence = uint8(fusion.Routine) // the largest value: a smaller one is more urgent
	rankOffset       = tableSize + siteSize  // of the precedence's octet in a rankKey
)

// slotOf decodes the slot at the end of a key.
func slotOf(k kv.Key) slot {
	n := len(k)
	return slot{Dest: k[:n-2*u64Size].LastSite(), Incarnation: k[:n-u64Size].LastU64(), Seq: k.LastU64()}
}
