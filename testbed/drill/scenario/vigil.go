package scenario

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
)

const (
	usageInterval = 2 * time.Second // interval for measuring the use of a link
	smallBacklog  = 50              // up to this many owed entries don't disturb the measurement
)

// monitorLinks watches links that have come back, until end is called. It records which sites claim a group
// as theirs, and how much of a link the recordings use.
func (p *player) monitorLinks() (end func()) {
	watching, stop := context.WithCancel(p.life)
	done, catchingUp := make(chan struct{}), p.owedAtMend > smallBacklog
	go func() {
		defer close(done)
		for catchingUp && watching.Err() == nil { // don't measure yet: owed entries may use the whole link
			settled, _ := p.settled(watching)
			catchingUp = !settled
			p.noteOwners(watching)
			_ = delivery.Pause(watching, pollInterval)
		}
		for last := false; !last; { // measures once more after the stop
			last = watching.Err() != nil
			p.noteLinkUsage()
			p.noteOwners(watching)
		}
	}()
	return func() { stop(); <-done }
}

// noteLinkUsage records how much of each direction of each link is used.
func (p *player) noteLinkUsage() {
	before, began := p.octets(), time.Now()
	if delivery.Pause(p.life, usageInterval) != nil {
		return
	}
	for dir, octets := range p.octets() {
		if dir.rate > 0 {
			p.tally.add("recordings_share", float64(octets-before[dir])*8/float64(dir.rate)/time.Since(began).Seconds())
		}
	}
}

// noteOwners records the groups that two sites, or none, claim as theirs at the same time. The home site of a
// group gets requests for edits, and all others make them. Sites that don't answer are skipped.
// An overlay is a site's own edit of a group whose home is elsewhere.
func (p *player) noteOwners(ctx context.Context) {
	for _, s := range p.Sites {
		e, err := p.edits(ctx, s.Name)
		if err != nil {
			continue
		}
		for _, g := range p.Groups {
			n, home := p.groupNumber(g.Name), g.Home == s.Name
			asks := slices.ContainsFunc(e.Overlays, func(o state.Overlay) bool { return o.Group == n })
			asked := slices.ContainsFunc(e.Requests, func(r state.GroupRequest) bool { return r.Group == n })
			if (home && asks) || (!home && asked) {
				p.Book.Say("%s: is %s its home? it asks for an edit: %v; it is asked for one: %v", g.Name, s.Name, asks, asked)
				p.tally.markDisputed(g.Name)
			}
		}
	}
}

// ownerless returns the number of groups whose home was in doubt since a link came back, or that a site knows
// in another form than the home site without having requested a change.
func (p *player) ownerless(ctx context.Context) (wrong int) {
	p.stopMonitor()
	p.noteOwners(ctx)
	for _, g := range p.Groups {
		home, err := p.viewOf(ctx, g.Home, g.Name)
		good := err == nil && !p.tally.disputed[g.Name]
		for _, site := range g.With {
			v, err := p.viewOf(ctx, site, g.Name)
			asks := slices.ContainsFunc(v.edits.Overlays, func(o state.Overlay) bool { return o.Group == v.group.Number && o.State == state.EditPending })
			v.group.Revision = home.group.Revision // each site has its own revisions
			good = good && err == nil && (asks || v.group == home.group)
		}
		if !good {
			wrong++
		}
	}
	return wrong
}
