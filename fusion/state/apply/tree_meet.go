package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Two members of the tree meet when a device or a file on a USB stick connects them. They become neighbours without an
// invitation, since the tree vouches for their keys. See "Any two members" in fusion/relay/THIN.md.

// meetPeer makes a member a neighbour. If a stick goes there, the alerts for that site are escalated by one stage.
func (c *Change) meetPeer(x state.Meeting) error {
	if err := c.meet(x.Site); err != nil {
		return err
	}
	if x.Carried && state.MayCarry(c, x.Site) {
		c.carryTo(x.Site)
	}
	for _, a := range state.AlertsForStick(c, x) {
		if c.Roomy() {
			a.Stage = min(max(a.Stage+1, parentStage), parentStage+state.MaxAbove)
			c.saveAlert(c.climb(a))
		}
	}
	c.Rules.On.SiteMet.Run(c, x)
	return nil
}

// meet enrols a member. Unlike setPeer it sends nothing, since the tree says all that the other site needs.
func (c *Change) meet(s fusion.Site) error {
	if c.neighbour(s).Enrolled() {
		return nil
	}
	p, err := state.StrangerOf(c, s)
	if err == nil {
		err = c.checkRoomForPeer(p, state.Peer{})
	}
	if err != nil {
		return err
	}
	if old := c.neighbour(s); !p.IsGuest() {
		p.Since = c.At()
	} else if old.Site != 0 && old.Identity() != p.Identity() {
		c.forgetServer(s)
	}
	c.savePeer(p)
	c.AppendAudit(state.Audit{By: "system", Action: "peer.set", Target: state.SiteName(s), Result: "ok"})
	return nil
}

// carryTo notes that files are carried to a site, and finds the routes anew.
func (c *Change) carryTo(s fusion.Site) {
	c.Save(state.CarriedKey(), state.CarriedSites(c).Or(tree.SetOf(s)))
	a := adoption{Change: c, site: c.Self().Number, before: state.TreeOf(c)}
	a.built.Tree = *a.before
	a.news.Links.Add(a.site)
	a.conclude()
	c.rerouteCirculars()
}

// copyForSticks puts a copy of a circular on each stick, for the addressees that no link is known to reach. A stick to
// a site below serves only that site's subtree.
func (c *Change) copyForSticks(h *state.HeldCircular) {
	c.withdrawCopies(h, h.Copied.Minus(state.CarriedSites(c)))
	carried := state.CarriedSites(c).Minus(h.Copied)
	if carried.Empty() {
		return
	}
	t, self, doubtful := state.TreeOf(c), c.Self().Number, h.Pending().Minus(state.RoutesOf(c).Reachable)
	for to := range carried.All() {
		sites := doubtful
		if t.Within(to, self) {
			sites = t.Subtree(to, sites)
		}
		if !sites.Empty() && op.BranchOf(h.Branches, to).Empty() && c.mayPass(h, to) {
			h.Copied.Add(to)
			c.sendParcel(h, []op.Branch{{Via: to, For: sites}}, ledger.Letter{FastOnly: true})
		}
	}
}

// withdrawCopies takes back such copies for sites that are on no route of the circular. On a stick they were encrypted
// for the addressees, but a link would deliver them readable.
func (c *Change) withdrawCopies(h *state.HeldCircular, sites tree.Set) {
	if sites.Empty() || !state.IsUpgraded(c) {
		return
	}
	for to := range sites.All() {
		if op.BranchOf(h.Branches, to).Empty() {
			c.Ledger().Withdraw(to, state.ParcelRef(h.ID))
		}
	}
}

// openStrayParcel passes on another site's parcel to those of its addressees that we reach: that site may be dead.
func (c *Change) openStrayParcel(dest fusion.Site, content op.Content) {
	o, isOp := content.(*op.Op)
	if !isOp || o.Type != op.CircularPassed {
		return
	}
	self, routes := c.Self().Number, state.RoutesOf(c)
	p, _ := state.OpPayload[op.Parcel](o) // an unreadable one has no branches
	served := op.BranchOf(p.Branches, dest).And(routes.Reachable.Or(routes.Detour))
	if served.Empty() {
		return
	}
	p.Branches = []op.Branch{{Via: self, For: served.Minus(tree.SetOf(dest))}}
	own := *o
	own.ID, own.Payload = o.ID.Derive(state.SiteName(dest)), c.Encode(p)
	own.Audience = []op.Sequence{{Site: self, Seq: o.SequenceAt(dest)}}
	c.Ledger().Deliver(&own)
}
