package apply_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

func TestTheNewestPositionOfAUnitCountsInWhateverOrderTheyCome(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		share(a, 2)
		a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
		exchange(a, b)
		newest, letters := state.Millis(0), [][]byte{}
		for i := range rapid.IntRange(1, 12).Draw(rt, "fixes") {
			at := state.Millis(a.now - int64(rapid.IntRange(0, 60_000).Draw(rt, "age")))
			newest = max(newest, at)
			a.do(command.FixSet, state.Fix{Unit: 10001, Lat: 30 + float64(i)/1000, Lon: 104, At: at})
			letters = append(letters, a.owed(2)...)
		}
		order := rapid.Permutation(slices.Collect(func(yield func(int) bool) {
			for i := range letters {
				if !yield(i) {
					return
				}
			}
		})).Draw(rt, "order")
		for _, i := range order {
			b.take(1, letters[i])
		}
		exchange(a, b)
		x, y := must[state.Fix](t)(a.view().Fix(10001)), must[state.Fix](t)(b.view().Fix(10001))
		if x != y || x.At != newest {
			rt.Fatalf("%+v, %+v, newest %d", x, y, newest)
		}
	})
}

func TestPositionsThatAreWrongOrOfOthersAreRefused(t *testing.T) {
	a := federated(t, 1, 2)
	a.refused("unit_unknown", command.FixSet, state.Fix{Unit: 10077, Lat: 1, Lon: 1})
	a.refused("bad_position", command.FixSet, state.Fix{Unit: 10001, Lat: 91, Lon: 1})
	a.refused("bad_position", command.FixSet, state.Fix{Unit: 10001, Lat: 1, Lon: -181})
	a.refused("bad_position", command.FixSet, state.Fix{Unit: 10001, Lat: 1, Lon: 1, Accuracy: -1})
	a.refused("bad_time", command.FixSet, state.Fix{Unit: 10001, Lat: 1, Lon: 1, At: state.Millis(a.now + 600_000)})
	a.do(command.FixSet, state.Fix{Unit: 10001, Lat: 1, Lon: 1})
	if f := must[state.Fix](t)(a.view().Fix(10001)); f.At == 0 {
		t.Fatalf("%+v", f)
	}
	if st := must[[]ledger.Stream](t)(a.view().Streams(2)); len(st) != 0 {
		t.Fatalf("the fix of a unit that shares no group was sent: %+v", st)
	}
}

func TestUnderAFullStorePositionsGoFirstAndOfEachUnitOneWaits(t *testing.T) {
	a := federated(t, 1)
	p := peer(2)
	p.Store = 3000
	a.do(command.PeerSet, p)
	share(a, 2)
	for _, u := range []fusion.Number{10001, 10002} {
		a.do(command.MemberSet, state.Member{Group: 10100, Unit: u})
		for i := range 20 {
			a.do(command.FixSet, state.Fix{Unit: u, Lat: 30 + float64(i)/1000, Lon: 104})
		}
	}
	waiting := func() int { return must[[]ledger.Stream](t)(a.view().Streams(2))[0].Count }
	count := waiting()
	if count > 10 {
		t.Fatalf("%d ops wait, but only one fix of each unit should", count)
	}
	texts := []fusion.ID{}
	for i := range 4 {
		texts = append(texts, a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: fmt.Sprint(i, "水位上涨"), Precedence: fusion.Routine}))
	}
	// Send messages until the full store gives one up. No fix may be left by then.
	const unitFixed = 34 // op.UnitFixed
	for i := 0; ; i++ {
		evicted := 0
		for _, id := range texts {
			if must[[]state.Carriage](t)(a.view().Carriages(id))[0].State == state.GivenUp {
				evicted++
			}
		}
		fixes := 0
		for _, e := range must[[]ledger.Outgoing](t)(a.view().Outgoing(2, 1<<32|1, 0, 100)) {
			if o, err := a.view().Op(e.ID); err == nil && o.Type == unitFixed {
				fixes++
			}
		}
		if evicted > 0 && fixes > 0 {
			t.Fatalf("%d messages were given up while %d fixes waited", evicted, fixes)
		}
		if evicted > 0 || i > 60 {
			break
		}
		texts = append(texts, a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "再报", Precedence: fusion.Routine}))
	}
}
