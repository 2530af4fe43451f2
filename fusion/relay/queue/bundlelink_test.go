package queue_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

func bundleProfile(oneWay bool) bearer.Profile {
	return bearer.Profile{Name: "tcpcl", Rate: 1_000_000, Frame: 1 << 20, Bundles: true, Lowest: fusion.Routine, OneWay: oneWay}
}

func opLetter(dest fusion.Site, seq uint64, from fusion.Site) queue.Letter {
	return queue.Letter{Key: queue.Key{Dest: dest, Kind: op.OpLetter, Author: 9, Incarnation: 1, Seq: seq}, Precedence: fusion.Routine, Size: 100, From: from}
}

func TestANodeOfOthersIsAskedForWhatItIsListedForAndNeverForWhatItBrought(t *testing.T) {
	m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return []byte("x"), nil }})
	now, foreign := time.UnixMilli(1_800_000_000_000), bearer.ForeignNeighbour("ipn:5001.0")
	if !bearer.IsForeign(foreign) || bearer.IsForeign(fusion.MaxSite) || foreign != bearer.ForeignNeighbour("ipn:5001.0") {
		t.Fatal(foreign)
	}
	m.Handle(now, queue.LinkUp{Link: 1, Neighbour: foreign, Profile: bundleProfile(true), Carries: []fusion.Site{2}})
	for seq, c := range []struct {
		letter queue.Letter
		routed bool
	}{
		{opLetter(2, 0, 0), true},
		{opLetter(3, 1, 0), false},       // the foreign node doesn't reach site 3
		{opLetter(2, 2, foreign), false}, // it came from the foreign node
		{opLetter(2, 3, 4), true},        // it came from another neighbour
	} {
		m.Handle(now, queue.Offer{Letter: c.letter})
		d, _ := m.Explain(c.letter.Key)
		if routed := len(d.Chosen) > 0; routed != c.routed {
			t.Errorf("letter %d: %s", seq, d)
		}
		if c.routed && !strings.Contains(d.String(), "a node of others") {
			t.Error(d)
		}
	}
}

// TestABundleGoesInOnePiece connects a Machine to a neighbour that doesn't know frames.
func TestABundleGoesInOnePiece(t *testing.T) {
	data := bytes.Repeat([]byte("bundle"), 250_000) // more than the profile's frame
	m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return data, nil }})
	now := time.UnixMilli(1_800_000_000_000)
	sent := func(out []queue.Output) (all []bearer.Bundle) {
		for _, o := range out {
			if s, ok := o.(queue.Send); ok {
				all = append(all, s.Bundle)
			}
		}
		return all
	}
	m.Handle(now, queue.LinkUp{Link: 1, Neighbour: 2, Profile: bundleProfile(false)})
	if got := m.Handle(now, queue.Room{Link: 1}); len(got) > 0 {
		t.Errorf("a new link of bundles outputs %+v, want nothing", got)
	}
	got := sent(m.Handle(now, queue.Offer{Letter: opLetter(2, 1, 0)}))
	if len(got) != 1 || got[0].Answer != bearer.NoAnswer || !bytes.Equal(got[0].Data, data) {
		t.Fatalf("%d bundles", len(got))
	}
	handed := false
	for _, o := range m.Handle(now, queue.Received{Link: 1, Bundle: bearer.Bundle{Answer: bearer.Taken, Transfer: got[0].Transfer}}) {
		_, ok := o.(queue.Handed)
		handed = handed || ok
	}
	if !handed {
		t.Error("no Handed after the neighbour took the bundle")
	}

	// The other direction: a bundle arrives, and gets each of the three answers.
	data = data[:1000]
	for answer, in := range map[bearer.Answer]queue.Input{bearer.Taken: queue.Taken{Link: 1, Transfer: 7},
		bearer.Later: queue.Reject{Link: 1, Transfer: 7, Later: true}, bearer.Refused: queue.Reject{Link: 1, Transfer: 7}} {
		arrived := m.Handle(now, queue.Received{Link: 1, Bundle: bearer.Bundle{Transfer: 7, Data: data}})
		if a, ok := arrived[0].(queue.Arrived); !ok || !bytes.Equal(a.Bundle, data) {
			t.Fatalf("%T", arrived[0])
		}
		m.Handle(now, in)
		if got := sent(m.Handle(now, queue.Room{Link: 1})); len(got) != 1 || got[0].Answer != answer || got[0].Transfer != 7 {
			t.Errorf("%+v instead of %d", got, answer)
		}
	}
}
