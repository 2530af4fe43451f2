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

// echoDetector is a recorder that finds bursts from nets on which nobody talks. Those are echoes of our own
// speech.
type echoDetector struct {
	ether  *ether
	mu     sync.Mutex
	bursts int
	echoes []string
}

func (d *echoDetector) Begin(b talk.BurstInfo) talk.Recording {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.bursts++
	if b.Net == "" {
		return noRecorder{}
	}
	d.ether.mu.Lock()
	defer d.ether.mu.Unlock()
	if len(d.ether.calls[b.Net]) == 0 && time.Since(d.ether.lastTalkEnd[b.Net]) > d.ether.delay+2*time.Second {
		d.echoes = append(d.echoes, fmt.Sprintf("%s in %s", b.Net, b.Talk))
	}
	return noRecorder{}
}

// TestNothingComesBackToTheNetThatItCameFrom is the worst case for loops. People press at random on two nets,
// two gateways hear each net, and a dispatcher patches and parts the two groups.
func TestNothingComesBackToTheNetThatItCameFrom(t *testing.T) {
	for seed := range uint64(30) {
		bubble.Test(t, func(t *testing.T) { runRandomPresses(t, seed) })
	}
}

func runRandomPresses(t *testing.T, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 1))
	e := newEther(time.Duration(r.IntN(150)) * time.Millisecond)
	detector := &echoDetector{ether: e}
	node := newTestNodeWith(t, e, detector)
	var rigs []*rig
	for i, net := range []string{"a", "b", "a", "b"} {
		groups := []fusion.Number{groupA, groupB}
		if r.IntN(2) == 0 {
			groups = groups[i/2 : i/2+1]
		}
		cfg := radio.Config{Duplex: r.IntN(2) == 0, Lead: time.Duration(r.IntN(200)) * time.Millisecond, Tail: time.Duration(r.IntN(200)) * time.Millisecond}
		rigs = append(rigs, node.radio(fmt.Sprintf("%s%d", net, i), net, cfg, groups...))
	}
	desks := []*console{node.console(10101, groupA), node.console(10102, groupB)}
	patch := fusion.ID{1}
	patched := false
	var people sync.WaitGroup
	presses := 0
	for range 40 {
		switch r.IntN(6) {
		case 0:
			if patched {
				_ = node.exchange.Part(patch)
			} else {
				_ = node.exchange.Patch(patch, []fusion.Number{groupA, groupB})
			}
			patched = !patched
		case 1, 2:
			d, n, emergency := desks[r.IntN(2)], 1+r.IntN(40), r.IntN(5) == 0
			presses++
			people.Go(func() { d.say(n, emergency) })
		default:
			net, who, n, emergency := []string{"a", "b"}[r.IntN(2)], 100+presses, 1+r.IntN(40), r.IntN(5) == 0
			presses++
			people.Go(func() { e.say(net, who, n, radio.Call{Emergency: emergency}) })
		}
		time.Sleep(time.Duration(r.IntN(3000)) * time.Millisecond)
	}
	people.Wait()
	time.Sleep(5 * time.Second)
	for _, x := range rigs {
		if s := x.channel.State(); x.onAir() || s.Heard != "" || s.Sends != "" {
			t.Errorf("seed %d: %s is still active when nobody talks: %+v", seed, x.name, s)
		}
	}
	if node.exchange.Talking() > 0 {
		t.Errorf("seed %d: somebody has the floor when nobody talks", seed)
	}
	for net, list := range e.heard {
		for _, p := range list {
			// Talkers on radios are numbered from 100, consoles above 10000.
			if p.talker >= 100 && p.talker < 10000 && e.netOf[p.talker] == net {
				t.Errorf("seed %d: net %s gets its own speech back from %s", seed, net, p.gateway)
				break
			}
		}
	}
	if len(e.collisions) > 0 {
		t.Errorf("seed %d: two of our transmitters on one net: %v", seed, e.collisions)
	}
	if len(detector.echoes) > 0 {
		t.Errorf("seed %d: echoes were taken for talkers: %v", seed, detector.echoes)
	}
	if detector.bursts > 3*presses {
		t.Errorf("seed %d: %d bursts of %d presses", seed, detector.bursts, presses)
	}
	node.close()
}
