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

// noticeOp carries a notice down the tree of sites, or up when somebody is overdue.
type noticeOp struct {
	Warning   *StoredWarning `cbor:"1,keyasint,omitempty"`
	Kind      NoticeKind     `cbor:"2,keyasint"`
	Duties    []string       `cbor:"3,keyasint,omitempty"`
	Recording *Attachment    `cbor:"4,keyasint,omitempty"`
	// A call list has these instead of a warning.
	ID    fusion.ID `cbor:"5,keyasint,omitzero"`
	Title string    `cbor:"6,keyasint,omitempty"`
	Text  string    `cbor:"7,keyasint,omitempty"`

	// Return is set if the notice goes back up to a site that has lost it in a restore.
	Return *noticeReturn `cbor:"8,keyasint,omitempty"`
}

func noticeRef(id fusion.ID) string { return "notice " + id.String() }

func (x noticeOp) noticeID() fusion.ID {
	if x.Warning != nil {
		return NoticeID(x.Warning.Warning)
	}
	return x.ID
}

// sendDown sends a warning to all enrolled sites below that it may concern, not only to the children: a county
// must get it while its city is cut off. Sites that got an earlier message get this one too.
func (c *change) sendDown(n *Notice, earlier []Notice) {
	if !n.Open() {
		return
	}
	for _, old := range earlier {
		n.Below = append(n.Below, old.Below...)
	}
	if !n.Audience.NamedOnly && (n.Kind.Warns() || n.Orphan) {
		n.Below = append(n.Below, n.concerned(c.peersBelow())...)
	}
	live, orphans := c.enrolledPeers(n.Below), c.orphansFor(*n, earlier)
	n.Below = slices.Concat(without(c.recentlyCutOut(n.Below, live), orphans...), live, orphans)
	c.sendNotice(*n, slices.Concat(live, orphans))
	c.sendAsFlash(*n, live)
}

// orphansFor lists the orphans below us that need a notice. Their next parent may know nothing of a warning that
// they still hold, and so wouldn't lift it.
func (c *change) orphansFor(n Notice, earlier []Notice) (sites []fusion.Site) {
	t, far := treeOf(c), c.farOrphans()
	for _, o := range orphansWithin(c, cutSiteCountsFor) {
		s := o.Entry.Site
		concerned := func(x Notice) bool {
			inArea := x.Kind.Warns() && !x.Audience.NamedOnly && x.Warning.Touches(DivisionOf(o.Entry.Code))
			return inArea || slices.Contains(x.Below, s)
		}
		if far.Has(s) && t.Within(o.Under, c.self().Number) && (concerned(n) || slices.ContainsFunc(earlier, concerned)) {
			sites = append(sites, s)
		}
	}
	return sites
}

// peersBelow lists the enrolled sites at any depth below this one, also those that were cut out, and the bypassed
// ones.
func (c *change) peersBelow() []Peer {
	self := c.self().Number
	far, placed := farSites(c), treeOf(c).Listed.Or(c.outOfSight())
	for _, e := range orphansOf(c) {
		placed.Add(e.Site)
	}
	// A mere neighbour may name any site below us as its parent. Only that parent's roll can confirm it.
	onlyClaims := func(p Peer) bool { return p.enrolled() && isMereNeighbour(c, p.Site) && !placed.Has(p.Site) }
	enrolled := slices.DeleteFunc(kv.List[Peer](c, tPeer.Key()), func(p Peer) bool {
		if p.OnlyMet() && p.enrolled() {
			far.Add(p.Site)
		}
		return p.OnlyMet() || onlyClaims(p)
	})
	return slices.DeleteFunc(append(enrolled, c.bypassedSites(far)...), func(p Peer) bool {
		return p.Site.Terminal() || !slices.Contains(sitesAbove(c, p.Site), self)
	})
}

// bypassedSites lists the sites below that can be reached, although no site between can. Nobody else would warn them.
// It adds the children that we have lost in a restore, reachable or not.
func (c *change) bypassedSites(far tree.Set) (sites []Peer) {
	t, reachable, self := treeOf(c), withinReach(routesOf(c)), c.self().Number
	worthATry := reachable.Or(routesOf(c).Guessed)
	for s := range t.Subtree(self, far).All() {
		above := t.Parents.Get(s)
		for worthATry.Has(s) && above != self && !reachable.Has(above) {
			above = t.Parents.Get(above)
		}
		if above == self {
			sites = append(sites, c.peerOf(s))
		}
	}
	return sites
}

// concerned returns those of the sites whose divisions a warning may concern.
func (n Notice) concerned(peers []Peer) (sites []fusion.Site) {
	for _, p := range peers {
		if n.Warning.Touches(DivisionOf(p.Code)) {
			sites = append(sites, p.Site)
		}
	}
	return sites
}

// cutSiteCountsFor is how long a site that was cut out still counts as a recipient: its people are still there.
const cutSiteCountsFor = Millis(30 * 24 * 3600e3)

// recentlyCutOut returns the intended sites that were cut out lately, unless a live one has taken their place.
func (c *change) recentlyCutOut(intended, live []fusion.Site) (cut []fusion.Site) {
	for _, s := range slices.Compact(slices.Sorted(slices.Values(intended))) {
		p := c.peerOf(s)
		replaced := p.Code != "" && slices.ContainsFunc(live, func(other fusion.Site) bool { return c.peerOf(other).Code == p.Code })
		if p.Cut != 0 && c.at()-p.Cut < cutSiteCountsFor && !replaced {
			cut = append(cut, s)
		}
	}
	return cut
}

func (c *change) sendNotice(n Notice, to []fusion.Site) {
	x := noticeOp{Warning: n.Warning, Kind: n.Kind, Duties: n.Audience.Duties, Recording: n.Recording}
	if n.Warning == nil {
		x.ID, x.Title, x.Text = n.ID, n.Title, n.Text
	}
	for batch := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.ownOpID(noticeRef(n.ID), batch[0]), Type: op.NoticeSent, Precedence: uint8(n.Level()), Exercise: n.Exercise}
		if len(n.By) <= op.MaxText && len(n.Above) == 0 { // the author is named if the notice began here
			o.By = n.By
		}
		c.send(ledger.Letter{Op: o, About: noticeRef(n.ID), Stays: true}, x, batch)
	}
}

// ownOpID is opID for an op that several sites may make from the same op that they received.
func (c *change) ownOpID(about string, dest fusion.Site) fusion.ID {
	return c.opID(about + " from " + siteName(c.self().Number) + " to " + siteName(dest))
}

// takeNotice applies a notice of another site. One from above is distributed here, one from below only shown.
func (c *change) takeNotice(x noticeOp, o *op.Op, _ uint64) error {
	self := c.self().Number
	n := Notice{ID: x.ID, Kind: x.Kind, Title: x.Title, Text: x.Text, Warning: x.Warning, Audience: Audience{Duties: x.Duties},
		Recording: x.Recording, Exercise: o.Exercise}
	if err := c.checkNotice(&n); err != nil {
		return err
	}
	old, there := kv.Get[Notice](c, noticeKey(n.ID))
	switch {
	case n.Warning != nil && x.Return == nil &&
		(slices.Contains(sitesAbove(c, self), o.Origin) || c.changesItsOwn(n, o.Origin)):
		c.takeFromAbove(n, old, o.Origin)
	case n.ID.IsZero() || !slices.Contains(sitesAbove(c, o.Origin), self):
		return fusion.E(fusion.NotAllowed, "not_above", "site %d isn't above this one, so it can't warn its people", o.Origin)
	case x.Return != nil:
		return c.takeReturned(n, *x.Return, o.Origin)
	case !there: // a site below shows us its notice; Watched names that site
		n.Watched, n.Recording = o.Origin, nil
		c.replaceWatched(&n)
		c.beginNotice(n, old)
	}
	return nil
}

func (c *change) takeFromAbove(n, old Notice, from fusion.Site) {
	if old.ID.IsZero() || old.Watched != 0 { // new, or so far only shown to us by a site below
		if a := n.Recording; a != nil {
			c.awaitFile(Content{Hash: a.Hash, Name: a.Name, Type: a.Type, Size: a.Size, From: from, Precedence: fusion.Immediate}, n.ID)
		}
		n.Above = []fusion.Site{from}
		c.beginNotice(n, old)
	}
	n, _ = c.notice(n.ID)
	l := c.openList(n)
	l.reportTo(from)
	l.close()
	c.reportReplacedTo(n, from)
}

// escalate makes the parent site see a notice for which somebody is overdue, if it doesn't already.
func (l *recipientList) escalate() {
	parent := l.change.place().Parent
	if parent != 0 && !slices.Contains(l.notice.Above, parent) && l.change.peerOf(parent).enrolled() {
		l.change.sendNotice(l.notice, []fusion.Site{parent})
		l.notice.Escalated = true
		l.reportTo(parent)
	}
}

// When somebody is overdue, a site escalates the notice: it shows it to its parent. There the notice is only
// watched, not distributed, and Notice.Watched names the site below.

// followEscalated sends an update or a cancellation to the parent site, if that was shown the earlier message.
func (c *change) followEscalated(n Notice, earlier []Notice) {
	if n.Open() && len(n.Above) == 0 && slices.ContainsFunc(earlier, func(old Notice) bool { return old.Escalated }) {
		l := c.openList(n)
		l.escalate()
		l.close()
	}
}

// replaceWatched makes a message of a site below follow the earlier ones that the site has shown us.
func (c *change) replaceWatched(n *Notice) {
	if n.Warning == nil {
		return
	}
	var earlier []Notice
	for _, ref := range n.Warning.Refers {
		// A notice's ID depends on the kind of its message, which a reference doesn't give. So try both.
		for _, kind := range []warning.Kind{warning.Alert, warning.Update} {
			id := NoticeID(warning.Warning{ID: ref, Kind: kind, Status: n.Warning.Status})
			if old, _ := kv.Get[Notice](c, noticeKey(id)); old.Watched == n.Watched && old.ReplacedBy.IsZero() {
				old.replaceBy(*n, c.at())
				c.saveNotice(old)
				earlier, n.Replaces = append(earlier, old), append(n.Replaces, id)
			}
		}
	}
	if n.Kind == WarningCancelled {
		c.titleCancellation(n, earlier)
	}
}
