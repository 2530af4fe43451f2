package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file reads the tree of sites from the record. Each site signs two statements: its "roll", with its parent,
// children and revocations, and its links. The tree and the routes are computed from those, and stored. See
// fusion/relay/tree/DESIGN.md.

// In a tree.Tree, Listed has all sites, and Parents the parent of each. Members are the listed sites that take part:
// they have given their parent a roll, which old releases don't. Within(a, b) says that a is b or lies below it.
// A site is "cut out" when its key is revoked, for example because its server was stolen.

// Tree returns the tree of sites. It is empty if this site has neither a parent nor children.
func (v *View) Tree() (*tree.Tree, error) { return kv.Ask(v.r, TreeOf) }

func TreeOf(r kv.Source) *tree.Tree {
	t, _ := kv.Get[tree.Tree](r, TreeKey())
	return &t
}

// Routes says by which neighbour each member of the tree is reached.
func (v *View) Routes() (tree.Routes, error) { return kv.Ask(v.r, RoutesOf) }

func RoutesOf(r kv.Source) tree.Routes {
	routes, _ := kv.Get[tree.Routes](r, RoutesKey())
	return routes
}

// StatementOf returns a site's latest statement of a kind, or zero.
func StatementOf(r kv.Source, kind tree.Kind, s fusion.Site) tree.Statement {
	x, _ := kv.Get[tree.Statement](r, StatementsKey(kind).Site(s))
	return x
}

func RollOf(r kv.Source, s fusion.Site) tree.Roll {
	roll, _ := StatementOf(r, tree.RollKind, s).Roll() // a missing one is empty
	return roll
}

func LinksOf(r kv.Source, s fusion.Site) tree.Links {
	links, _ := StatementOf(r, tree.LinksKind, s).Links()
	return links
}

func RevocationsAt(r kv.Source, k kv.Key) []tree.Revocation {
	list, _ := kv.Get[[]tree.Revocation](r, k)
	return list
}

// EntryOf returns what the tree says of a site. It is zero if the tree lacks the site.
func EntryOf(r kv.Source, t *tree.Tree, s fusion.Site) tree.Entry {
	if !t.Listed.Has(s) {
		return tree.Entry{}
	}
	if s == t.Root.Site {
		return RollOf(r, s).Self
	}
	parent := RollOf(r, t.Parents.Get(s))
	e, _ := parent.Child(s)
	return e
}

// ErrNoMember refuses a link without an invitation.
var ErrNoMember = fusion.E(fusion.NotAllowed, "peer_unknown",
	"one of the two sites doesn't know the other as a member of its tree; use an invitation")

// MemberOf returns a member's number and key. It is zero for any other site, and for one that was cut out here.
func MemberOf(r kv.Source, s fusion.Site) (id tree.Identity) {
	if t := TreeOf(r); t.Members.Has(s) && PeerOf(r, s).Cut == 0 {
		id = EntryOf(r, t, s).Identity
	}
	return id
}

// TreeMember returns the key of a member of the tree. It is zero for any other site, and for one that was cut out here.
func (v *View) TreeMember(s fusion.Site) (tree.Identity, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Identity { return MemberOf(r, s) })
}

// TreeEntry returns what the tree says of a site. It is zero if the tree lacks the site.
func (v *View) TreeEntry(s fusion.Site) (tree.Entry, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Entry { return EntryOf(r, TreeOf(r), s) })
}

// FarSites returns the members of our tree that have no stored Peer here: all but this site and its neighbours.
func FarSites(r kv.Source) tree.Set {
	members := TreeOf(r).Members
	if members.Empty() {
		return members
	}
	self, _ := kv.Get[Site](r, table.Site.Key())
	near := tree.SetOf(self.Number)
	for _, k := range kv.Keys(r, table.Peer.Key(), kv.NoLimit) {
		near.Add(k.LastSite())
	}
	return members.Minus(near)
}

// PeerOf returns another site: a neighbour, which is enrolled here, or else a member of the tree, a member's
// terminal, or a site that was cut out. Only a neighbour has a certificate authority and addresses.
func PeerOf(r kv.Source, s fusion.Site) Peer {
	p, isNeighbour := kv.Get[Peer](r, table.Peer.OfSite(s))
	if isNeighbour || !kv.Has(r, TreeKey()) {
		return p
	}
	if s.Terminal() {
		return GuestOf(r, s)
	}
	self, _ := kv.Get[Site](r, table.Site.Key())
	if t := TreeOf(r); t.Members.Has(s) && s != self.Number {
		e := EntryOf(r, t, s)
		return Peer{Site: s, Name: e.Name, Code: e.Code, Key: e.Key[:], Parent: t.Parents.Get(s)}
	}
	for _, x := range RevocationsAt(r, RevocationsKey()) {
		if x.Site == s {
			p = Peer{Site: s, Name: x.Name, Cut: max(Millis(x.At), 1)} // 0 would mean that it isn't cut out
		}
	}
	return p
}

func (p Peer) Identity() tree.Identity { return tree.Identity{Site: p.Site, Key: tree.KeyOf(p.Key)} }

// Neighbours lists the sites that are enrolled here and not cut out.
func Neighbours(r kv.Source) []Peer {
	return slices.DeleteFunc(kv.List[Peer](r, table.Peer.Key()), func(p Peer) bool { return !p.Enrolled() || p.Site.Terminal() })
}

// Revocations lists the sites that were cut out of the tree.
func (v *View) Revocations() ([]tree.Revocation, error) {
	return kv.Ask(v.r, func(r kv.Source) []tree.Revocation { return RevocationsAt(r, RevocationsKey()) })
}

// TreeSites lists all sites of the tree, each after its parent.
func (v *View) TreeSites() ([]tree.Entry, error) {
	return kv.Ask(v.r, func(r kv.Source) (all []tree.Entry) {
		t := TreeOf(r)
		if t.Root.Site != 0 {
			all = append(all, EntryOf(r, t, t.Root.Site))
		}
		for i := 0; i < len(all); i++ {
			for _, e := range RollOf(r, all[i].Site).Children {
				if t.Parents.Get(e.Site) == all[i].Site {
					all = append(all, e)
				}
			}
		}
		return all
	})
}

// LinkedTo returns the sites to which a member says that it has a link, whether they answer there or not.
func (v *View) LinkedTo(s fusion.Site) (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Set {
		links := LinksOf(r, s)
		return links.Fast.Or(links.Thin).Or(links.Untried)
	})
}

// TreeHealth sums up the tree for the status and the metrics.
type TreeHealth struct {
	Sites, Unreachable, Orphans, Contested int

	IsRoot     bool
	IsOrphan   bool // a site above this one was cut out
	HasOrphans bool // orphans lie below a site that we have cut out, or that was our child
	LacksChild bool // the tree has a child of ours that isn't enrolled here, since our backup was older
	// HasUnplaced says that files go to a site that has never told its place, and so gets no warnings.
	HasUnplaced bool
	// HasApplicants says that a neighbour names this site as its parent, and isn't adopted. It gets no warnings.
	HasApplicants bool
}

// orphansAlarmFor is how long orphans, the sites below one that was cut out, count as a problem. It is short, since an
// orphaned township may never return, or may have been invented by whoever stole its parent's server.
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
		own := RollOf(r, self.Number)
		isOurs := func(o Orphan) bool { return o.Under == self.Number || Revokes(own.Revoked, o.Revoked) }
		isLacking := func(e tree.Entry) bool {
			return t.Parents.Get(e.Site) == self.Number && !kv.Has(r, table.Peer.OfSite(e.Site))
		}
		return TreeHealth{
			Sites: t.Listed.Len(), Unreachable: t.Members.Minus(routes.Reachable).Len(),
			Orphans: len(orphans), Contested: t.Contested.Len(), IsRoot: t.Root.Site == self.Number,
			IsOrphan:   slices.ContainsFunc(orphans, func(e tree.Entry) bool { return e.Site == self.Number }),
			HasOrphans: slices.ContainsFunc(OrphansWithin(r, orphansAlarmFor), isOurs),
			LacksChild: slices.ContainsFunc(own.Children, isLacking), HasUnplaced: unplaced,
			HasApplicants: len(asking) > 0,
		}
	})
}

// hasUnplaced reports whether files are carried to a site that has never told its code or its parent.
func hasUnplaced(r kv.Source) bool {
	place, _ := kv.Get[SitePlace](r, PlaceKey())
	return place.Code != "" && slices.ContainsFunc(CarriedSites(r).List(), func(s fusion.Site) bool {
		p := PeerOf(r, s)
		return p.Enrolled() && s != place.Parent && p.Code == "" && p.Parent == 0 && p.Described == Described{}
	})
}

// TreeSummary is the event for a change of the tree or its routes.
type TreeSummary struct {
	Root  fusion.Site `json:"root"`  // the site at the top
	Sites int         `json:"sites"` // how many the tree has
}

func TreeKey() kv.Key           { return table.Tree.Named("t") } // tree.Tree
func RoutesKey() kv.Key         { return table.Tree.Named("r") } // tree.Routes
func RevocationsKey() kv.Key    { return table.Tree.Named("v") } // all that are in force
func OwnRevocationsKey() kv.Key { return table.Tree.Named("x") } // those that this site has made
func OwedStatementsKey() kv.Key { return table.Tree.Named("o") } // neighbour → OwedStatements
func SubtreeSharesKey() kv.Key  { return table.Tree.Named("g") } // our group → GroupSharing with Below
func ResharingKey() kv.Key      { return table.Tree.Named("h") } // our group → sites that need it anew

// StatementsKey is the prefix of the statements of one kind: site → tree.Statement.
func StatementsKey(kind tree.Kind) kv.Key { return append(table.Tree.Named("s"), byte(kind)) }
