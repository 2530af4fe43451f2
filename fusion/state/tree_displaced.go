package state

import (
	"maps"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A township that goes under its city, because its county is dead, still belongs to that county. Its code alone
// doesn't prove this, since a stolen site could claim any code.

func displacedKey() kv.Key { return tTree.Named("D") } // map from site to its former parent

// noteDisplaced remembers the sites that have left a parent, for as long as they lie in its division. While
// one of the two is out of the tree, that is taken to hold.
func (a *adoption) noteDisplaced() {
	t, former := &a.built.Tree, make(map[fusion.Site]fusion.Site)
	note := func(s, parent fusion.Site) {
		code, around := entryOf(a, t, s).Code, entryOf(a, t, parent).Code
		inDivision := !t.Listed.Has(parent) || (around != "" && DivisionOf(code).Within(DivisionOf(around)))
		if parent != 0 && (!t.Listed.Has(s) || (code != "" && inDivision && !t.Within(s, parent))) {
			former[s] = parent
		}
	}
	for s := range a.before.Listed.All() {
		if parent := a.before.Parents.Get(s); parent != t.Parents.Get(s) {
			note(s, parent)
		}
	}
	known, _ := kv.Get[map[fusion.Site]fusion.Site](a, displacedKey())
	for s, parent := range known {
		note(s, parent)
	}
	if !maps.Equal(former, known) {
		a.Save(displacedKey(), former)
	}
}

// displacedFrom returns the sites that belong to some parents, but have another one now.
func displacedFrom(r kv.Source, parents tree.Set) (sites tree.Set) {
	former, _ := kv.Get[map[fusion.Site]fusion.Site](r, displacedKey())
	for s, parent := range former {
		if parents.Has(parent) {
			sites.Add(s)
		}
	}
	return sites
}
