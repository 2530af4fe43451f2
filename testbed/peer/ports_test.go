package peer_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/testbed/peer"
)

func TestAPortIsGivenOutOnceAlthoughNobodyListensYet(t *testing.T) {
	const count = 400 // by chance alone, some eight would be the same
	var all []int
	for range count {
		ports, err := peer.FreePorts(1)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, ports...)
	}
	if slices.Sort(all); len(slices.Compact(all)) != count {
		t.Error("a port was given out twice")
	}
}
