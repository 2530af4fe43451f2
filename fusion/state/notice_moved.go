package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// heldWarningsOp asks the sites above what has become of some warnings.
type heldWarningsOp struct {
	Notices []fusion.ID `cbor:"1,keyasint"`
}

const (
	maxHeldWarnings = 2  // in one op, so that one command has room for the answers
	maxHeldAsked    = 64 // by one command; the most severe come first
)

// unaskedWarnings are the held warnings that later commands ask after.
type unaskedWarnings struct {
	Notices []fusion.ID   `cbor:"1,keyasint"`
	Above   []fusion.Site `cbor:"2,keyasint"`
	Parent  fusion.Site   `cbor:"3,keyasint"`
}

func unaskedWarningsKey() kv.Key { return tTree.Named("H") } // unaskedWarnings

// followWayUp tells the sites above which warnings are in force here, if our parent is new or is now bypassed. The
// old parent may have died with their liftings, and a new or restored one knows nothing of them.
func (a *adoption) followWayUp(rekeyed, wasReachable tree.Set) {
	parent, above := a.built.Parents.Get(a.site), tree.SetOf(a.built.Above(a.site)...).And(a.built.Members)
	bypassing := func(reachable tree.Set) bool { return !reachable.Has(parent) && !reachable.And(above).Empty() }
	sameWay := slices.Equal(a.built.Above(a.site), a.before.Above(a.site)) && !rekeyed.Has(parent)
	for s := range a.restored {
		sameWay = sameWay && !a.built.Within(a.site, s)
	}
	if sameWay && (bypassing(wasReachable) || !bypassing(withinReach(routesOf(a)))) {
		return
	}
	held := unaskedWarnings{Above: above.List(), Parent: parent}
	for _, n := range a.warningsForSitesBelow() {
		if len(n.Above) > 0 {
			held.Notices = append(held.Notices, n.ID)
		}
	}
	a.askAfterWarnings(held)
}

// askAfterWarnings asks after the first warnings, and leaves the others to continueAsking.
func (c *change) askAfterWarnings(x unaskedWarnings) {
	count := min(len(x.Notices), maxHeldAsked)
	for batch := range slices.Chunk(x.Notices[:count], maxHeldWarnings) {
		about := "held " + batch[0].String()
		o := op.Op{ID: c.ownOpID(about, x.Parent), Type: op.WarningsHeld, Precedence: uint8(fusion.Immediate)}
		c.send(ledger.Letter{Op: o, About: about}, heldWarningsOp{batch}, x.Above)
	}
	if x.Notices = x.Notices[count:]; len(x.Notices) > 0 && c.clusterReached(DurationsSince) {
		c.Save(unaskedWarningsKey(), x)
	} else if kv.Has(c, unaskedWarningsKey()) {
		c.Delete(unaskedWarningsKey())
	}
}

func (c *change) continueAsking() {
	if x, there := kv.Get[unaskedWarnings](c, unaskedWarningsKey()); there && c.Roomy() {
		c.askAfterWarnings(x)
	}
}

// sendSuccessors sends a member the last message of each warning that has changed since it got it.
func (c *change) sendSuccessors(x heldWarningsOp, o *op.Op, _ uint64) error {
	switch {
	case !c.clusterReached(TreeSince):
		return errNeedsUpgrade
	case len(x.Notices) > maxHeldWarnings:
		return bad("bad_payload", "an op asks after at most %d warnings", maxHeldWarnings)
	case !treeOf(c).Listed.Has(o.Origin):
		return errWaits{memberRef + siteName(o.Origin)}
	}
	for _, id := range x.Notices {
		last, _ := kv.Get[Notice](c, noticeKey(id))
		for i := 0; i < maxRelated && !last.ReplacedBy.IsZero(); i++ {
			last, _ = kv.Get[Notice](c, noticeKey(last.ReplacedBy))
		}
		if last.ID != id && last.Warning != nil && last.Watched == 0 {
			last.Below = append(without(last.Below, o.Origin), o.Origin) // so that it refers back to what the site holds
			c.sendLate(last, []fusion.Site{o.Origin})
		}
	}
	return nil
}

// reportReplacedTo gives a new way up the evidence of the warnings that a message replaces, since the old parent may
// have died with it.
func (c *change) reportReplacedTo(n Notice, above fusion.Site) {
	if !treeOf(c).Members.Has(above) {
		return
	}
	for _, id := range n.Replaces {
		old, _ := kv.Get[Notice](c, noticeKey(id))
		if len(old.Above) > 0 && old.Watched == 0 && !slices.Contains(old.Above, above) && c.Roomy() {
			l := c.openList(old)
			l.reportTo(above)
			l.close()
		}
	}
}

// changesItsOwn reports whether a message only updates or lifts warnings that a site sent while it was above us.
func (c *change) changesItsOwn(n Notice, from fusion.Site) (own bool) {
	if n.Warning.Kind == warning.Alert || !treeOf(c).Members.Has(from) {
		return false
	}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		old, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if old.Warning == nil || !n.Warning.Replaces(old.Warning.Warning) {
			continue
		}
		if own = c.cameFrom(old, from); !own {
			return false
		}
	}
	return own
}

// wasSentBeforeMove lets a site that is no longer below us answer a notice of ours.
func (c *change) wasSentBeforeMove(notice fusion.ID, s fusion.Site) bool {
	n, _ := kv.Get[Notice](c, noticeKey(notice))
	return treeOf(c).Members.Has(s) && slices.Contains(n.Below, s)
}

// nameSitesOutside counts the sites as not reached that lie in our division and in our own warning's area, but not below
// us. A township that has moved to its city takes no warnings from its county.
func (c *change) nameSitesOutside(n Notice) {
	if len(n.Above) > 0 || n.Watched != 0 || !n.Open() || !n.Kind.Warns() || n.Audience.NamedOnly {
		return
	}
	sites, err := NewView(c).TreeSites()
	c.Fail(err)
	t, self, ours := treeOf(c), c.self().Number, DivisionOf(c.place().Code)
	l := c.openList(n)
	for _, e := range sites {
		d := DivisionOf(e.Code)
		if d != ours && ours.Contains(d) && !t.Within(e.Site, self) && n.Warning.Touches(d) {
			l.takeSilent(SentSite{Site: e.Site, Name: e.Name})
		}
	}
	l.close()
}
