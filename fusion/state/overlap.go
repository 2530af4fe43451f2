package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Overlap is what a county and one of its townships tell each other about a warning's recipients who are in both address
// books. The county names all its recipients in the township, and the township those of them whom it lists too.
type Overlap struct {
	Notice fusion.ID `json:"notice" cbor:"1,keyasint"`
	// Site is the other site: the one to tell in the command, and the one that has told in the record.
	Site   fusion.Site `json:"site" cbor:"2,keyasint,omitempty"`
	People []Twin      `json:"people,omitempty" cbor:"3,keyasint,omitempty"`
	// Version is set by Apply. A later overlap replaces an earlier one as a whole.
	Version uint64 `json:"-" cbor:"4,keyasint,omitempty"`
}

// Twin is a recipient as the other site knows them.
type Twin struct {
	_           struct{}  `cbor:",toarray"`
	Fingerprint uint64    `json:"fingerprint"` // a hash of the name and the telephone numbers
	Facts       TwinFacts `json:"facts"`
}

// TwinFacts says what the telling site does for a person, and what it has achieved.
type TwinFacts uint8

// The facts.
const (
	TwinTexted      TwinFacts = 1 << iota // it sends them a text, and nothing has failed
	TwinCalled                            // it calls them if they stay silent, and nothing has failed
	TwinMustConfirm                       // it asks them to confirm
	TwinReached
	TwinConfirmed
)

// Has reports whether all of some facts hold.
func (f TwinFacts) Has(some TwinFacts) bool { return f&some == some }

// OverlapsKey is followed by the number of a site, and has the Overlap that it has told us.
func OverlapsKey(notice fusion.ID) kv.Key { return ListKey(notice, "Overlap") }

// TwinsToldKey holds how many people we have named to the parent.
func TwinsToldKey(notice fusion.ID) kv.Key { return ListKey(notice, "Twins") }

// Overlap returns what a site has told of a notice. Its Version is 0 if that is nothing.
func (v *View) Overlap(notice fusion.ID, from fusion.Site) (Overlap, error) {
	x, _, err := kv.Find[Overlap](v.r, OverlapsKey(notice).Site(from))
	return x, err
}

// OverlapCounts explains a notice's totals at sites whose address books overlap.
type OverlapCounts struct {
	// Above counts the people of this site's division whom only the parent lists. The totals here lack them.
	Above int `json:"above,omitempty"`
	// Twice counts the people whom a site below lists too. The totals have them twice.
	Twice int `json:"twice,omitempty"`
}

// OverlapCounts counts by what the parent and the children have told last.
func (v *View) OverlapCounts(notice fusion.ID) (OverlapCounts, error) {
	return kv.Ask(v.r, func(r kv.Source) (counts OverlapCounts) {
		place, _ := kv.Get[SitePlace](r, PlaceKey())
		told, _ := kv.Get[int](r, TwinsToldKey(notice))
		for _, x := range kv.List[Overlap](r, OverlapsKey(notice)) {
			if x.Site == place.Parent {
				counts.Above = max(0, len(x.People)-told)
			} else {
				counts.Twice += len(x.People)
			}
		}
		return counts
	})
}
