package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A restored site has lost the neighbours that it enrolled after its backup, and drops their plain ops. So these
// write to it like any other member, until it has enrolled them again.

func oneSidedKey() kv.Key { return tTree.Named("E") } // tree.Set

func oneSided(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, oneSidedKey())
	return sites
}

func (a *adoption) noteOneSided(roll tree.Roll) {
	s, before := roll.Self.Site, oneSided(a)
	sites := before.Minus(tree.SetOf(s))
	if !roll.Enrolled.Empty() && !roll.Enrolled.Has(a.site) && a.neighbour(s).enrolled() {
		sites.Add(s)
	}
	if sites != before {
		a.Save(oneSidedKey(), sites)
	}
}

// HasForgotten reports whether a restored site lacks a neighbour that still has it enrolled.
func (v *View) HasForgotten(restored, neighbour fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		enrolled := rollOf(r, restored).Enrolled
		return !enrolled.Empty() && !enrolled.Has(neighbour)
	})
}
