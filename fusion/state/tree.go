package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// The sites of a province form a tree, and each site keeps the whole of it. It is built from statements, two of which
// every site signs and passes on: its roll names its parent and its children, and its links name the neighbours that
// it reaches now. An entry is what a roll says of one site: number, name and key.
//
// A site is listed once a roll names it. It is a member if its release also takes part in the tree, so that
// letters can be routed to it.

// treeSubject declares the statements from which the tree and its routes follow.
func treeSubject() subject {
	return subject{
		commands: commands{
			command.TreeState: onCommand[TreeStatements]{
				run: (*change).makeStatements, class: Passing, reserve: wholeReserve,
			},
			command.ReachSet: onCommand[Reach]{run: (*change).setReach, class: Housekeeping},
			command.PeerMeet: onCommand[Meeting]{run: (*change).meetPeer, reserve: wholeReserve},
		},
		events: events{"tree": eventOf[TreeSummary]},
		ops:    ops{op.TreeTold: onOp[treeOp]{thin: op.Later, fromSite: (*change).takeStatements, vital: true}},
		again:  resenders{treeRef: func(c *change, dest fusion.Site, _ string) { c.oweAllStatements(dest) }},
	}
}

// TreeSummary is the event for a change of the tree or its routes.
type TreeSummary struct {
	Root  fusion.Site `json:"root"`  // the site at the top
	Sites int         `json:"sites"` // how many the tree has
}

func treeKey() kv.Key           { return tTree.Named("t") } // tree.Tree
func routesKey() kv.Key         { return tTree.Named("r") } // tree.Routes
func revocationsKey() kv.Key    { return tTree.Named("v") } // all that are in force
func ownRevocationsKey() kv.Key { return tTree.Named("x") } // those that this site has made
func owedStatementsKey() kv.Key { return tTree.Named("o") } // neighbour → owedStatements
func subtreeSharesKey() kv.Key  { return tTree.Named("g") } // our group → GroupSharing with Below
func replacedSitesKey() kv.Key  { return tTree.Named("k") } // see replacedSites
func resharingKey() kv.Key      { return tTree.Named("h") } // our group → sites that need it anew

func statementsKey(kind tree.Kind) kv.Key { return append(tTree.Named("s"), byte(kind)) } // site → tree.Statement

func treeOf(r kv.Source) *tree.Tree {
	t, _ := kv.Get[tree.Tree](r, treeKey())
	return &t
}

func routesOf(r kv.Source) tree.Routes {
	routes, _ := kv.Get[tree.Routes](r, routesKey())
	return routes
}

func statementOf(r kv.Source, kind tree.Kind, s fusion.Site) tree.Statement {
	x, _ := kv.Get[tree.Statement](r, statementsKey(kind).Site(s))
	return x
}

func rollOf(r kv.Source, s fusion.Site) tree.Roll {
	roll, _ := statementOf(r, tree.RollKind, s).Roll() // a missing one is empty
	return roll
}

func linksOf(r kv.Source, s fusion.Site) tree.Links {
	links, _ := statementOf(r, tree.LinksKind, s).Links()
	return links
}

func revocationsAt(r kv.Source, k kv.Key) []tree.Revocation {
	list, _ := kv.Get[[]tree.Revocation](r, k)
	return list
}

// entryOf returns what the tree says of a site. It is zero if the tree lacks the site.
func entryOf(r kv.Source, t *tree.Tree, s fusion.Site) tree.Entry {
	if !t.Listed.Has(s) {
		return tree.Entry{}
	}
	if s == t.Root.Site {
		return rollOf(r, s).Self
	}
	parent := rollOf(r, t.Parents.Get(s))
	e, _ := parent.Child(s)
	return e
}

// ErrNoMember refuses a link without an invitation.
var ErrNoMember = fusion.E(fusion.NotAllowed, "peer_unknown",
	"one of the two sites doesn't know the other as a member of its tree; use an invitation")

func memberOf(r kv.Source, s fusion.Site) (id tree.Identity) {
	if t := treeOf(r); t.Members.Has(s) && peerOf(r, s).Cut == 0 {
		id = entryOf(r, t, s).Identity
	}
	return id
}

// TreeMember returns the key of a member of the tree. It is zero for any other site, and for one that was cut out here.
func (v *View) TreeMember(s fusion.Site) (tree.Identity, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Identity { return memberOf(r, s) })
}

// TreeEntry returns what the tree says of a site. It is zero if the tree lacks the site.
func (v *View) TreeEntry(s fusion.Site) (tree.Entry, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Entry { return entryOf(r, treeOf(r), s) })
}

// farSites returns the members of our tree that this site has no record of: all but itself and its neighbours.
func farSites(r kv.Source) tree.Set {
	members := treeOf(r).Members
	if members.Empty() {
		return members
	}
	self, _ := kv.Get[Site](r, tSite.Key())
	near := tree.SetOf(self.Number)
	for _, k := range kv.Keys(r, tPeer.Key(), noLimit) {
		near.Add(k.LastSite())
	}
	return members.Minus(near)
}

// peerOf returns another site: a neighbour, which is enrolled here, or else a member of the tree or its
// terminal. Only a neighbour has an authority and addresses.
func peerOf(r kv.Source, s fusion.Site) Peer {
	p, isNeighbour := kv.Get[Peer](r, tPeer.OfSite(s))
	if isNeighbour || !kv.Has(r, treeKey()) {
		return p
	}
	if s.Terminal() {
		return guestOf(r, s)
	}
	self, _ := kv.Get[Site](r, tSite.Key())
	if t := treeOf(r); t.Members.Has(s) && s != self.Number {
		e := entryOf(r, t, s)
		return Peer{Site: s, Name: e.Name, Code: e.Code, Key: e.Key[:], Parent: t.Parents.Get(s)}
	}
	for _, x := range revocationsAt(r, revocationsKey()) {
		if x.Site == s {
			p = Peer{Site: s, Name: x.Name, Cut: max(Millis(x.At), 1)}
		}
	}
	return p
}

func (p Peer) identity() tree.Identity { return tree.Identity{Site: p.Site, Key: tree.KeyOf(p.Key)} }

// neighbours lists the sites that are enrolled here and not cut out.
func neighbours(r kv.Source) []Peer {
	return slices.DeleteFunc(kv.List[Peer](r, tPeer.Key()), func(p Peer) bool { return !p.enrolled() || p.Site.Terminal() })
}

// Tree returns the tree of sites. It is empty if this site has neither a parent nor children.
func (v *View) Tree() (*tree.Tree, error) { return kv.Ask(v.r, treeOf) }

// Routes says by which neighbour each member of the tree is reached.
func (v *View) Routes() (tree.Routes, error) { return kv.Ask(v.r, routesOf) }

// Revocations lists the sites that were cut out of the tree.
func (v *View) Revocations() ([]tree.Revocation, error) {
	return kv.Ask(v.r, func(r kv.Source) []tree.Revocation { return revocationsAt(r, revocationsKey()) })
}

// TreeSites lists all sites of the tree, each after its parent.
func (v *View) TreeSites() ([]tree.Entry, error) {
	return kv.Ask(v.r, func(r kv.Source) (all []tree.Entry) {
		t := treeOf(r)
		if t.Root.Site != 0 {
			all = append(all, entryOf(r, t, t.Root.Site))
		}
		for i := 0; i < len(all); i++ {
			for _, e := range rollOf(r, all[i].Site).Children {
				if t.Parents.Get(e.Site) == all[i].Site {
					all = append(all, e)
				}
			}
		}
		return all
	})
}

// withinReach adds to the reachable sites those whose only way is an untried or carried detour.
func withinReach(r tree.Routes) tree.Set { return r.Reachable.Or(r.Detour) }

// reportsGoTo returns our parent, or the nearest site above it that we reach while the parent is cut off.
func (c *change) reportsGoTo() Peer {
	parent, routes := c.peerOf(c.place().Parent), routesOf(c)
	if !parent.enrolled() || withinReach(routes).Has(parent.Site) {
		return parent
	}
	for _, s := range treeOf(c).Above(parent.Site) {
		if p := c.peerOf(s); routes.Detour.Has(s) && p.enrolled() {
			return p
		}
	}
	return parent
}

// LinkedTo returns the sites to which a member says that it has a link, whether they answer there or not.
func (v *View) LinkedTo(s fusion.Site) (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Set {
		links := linksOf(r, s)
		return links.Fast.Or(links.Thin).Or(links.Untried)
	})
}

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
