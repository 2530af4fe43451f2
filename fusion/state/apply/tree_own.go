package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// This file has our own part of the tree: the statements that this site signs, and the revocations in its roll. A
// revocation tells all sites to refuse the key of a site below us, for example because its server was stolen.

// makeStatements takes in the roll and the links that one of our nodes has signed.
func (c *Change) makeStatements(x state.TreeStatements) error {
	if c.IsProvisional() { // the node routes by the links that it has, but can't move its site in the tree
		x.Statements = slices.DeleteFunc(x.Statements, func(s tree.Statement) bool { return s.Kind != tree.LinksKind })
	}
	for _, s := range x.Statements {
		if s.By.Site != c.Self().Number || !s.Valid() {
			return tree.ErrMalformed
		}
		// If a cut was undone since the roll was signed, the roll would repeat it. A new one follows.
		if roll, _ := s.Roll(); s.Kind == tree.RollKind &&
			!state.SameKeys(roll.Revoked, state.RevocationsAt(c, state.OwnRevocationsKey())) {
			return nil
		}
	}
	self := c.Self().Number
	before, wasAvoided := state.ThinNeighbours(c, self), c.avoidedNeighbours()
	c.adopt(x.Statements, self)
	if !state.ThinNeighbours(c, self).Minus(before).Empty() {
		c.rerouteCirculars() // waiting parcels get vouched copies
	}
	// The queue repeats this small op, so we learn when the link works again.
	c.tellRelease(c.avoidedNeighbours().Minus(wasAvoided).List())
	return nil
}

// avoidedNeighbours returns the neighbours that don't answer, and whose circulars now take another slow way.
func (c *Change) avoidedNeighbours() tree.Set {
	routes := state.RoutesOf(c)
	return state.LinksOf(c, c.Self().Number).Silent.And(routes.Open).Minus(routes.Fast)
}

// maxRevocations limits the revocations in one roll, so that it stays small. The oldest makes room.
const maxRevocations = 256

// revoke cuts a site out of the whole tree, if it lies below this one.
func (c *Change) revoke(p state.Peer) {
	self := c.Self().Number
	if !state.TreeOf(c).Within(p.Site, self) {
		return
	}
	x := tree.Revocation{Identity: p.Identity(), Name: p.Name, At: int64(p.Cut),
		Parent: state.TreeOf(c).Parents.Get(p.Site), Code: p.Code}
	if its := state.RollOf(c, p.Site); its.Parent.Site == self {
		x.Consent = its.Consent
	}
	c.keepRevocation(x)
}

func (c *Change) keepRevocation(x tree.Revocation) {
	if list := state.RevocationsAt(c, state.OwnRevocationsKey()); !state.Revokes(list, x.Identity) {
		if len(list) >= maxRevocations { // refusing would leave the newest thief in the tree
			// "256 sites are blocked. Other sites no longer block the oldest, …: block it there."
			c.NoteCut("", "已断开关系的站点达到 %d 个。其他站点不再拒绝最早的站点 %d（%s），如仍需拒绝，请在各站点断开。",
				maxRevocations, list[0].Site, list[0].Name)
		}
		c.Save(state.OwnRevocationsKey(), append(list[max(0, len(list)+1-maxRevocations):], x))
	}
}

// greetInTree takes back our revocation of a newly enrolled neighbour's key, and exchanges all statements with it.
func (c *Change) greetInTree(p state.Peer) {
	if list := state.RevocationsAt(c, state.OwnRevocationsKey()); state.Revokes(list, p.Identity()) {
		c.Save(state.OwnRevocationsKey(), slices.DeleteFunc(list, func(x tree.Revocation) bool {
			return x.Identity == p.Identity()
		}))
	}
	if kv.Has(c, state.TreeKey()) {
		c.exchangeAllStatements(p.Site)
	}
}

// setReach stores the key and the addresses that a node adds to our roll.
func (c *Change) setReach(x state.Reach) error {
	if len(x.Box) != boxSize || !state.ValidDishes(x.Dishes) || !state.Printable(x.Node, state.MaxName) {
		return refuse.Bad("bad_peer", "a node has a key of %d octets, and at most %d addresses", boxSize, state.MaxAddresses)
	}
	c.Save(state.ReachKey().Text(x.Node), x)
	return nil
}
