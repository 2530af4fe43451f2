package timeline_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestSitesBeyondTheLimitOfAGatheringAreNamed(t *testing.T) {
	needs.Time(t, "it makes a tree of 258 sites")
	p := newProvince(t)
	sites := []fusion.Site{2, 3}
	for n := fusion.Site(4); len(sites) <= state.MaxGathered; n++ {
		parent := p.city
		if n >= 20 {
			parent = p.Sites[4+n%16]
		}
		p.Add(n, fmt.Sprint("乡镇", n)).Join(parent, "")
		if sites = append(sites, n); n == 19 {
			p.run(20 * time.Second)
		}
	}
	p.run(30 * time.Second)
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
