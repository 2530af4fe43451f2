package queue_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

func TestWhatIsExpectedCountsWhatIsAheadNow(t *testing.T) {
	m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return make([]byte, 1000), nil }})
	now := time.Unix(1_700_000_000, 0)
	key := func(seq uint64) queue.Key { return queue.Key{Dest: 2, Kind: op.OpLetter, Author: 1, Seq: seq} }
	offer := func(seq uint64, p fusion.Precedence) {
		m.Handle(now, queue.Offer{Letter: queue.Letter{Key: key(seq), Precedence: p, Size: 1000}})
	}
	offer(1, fusion.Routine)
	if d, ok := m.Expect(key(1)); !ok || len(d.Chosen) != 0 || d.Handed != 0 {
		t.Fatalf("the letter should be held while there is no bearer: %+v", d)
	}
	vsat := bearer.Profile{Name: "vsat", Rate: 8000, Delay: 300 * time.Millisecond, Frame: 100, Lowest: fusion.Routine}
	m.Handle(now, queue.LinkUp{Link: 1, Neighbour: 2, Profile: vsat})
	offer(2, fusion.Routine)
	offer(3, fusion.Flash)
	// Each letter takes 1 s to send, and the flash goes first.
	for _, x := range []struct {
		seq      uint64
		ahead    int64
		expected time.Duration
	}{{3, 0, 1300 * time.Millisecond}, {1, 1000, 2300 * time.Millisecond}, {2, 2000, 3300 * time.Millisecond}} {
		d, ok := m.Expect(key(x.seq))
		if !ok || len(d.Chosen) != 1 || d.Chosen[0].Ahead != x.ahead || d.Chosen[0].Expected != x.expected {
			t.Errorf("letter %d: %+v", x.seq, d)
		}
	}
	l := m.Links()[0]
	if l.Drains[fusion.Flash] != 1300*time.Millisecond || l.Drains[fusion.Routine] != 3300*time.Millisecond || l.Drains[fusion.Immediate] != 0 {
		t.Fatalf("%v", l.Drains)
	}
	if _, ok := m.Expect(key(9)); ok {
		t.Fatal("Expect has an estimate for an unknown letter")
	}
}

func TestWhatIsHeldForAPlannedContactSaysWhen(t *testing.T) {
	m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return nil, nil }})
	now := time.Unix(1_700_000_000, 0)
	k := queue.Key{Dest: 2, Kind: op.OpLetter, Author: 1, Seq: 1}
	p := bearer.Profile{Name: "vsat", Rate: 8000, Frame: 100, Lowest: fusion.Routine}
	m.Handle(now, queue.Plan{Contacts: []queue.Contact{{Neighbour: 2, Profile: p, From: now.Add(time.Hour), To: now.Add(2 * time.Hour)}}})
	m.Handle(now, queue.Offer{Letter: queue.Letter{Key: k, Precedence: fusion.Routine, Size: 1000}})
	m.Handle(now.Add(30*time.Minute), queue.Tick{})
	d, ok := m.Expect(k)
	if !ok || len(d.Chosen) != 1 || d.Chosen[0].Link != 0 || d.Chosen[0].Expected != 30*time.Minute+time.Second {
		t.Fatalf("%+v", d)
	}
}
