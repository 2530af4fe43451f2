package queue_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// TestRainMovesWhatWaitsToAnotherBearer checks that waiting letters move as soon as the rain begins, and back
// only when it has been over for a while. Estimates follow the link at once.
func TestRainMovesWhatWaitsToAnotherBearer(t *testing.T) {
	m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return make([]byte, 10_000), nil }})
	now := time.Unix(1_700_000_000, 0)
	k := queue.Key{Dest: 2, Kind: op.OpLetter, Author: 1, Seq: 1}
	wantBearer := func(want string, expected time.Duration) {
		t.Helper()
		d, ok := m.Expect(k)
		if !ok || len(d.Chosen) != 1 || d.Chosen[0].Bearer != want || d.Chosen[0].Expected != expected {
			t.Errorf("%+v, want %s in %v", d, want, expected)
		}
	}
	setVSATRate := func(rate int64) { m.Handle(now, queue.Weather{Link: 1, Rate: rate, Delay: 300 * time.Millisecond}) }
	m.Handle(now, queue.LinkUp{Link: 1, Neighbour: 2, Profile: bearer.Profile{Name: "vsat", Rate: 2_000_000, Delay: 300 * time.Millisecond, Frame: 100, Lowest: fusion.Routine}})
	m.Handle(now, queue.LinkUp{Link: 2, Neighbour: 2, Profile: bearer.Profile{Name: "handset", Rate: 80_000, Delay: 200 * time.Millisecond, Frame: 100, Lowest: fusion.Routine}})
	m.Handle(now, queue.Offer{Letter: queue.Letter{Key: k, Precedence: fusion.Routine, Size: 10_000}})
	wantBearer("vsat", 340*time.Millisecond)
	setVSATRate(1_900_000)
	setVSATRate(1_600_000)
	wantBearer("vsat", 350*time.Millisecond)
	setVSATRate(40_000)
	wantBearer("handset", 1200*time.Millisecond)
	for range 6 { // showers
		setVSATRate(2_000_000)
		now = now.Add(5 * time.Second)
		m.Handle(now, queue.Tick{})
		wantBearer("handset", 1200*time.Millisecond)
		setVSATRate(40_000)
		now = now.Add(5 * time.Second)
	}
	setVSATRate(2_000_000)
	now = now.Add(11 * time.Second)
	m.Handle(now, queue.Tick{})
	wantBearer("vsat", 340*time.Millisecond)
	m.Handle(now, queue.Weather{Link: 9, Rate: 1}) // an unknown link is ignored
}
