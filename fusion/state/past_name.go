package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Records name a unit by its number. So that what somebody said keeps the name of that time, a renamed unit's earlier
// names are stored with their times, and readers choose among them.

// PastNames are the names that a unit had before its present one (曾用名).
type PastNames struct {
	Unit  fusion.Number `json:"unit"`  // the unit's number
	Names []PastName    `json:"names"` // the oldest first
}

// PastName is a name that a unit had until it was renamed.
type PastName struct {
	Name  string `json:"name"`  // as it was shown
	Until Millis `json:"until"` // when it was replaced
}

// MaxPastNames limits the past names of one unit. The oldest gives way.
const MaxPastNames = 32

// At returns the name of a moment, or "" if the unit had its present name by then.
func (p PastNames) At(at Millis) string {
	for _, x := range p.Names {
		if at < x.Until {
			return x.Name
		}
	}
	return ""
}

// PastNamesOf returns a unit's past names. They outlast its deletion, but not an erasure.
func (v *View) PastNamesOf(n fusion.Number) (PastNames, error) {
	p, _, err := kv.Find[PastNames](v.r, PastNamesKey(n))
	return p, err
}

// AllPastNames lists the past names of all units that were renamed.
func (v *View) AllPastNames() ([]PastNames, error) { return all[PastNames](v, allPastNamesKey()) }

func PastNamesKey(n fusion.Number) kv.Key { return allPastNamesKey().Number(n) }

func allPastNamesKey() kv.Key { return table.Edit.Named("N") }
