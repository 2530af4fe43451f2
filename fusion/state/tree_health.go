package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// TreeHealth sums up the tree for the status and the metrics.
type TreeHealth struct {
	Sites, Unreachable, Orphans, Contested int

	IsRoot     bool
	IsOrphan   bool // a site above this one was cut out
	HasOrphans bool // below a site that this one has cut out, or was the parent of
	LacksChild bool // the tree has a child of ours that isn't enrolled here, since our backup was older
	// HasUnplaced says that files go to a site that has never told its place, and so gets no warnings.
	HasUnplaced bool
	// HasApplicants says that a neighbour names this site as its parent, and isn't adopted. It gets no warnings.
	HasApplicants bool
}

// orphansAlarmFor is short, since a township may never return, or a thief may have invented it.
const orphansAlarmFor = Millis(24 * 3600_000)

// TreeHealth reads only a few records, however large the tree is.
func (v *View) TreeHealth() (TreeHealth, error) {
	self, err1 := v.Site()
	t, err2 := v.Tree()
	routes, err3 := v.Routes()
	orphans, err4 := v.Orphans()
	unplaced, err5 := kv.Ask(v.r, hasUnplaced)
	asking, err6 := v.Applicants()
	if err := cmp.Or(err1, err2, err3, err4, err5, err6); err != nil || t.Root.Site == 0 {
		return TreeHealth{HasUnplaced: unplaced, HasApplicants: len(asking) > 0}, err
	}
	return kv.Ask(v.r, func(r kv.Source) TreeHealth {
		own := rollOf(r, self.Number)
		isOurs := func(o orphan) bool { return o.Under == self.Number || revokes(own.Revoked, o.Revoked) }
		isLacking := func(e tree.Entry) bool {
			return t.Parents.Get(e.Site) == self.Number && !kv.Has(r, tPeer.OfSite(e.Site))
		}
		return TreeHealth{
			Sites: t.Listed.Len(), Unreachable: t.Members.Minus(routes.Reachable).Len(),
			Orphans: len(orphans), Contested: t.Contested.Len(), IsRoot: t.Root.Site == self.Number,
			IsOrphan:   slices.ContainsFunc(orphans, func(e tree.Entry) bool { return e.Site == self.Number }),
			HasOrphans: slices.ContainsFunc(orphansWithin(r, orphansAlarmFor), isOurs),
			LacksChild: slices.ContainsFunc(own.Children, isLacking), HasUnplaced: unplaced,
			HasApplicants: len(asking) > 0,
		}
	})
}

func hasUnplaced(r kv.Source) bool {
	place, _ := kv.Get[SitePlace](r, placeKey())
	return place.Code != "" && slices.ContainsFunc(carriedSites(r).List(), func(s fusion.Site) bool {
		p := peerOf(r, s)
		return p.enrolled() && s != place.Parent && p.Code == "" && p.Parent == 0 && p.Described == Described{}
	})
}
