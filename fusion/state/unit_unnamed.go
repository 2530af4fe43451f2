package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A far site's member may be known here only by number: see relay_member_names.go. Readers get a unit all the same,
// whose name is its number, so that no list or count leaves anybody out.

func isUnnamed(r kv.Source, n fusion.Number) bool {
	return !kv.Has(r, tUnit.Of(n)) && kv.Any(r, tMembership.Of(n))
}

func unnamedUnit(n fusion.Number) Unit { return Unit{Number: n, Name: n.String(), Kind: PersonUnit} }

// unitOrUnnamed returns a unit, also if only its number is known.
func unitOrUnnamed(r kv.Source, n fusion.Number) (Unit, bool) {
	if u, known := kv.Get[Unit](r, tUnit.Of(n)); known || !isUnnamed(r, n) {
		return u, known
	}
	return unnamedUnit(n), true
}

// isForeignUnit reports whether a unit belongs to another site.
func isForeignUnit(r kv.Source, n fusion.Number) bool {
	return kv.Has(r, tCopy.Of(n)) || isUnnamed(r, n)
}

// UnitsWithUnnamed is Units together with the far members who are known only by number.
func (v *View) UnitsWithUnnamed() ([]Unit, error) {
	units, err := v.Units()
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) []Unit {
		if !kv.Has(r, treeKey()) {
			return units
		}
		listed := make(map[fusion.Number]bool, len(units))
		for _, u := range units {
			listed[u.Number] = true
		}
		for _, k := range kv.Keys(r, tMember.Key(), noLimit) {
			if n := k.LastNumber(); !listed[n] {
				listed[n], units = true, append(units, unnamedUnit(n))
			}
		}
		slices.SortFunc(units, func(a, b Unit) int { return cmp.Compare(a.Number, b.Number) })
		return units
	})
}
