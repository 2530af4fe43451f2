package tree_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func TestSitesMayJoinInAnyOrderAndAtAnyPace(t *testing.T) {
	parents := []fusion.Site{2: 1, 3: 2, 4: 2, 5: 3, 6: 4, 7: 1, 8: 7, 9: 8}
	for _, seed := range []uint64{31, 35, 39, 41, 47, 50, 56} {
		p, random := &province{virtual.New(), t}, rand.New(rand.NewPCG(seed, 0))
		pause := func() { p.run(time.Duration(random.IntN(300<<(seed%5))) * time.Millisecond) }
		for n := 1; n < len(parents); n++ {
			p.add(fusion.Site(n))
			pause()
		}
		for _, n := range random.Perm(len(parents)) {
			if parents[n] != 0 {
				p.Sites[fusion.Site(n)].Join(p.Sites[parents[n]], "")
				pause()
			}
		}
		if seed%2 == 1 { // an extra link, and a county that moves with its township
			p.Sites[5].Enrol(p.Sites[9])
			pause()
			p.Sites[4].Join(p.Sites[7], "")
		}
		p.run(20 * time.Second)
		for n, s := range p.Sites {
			if routes, err := s.State().Routes(); err != nil || routes.Fast.Len() != len(p.Sites) {
				t.Errorf("seed %d: site %d reaches only %v: %v", seed, n, routes.Fast.List(), err)
			}
		}
	}
}
