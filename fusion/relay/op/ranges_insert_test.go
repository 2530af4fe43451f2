package op_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/op"
)

func TestInsertGivesWhatAddGives(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var got, want op.Ranges
	for range 2000 {
		n := 1 + random.Uint64N(300)
		got.Insert(n)
		if want = want.Add(n); !slices.Equal(got, want) {
			t.Fatalf("after %d: %v, want %v", n, got, want)
		}
	}
}
