package intersite

import (
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

// A session follows the plan of package branch if both ends count each other as members of their tree. Each end then
// sends its interests: what its side of the link wants of each group. Otherwise the two ends are a pair: they connect
// the groups that one of them shares with the other.

// maxHops is how many sites may pass a burst on. It ends one that circles while sites disagree about routes.
const maxHops = 4 * tree.MaxDepth

// followPlan switches the session to the newest plan, and between tree and pair. A zero time makes a job due at once.
func (l *session) followPlan() {
	if member := l.bridge.cfg.Map().InTree(l.site); member != l.weSaidTree {
		l.weSaidTree, l.nextBeat = member, time.Time{}
	}
	if inTree := l.weSaidTree && l.theySaidTree; l.inTree.Swap(inTree) != inTree {
		l.nextSharingCheck = time.Time{}
		l.publishInterests()
	}
	if plan := l.bridge.plan.Load(); plan != l.plan {
		l.plan, l.nextSharingCheck = plan, time.Time{}
	}
}

// branches returns the plan for this neighbour.
func (l *session) branches() map[fusion.Number]*branch.Branch {
	if !l.inTree.Load() {
		return nil
	}
	return l.plan.Branches[l.site]
}

// chooseGroups returns the groups in which the neighbour needs a seat, and notes whether speech may cross.
func (l *session) chooseGroups() map[fusion.Number]bool {
	groups := make(map[fusion.Number]bool)
	if !l.inTree.Load() {
		for _, n := range l.bridge.cfg.Shared(l.site) {
			groups[n] = true
		}
	}
	l.speechMayCross = len(groups) > 0
	for n, b := range l.branches() {
		if b.Attended {
			groups[n] = true
			l.speechMayCross = l.speechMayCross || b.Say.Attended
		}
	}
	return groups
}

// handleInterests handles the interests in a control message, and the acknowledgements of ours.
func (l *session) handleInterests(msg controlMessage, now time.Time) {
	if msg.PeerLife != l.life {
		return // the neighbour says everything again when it learns of our life
	}
	for _, a := range msg.InterestAcks {
		l.interests.ack(a)
	}
	for _, st := range msg.Interests {
		changed, ok := l.interests.take(st, now)
		if !ok {
			l.refuseInterest(st.Group)
		}
		if changed && l.inTree.Load() {
			l.publishInterest(st)
		}
	}
}

// publishInterest gives one of the neighbour's interests to the planner.
func (l *session) publishInterest(st interestState) {
	l.publishedMu.Lock()
	defer l.publishedMu.Unlock()
	if l.published[st.Group] = st.Interest; st.Interest == (branch.Interest{}) {
		delete(l.published, st.Group)
	}
	l.bridge.noteInterests()
}

// publishInterests gives all the neighbour's interests to the planner. Outside the tree it withdraws them.
func (l *session) publishInterests() {
	l.publishedMu.Lock()
	defer l.publishedMu.Unlock()
	clear(l.published)
	for n, d := range l.interests.theirs {
		if l.inTree.Load() && !d.withdrawn() {
			l.published[n] = d.Interest
		}
	}
	l.bridge.noteInterests()
}

// publishPair gives the planner interests on behalf of a neighbour outside the tree, which sends none. They say that
// somebody there is in each shared group, so that the neighbour gets all its speech.
func (l *session) publishPair() {
	all := make(interests)
	for at, g := range l.legs {
		if at.lane == 0 {
			all[at.group] = branch.Interest{Joins: true, Sites: branch.Sites{Set: tree.SetOf(l.site)}, Attended: true,
				Hearing: g.theirListeners}
		}
	}
	l.publishedMu.Lock()
	defer l.publishedMu.Unlock()
	if !maps.Equal(all, l.published) {
		l.published = all
		l.bridge.noteInterests()
	}
}

func (b *Bridge) noteInterests() {
	b.interestsChanged.Store(true)
	jobs.Poke(b.planWake)
}

// handleUnseated handles the state of a group in which the neighbour has no seat. A burst isn't acknowledged,
// because the seat may be about to come.
func (l *session) handleUnseated(st groupState) {
	switch {
	case !l.inTree.Load() || l.interests.theirs[st.Group] == nil:
		l.refused.Add(1)
	case st.Talk == nil: // nobody talks, so nothing is lost; the acknowledgement stops the repetitions
		l.acks = append(l.acks, ack{st.Group, st.Rev, st.Lane})
	}
}

// mayPassOn reports whether the neighbour may name another site as the one that granted a burst. Without a branch in
// the plan, only the group's home site may.
func (g *leg) mayPassOn(site fusion.Site) bool {
	if b := g.session.branches()[g.group]; b != nil {
		return b.Upstream || b.Sites.Has(site)
	}
	return g.group.Site() == g.session.site
}

// circles reports whether a burst has come round in a loop.
func (l *session) circles(b *burstState) bool {
	return b.Hops > maxHops || (b.Site == l.bridge.cfg.Self && l.inTree.Load())
}

// countTreeListeners tells a neighbour outside the tree how many hear it through this site's branches.
func (l *session) countTreeListeners() {
	for at, g := range l.legs {
		if n := l.plan.Hearing[at.group]; at.lane == 0 && n != g.treeListeners {
			g.treeListeners = n
			g.updateState("")
		}
	}
}
