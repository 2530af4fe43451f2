package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// ByFile stands for the bearer of a letter that came on a stick or through a one-way directory.
const ByFile = "file"

// noNeighbour stands for the neighbour that brought such a letter, since it came by no link.
const noNeighbour = 0

// Owed lists everything that a destination must get now, from this site or through it: first our
// acknowledgements, then the other letters by precedence. It is for bearers without links, such as files.
func (q *Letters) Owed(dest fusion.Site) ([]Letter, error) {
	inboxes, err := state.Look(q.cfg.Record, func(v *state.View) ([]ledger.Inbox, error) { return v.Inboxes(dest) })
	if len(inboxes) == 0 {
		inboxes = []ledger.Inbox{{Origin: dest}} // an empty acknowledgement says that we have nothing from it
	}
	var list []Letter
	for _, b := range inboxes {
		k := Key{Dest: dest, Kind: op.AckLetter, Author: q.cfg.Self, Incarnation: b.Incarnation}
		// Mark is the letter's version: it rises with the count of acknowledged ops.
		list = append(list, Letter{Key: k, Precedence: fusion.Immediate, Mark: b.Taken.Count()})
	}
	var waiting []*queuedLetter
	for k, e := range q.machine.letters {
		if k.Dest == dest && (k.Kind != op.AckLetter || k.Author != q.cfg.Self) { // our own are listed above
			waiting = append(waiting, e)
		}
	}
	slices.SortFunc(waiting, func(a, b *queuedLetter) int {
		return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.order, b.order))
	})
	for _, e := range waiting {
		list = append(list, e.Letter)
	}
	return list, err
}

// Inspected is the result of Inspect for one bundle.
type Inspected struct {
	Letter state.RelayLetter
	There  bool   // it is already in the record
	Reason string // why it is refused; empty: it isn't

	content op.Content
}

// Inspect verifies bundles that didn't come by a link, and says which are already in the record.
func (q *Letters) Inspect(bundles [][]byte) ([]Inspected, error) {
	clear(q.recordedCache) // a cache of the record, which may have changed
	out := make([]Inspected, 0, len(bundles))
	for _, data := range bundles {
		var x arrival
		reason, _ := q.open(noNeighbour, data, &x)
		if reason != "" {
			q.rejected[reason]++
			out = append(out, Inspected{Reason: reason})
			continue
		}
		recorded, err := q.inRecord(&x)
		if err != nil {
			return nil, err
		}
		if !recorded {
			q.reportArrival(x, ByFile)
		}
		out = append(out, Inspected{Letter: x.letter, There: recorded, content: x.content})
	}
	return out, nil
}

// Acknowledge queues acknowledgements for those letters that are in the record.
func (q *Letters) Acknowledge(letters []Inspected) []Output {
	q.begin(q.now)
	toAcknowledge := make(map[stream]op.Content)
	for _, x := range letters {
		if s, ok := streamOf(x.content); ok && x.There && x.Letter.Dest == q.cfg.Self {
			toAcknowledge[s] = x.content
		}
	}
	for _, c := range toAcknowledge {
		q.acknowledgeContent(c, true)
	}
	return q.out
}

// Passable returns those bundles from a file for other sites that this site can bring nearer to them. Letters for
// sites above are always taken.
func (q *Letters) Passable(from fusion.Site, bundles [][]byte) [][]byte {
	t, err := state.Look(q.cfg.Record, (*state.View).Tree)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(bundles, func(data []byte) bool {
		b, err := bundle.Decode(data, bundle.Limits{})
		if err != nil {
			return true
		}
		if _, content, err := op.Read(b.Payload()); err == nil && op.Author(content) == q.cfg.Self {
			return true // an earlier stick of ours took it there
		}
		dest := fusion.Site(b.Primary.Destination.Node())
		return !q.bringsNearer(t, from, dest) && q.servedBy(b, dest).Empty()
	})
}

// bringsNearer reports whether this site should pass on a letter for dest from a stick that the site from wrote. It
// should if dest is above either site, or if we have a route there that is no guess and doesn't lead back to from.
func (q *Letters) bringsNearer(t *tree.Tree, from, dest fusion.Site) bool {
	routes := &q.machine.routes.Tree
	isAbove := t.Within(from, dest) || t.Within(q.cfg.Self, dest)
	return isAbove || (routes.Open.Has(dest) && routes.Next.Get(dest) != from && !routes.Guessed.Has(dest))
}

// servedBy returns the sites that we can reach among those to which dest was to bring a circular (an op for many
// sites). It is empty for any other bundle.
func (q *Letters) servedBy(b *bundle.Bundle, dest fusion.Site) tree.Set {
	var p op.Parcel
	_, content, err := op.Read(b.Payload())
	if o, isOp := content.(*op.Op); err != nil || !isOp || o.Type != op.CircularPassed ||
		command.Unmarshal(o.Payload, &p) != nil {
		return tree.Set{}
	}
	return op.BranchOf(p.Branches, dest).And(q.machine.routes.Tree.Reachable)
}

// ForMembers lists the neighbours whose letters also go on a stick for these sites, for any member of the tree to pass
// on. They are those sites, the sites above us, and the first hop to each. Neighbours with a link are included, since a
// link that seems to be up may have just broken.
func (q *Letters) ForMembers(sites tree.Set) (neighbours tree.Set, _ error) {
	t, err := state.Look(q.cfg.Record, (*state.View).Tree)
	if err != nil || sites.And(t.Members).Empty() {
		return neighbours, err
	}
	routes := &q.machine.routes.Tree
	for s := range sites.Or(tree.SetOf(t.Above(q.cfg.Self)...)).And(t.Members).All() {
		for _, n := range []fusion.Site{s, routes.Next.Get(s)} {
			if isAdmitted(q.peers[n]) {
				neighbours.Add(n)
			}
		}
	}
	return neighbours, nil
}
