package notices

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file sends notices to other sites, and applies theirs. A warning goes down the tree, and each site
// distributes it to its own people. A notice goes up only when a recipient is overdue: it is "escalated" to the
// parent, which only shows it. There Notice.Watched names the site that distributes it.

// sendDown sends a warning to all enrolled sites below that it may concern, not only to the children: a county
// must get it while its city is cut off. Sites that got an earlier message get this one too.
func sendDown(c *apply.Change, n *state.Notice, earlier []state.Notice) {
	if !n.Open() {
		return
	}
	for _, old := range earlier {
		n.Below = append(n.Below, old.Below...)
	}
	if !n.Audience.NamedOnly && (n.Kind.Warns() || n.Orphan) {
		n.Below = append(n.Below, concernedSites(c, *n, peersBelow(c))...)
	}
	live, orphans := c.EnrolledPeers(n.Below), orphansFor(c, *n, earlier)
	n.Below = slices.Concat(state.Without(recentlyCutOut(c, n.Below, live), orphans...), live, orphans)
	sendNotice(c, *n, slices.Concat(live, orphans))
	sendAsFlash(c, *n, live)
}

// concernedSites lists the sites in a warning's area, among those below and our displaced children.
func concernedSites(c *apply.Change, n state.Notice, below []state.Peer) []fusion.Site {
	return append(n.Concerned(below), n.Concerned(displacedChildren(c, n))...)
}

// displacedChildren lists the sites that still lie in our division after they have left us, such as a township that
// went under its city. It leaves out those that get the warning from its sender, and those that would refuse ours.
func displacedChildren(c *apply.Change, n state.Notice) (sites []state.Peer) {
	if !state.IsUpgraded(c) {
		return nil
	}
	for s := range apply.DisplacedFrom(c, tree.SetOf(c.Self().Number)).All() {
		t := state.TreeOf(c)
		warnsIt := func(above fusion.Site) bool { return n.CameFrom(above) && t.Within(s, above) }
		if t.Members.Has(s) && !apply.MayRun04(c, s) && !slices.ContainsFunc(n.Above, warnsIt) {
			sites = append(sites, state.Peer{Site: s, Code: state.EntryOf(c, t, s).Code})
		}
	}
	return sites
}

// mayWarnUs reports whether a site is above us, or is the former parent in whose division we still lie.
func mayWarnUs(c *apply.Change, s fusion.Site) bool {
	self := c.Self().Number
	if slices.Contains(state.SitesAbove(c, self), s) {
		return true
	}
	return state.IsUpgraded(c) && state.TreeOf(c).Members.Has(s) && apply.DisplacedFrom(c, tree.SetOf(s)).Has(self)
}

// orphansFor lists the orphans below us that need a notice. An orphan is a site below a revoked one. Its next parent
// may know nothing of a warning that the orphan still holds, and so wouldn't lift it.
func orphansFor(c *apply.Change, n state.Notice, earlier []state.Notice) (sites []fusion.Site) {
	t, far := state.TreeOf(c), c.FarOrphans()
	for _, o := range state.OrphansWithin(c, state.CutSiteCountsFor) {
		s := o.Entry.Site
		concerned := func(x state.Notice) bool {
			inArea := x.Kind.Warns() && !x.Audience.NamedOnly && x.Warning.Touches(state.DivisionOf(o.Entry.Code))
			return inArea || slices.Contains(x.Below, s)
		}
		if far.Has(s) && t.Within(o.Under, c.Self().Number) && (concerned(n) || slices.ContainsFunc(earlier, concerned)) {
			sites = append(sites, s)
		}
	}
	return sites
}

// peersBelow lists the sites at any depth below this one that we have enrolled, even if they were revoked ("cut out")
// since, and adds bypassedSites.
func peersBelow(c *apply.Change) []state.Peer {
	self := c.Self().Number
	far := state.FarSites(c)                            // the members of the tree that aren't our neighbours
	placed := state.TreeOf(c).Listed.Or(c.OutOfSight()) // the sites that are in the tree, or were lately
	for _, e := range state.OrphansOf(c) {
		placed.Add(e.Site)
	}
	// A mere neighbour, which wasn't enrolled as our child, may name any site below us as its parent. Only that
	// parent's roll, its signed list of children, can confirm the claim.
	onlyClaims := func(p state.Peer) bool {
		return p.Enrolled() && state.IsMereNeighbour(c, p.Site) && !placed.Has(p.Site)
	}
	enrolled := slices.DeleteFunc(kv.List[state.Peer](c, table.Peer.Key()), func(p state.Peer) bool {
		if p.OnlyMet() && p.Enrolled() { // we know only its keys from the tree, so it counts as far
			far.Add(p.Site)
		}
		return p.OnlyMet() || onlyClaims(p)
	})
	return slices.DeleteFunc(append(enrolled, bypassedSites(c, far)...), func(p state.Peer) bool {
		return p.Site.Terminal() || !slices.Contains(state.SitesAbove(c, p.Site), self)
	})
}

// bypassedSites lists the sites below that can be reached, although no site between us and them can. Nobody else
// would warn them. It adds the children that we have lost in a restore, reachable or not.
func bypassedSites(c *apply.Change, far tree.Set) (sites []state.Peer) {
	t, reachable, self := state.TreeOf(c), apply.WithinReach(state.RoutesOf(c)), c.Self().Number
	worthATry := reachable.Or(state.RoutesOf(c).Guessed)
	for s := range t.Subtree(self, far).All() {
		above := t.Parents.Get(s)
		for worthATry.Has(s) && above != self && !reachable.Has(above) {
			above = t.Parents.Get(above)
		}
		if above == self {
			sites = append(sites, c.PeerOf(s))
		}
	}
	return sites
}

// recentlyCutOut returns the intended sites that were revoked lately, unless a live site has taken over their division.
func recentlyCutOut(c *apply.Change, intended, live []fusion.Site) (cut []fusion.Site) {
	for _, s := range slices.Compact(slices.Sorted(slices.Values(intended))) {
		p := c.PeerOf(s)
		replaced := p.Code != "" && slices.ContainsFunc(live, func(other fusion.Site) bool {
			return c.PeerOf(other).Code == p.Code
		})
		if p.Cut != 0 && c.At()-p.Cut < state.CutSiteCountsFor && !replaced {
			cut = append(cut, s)
		}
	}
	return cut
}

func sendNotice(c *apply.Change, n state.Notice, to []fusion.Site) {
	x := state.NoticeOp{Warning: n.Warning, Kind: n.Kind, Duties: n.Audience.Duties, Recording: n.Recording}
	if n.Warning == nil {
		x.ID, x.Title, x.Text = n.ID, n.Title, n.Text
	}
	for batch := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.OwnOpID(noticeRef(n.ID), batch[0]), Type: op.NoticeSent, Precedence: uint8(n.Level()),
			Exercise: n.Exercise}
		if len(n.By) <= op.MaxText && len(n.Above) == 0 { // the author is named if the notice began here
			o.By = n.By
		}
		c.Send(ledger.Letter{Op: o, About: noticeRef(n.ID), Stays: true}, x, batch)
	}
}

// noticeClaim lets a real warning go first among its precedence.
func noticeClaim(x state.NoticeOp, o apply.Crossing) op.Claim {
	isWarning := x.Warning != nil && x.Return == nil
	return op.Claim{Class: op.Words, Leads: isWarning && o.Exercise == "",
		Public: isWarning && x.Warning.Scope == warning.Public && len(x.Duties) == 0}
}

// takeNotice applies a notice of another site. One from above is distributed here, one from below only shown.
func takeNotice(c *apply.Change, x state.NoticeOp, o *op.Op, _ uint64) error {
	self := c.Self().Number
	n := state.Notice{ID: x.ID, Kind: x.Kind, Title: x.Title, Text: x.Text, Warning: x.Warning,
		Audience:  state.Audience{Duties: x.Duties},
		Recording: x.Recording, Exercise: o.Exercise}
	if err := checkNotice(c, &n); err != nil {
		return err
	}
	old, there := kv.Get[state.Notice](c, state.NoticeKey(n.ID))
	switch {
	case x.Call != nil:
		return takeCallList(c, n, old, *x.Call, o.Origin)
	case n.Warning != nil && x.Return == nil && (mayWarnUs(c, o.Origin) || changesSendersWarnings(c, n, o.Origin)):
		takeFromAbove(c, n, old, o.Origin)
	case n.ID.IsZero() || !slices.Contains(state.SitesAbove(c, o.Origin), self):
		return fusion.E(fusion.NotAllowed, "not_above", "site %d isn't above this one, so it can't warn its people", o.Origin)
	case x.Return != nil: // a site below returns a warning that we have lost: see restore.go
		return takeReturned(c, n, *x.Return, o.Origin)
	case !there: // a site below shows us its notice; Watched names that site
		n.Watched, n.Recording = o.Origin, nil
		replaceWatched(c, &n)
		BeginNotice(c, n, old)
	}
	return nil
}

// takeFromAbove distributes another site's notice here, unless we do so already, and reports its evidence to that site.
func takeFromAbove(c *apply.Change, n, old state.Notice, from fusion.Site) {
	if old.ID.IsZero() || old.Watched != 0 { // new, or so far only shown to us by a site below
		if a := n.Recording; a != nil {
			c.AwaitFile(state.Content{Hash: a.Hash, Name: a.Name, Type: a.Type, Size: a.Size, From: from,
				Precedence: fusion.Immediate}, n.ID)
		}
		n.Above = []fusion.Site{from}
		BeginNotice(c, n, old)
	}
	n, _ = FindNotice(c, n.ID)
	l := openList(c, n)
	l.reportTo(from)
	l.close()
	reportReplacedTo(c, n, from)
}

// escalate makes the parent site see a notice for which somebody is overdue, if it doesn't already.
func (l *recipientList) escalate() {
	parent := l.change.Place().Parent
	if parent != 0 && !slices.Contains(l.notice.Above, parent) && l.change.PeerOf(parent).Enrolled() {
		sendNotice(l.change, l.notice, []fusion.Site{parent})
		l.notice.Escalated = true
		l.reportTo(parent)
	}
}

// followEscalated sends an update or a cancellation to the parent site, if that was shown the earlier message.
func followEscalated(c *apply.Change, n state.Notice, earlier []state.Notice) {
	if n.Open() && len(n.Above) == 0 && slices.ContainsFunc(earlier, func(old state.Notice) bool { return old.Escalated }) {
		l := openList(c, n)
		l.escalate()
		l.close()
	}
}

// replaceWatched makes a message of a site below follow the earlier ones that the site has shown us.
func replaceWatched(c *apply.Change, n *state.Notice) {
	if n.Warning == nil {
		return
	}
	var earlier []state.Notice
	for _, ref := range n.Warning.Refers {
		// A notice's ID depends on the kind of its message, which a reference doesn't give. So try both.
		for _, kind := range []warning.Kind{warning.Alert, warning.Update} {
			id := state.NoticeID(warning.Warning{ID: ref, Kind: kind, Status: n.Warning.Status})
			if old, _ := kv.Get[state.Notice](c, state.NoticeKey(id)); old.Watched == n.Watched && old.ReplacedBy.IsZero() {
				replaceBy(&old, *n, c.At())
				SaveNotice(c, old)
				earlier, n.Replaces = append(earlier, old), append(n.Replaces, id)
			}
		}
	}
	if n.Kind == state.WarningCancelled {
		titleCancellation(c, n, earlier)
	}
}

func noticeRef(id fusion.ID) string { return "notice " + id.String() }
