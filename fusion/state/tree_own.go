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
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file makes this site's two signed statements to the tree: its "roll", which names its parent and children, and
// its links. It also says which neighbours are still owed statements, and what follows when a site gets a new server
// after its old one was cut out (revoked). tree.go explains the words of the tree.

// TreeStatements are this site's own statements. The leader signs them, since the record has no key.
type TreeStatements struct {
	Statements []tree.Statement `json:"statements"`
}

// DueStatements returns those of this site's statements that have changed, signed.
func (v *View) DueStatements(key op.Key, links tree.Links) (TreeStatements, error) {
	return kv.Ask(v.r, func(r kv.Source) (due TreeStatements) {
		roll, old, inTree := ownRoll(r, key)
		if !inTree {
			return due
		}
		add := func(kind tree.Kind, content any, serialStep uint64) {
			body, err := command.Marshal(content)
			r.Fail(err)
			if was := StatementOf(r, kind, roll.Self.Site); !bytes.Equal(was.Body, body) {
				s := tree.Statement{Kind: kind, By: roll.Self.Identity, Serial: was.Serial + serialStep, Body: body}
				due.Statements = append(due.Statements, s.Signed(key))
			}
		}
		step := uint64(1)
		if !SameKeys(roll.Revoked, old.Revoked) {
			step = revocationStep
		}
		add(tree.RollKind, roll, step)
		links.Carried = CarriedSites(r)
		add(tree.LinksKind, links, 1)
		return due
	})
}

// revocationStep is added to a roll's serial when its revocations change. The highest serial wins, so a site that is
// restored from an older backup can't replace that roll, and let a stolen site in again.
const revocationStep = 1 << 32

// ownRoll returns the roll that follows from the record, and the one that was last stated.
func ownRoll(r kv.Source, key op.Key) (roll, old tree.Roll, inTree bool) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	place, _ := kv.Get[SitePlace](r, PlaceKey())
	restore, restored := kv.Get[Recovery](r, table.Recovery.Seq(self.Incarnation))
	id := tree.Identity{Site: self.Number, Key: tree.KeyOf(key[ed25519.SeedSize:])}
	old, near := RollOf(r, self.Number), Neighbours(r)
	roll = tree.Roll{
		Self:     tree.Entry{Identity: id, Name: self.Name, Code: place.Code, Version: VersionOf(r)},
		Children: fitTerminals(ownChildren(r, id, old, near)), Revoked: RevocationsAt(r, OwnRevocationsKey()),
		Incarnation: self.Incarnation, Backup: int64(restore.Backup),
	}
	if i := slices.IndexFunc(near, func(p Peer) bool { return p.Site == place.Parent }); i >= 0 {
		roll.Parent, roll.Consent = near[i].Identity(), old.Consent
		if roll.Parent != old.Parent {
			roll.Consent = tree.ConsentTo(roll.Parent, key)
		}
	}
	for _, p := range near { // a restored site says which neighbours it still knows: see View.HasForgotten
		if restored && !p.OnlyMet() {
			roll.Enrolled.Add(p.Site)
		}
	}
	addReach(r, &roll)
	roll.Self.Terminals = ownTerminals(r)
	hadRoll := old.Self.Site != 0
	hasNewParent := hadRoll && old.Parent != roll.Parent
	// Public statements go to all sites. Those of a leaf with one neighbour would tell them nothing.
	roll.Public = old.Public || len(roll.Children) > 0 || len(near) > 1 || hasNewParent || restored
	hasPlace := hadRoll || roll.Parent.Site != 0 || len(roll.Children) > 0
	return roll, old, hasPlace
}

// ownChildren lists the neighbours that name us as their parent with our consent. A child of the old roll remains until
// another parent lists it: a stolen site mustn't escape its revocation by leaving, and after a restore our record may
// lack a child.
func ownChildren(r kv.Source, self tree.Identity, old tree.Roll, near []Peer) []tree.Entry {
	t, children := TreeOf(r), make(map[fusion.Site]tree.Entry)
	hasOtherParent := func(id tree.Identity) bool {
		return t.Parents.Get(id.Site) != self.Site && EntryOf(r, t, id.Site).Identity == id
	}
	for _, e := range old.Children {
		if !hasOtherParent(e.Identity) {
			children[e.Site] = e
		}
	}
	for _, p := range near {
		e, namesUs := tree.Entry{Identity: p.Identity(), Name: p.Name, Code: p.Code}, p.Parent == self.Site
		if itsRoll := RollOf(r, p.Site); itsRoll.Self.Identity == e.Identity {
			e, namesUs = itsRoll.Self, itsRoll.Parent == self
		}
		switch {
		case p.Uninvited: // it can't become our child: see Peer.Uninvited
		case !IsMereNeighbour(r, p.Site) && namesUs:
			children[p.Site] = e
		case IsMereNeighbour(r, p.Site) && children[p.Site].Identity == e.Identity: // cut out, and back as a neighbour
			delete(children, p.Site)
		}
	}
	return slices.SortedFunc(maps.Values(children), func(a, b tree.Entry) int { return cmp.Compare(a.Site, b.Site) })
}

// MereNeighbour marks an enrolled site that may not be our child until it is adopted. A child reads all that is
// shared with the sites below, so its own word isn't enough. See Trust in fusion/relay/tree/DESIGN.md.
type MereNeighbour struct {
	Asks bool `cbor:"1,keyasint,omitempty"` // it names us as its parent
}

func IsMereNeighbour(r kv.Source, s fusion.Site) bool { return kv.Has(r, MereNeighbourKey(s)) }

// Applicants lists the neighbours that name this site as their parent, and that it hasn't adopted.
func (v *View) Applicants() ([]fusion.Site, error) { return kv.Ask(v.r, applicants) }

func applicants(r kv.Source) (sites []fusion.Site) {
	kv.Each(r, mereNeighboursKey(), nil, kv.Ascending, func(k kv.Key, x MereNeighbour) bool {
		if x.Asks && PeerOf(r, k.LastSite()).Enrolled() {
			sites = append(sites, k.LastSite())
		}
		return true
	})
	return sites
}

// StatedLinks returns what a site has last said of its links.
func (v *View) StatedLinks(s fusion.Site) (tree.Links, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Links { return LinksOf(r, s) })
}

// SameKeys reports whether two lists revoke the same sites and keys, in the same order.
func SameKeys(a, b []tree.Revocation) bool {
	return slices.EqualFunc(a, b, func(x, y tree.Revocation) bool { return x.Identity == y.Identity })
}

func Revokes(list []tree.Revocation, id tree.Identity) bool {
	return slices.ContainsFunc(list, func(x tree.Revocation) bool { return x.Identity == id })
}

// Reach is what one node adds to its site's roll, so that members need no card to reach the site.
type Reach struct {
	Node   string   `json:"node"`
	Box    []byte   `json:"box"` // see Peer.Box
	Dishes []string `json:"dishes,omitempty"`
}

// ValidDishes checks a list of dishes: the addresses of satellite ports and Beidou cards.
func ValidDishes(list []string) bool {
	return len(list) <= MaxAddresses && !slices.ContainsFunc(list, func(a string) bool { return !Printable(a, MaxName) })
}

// ReachDue reports whether a node's Reach differs from the stored one. It is false at a site without peers.
func (v *View) ReachDue(x Reach) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		old, _ := kv.Get[Reach](r, ReachKey().Text(x.Node))
		same := slices.Equal(old.Box, x.Box) && slices.Equal(old.Dishes, x.Dishes)
		return !same && kv.Any(r, table.Peer.Key())
	})
}

func addReach(r kv.Source, roll *tree.Roll) {
	for _, x := range kv.List[Reach](r, ReachKey()) {
		roll.Self.Box, roll.Dishes = tree.KeyOf(x.Box), append(roll.Dishes, x.Dishes...)
	}
	slices.Sort(roll.Dishes)
	roll.Dishes = slices.Compact(roll.Dishes)
	roll.Dishes = roll.Dishes[:min(len(roll.Dishes), MaxAddresses)]
}

// Dishes returns the addresses of satellite ports that a member has stated.
func (v *View) Dishes(s fusion.Site) ([]string, error) {
	return kv.Ask(v.r, func(r kv.Source) []string {
		if roll := RollOf(r, s); roll.Self.Identity == PeerOf(r, s).Identity() && ValidDishes(roll.Dishes) {
			return roll.Dishes
		}
		return nil
	})
}

// NewServers returns the sites whose servers were replaced, and when we learned of it. The old server's
// confirmations don't count for what is still open: a thief may have made them, and the numbers may now be other
// people's.
func (v *View) NewServers() (map[fusion.Site]Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Site]Millis {
		sites := make(map[fusion.Site]Millis)
		kv.Each(r, NewServersKey(), nil, kv.Ascending, func(k kv.Key, at Millis) bool {
			sites[k.LastSite()] = at
			return true
		})
		return sites
	})
}

// RollVoided is RollEntry.How for a unit whose confirmation no longer counts, since its site has a new server.
const RollVoided = "voided"

// Voids reports whether a confirmation doesn't count, because it was made before the entry was voided.
func (e RollEntry) Voids(confirmed Millis) bool { return e.How == RollVoided && confirmed < e.At }

// LastCut returns the time of a site's latest revocation in a list, or 0.
func LastCut(revoked []tree.Revocation, s fusion.Site) (at Millis) {
	for _, x := range revoked {
		if x.Site == s {
			at = max(at, Millis(x.At))
		}
	}
	return at
}

// CutAt returns when a site was last cut out of the tree, or 0.
func (v *View) CutAt(s fusion.Site) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) Millis { return LastCut(RevocationsAt(r, RevocationsKey()), s) })
}

// OwedStatements names the sites whose statements a neighbour is still to get.
type OwedStatements struct {
	Rolls    tree.Set `cbor:"1,keyasint"`
	Links    tree.Set `cbor:"2,keyasint"`
	WantsAll bool     `cbor:"3,keyasint,omitempty"` // we ask the neighbour for all of its statements
}

// TreeRef is the ledger's subject for the op that carries statements.
const TreeRef = "tree"

// NeighboursAwaitingStatements lists the neighbours whose statements can be sent now, by a fast link or a carried
// file. On a thin link they would hold up everything else.
func NeighboursAwaitingStatements(r kv.Source) (sites []fusion.Site) {
	owed := kv.Keys(r, OwedStatementsKey(), kv.NoLimit)
	if len(owed) == 0 {
		return nil
	}
	self, _ := kv.Get[Site](r, table.Site.Key())
	fast, carried := LinksOf(r, self.Number).Fast, CarriedSites(r)
	for _, k := range owed {
		s := k.LastSite()
		due := fast.Has(s) && !ledger.Waits(r, s, TreeRef) // only one such op waits at a time
		if !fast.Has(s) && carried.Has(s) {
			x, _ := kv.Get[OwedStatements](r, k)
			due = !x.Rolls.Empty() // statements of links alone aren't sent by file
		}
		if due && !MayRun02(r, s) {
			sites = append(sites, s)
		}
	}
	return sites
}

func mereNeighboursKey() kv.Key             { return table.Tree.Named("N") }
func MereNeighbourKey(s fusion.Site) kv.Key { return mereNeighboursKey().Site(s) }
func ReachKey() kv.Key                      { return table.Tree.Named("R") } // node → Reach
func NewServersKey() kv.Key                 { return table.Tree.Named("q") }

// VoidingKey is the prefix of order → the sites whose confirmations are still to be voided.
func VoidingKey() kv.Key { return table.Tree.Named("V") }

// FormerListsKey is the prefix of site, notice → the SiteTally of a replaced server's list that is still to be dropped.
func FormerListsKey() kv.Key { return table.Tree.Named("F") }
