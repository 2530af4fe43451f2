package thin

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

func TestAnyKPiecesRestoreAUnit(t *testing.T) {
	r := rand.New(rand.NewPCG(91, 0))
	for _, size := range []int{79, 147, 148, 149, 600, 9000} {
		unit := append([]byte{signedUnit}, make([]byte, size-1)...) // it ends like the padding
		unit[size/2] = 1
		k := piecesFor(unit, 78)
		pieces, err := cut(unit, 7, k)
		if err != nil || len(pieces[0]) > 78 {
			t.Fatalf("%d octets: %v", size, err)
		}
		r.Shuffle(len(pieces), func(i, j int) { pieces[i], pieces[j] = pieces[j], pieces[i] })
		var all assemblies
		for i, p := range pieces[:k] {
			if got := all.add(p); (i == k-1) != bytes.Equal(got, unit) || (i < k-1 && all.add(p) != nil) {
				t.Fatalf("%d octets, piece %d of %d: %x", size, i, k, got)
			}
		}
	}
}

func TestAUnitWhoseNumberComesRoundAgainIsNotTakenForTheOldOne(t *testing.T) {
	var all assemblies
	for _, fill := range []byte{1, 2} {
		unit := append([]byte{pairUnit}, bytes.Repeat([]byte{fill}, 100)...)
		pieces, _ := cut(unit, 7, 2)
		if first := all.add(pieces[0]); first != nil || !bytes.Equal(all.add(pieces[1]), unit) {
			t.Errorf("unit %d isn't restored", fill)
		}
		if all.add(pieces[2]) != nil || !bytes.Equal(all.add(pieces[3]), unit) {
			t.Error("the usual copy needs no second acknowledgement, and a further piece does")
		}
	}
}

func TestAUnitOpensOnlyUnchangedInItsContextAndWithItsKey(t *testing.T) {
	s, plain := newSealer([]byte("the pair's")), []byte("三人被困")
	ctx := record.Context{From: 4, To: 3, Incarnation: 9}
	contexts := []record.Context{{From: 4, To: 3}, ctx}
	for _, unencrypted := range []bool{false, true} {
		unit := s.seal(ctx, plain, unencrypted)
		if in, got, _ := s.open(contexts, unit); !reflect.DeepEqual(in, ctx) || !bytes.Equal(got, plain) || bytes.Contains(unit, plain) != unencrypted {
			t.Errorf("%x opens as %q in %+v", unit, got, in)
		}
		_, _, byOthers := newSealer([]byte("another pair's")).open(contexts, unit)
		if _, _, elsewhere := s.open(contexts[:1], unit); byOthers || elsewhere {
			t.Errorf("with another key: %v, in another context: %v", byOthers, elsewhere)
		}
		for bit := 8; bit < 8*len(unit); bit++ {
			changed := slices.Clone(unit)
			changed[bit/8] ^= 1 << (bit % 8)
			if _, _, genuine := s.open(contexts, changed); genuine {
				t.Fatalf("bit %d may be changed", bit)
			}
		}
	}
}

func TestAnAcknowledgementStaysShortAndNamesWhatHasJustCome(t *testing.T) {
	var taken op.Ranges
	for n := range uint64(1000) {
		taken.Insert(2*n + 1)
	}
	got := (&Pair{fresh: []uint64{501}}).shorten(taken)
	if len(got) > op.LastRanges+2 || !got.Has(1) || !got.Has(501) || !got.Has(1999) || len(got.Minus(taken)) > 0 {
		t.Errorf("%v", got)
	}
}

func FuzzPieces(f *testing.F) {
	pieces, _ := cut(append([]byte{pairUnit}, make([]byte, 40)...), 7, 2)
	f.Add(joinParts(pieces[1:4]))
	f.Fuzz(func(t *testing.T, packet []byte) {
		var all assemblies
		for _, p := range splitParts(append([]byte{several}, packet...)) {
			if unit := all.add(p); len(unit) > len(packet)+1 || len(all) > maxAssemblies {
				t.Errorf("a unit of %d octets, %d assemblies", len(unit), len(all))
			}
		}
	})
}
