package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Statements about the tree (see tree.go) spread from neighbour to neighbour. We note only whose statements a neighbour
// is owed, and one op at a time waits for it. So a neighbour that was away gets the latest ones, and not their history.

// treeOp carries statements to a neighbour.
type treeOp struct {
	Statements []tree.Statement `cbor:"1,keyasint,omitempty"`
	// WantsAll: the sender may have dropped statements for which its tree didn't vouch at the time.
	WantsAll bool `cbor:"2,keyasint,omitempty"`
}

const statementOctets = 96 << 10 // an op takes no further statement beyond this

func (c *Change) takeStatements(x treeOp, o *op.Op, _ uint64) error {
	if c.FromCopy(o) {
		return nil
	}
	if x.WantsAll {
		c.oweAllStatements(o.Origin)
	}
	c.adopt(x.Statements, o.Origin)
	return nil
}

func (c *Change) oweStatements(to fusion.Site, more state.OwedStatements) {
	if more == (state.OwedStatements{}) || !c.neighbour(to).Enrolled() {
		return
	}
	k := state.OwedStatementsKey().Site(to)
	owed, _ := kv.Get[state.OwedStatements](c, k)
	c.Save(k, state.OwedStatements{Rolls: owed.Rolls.Or(more.Rolls), Links: owed.Links.Or(more.Links),
		WantsAll: owed.WantsAll || more.WantsAll})
}

func (c *Change) oweAllStatements(to fusion.Site) {
	if !c.neighbour(to).Enrolled() {
		return
	}
	all := state.TreeOf(c).Listed
	all.Add(c.Self().Number)
	c.oweStatements(to, state.OwedStatements{Rolls: all, Links: all})
}

// exchangeAllStatements gives a neighbour all statements, and asks for all of its own.
func (c *Change) exchangeAllStatements(with fusion.Site) {
	c.oweAllStatements(with)
	c.oweStatements(with, state.OwedStatements{WantsAll: true})
}

func (a *adoption) spreadStatements(joined tree.Set) {
	// Nobody could check the statements of a branch before they had the roll of its top.
	branches := a.built.Subtrees(joined)
	news := state.OwedStatements{Rolls: a.news.Rolls.Or(branches), Links: a.news.Links.Or(branches)}
	for _, p := range state.Neighbours(a) {
		switch {
		case p.Site == a.from && joined.Has(p.Site): // it has just told us all
			a.oweStatements(p.Site, state.OwedStatements{Rolls: a.before.Listed, Links: a.before.Listed})
		case p.Site == a.from: // the news came from there
		case joined.Has(p.Site):
			a.exchangeAllStatements(p.Site)
		default:
			a.oweStatements(p.Site, news)
		}
	}
}

// droppedStatementsKey leads from a neighbour to the sites whose statements it has sent before our tree had them.
func droppedStatementsKey() kv.Key { return table.Tree.Named("e") }

// noteDropped remembers the statements that came too early, since their sender won't repeat them unasked.
func (a *adoption) noteDropped(list []tree.Statement) {
	k := droppedStatementsKey().Site(a.from)
	before, _ := kv.Get[tree.Set](a, k)
	dropped := before
	for _, s := range list {
		if s.Replaces(state.StatementOf(a, s.Kind, s.By.Site)) {
			dropped.Add(s.By.Site)
		}
	}
	if dropped != before {
		a.Save(k, dropped)
	}
}

// askForDropped asks again for the dropped statements of sites that have now joined, and of a new root's parent.
func (a *adoption) askForDropped(joined tree.Set) {
	if a.built.Root != a.before.Root {
		joined.Add(a.awaited.Site)
	}
	for _, k := range kv.Keys(a, droppedStatementsKey(), kv.NoLimit) {
		if dropped, _ := kv.Get[tree.Set](a, k); !dropped.And(joined).Empty() {
			a.Delete(k)
			a.oweStatements(k.LastSite(), state.OwedStatements{WantsAll: true})
		}
	}
}

func (c *Change) sendOwedStatements() {
	public := make(map[fusion.Site]bool)
	for _, to := range state.NeighboursAwaitingStatements(c) {
		if !c.Roomy() {
			return
		}
		k := state.OwedStatementsKey().Site(to)
		owed, _ := kv.Get[state.OwedStatements](c, k)
		c.Delete(k)
		about, id := state.TreeRef, c.OwnOpID(state.TreeRef, to)
		// Without a fast link the op travels in a file. It takes only rolls, since links change faster than that. It
		// gets an About of its own, since its acknowledgement may never come.
		if !state.LinksOf(c, c.Self().Number).Fast.Has(to) {
			c.oweStatements(to, state.OwedStatements{Links: owed.Links})
			about, owed.Links = state.TreeRef+" "+id.String(), tree.Set{}
		}
		x, rest := c.nextStatements(to, c.fitFor(to, owed), public)
		c.oweStatements(to, rest)
		if len(x.Statements) > 0 || x.WantsAll {
			o := op.Op{ID: id, Type: op.TreeTold, Precedence: uint8(fusion.Immediate)}
			c.Send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{to})
		}
	}
}

// fitFor leaves out what a neighbour may not know or doesn't need.
func (c *Change) fitFor(to fusion.Site, owed state.OwedStatements) state.OwedStatements {
	members, own := state.TreeOf(c).Members, tree.SetOf(c.Self().Number)
	switch {
	case !members.Has(to) && to == c.Place().Parent: // our roll applies for a place there
		return state.OwedStatements{Rolls: owed.Rolls.And(own), WantsAll: owed.WantsAll}
	case !members.Has(to) && state.IsMereNeighbour(c, to) && state.RollOf(c, to).Parent.Site == c.Self().Number:
		return state.OwedStatements{} // it only asks for a place
	case !members.Has(to) && state.RollOf(c, to).Parent.Site == 0: // a stranger; former members hear why they are out
		return state.OwedStatements{}
	case !state.RollOf(c, to).Public: // a leaf with one neighbour has no choice of routes
		owed.Links = tree.Set{}
	}
	owed.Rolls, owed.Links = owed.Rolls.And(members.Or(own)), owed.Links.And(members)
	return owed
}

// nextStatements fills an op. public caches Roll.Public.
func (c *Change) nextStatements(
	to fusion.Site, owed state.OwedStatements, public map[fusion.Site]bool,
) (x treeOp, rest state.OwedStatements) {
	self, octets := c.Self().Number, 0
	add := func(kind tree.Kind, s fusion.Site) {
		if statement := state.StatementOf(c, kind, s); statement.By.Site != 0 {
			x.Statements, octets = append(x.Statements, statement), octets+len(c.Encode(statement))
		}
	}
	sites := c.inOrderOfTrust(owed.Rolls.Or(owed.Links))
	for ; len(sites) > 0 && octets < statementOctets; sites = sites[1:] {
		s := sites[0]
		if _, known := public[s]; !known {
			public[s] = state.RollOf(c, s).Public
		}
		if owed.Rolls.Has(s) && (public[s] || s == self || s == to) {
			add(tree.RollKind, s)
		}
		if owed.Links.Has(s) && public[s] {
			add(tree.LinksKind, s)
		}
	}
	x.WantsAll = owed.WantsAll
	left := tree.SetOf(sites...)
	return x, state.OwedStatements{Rolls: owed.Rolls.And(left), Links: owed.Links.And(left)}
}

// inOrderOfTrust lists those sites that have a roll, so that a newcomer can check each by the ones before it: from
// this site up to the root, and then downwards.
func (c *Change) inOrderOfTrust(among tree.Set) (sites []fusion.Site) {
	t, self, rank := state.TreeOf(c), c.Self().Number, make(map[fusion.Site]int)
	for _, k := range kv.Keys(c, state.StatementsKey(tree.RollKind), kv.NoLimit) {
		if s := k.LastSite(); among.Has(s) {
			sites, rank[s] = append(sites, s), len(t.Above(s))
			if t.Within(self, s) {
				rank[s] = -rank[s]
			}
		}
	}
	slices.SortStableFunc(sites, func(a, b fusion.Site) int { return rank[a] - rank[b] })
	return sites
}
