package tree

import (
	"crypto/ed25519"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// A roll is a site's signed list of its children, their keys and its revocations. Rolls can disagree, for example when
// a site has moved or was stolen. This file decides which of them count. See "Trust" in DESIGN.md.

// Built is a Tree together with the keys and the revocations that Build has accepted.
type Built struct {
	Tree
	Revoked []Revocation
	keys    []Key // by site
}

// Certifies reports whether the tree has a site with this key.
func (b *Built) Certifies(id Identity) bool {
	return b.Listed.Has(id.Site) && b.keys[id.Site] == id.Key
}

// Rekeyed returns the sites that had another key in an earlier tree, or were revoked there.
func (b *Built) Rekeyed(earlier *Built) (sites Set) {
	for s := range b.Listed.And(earlier.Listed).All() {
		if b.keys[s] != earlier.keys[s] {
			sites.Add(s)
		}
	}
	for _, x := range earlier.Revoked {
		sites.Add(x.Site)
	}
	return sites.And(b.Listed)
}

type builder struct {
	Built
	rolls   Rolls
	before  Table // the parents so far
	revoked map[Identity]bool
	levels  [][]*Roll
	awaited Set // parents for whose sake another parent's entry was passed over
	absent  Set // those of them that have turned out not to be in the tree
}

// Build follows the rolls down from the root. before has the parents so far: a number stays with its parent for as
// long as that lists it, so no other branch can take it over.
func Build(root Identity, rolls Rolls, before Table) Built {
	b := builder{rolls: rolls, before: before, revoked: make(map[Identity]bool)}
	b.keys = make([]Key, fusion.MaxSite+1)
	for {
		b.descend(root)
		// Descend again if a site was left to a parent that isn't in the tree, or if a revocation has removed a site.
		if absent := b.absentParents().Minus(b.absent); !absent.Empty() {
			b.absent = b.absent.Or(absent)
		} else if b.revokeNext() {
			b.absent = b.absent.Minus(b.Listed) // the revocation may give a listed number back to the key of its roll
		} else {
			return b.Built
		}
	}
}

// absentParents returns the awaited parents that aren't in the tree. That includes a parent whose number has gone to a
// server with another key: the old roll stays stored for as long as the new server is a leaf.
func (b *builder) absentParents() Set {
	absent := b.awaited.Minus(b.Listed)
	for s := range b.awaited.All() {
		if r := b.rolls[s]; r != nil && !b.Certifies(r.Self.Identity) {
			absent.Add(s)
		}
	}
	return absent
}

func (b *builder) descend(root Identity) {
	b.Tree = Tree{Root: root, Listed: SetOf(root.Site), Members: SetOf(root.Site)}
	b.keys[root.Site], b.levels, b.awaited = root.Key, nil, Set{}
	for level := []*Roll{b.rolls.of(root)}; len(level) > 0 && len(b.levels) < MaxDepth; level = b.placeChildren(level) {
		b.levels = append(b.levels, level)
	}
}

// placeChildren adds the children of one level, and returns their rolls.
func (b *builder) placeChildren(level []*Roll) (below []*Roll) {
	var placed, doubtful Set
	// A site that was cut out is placed only so that its revocation can be checked. It contests no number.
	for _, cutOut := range []bool{false, true} {
		contested := b.Contested
		for _, parent := range level {
			for _, e := range parent.Children {
				switch {
				case b.revoked[e.Identity] || b.isCutAbove(e, parent) != cutOut || b.belongsElsewhere(e, parent.Self.Site):
				case !b.Listed.Has(e.Site):
					placed.Add(e.Site)
					b.place(e, parent.Self.Site)
				case b.keys[e.Site] != e.Key && !cutOut:
					doubtful.Add(e.Site)
				}
			}
		}
		if cutOut {
			b.Contested = contested
		}
	}
	// Nothing tells which of two new claims on one level is the true one, so neither counts.
	b.Contested, doubtful = b.Contested.Or(doubtful), doubtful.And(placed)
	b.Listed, b.Members = b.Listed.Minus(doubtful), b.Members.Minus(doubtful)
	for s := range placed.All() {
		if doubtful.Has(s) {
			b.Parents.set(s, 0)
		} else if r := b.rolls[s]; r != nil && b.Certifies(r.Self.Identity) {
			below = append(below, r)
		}
	}
	return below
}

// isCutAbove reports whether a child's parent, or a site above that, has revoked it.
func (b *builder) isCutAbove(e Entry, parent *Roll) bool {
	for r := parent; r != nil; r = b.rolls[b.Parents.Get(r.Self.Site)] {
		if slices.ContainsFunc(r.Revoked, func(x Revocation) bool { return x.Identity == e.Identity }) {
			return true
		}
	}
	return false
}

func (b *builder) place(e Entry, parent fusion.Site) {
	b.keys[e.Site] = e.Key
	b.Parents.set(e.Site, parent)
	b.Listed.Add(e.Site)
	if e.Version > 0 {
		b.Members.Add(e.Site)
	}
}

// belongsElsewhere reports whether another parent has a better right to a child's number: the parent that the child
// itself names, or else its former one. It notes that parent as awaited, and the number as contested if keys differ.
func (b *builder) belongsElsewhere(e Entry, claimant fusion.Site) bool {
	holder, held := claimant, e
	if former := b.before.Get(e.Site); former != claimant && b.rolls[former] != nil && !b.absent.Has(former) {
		if old, listed := b.rolls[former].Child(e.Site); listed && !b.revoked[old.Identity] {
			holder, held = former, old
		}
	}
	if own := b.rolls[e.Site]; own != nil && own.Self.Identity == held.Identity {
		if chosen := own.Parent; !b.absent.Has(chosen.Site) && b.rolls.of(chosen).Lists(held.Identity) {
			holder = chosen.Site
		}
	}
	if held.Key != e.Key {
		b.Contested.Add(e.Site)
	}
	b.awaited.Add(holder)
	return holder != claimant
}

// revokeNext applies the new revocations of the highest level that has any, so that those of a revoked site never
// count. It reports whether there were any.
func (b *builder) revokeNext() bool {
	known := len(b.Revoked)
	for _, level := range b.levels {
		for _, r := range level {
			for _, x := range r.Revoked {
				if !b.revoked[x.Identity] && b.mayRevoke(r.Self.Identity, x) {
					x.Consent = nil
					b.revoked[x.Identity], b.Revoked = true, append(b.Revoked, x)
				}
			}
		}
		if len(b.Revoked) > known {
			return true
		}
	}
	return false
}

// mayRevoke allows a site to revoke one below it, or one that once signed its consent to be that site's child.
func (b *builder) mayRevoke(by Identity, x Revocation) bool {
	if !b.Certifies(x.Identity) || b.Within(by.Site, x.Site) { // a former child may have become a superior
		return false
	}
	return b.Within(x.Site, by.Site) || ed25519.Verify(x.Key[:], consentText(by), x.Consent)
}
