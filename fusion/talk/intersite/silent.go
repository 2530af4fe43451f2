package intersite

import (
	"time"

	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// answeringLink is a Link whose bearer gets acknowledgements for its packets.
type answeringLink interface {
	// Answers returns a number that grows when more is acknowledged, and how long an acknowledgement may take.
	Answers() (progress uint64, roundTrip time.Duration)
}

// bearerTries is for how many round trips, beyond the silence limit, a bearer may get no acknowledgement.
const bearerTries = 3

// checkBearer notes whether a link in the tree seems dead. A silent neighbour is no proof: a crowded link drops live
// datagrams, but still carries the relay's data. So if the bearer gets acknowledgements, they must have stopped too.
func (l *session) checkBearer(now time.Time) {
	dead := !l.up && l.inTree.Load()
	if link, ok := l.link.(answeringLink); ok {
		progress, roundTrip := link.Answers()
		if progress != l.bearerProgress {
			l.bearerProgress, l.bearerHeardAt = progress, now
		}
		dead = dead && min(now.Sub(l.heardAt), now.Sub(l.bearerHeardAt)) > l.silenceLimit()+bearerTries*roundTrip
	}
	if l.dead.Swap(dead) != dead {
		l.bridge.announceLinks()
	}
}

// silentHere returns the neighbours whose links at this node all seem dead.
func (b *Bridge) silentHere() tree.Set {
	var dead, alive tree.Set
	for _, l := range b.allSessions() {
		if l.dead.Load() {
			dead.Add(l.site)
		} else {
			alive.Add(l.site)
		}
	}
	return dead.Minus(alive)
}

// Silent returns the neighbours in the tree that answer neither heartbeats nor the bearer, although a node of
// this site still has a link. Routes can avoid them long before the bearer gives up.
func (b *Bridge) Silent() (sites tree.Set) {
	reported := b.silentHere()
	b.mu.Lock()
	for _, links := range b.nodeLinks {
		for _, link := range links {
			reported = reported.Or(tree.SetOf(link.Silent...))
		}
	}
	b.mu.Unlock()
	for s := range reported.All() {
		if !b.Hears(s) {
			sites.Add(s)
		}
	}
	return sites
}
