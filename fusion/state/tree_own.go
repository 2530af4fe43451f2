package state

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// TreeStatements are this site's own statements. The leader signs them, since the record has no key.
type TreeStatements struct {
	Statements []tree.Statement `json:"statements"`
}

func (c *change) makeStatements(x TreeStatements) error {
	if c.isProvisional() { // the node routes by the links that it has, but can't move its site in the tree
		x.Statements = slices.DeleteFunc(x.Statements, func(s tree.Statement) bool { return s.Kind != tree.LinksKind })
	}
	for _, s := range x.Statements {
		if s.By.Site != c.self().Number || !s.Valid() {
			return tree.ErrMalformed
		}
		// If a cut was undone since the roll was signed, the roll would repeat it. A new one follows.
		if roll, _ := s.Roll(); s.Kind == tree.RollKind && !sameKeys(roll.Revoked, revocationsAt(c, ownRevocationsKey())) {
			return nil
		}
	}
	self := c.self().Number
	before, wasAvoided := thinNeighbours(c, self), c.avoidedNeighbours()
	c.adopt(x.Statements, self)
	if !thinNeighbours(c, self).Minus(before).Empty() {
		c.rerouteCirculars() // waiting parcels get vouched copies
	}
	// The queue repeats this small op, so we learn when the link works again.
	c.tellRelease(c.avoidedNeighbours().Minus(wasAvoided).List())
	return nil
}

// avoidedNeighbours returns the silent ones whose circulars now take another slow way.
func (c *change) avoidedNeighbours() tree.Set {
	routes := routesOf(c)
	return linksOf(c, c.self().Number).Silent.And(routes.Open).Minus(routes.Fast)
}

// revocationStep is added to a roll's serial when its revocations change. A site that is restored from an older
// backup thus can't outbid that roll, and let a stolen site in again.
const revocationStep = 1 << 32

// DueStatements returns those of this site's statements that have changed, signed.
func (v *View) DueStatements(key op.Key, links tree.Links) (TreeStatements, error) {
	return kv.Ask(v.r, func(r kv.Source) (due TreeStatements) {
		roll, old, inTree := ownRoll(r, key)
		if !inTree {
			return due
		}
		add := func(kind tree.Kind, content any, step uint64) {
			body, err := command.Marshal(content)
			r.Fail(err)
			if was := statementOf(r, kind, roll.Self.Site); !bytes.Equal(was.Body, body) {
				s := tree.Statement{Kind: kind, By: roll.Self.Identity, Serial: was.Serial + step, Body: body}
				due.Statements = append(due.Statements, s.Signed(key))
			}
		}
		step := uint64(1)
		if !sameKeys(roll.Revoked, old.Revoked) {
			step = revocationStep
		}
		add(tree.RollKind, roll, step)
		links.Carried = carriedSites(r)
		add(tree.LinksKind, links, 1)
		return due
	})
}

// StatedLinks returns what a site has last said of its links.
func (v *View) StatedLinks(s fusion.Site) (tree.Links, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Links { return linksOf(r, s) })
}

// ownRoll returns the roll that follows from the record, and the one that was last stated.
func ownRoll(r kv.Source, key op.Key) (roll, old tree.Roll, inTree bool) {
	self, _ := kv.Get[Site](r, tSite.Key())
	place, _ := kv.Get[SitePlace](r, placeKey())
	restore, restored := kv.Get[Recovery](r, tRecovery.Seq(self.Incarnation))
	id := tree.Identity{Site: self.Number, Key: tree.KeyOf(key[ed25519.SeedSize:])}
	old, near := rollOf(r, self.Number), neighbours(r)
	roll = tree.Roll{
		Self:     tree.Entry{Identity: id, Name: self.Name, Code: place.Code, Version: clusterVersion(r)},
		Children: fitTerminals(ownChildren(r, id, old, near)), Revoked: revocationsAt(r, ownRevocationsKey()),
		Incarnation: self.Incarnation, Backup: int64(restore.Backup),
	}
	if i := slices.IndexFunc(near, func(p Peer) bool { return p.Site == place.Parent }); i >= 0 {
		if roll.Parent, roll.Consent = near[i].identity(), old.Consent; roll.Parent != old.Parent {
			roll.Consent = tree.ConsentTo(roll.Parent, key)
		}
	}
	for _, p := range near {
		if restored && !p.OnlyMet() {
			roll.Enrolled.Add(p.Site)
		}
	}
	addReach(r, &roll)
	roll.Self.Terminals = ownTerminals(r)
	moved := old.Self.Site != 0 && old.Parent != roll.Parent
	roll.Public = old.Public || len(roll.Children) > 0 || len(near) > 1 || moved || restored
	hasPlace := old.Self.Site != 0 || roll.Parent.Site != 0 || len(roll.Children) > 0
	return roll, old, hasPlace
}

// ownChildren lists the neighbours that name us as their parent with our consent. A child stays until another parent has
// it: a stolen site mustn't escape its revocation by leaving, and our backup may be older than a child.
func ownChildren(r kv.Source, self tree.Identity, old tree.Roll, near []Peer) []tree.Entry {
	t, children := treeOf(r), make(map[fusion.Site]tree.Entry)
	hasMoved := func(id tree.Identity) bool {
		return t.Parents.Get(id.Site) != self.Site && entryOf(r, t, id.Site).Identity == id
	}
	for _, e := range old.Children {
		if !hasMoved(e.Identity) {
			children[e.Site] = e
		}
	}
	for _, p := range near {
		e, namesUs := tree.Entry{Identity: p.identity(), Name: p.Name, Code: p.Code}, p.Parent == self.Site
		if its := rollOf(r, p.Site); its.Self.Identity == e.Identity {
			e, namesUs = its.Self, its.Parent == self
		}
		switch {
		case p.Uninvited:
		case !isMereNeighbour(r, p.Site) && namesUs:
			children[p.Site] = e
		case isMereNeighbour(r, p.Site) && children[p.Site].Identity == e.Identity: // cut out, and back as a neighbour
			delete(children, p.Site)
		}
	}
	return slices.SortedFunc(maps.Values(children), func(a, b tree.Entry) int { return cmp.Compare(a.Site, b.Site) })
}

// maxRevocations limits those of one site, so that its roll stays small. The oldest makes room.
const maxRevocations = 256

// revoke cuts a site out of the whole tree, if it lies below this one.
func (c *change) revoke(p Peer) {
	self := c.self().Number
	if !treeOf(c).Within(p.Site, self) {
		return
	}
	x := tree.Revocation{Identity: p.identity(), Name: p.Name, At: int64(p.Cut),
		Parent: treeOf(c).Parents.Get(p.Site), Code: p.Code}
	if its := rollOf(c, p.Site); its.Parent.Site == self {
		x.Consent = its.Consent
	}
	c.keepRevocation(x)
}

func (c *change) keepRevocation(x tree.Revocation) {
	if list := revocationsAt(c, ownRevocationsKey()); !revokes(list, x.Identity) {
		if len(list) >= maxRevocations { // refusing would leave the newest thief in the tree
			// "256 sites are blocked. Other sites no longer block the oldest, …: block it there."
			c.noteCut("", "已断开关系的站点达到 %d 个。其他站点不再拒绝最早的站点 %d（%s），如仍需拒绝，请在各站点断开。",
				maxRevocations, list[0].Site, list[0].Name)
		}
		c.Save(ownRevocationsKey(), append(list[max(0, len(list)+1-maxRevocations):], x))
	}
}

func sameKeys(a, b []tree.Revocation) bool {
	return slices.EqualFunc(a, b, func(x, y tree.Revocation) bool { return x.Identity == y.Identity })
}

func revokes(list []tree.Revocation, id tree.Identity) bool {
	return slices.ContainsFunc(list, func(x tree.Revocation) bool { return x.Identity == id })
}

// greetInTree is for a neighbour that has just been enrolled. It takes back our revocation of its key.
func (c *change) greetInTree(p Peer) {
	if list := revocationsAt(c, ownRevocationsKey()); revokes(list, p.identity()) {
		c.Save(ownRevocationsKey(), slices.DeleteFunc(list, func(x tree.Revocation) bool { return x.Identity == p.identity() }))
	}
	if kv.Has(c, treeKey()) {
		c.exchangeAllStatements(p.Site)
	}
}

// Reach is what one node adds to its site's roll, so that members need no card to reach the site.
type Reach struct {
	Node   string   `json:"node"`
	Box    []byte   `json:"box"` // see Peer.Box
	Dishes []string `json:"dishes,omitempty"`
}

func reachKey() kv.Key { return tTree.Named("R") } // node → Reach

func (c *change) setReach(x Reach) error {
	if len(x.Box) != boxSize || !validDishes(x.Dishes) || !printable(x.Node, MaxName) {
		return bad("bad_peer", "a node has a key of %d octets, and at most %d addresses", boxSize, maxAddresses)
	}
	c.Save(reachKey().Text(x.Node), x)
	return nil
}

func validDishes(list []string) bool {
	return len(list) <= maxAddresses && !slices.ContainsFunc(list, func(a string) bool { return !printable(a, MaxName) })
}

// ReachDue reports whether the record lacks what a node would say, and can take it.
func (v *View) ReachDue(x Reach) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		old, _ := kv.Get[Reach](r, reachKey().Text(x.Node))
		same := slices.Equal(old.Box, x.Box) && slices.Equal(old.Dishes, x.Dishes)
		return !same && kv.Any(r, tPeer.Key())
	})
}

func addReach(r kv.Source, roll *tree.Roll) {
	for _, x := range kv.List[Reach](r, reachKey()) {
		roll.Self.Box, roll.Dishes = tree.KeyOf(x.Box), append(roll.Dishes, x.Dishes...)
	}
	slices.Sort(roll.Dishes)
	roll.Dishes = slices.Compact(roll.Dishes)
	roll.Dishes = roll.Dishes[:min(len(roll.Dishes), maxAddresses)]
}

// Dishes returns the addresses of satellite ports that a member has stated.
func (v *View) Dishes(s fusion.Site) ([]string, error) {
	return kv.Ask(v.r, func(r kv.Source) []string {
		if roll := rollOf(r, s); roll.Self.Identity == peerOf(r, s).identity() && validDishes(roll.Dishes) {
			return roll.Dishes
		}
		return nil
	})
}
