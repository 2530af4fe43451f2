package intersite

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

// Every node makes the site's plan by itself, from the links and listeners of all nodes.

const (
	planPause   = 20 * time.Millisecond // least time between two plans
	reviewEvery = time.Second           // how often the listeners are counted even if nothing wakes the planner
	// A group counts as attended for so long after its last participant has left, since a page may only be reloading.
	attendedFor = 5 * time.Second
)

// interests holds one site's interest in each group.
type interests map[fusion.Number]branch.Interest

// planning belongs to the goroutine of keepPlan.
type planning struct {
	*Bridge
	planner    branch.Planner
	lastMap    *branch.Map
	attendedAt map[fusion.Number]time.Time
}

// keepPlan keeps the plan up to date until ctx ends.
func (b *Bridge) keepPlan(ctx context.Context) {
	p := planning{Bridge: b, attendedAt: make(map[fusion.Number]time.Time)}
	ticker := jobs.NewTicker(ctx, reviewEvery)
	for wokenAt := time.Now(); ; {
		p.update()
		select {
		case <-b.planWake:
			jobs.Pause(ctx, time.Until(wokenAt.Add(planPause)))
			wokenAt = time.Now()
		case <-ticker.Next():
		case <-ctx.Done():
			return
		}
	}
}

// Review says that Config.Map or Config.Watched may have a new answer. It doesn't block.
func (b *Bridge) Review() { jobs.Poke(b.planWake) }

// replan asks for a new plan.
func (b *Bridge) replan() {
	b.planStale.Store(true)
	jobs.Poke(b.planWake)
}

// update tells the other nodes what has changed here, and makes a new plan if anything that it rests on has changed.
func (p *planning) update() {
	m := p.cfg.Map()
	news := p.interestsChanged.Swap(false)
	if audience := p.countAudience(m); !maps.Equal(audience, *p.audience.Load()) {
		p.audience.Store(&audience)
		news = true
	}
	if watched := p.cfg.Watched(); watched != *p.watched.Load() {
		p.watched.Store(&watched)
		news = true
	}
	if news {
		p.announceLinks()
	}
	if stale := p.planStale.Swap(false); !stale && !news && m == p.lastMap {
		return
	}
	p.lastMap = m
	links, disputed := p.compareLinks()
	p.disputed.Store(&disputed)
	plan := p.planner.Plan(m, p.heard(m, links))
	passing := make(map[fusion.Number]talk.GroupConfig, len(plan.Passing))
	for n, d := range plan.Passing {
		passing[n] = talk.GroupConfig{Prec: fusion.Routine, Duplex: d.Duplex, TalkLimit: d.TalkLimit}
	}
	p.cfg.Talks.Pass(passing)
	p.plan.Store(plan)
	for _, l := range p.allSessions() {
		jobs.Poke(l.wake)
	}
	p.cfg.Planned()
}

// countAudience returns the shared groups that are attended at this node.
func (p *planning) countAudience(m *branch.Map) interests {
	now, audience := p.cfg.Now(), make(interests)
	maps.DeleteFunc(p.attendedAt, func(_ fusion.Number, at time.Time) bool { return now.Sub(at) > attendedFor })
	for n := range m.Groups {
		hearing, attended := p.cfg.Talks.Audience(n)
		if attended {
			p.attendedAt[n] = now
		}
		if _, lately := p.attendedAt[n]; lately {
			audience[n] = branch.Interest{Attended: true, Hearing: hearing}
		}
	}
	return audience
}

// compareLinks returns the site's links, the best first, without those that disagree with a neighbour's best link on
// whether it is in the tree. A neighbour whose links disagree on that or on its interests is disputed. Its links then
// send heartbeats, since one of them may have died unnoticed while it rested.
func (b *Bridge) compareLinks() (links []linkInfo, disputed tree.Set) {
	carriers := make(map[fusion.Site]linkInfo)
	for _, link := range b.siteLinks() {
		carrier, found := carriers[link.Site]
		switch {
		case !found:
			carriers[link.Site] = link
		case link.InTree != carrier.InTree:
			disputed.Add(link.Site)
			continue
		case link.InTree && !maps.Equal(link.Interests, carrier.Interests):
			disputed.Add(link.Site)
		}
		links = append(links, link)
	}
	return links, disputed
}

// heard adds up the nodes' listeners, and takes each neighbour's interests from the first link that has them.
func (b *Bridge) heard(m *branch.Map, links []linkInfo) branch.Heard {
	h := branch.Heard{Interests: make(map[fusion.Number]map[fusion.Site]branch.Interest), TooThin: tooThin(links)}
	for _, link := range slices.Backward(links) { // backwards, so that the first link overwrites the others
		if m.Cut.Has(link.Site) {
			continue
		}
		own := link.Site == b.cfg.Self
		h.Live.Add(link.Site)
		h.Watched = h.Watched.Or(link.Watched)
		if !own && !link.InTree {
			h.Paired.Add(link.Site)
		}
		for n, interest := range link.Interests {
			if h.Interests[n] == nil {
				h.Interests[n] = make(map[fusion.Site]branch.Interest)
			}
			if own {
				interest.Hearing += h.Interests[n][link.Site].Hearing
			}
			h.Interests[n][link.Site] = interest
		}
	}
	return h
}
