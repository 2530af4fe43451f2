package radio_test

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// witness is a recorder that finds bursts from nets on which nobody talks. Those are echoes of our own
// speech.
type witness struct {
	e      *ether
	mu     sync.Mutex
	bursts int
	echoes []string
}

func (w *witness) Begin(b talk.BurstInfo) talk.Recording {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.bursts++
	if b.Net == "" {
		return noRecorder{}
	}
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	if len(w.e.talks[b.Net]) == 0 && time.Since(w.e.last[b.Net]) > w.e.delay+2*time.Second {
		w.echoes = append(w.echoes, fmt.Sprintf("%s in %s", b.Net, b.Talk))
	}
	return noRecorder{}
}

// TestNothingComesBackToTheNetThatItCameFrom is the worst case for loops. People press at random on two nets,
// two gateways hear each net, and a dispatcher patches and parts the two groups.
func TestNothingComesBackToTheNetThatItCameFrom(t *testing.T) {
	for seed := range uint64(30) {
		bubble.Test(t, func(t *testing.T) { walk(t, seed) })
	}
}

func walk(t *testing.T, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 1))
	e := newEther(time.Duration(r.IntN(150)) * time.Millisecond)
	see := &witness{e: e}
	w := newTownWith(t, e, see)
	var rigs []*rig
	for i, net := range []string{"a", "b", "a", "b"} {
		groups := []fusion.Number{groupA, groupB}
		if r.IntN(2) == 0 {
			groups = groups[i/2 : i/2+1]
		}
		cfg := radio.Config{Duplex: r.IntN(2) == 0, Lead: time.Duration(r.IntN(200)) * time.Millisecond, Tail: time.Duration(r.IntN(200)) * time.Millisecond}
		rigs = append(rigs, w.radio(fmt.Sprintf("%s%d", net, i), net, cfg, groups...))
	}
	desks := []*console{w.console(10101, groupA), w.console(10102, groupB)}
	patch := fusion.ID{1}
	patched := false
	var people sync.WaitGroup
	presses := 0
	for range 40 {
		switch r.IntN(6) {
		case 0:
			if patched {
				_ = w.x.Part(patch)
			} else {
				_ = w.x.Patch(patch, []fusion.Number{groupA, groupB})
			}
			patched = !patched
		case 1, 2:
			d, n, urgent := desks[r.IntN(2)], 1+r.IntN(40), r.IntN(5) == 0
			presses++
			people.Go(func() { d.say(n, urgent) })
		default:
			net, who, n, urgent := []string{"a", "b"}[r.IntN(2)], 100+presses, 1+r.IntN(40), r.IntN(5) == 0
			presses++
			people.Go(func() { e.say(net, who, n, radio.Call{Emergency: urgent}) })
		}
		time.Sleep(time.Duration(r.IntN(3000)) * time.Millisecond)
	}
	people.Wait()
	time.Sleep(5 * time.Second)
	for _, x := range rigs {
		if s := x.ch.State(); x.onAir() || s.Heard != "" || s.Sends != "" {
			t.Errorf("seed %d: %s goes on when nobody talks: %+v", seed, x.name, s)
		}
	}
	if w.x.Talking() > 0 {
		t.Errorf("seed %d: somebody has the floor when nobody talks", seed)
	}
	for net, list := range e.heard {
		for _, p := range list {
			if p.who >= 100 && p.who < 10000 && e.spoke[p.who] == net {
				t.Errorf("seed %d: %s is told by %s what was said there", seed, net, p.by)
				break
			}
		}
	}
	if len(e.twice) > 0 {
		t.Errorf("seed %d: two of our transmitters on one net: %v", seed, e.twice)
	}
	if len(see.echoes) > 0 {
		t.Errorf("seed %d: taken for a talker: %v", seed, see.echoes)
	}
	if see.bursts > 3*presses {
		t.Errorf("seed %d: %d bursts of %d presses", seed, see.bursts, presses)
	}
	w.close()
}
