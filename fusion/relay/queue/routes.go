package queue

import (
	"bytes"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// via lists the neighbours that forward to a destination. The tree's way counts only while all its links are fast: see
// detourFor.
func (r *Routes) via(dest fusion.Site) []fusion.Site {
	if next := r.Tree.Next.Get(dest); next != dest && r.Tree.Fast.Has(dest) {
		return append(slices.Clip(r.To[dest]), next)
	}
	return r.To[dest]
}

// leads reports whether a neighbour is a destination, or lies on a way there.
func (r *Routes) leads(neighbour, dest fusion.Site) bool {
	return neighbour == dest || neighbour == r.Tree.Next.Get(dest) || slices.Contains(r.To[dest], neighbour)
}

// readRoutes updates the enrolled sites, and returns an input if the routes have changed.
func (q *Letters) readRoutes(v *state.View, peers []state.Peer) ([]Input, error) {
	inTree, err := v.Routes()
	if err != nil {
		return nil, err
	}
	old, routes := &q.machine.routes, Routes{To: make(map[fusion.Site][]fusion.Site), Tree: inTree}
	clear(q.peers)
	for _, p := range peers {
		if q.peers[p.Site] = p; !isCutOut(p) {
			routes.To[p.Site] = p.Via
		}
	}
	sameWays := old.Tree.Fast == inTree.Fast && old.Tree.Open == inTree.Open && old.Tree.Guessed == inTree.Guessed &&
		old.Tree.Reachable == inTree.Reachable && old.Tree.ByFiles == inTree.ByFiles &&
		bytes.Equal(old.Tree.Next, inTree.Next)
	if sameWays && maps.EqualFunc(old.To, routes.To, slices.Equal) {
		return nil, nil
	}
	return []Input{routes}, nil
}

// site returns an enrolled site or a member of the tree. The letters of two neighbours may take a detour through
// sites that have enrolled neither.
func (q *Letters) site(s fusion.Site) state.Peer {
	p, enrolled := q.peers[s]
	if !enrolled {
		p, _ = state.Find(q.cfg.Record, (*state.View).Peer, s)
	}
	return p
}

// mayWriteToUs reports whether a site is enrolled here, or is a member of the tree, which its first letter enrols.
func (q *Letters) mayWriteToUs(s fusion.Site) bool {
	if isAdmitted(q.peers[s]) {
		return true
	}
	_, may := state.Find(q.cfg.Record, (*state.View).MeetingDue, state.Meeting{Site: s})
	return may
}

// gotByFile reports whether a neighbour must have got an author's letter from a USB stick, since it has no link to the
// author. Our own link to the author is then no worse than that detour. We know a neighbour's links only if we have a
// fast link to it.
func (q *Letters) gotByFile(neighbour, author fusion.Site) bool {
	m := q.machine
	if neighbour == author || !m.hasOwnLink(neighbour) || !m.hasLink(author) || m.routes.Tree.Fast.Has(author) {
		return false
	}
	linked, _ := state.Find(q.cfg.Record, (*state.View).LinkedTo, neighbour)
	return !linked.Has(author)
}
