package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// place identifies one op in a stream.
type place struct {
	Dest        fusion.Site `cbor:"1,keyasint"`
	Incarnation uint64      `cbor:"2,keyasint"`
	Seq         uint64      `cbor:"3,keyasint"`
}

func (p place) stream() kv.Key { return tStream.OfSite(p.Dest).U64(p.Incarnation) }
func (p place) entry() kv.Key  { return tOut.OfSite(p.Dest).U64(p.Incarnation).U64(p.Seq) }
func (p place) end(at int64) kv.Key {
	return tOutEnd.Key().Time(at).Site(p.Dest).U64(p.Incarnation).U64(p.Seq)
}

// rank sorts ops for eviction: the lowest precedence first, and within it the largest.
func (p place) rank(e entry) kv.Key {
	size := ^uint64(e.Size)
	if e.First {
		size = 0
	}
	return append(tOutRank.OfSite(p.Dest), lowest-e.Precedence).U64(size).U64(p.Incarnation).U64(p.Seq)
}

const lowest = uint8(fusion.Routine)

// placeOf decodes the place at the end of a key.
func placeOf(k kv.Key) place {
	n := len(k)
	return place{Dest: k[:n-16].LastSite(), Incarnation: k[:n-8].LastU64(), Seq: k.LastU64()}
}
