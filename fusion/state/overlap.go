package state

import (
	"slices"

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
	// Stopped says that the telling site does nothing more for anybody. Its last People stay, for their proofs.
	Stopped bool `json:"-" cbor:"5,keyasint,omitempty"`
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
	TwinSent                              // an operator has taken that text
	TwinReached
	TwinConfirmed
	TwinCounted // a county counts them among the people of that township
)

// Has reports whether all of some facts hold.
func (f TwinFacts) Has(some TwinFacts) bool { return f&some == some }

// OverlapsKey is followed by the number of a site, and has the Overlap that it has told us.
func OverlapsKey(notice fusion.ID) kv.Key { return ListKey(notice, "Overlap") }

// TwinsToldKey is followed by the number of a site, and has how many people we have named to it.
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
	// Below counts, for each site below, its people whom only this site lists. Its own tally lacks them.
	Below []SiteCount `json:"below,omitempty"`
}

// SiteCount is a number of people at a site.
type SiteCount struct {
	Site   fusion.Site `json:"site"`
	People int         `json:"people"`
}

// Leaving takes people off a township's list again, since its county does all for them.
type Leaving struct {
	Notice fusion.ID       `json:"notice"`
	Units  []fusion.Number `json:"units"` // at most MaxListed
}

// MayLeave reports whether a row has nothing that only this site knows, and nothing that waits for it.
func (r Recipient) MayLeave() bool {
	hasOwn := func(p Proof) bool { return p.At != 0 && p.Means != BySite }
	isBusy := r.Calling || r.Last(ByText).UnderWay() || r.Taken.By != "" || r.StandIn.Round != 0 || r.Deputy != 0
	return !isBusy && r.Answers == Answers{} && !slices.ContainsFunc([]Proof{r.Sent, r.Delivered, r.Confirmed}, hasOwn)
}

// HasLeft tells a township's row whose person the county counts from one whose person was merged into another.
func (r Recipient) HasLeft() bool { return r.Why == MergedAway && r.Sent.Means == BySite }

// IsOnlySentThere reports whether another site's text is all that the person has had.
func (r Recipient) IsOnlySentThere() bool {
	return r.Sent.Means == BySite && !r.Reached() && r.Last(ByText).Outcome != AttemptSent
}

// OverlapCounts counts by what the parent and the children have told last.
func (v *View) OverlapCounts(notice fusion.ID) (OverlapCounts, error) {
	return kv.Ask(v.r, func(r kv.Source) (counts OverlapCounts) {
		place, _ := kv.Get[SitePlace](r, PlaceKey())
		heard, _ := kv.Get[Overlap](r, OverlapsKey(notice).Site(place.Parent))
		if RoutesOf(r).Fast.Has(place.Parent) && !heard.Stopped { // otherwise this site has taken over
			counts.Above = len(heard.People)
		}
		kv.Each(r, TwinsToldKey(notice), nil, kv.Ascending, func(k kv.Key, told int) bool {
			if s := k.LastSite(); s == place.Parent {
				counts.Above = max(0, counts.Above-told)
			} else {
				counts.Below = append(counts.Below, SiteCount{s, told})
			}
			return true
		})
		for i, x := range counts.Below {
			p, _ := kv.Get[SiteProgress](r, SiteProgressKey(notice, x.Site))
			counts.Below[i].People -= p.Theirs.Listed
		}
		counts.Below = slices.DeleteFunc(counts.Below, func(x SiteCount) bool { return x.People <= 0 })
		return counts
	})
}

// Gain is what a township's work adds to its county's counts of the same people. A thin link doesn't tell which of them
// it has reached, so each step counts only as many as one of the two sites can prove.
func (p SiteProgress) Gain() (t Tally) {
	if p.Theirs.Listed == 0 {
		return t
	}
	ours, theirs := p.Ours.Counts(), p.Theirs.Counts()
	for i, n := range t.Counts() {
		*n = max(*ours[i], *theirs[i])
	}
	if open := t.Listed - t.Confirmed; t.Confirmed > p.Ours.Confirmed {
		t.ToCall, t.Overdue = min(t.ToCall, open), min(t.Overdue, open)
	}
	t.Unreachable = min(t.Unreachable, t.Listed-t.Delivered, t.Listed-t.Sent+t.Bounced)
	t.Bounced, t.Withheld = min(t.Bounced, t.Unreachable), min(t.Withheld, t.Unreachable)
	t.Add(p.Ours, -1)
	return t
}
