package intersite_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestOfTwoNodesWithALinkOneCarries checks that speech uses the bearer once, and the other node's link when a
// node dies. Either site may be the one with two nodes.
func TestOfTwoNodesWithALinkOneCarries(t *testing.T) {
	for two := range 2 {
		bubble.Test(t, func(t *testing.T) {
			s := [2]*site{newSite(t, t.Context(), 1), newSite(t, t.Context(), 2)}
			s[0].shares[2], s[1].shares[1] = []fusion.Number{shared}, []fusion.Number{shared}
			many, one := s[two], s[1-two]
			var nodes [2]*intersite.Bridge
			var stop [2]func()
			var links [2]*end
			for i := range nodes { // they tell one another within a few ms
				tell := func(m []byte) {
					time.AfterFunc(5*time.Millisecond, func() { nodes[1-i].Nodes().Hear(fmt.Sprint("n", i+1), m) })
				}
				nodes[i], stop[i] = many.bridge(t.Context(), fmt.Sprint("n", i+1), tell)
				defer stop[i]()
			}
			synctest.Wait()
			for i := range nodes {
				links[i] = tie(many, one, nodes[i], one.b, satellite(), 0)
			}
			time.Sleep(3 * time.Second)
			x, y := many.user(1), one.user(1)
			octets := func() (of [2]int) {
				for i, l := range links {
					_, there := l.took()
					_, back := l.other.took()
					of[i] = there + back
				}
				return of
			}
			for _, speaker := range []*user{x, y} {
				before := octets()
				burst := speaker.press(fusion.Routine, false)
				speaker.say(100)
				after := octets()
				if a, b := after[0]-before[0], after[1]-before[1]; min(a, b)*3 > max(a, b) {
					t.Errorf("site %d talks: %d and %d octets by the two links", speaker.s.number, a, b)
				}
				speaker.seat.Release()
				time.Sleep(2 * time.Second)
				if ear := map[*user]*user{x: y, y: x}[speaker]; len(ear.heard(burst)) != 100 {
					t.Errorf("%d packets of 100 are heard", len(ear.heard(burst)))
				}
			}
			burst := y.press(fusion.Routine, false)
			defer y.speaks(300)()
			time.Sleep(time.Second)
			carries := 0
			if st := nodes[1].Status(); st[0].Groups > 0 {
				carries = 1
			}
			links[carries].quiet(true) // the node is dead, and tells nobody
			stop[carries]()
			died := time.Now()
			time.Sleep(time.Second)
			nodes[1-carries].Nodes().Down(fmt.Sprint("n", carries+1))
			n := len(x.heard(burst))
			for len(x.heard(burst)) == n && time.Since(died) < 5*time.Second {
				time.Sleep(10 * time.Millisecond)
			}
			t.Logf("site %d has two nodes: heard by the other one after %v", many.number, time.Since(died))
			if d := time.Since(died); d > 2500*time.Millisecond {
				t.Errorf("the other node takes over after %v", d)
			}
			time.Sleep(time.Second)
			if more := len(x.heard(burst)) - n; more < 40 {
				t.Errorf("%d packets in the second after that", more)
			}
		})
	}
}
