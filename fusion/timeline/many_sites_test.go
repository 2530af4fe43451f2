package timeline_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func TestSitesBeyondTheLimitOfAGatheringAreNamed(t *testing.T) {
	p := newProvince(t)
	sites := []fusion.Site{2, 3}
	add := func() *virtual.Site {
		n := fusion.Site(len(sites) + 2)
		sites = append(sites, n)
		return p.Add(n, fmt.Sprint("乡镇", n))
	}
	// Only the city has to know all sites, so the others stop once their parents have listed them.
	p.county.Isolate()
	for len(sites) <= state.MaxGathered {
		county := add()
		for range 16 {
			add().Join(county, "")
		}
		p.run(3 * time.Second)
		for _, township := range county.Isolate() {
			township.LoseQuorum()
		}
		county.Join(p.city, "")
		p.run(3 * time.Second)
		county.Isolate()
		county.LoseQuorum()
	}
	r := p.review(p.city)
	for some := range slices.Chunk(sites[:state.MaxGathered], state.MaxGatheredAtOnce) {
		p.city.Do(command.TimelineGather, state.GatherRequest{Timeline: r.id, Sites: some, From: p.began, To: p.now()})
	}
	last := sites[state.MaxGathered]
	r.wantShare(last-1, "asked", "not_gathered")
	r.wantShare(last, "not_asked", "beyond_limit")
	request := state.GatherRequest{Timeline: r.id, Sites: []fusion.Site{last}, From: p.began, To: p.now()}
	if _, err := p.city.Try(command.TimelineGather, request); fusion.ReasonOf(err) != "too_many_gathered" {
		t.Fatal(err)
	}
}
