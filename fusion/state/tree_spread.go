package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Statements spread from neighbour to neighbour. Only one op at a time waits for each, so a neighbour that was away
// gets the latest statements, and not their history.

// treeOp carries statements to a neighbour.
type treeOp struct {
	Statements []tree.Statement `cbor:"1,keyasint,omitempty"`
	// WantsAll: the sender may have dropped statements for which its tree didn't vouch at the time.
	WantsAll bool `cbor:"2,keyasint,omitempty"`
}

// owedStatements names the sites whose statements a neighbour is still to get.
type owedStatements struct {
	Rolls    tree.Set `cbor:"1,keyasint"`
	Links    tree.Set `cbor:"2,keyasint"`
	WantsAll bool     `cbor:"3,keyasint,omitempty"` // for treeOp
}

const (
	treeRef         = "tree"
	statementOctets = 96 << 10 // an op takes no further statement beyond this
)

func (c *change) takeStatements(x treeOp, o *op.Op, _ uint64) error {
	if c.fromCopy(o) {
		return nil
	}
	if x.WantsAll {
		c.oweAllStatements(o.Origin)
	}
	c.adopt(x.Statements, o.Origin)
	return nil
}

func (c *change) oweStatements(to fusion.Site, more owedStatements) {
	if more == (owedStatements{}) || !c.neighbour(to).enrolled() {
		return
	}
	k := owedStatementsKey().Site(to)
	owed, _ := kv.Get[owedStatements](c, k)
	c.Save(k, owedStatements{owed.Rolls.Or(more.Rolls), owed.Links.Or(more.Links), owed.WantsAll || more.WantsAll})
}

func (c *change) oweAllStatements(to fusion.Site) {
	if !c.neighbour(to).enrolled() {
		return
	}
	all := treeOf(c).Listed
	all.Add(c.self().Number)
	c.oweStatements(to, owedStatements{Rolls: all, Links: all})
}

// exchangeAllStatements gives a neighbour all statements, and asks for all of its own.
func (c *change) exchangeAllStatements(with fusion.Site) {
	c.oweAllStatements(with)
	c.oweStatements(with, owedStatements{WantsAll: true})
}

func (a *adoption) spreadStatements(joined tree.Set) {
	// Nobody could check the statements of a branch before they had the roll of its top.
	branches := a.built.Subtrees(joined)
	news := owedStatements{Rolls: a.news.Rolls.Or(branches), Links: a.news.Links.Or(branches)}
	for _, p := range neighbours(a) {
		switch {
		case p.Site == a.from && joined.Has(p.Site): // it has just told us all
			a.oweStatements(p.Site, owedStatements{Rolls: a.before.Listed, Links: a.before.Listed})
		case p.Site == a.from:
		case joined.Has(p.Site):
			a.exchangeAllStatements(p.Site)
		default:
			a.oweStatements(p.Site, news)
		}
	}
}

// droppedStatementsKey leads from a neighbour to the sites whose statements it has sent before our tree had them.
func droppedStatementsKey() kv.Key { return tTree.Named("e") }

// noteDropped remembers the statements that came too early, since their sender won't repeat them unasked.
func (a *adoption) noteDropped(list []tree.Statement) {
	k := droppedStatementsKey().Site(a.from)
	before, _ := kv.Get[tree.Set](a, k)
	dropped := before
	for _, s := range list {
		if s.Replaces(statementOf(a, s.Kind, s.By.Site)) {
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
	for _, k := range kv.Keys(a, droppedStatementsKey(), noLimit) {
		if dropped, _ := kv.Get[tree.Set](a, k); !dropped.And(joined).Empty() {
			a.Delete(k)
			a.oweStatements(k.LastSite(), owedStatements{WantsAll: true})
		}
	}
}

// neighboursAwaitingStatements lists those to which an op can go now. On a thin link it would hold up everything.
func neighboursAwaitingStatements(r kv.Source) (sites []fusion.Site) {
	owed := kv.Keys(r, owedStatementsKey(), noLimit)
	if len(owed) == 0 {
		return nil
	}
	self, _ := kv.Get[Site](r, tSite.Key())
	fast, carried := linksOf(r, self.Number).Fast, carriedSites(r)
	for _, k := range owed {
		s := k.LastSite()
		due := fast.Has(s) && !ledger.Waits(r, s, treeRef)
		if !fast.Has(s) && carried.Has(s) {
			x, _ := kv.Get[owedStatements](r, k)
			due = !x.Rolls.Empty()
		}
		if due && !mayRun02(r, s) {
			sites = append(sites, s)
		}
	}
	return sites
}

func (c *change) sendOwedStatements() {
	public := make(map[fusion.Site]bool)
	for _, to := range neighboursAwaitingStatements(c) {
		if !c.Roomy() {
			return
		}
		k := owedStatementsKey().Site(to)
		owed, _ := kv.Get[owedStatements](c, k)
		c.Delete(k)
		about, id := treeRef, c.ownOpID(treeRef, to)
		// A file brings only rolls, since links change faster than it travels. Its answer may never come.
		if !linksOf(c, c.self().Number).Fast.Has(to) {
			c.oweStatements(to, owedStatements{Links: owed.Links})
			about, owed.Links = treeRef+" "+id.String(), tree.Set{}
		}
		x, rest := c.nextStatements(to, c.fitFor(to, owed), public)
		c.oweStatements(to, rest)
		if len(x.Statements) > 0 || x.WantsAll {
			o := op.Op{ID: id, Type: op.TreeTold, Precedence: uint8(fusion.Immediate)}
			c.send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{to})
		}
	}
}

// fitFor leaves out what a neighbour may not know or doesn't need.
func (c *change) fitFor(to fusion.Site, owed owedStatements) owedStatements {
	members, own := treeOf(c).Members, tree.SetOf(c.self().Number)
	switch {
	case !members.Has(to) && to == c.place().Parent: // our roll applies for a place there
		return owedStatements{Rolls: owed.Rolls.And(own), WantsAll: owed.WantsAll}
	case !members.Has(to) && isMereNeighbour(c, to) && rollOf(c, to).Parent.Site == c.self().Number:
		return owedStatements{} // it only asks for a place
	case !members.Has(to) && rollOf(c, to).Parent.Site == 0: // a former member must hear why it is out
		return owedStatements{}
	case !rollOf(c, to).Public: // it has no choice of routes
		owed.Links = tree.Set{}
	}
	owed.Rolls, owed.Links = owed.Rolls.And(members.Or(own)), owed.Links.And(members)
	return owed
}

// nextStatements fills an op. public caches Roll.Public.
func (c *change) nextStatements(to fusion.Site, owed owedStatements, public map[fusion.Site]bool) (x treeOp, rest owedStatements) {
	self, octets := c.self().Number, 0
	add := func(kind tree.Kind, s fusion.Site) {
		if statement := statementOf(c, kind, s); statement.By.Site != 0 {
			x.Statements, octets = append(x.Statements, statement), octets+len(c.Encode(statement))
		}
	}
	sites := c.inOrderOfTrust(owed.Rolls.Or(owed.Links))
	for ; len(sites) > 0 && octets < statementOctets; sites = sites[1:] {
		s := sites[0]
		if _, known := public[s]; !known {
			public[s] = rollOf(c, s).Public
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
	return x, owedStatements{Rolls: owed.Rolls.And(left), Links: owed.Links.And(left)}
}

// inOrderOfTrust lists those sites that have a roll, so that a newcomer can check each by the ones before it: from
// this site up to the root, and then downwards.
func (c *change) inOrderOfTrust(among tree.Set) (sites []fusion.Site) {
	t, self, rank := treeOf(c), c.self().Number, make(map[fusion.Site]int)
	for _, k := range kv.Keys(c, statementsKey(tree.RollKind), noLimit) {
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
