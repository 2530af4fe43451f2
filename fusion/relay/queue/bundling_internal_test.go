package queue

import (
	"math"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

func TestSequenceNumbersHave32BitsAndDiffer(t *testing.T) {
	seen := make(map[uint64]Key)
	for _, dest := range []fusion.Site{1, 2, fusion.MaxSite} {
		for _, kind := range []op.Kind{op.OpLetter, op.VoidLetter, op.AckLetter} {
			for _, n := range []uint64{0, 1, 255, 1 << 17} {
				k := Key{Dest: dest, Kind: kind, Seq: n}
				s := creationSequence(kind, dest, n)
				if old, twice := seen[s]; twice || s > math.MaxUint32 {
					t.Errorf("%+v gets %#x, which exceeds 32 bits or collides with %+v", k, s, old)
				}
				seen[s] = k
			}
		}
	}
	if s := creationSequence(op.OpLetter, fusion.NewNumber(fusion.MaxSite, 9999).Terminal(),
		math.MaxUint64); s > math.MaxUint32 {
		t.Errorf("to a terminal: %#x", s)
	}
}
