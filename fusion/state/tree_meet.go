package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Two members meet when a device or a file connects them. See "Any two members" in fusion/relay/THIN.md.

// Meeting makes a member of the tree a neighbour, unless it is one.
type Meeting struct {
	Site    fusion.Site `json:"site"`
	Carried bool        `json:"carried,omitempty"` // files are carried between the two sites
	// Stick says that a file is written now, and the next perhaps in hours. Open alerts then climb at once.
	Stick bool `json:"stick,omitempty"`
}

// OnlyMet reports whether a neighbour has only the keys that the tree gives. No fast link can lead straight to it.
func (p Peer) OnlyMet() bool { return p.Uninvited && len(p.CA) == 0 }

// ErrNoKeys refuses a thin link or a file for a site that this one can't meet.
var ErrNoKeys = fusion.E(fusion.NotFound, "peer_unknown",
	"the site is neither enrolled here, nor a member of the tree that runs this release; see \"site list\"")

// strangerOf returns a member as the neighbour that it would become.
func strangerOf(r kv.Source, s fusion.Site) (Peer, error) {
	if guest := guestOf(r, s); guest.Site != 0 && !isCutHere(r, guest) {
		return guest, nil
	}
	self, _ := kv.Get[Site](r, tSite.Key())
	p, t := peerOf(r, s), treeOf(r)
	box := entryOf(r, t, s).Box
	// A parent or child that a restore has lost is enrolled again by an administrator.
	isKin := p.Parent == self.Number || t.Parents.Get(self.Number) == s
	if !p.enrolled() || box == (tree.Key{}) || isKin {
		return p, ErrNoKeys
	}
	p.Box, p.Uninvited = box[:], true
	return p, nil
}

// MeetingDue reports whether a Meeting would change the record. It fails for a site that can't be met.
func (v *View) MeetingDue(x Meeting) (due bool, refusal error) {
	due, err := kv.Ask(v.r, func(r kv.Source) bool {
		p, isNeighbour := kv.Get[Peer](r, tPeer.OfSite(x.Site))
		if !isNeighbour || !p.enrolled() {
			_, refusal = strangerOf(r, x.Site)
			return refusal == nil
		}
		return (x.Carried && mayCarry(r, x.Site)) || len(alertsForStick(r, x))+len(reportsForStick(r, x)) > 0
	})
	if err != nil {
		return false, err
	}
	return due, refusal
}

func (c *change) meetPeer(x Meeting) error {
	if err := c.meet(x.Site); err != nil {
		return err
	}
	if x.Carried && mayCarry(c, x.Site) {
		c.carryTo(x.Site)
	}
	for _, a := range alertsForStick(c, x) {
		if c.Roomy() {
			a.Stage = min(max(a.Stage+1, parentStage), parentStage+maxAbove)
			c.saveAlert(c.climb(a))
		}
	}
	for _, r := range reportsForStick(c, x) {
		if c.Roomy() {
			c.redirectReport(r, c.peerOf(x.Site))
		}
	}
	return nil
}

// meet sends no greeting, since the tree says all that the other site needs.
func (c *change) meet(s fusion.Site) error {
	if c.neighbour(s).enrolled() {
		return nil
	}
	p, err := strangerOf(c, s)
	if err == nil {
		err = c.checkRoomForPeer(p, Peer{})
	}
	if err != nil {
		return err
	}
	if old := c.neighbour(s); !p.IsGuest() {
		p.Since = c.at()
	} else if old.Site != 0 && old.identity() != p.identity() {
		c.forgetServer(s)
	}
	c.savePeer(p)
	c.appendAudit(Audit{By: "system", Action: "peer.set", Target: siteName(s), Result: "ok"})
	return nil
}

// carriedKey holds the neighbours to which files are carried, until a fast way leads there.
func carriedKey() kv.Key { return tTree.Named("C") }

func carriedSites(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, carriedKey())
	return sites
}

func mayCarry(r kv.Source, s fusion.Site) bool {
	return !s.Terminal() && !routesOf(r).Fast.Or(carriedSites(r)).Has(s)
}

func (c *change) carryTo(s fusion.Site) {
	c.Save(carriedKey(), carriedSites(c).Or(tree.SetOf(s)))
	a := adoption{change: c, site: c.self().Number, before: treeOf(c)}
	a.built.Tree = *a.before
	a.news.Links.Add(a.site)
	a.conclude()
	c.rerouteCirculars()
}

// alertsForStick lists the untaken alerts whose next site above only a stick may reach. A command asks one such site.
func alertsForStick(r kv.Source, x Meeting) []Alert {
	self, _ := kv.Get[Site](r, tSite.Key())
	t := treeOf(r)
	if !x.Stick || !t.Members.Has(x.Site) || t.Within(x.Site, self.Number) {
		return nil
	}
	reachable := routesOf(r).Reachable
	// A parent that died behind a thin link seems reachable for an hour, but whoever drives past it knows better.
	setIf(&reachable, routesOf(r).Fast, x.Site != t.Parents.Get(self.Number))
	return slices.DeleteFunc(openAlerts(r), func(a Alert) bool {
		x := climbOf(r, a)
		// A link that has just broken still seems to be up, so only a confirmation shows that the way works.
		confirmed := (x.Asked != 0 && !x.Silent) || !isUpgraded(r)
		return a.State != AlertRaised || x.Next == 0 || (reachable.Has(x.Next) && confirmed) || len(a.Calls) >= maxCalls
	})
}

// reportsForStick lists the reports that our parent lacks, if a stick is written for a site above it.
func reportsForStick(r kv.Source, x Meeting) []Report {
	t := treeOf(r)
	if !x.Stick {
		return nil
	}
	return slices.DeleteFunc(unarrivedReports(r), func(report Report) bool {
		return !slices.Contains(t.Above(report.To), x.Site) || routesOf(r).Fast.Has(report.To)
	})
}

// copyForSticks also gives a circular to each site that files are carried to, for the sites that a neighbour has taken
// it for without being known to reach them. A file for a site below serves only its subtree.
func (c *change) copyForSticks(h *heldCircular) {
	c.withdrawCopies(h, h.Copied.Minus(carriedSites(c)))
	carried := carriedSites(c).Minus(h.Copied)
	if carried.Empty() {
		return
	}
	t, self, doubtful := treeOf(c), c.self().Number, h.pending().Minus(routesOf(c).Reachable)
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

// withdrawCopies gives up the parcels for sites that have nobody to serve. A stick gave them only an envelope, and a
// link would now bring them the plain parcel.
func (c *change) withdrawCopies(h *heldCircular, sites tree.Set) {
	if sites.Empty() || !isUpgraded(c) {
		return
	}
	for to := range sites.All() {
		if op.BranchOf(h.Branches, to).Empty() {
			c.ledger().Withdraw(to, parcelRef(h.ID))
		}
	}
}

// openStrayParcel serves those that we reach from a parcel for another site, since that one may be dead.
func (c *change) openStrayParcel(dest fusion.Site, content op.Content) {
	o, isOp := content.(*op.Op)
	if !isOp || o.Type != op.CircularPassed {
		return
	}
	self, routes := c.self().Number, routesOf(c)
	p, _ := opPayload[op.Parcel](o) // an unreadable one has no branches
	served := op.BranchOf(p.Branches, dest).And(routes.Reachable.Or(routes.Detour))
	if served.Empty() {
		return
	}
	p.Branches = []op.Branch{{Via: self, For: served.Minus(tree.SetOf(dest))}}
	own := *o
	own.ID, own.Payload = o.ID.Derive(siteName(dest)), c.Encode(p)
	own.Audience = []op.Sequence{{Site: self, Seq: o.SequenceAt(dest)}}
	c.ledger().Deliver(&own)
}
