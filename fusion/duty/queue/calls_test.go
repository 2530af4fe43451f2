package queue_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

func TestTheSiteAboveKnowsACarriedCallByItsKeys(t *testing.T) {
	c := newCounty(t)
	c.below.write(c.below.addPerson(1), "救命，有人被困")
	c.below.report(c.below.addPerson(2), counts{"trapped": 5})
	c.run(3 * time.Minute)
	told := must(kv.Ask(c.below.State().Reader(), func(r kv.Source) *state.OpenCalls {
		return queue.OwnCalls(r, c.below.Number)
	}))
	above := must(kv.Ask(c.above.State().Reader(), func(r kv.Source) (keys [][]uint32) {
		for _, m := range matter.Open(r) {
			keys = append(keys, queue.CallKeys(r, m))
		}
		return keys
	}))
	if len(told.First) != 2 || len(above) != 2 {
		t.Fatalf("the township tells %+v, and the county has %v", told, above)
	}
	for i, call := range told.First {
		for j, keys := range above {
			isShared := func(key uint32) bool { return slices.Contains(keys, key) }
			if slices.ContainsFunc(call.Keys, isShared) != (i == j) {
				t.Errorf("call %d has the keys %v, and the county's matter %d has %v", i, call.Keys, j, keys)
			}
		}
	}
}
