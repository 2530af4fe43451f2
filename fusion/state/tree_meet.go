package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Two members of the tree "meet" when a thin link or a carried file connects them. They become neighbours without an
// invitation, with the keys that the tree gives: see "Any two members" in fusion/relay/THIN.md. The file ends with
// orphans: sites that have left the tree because a site above them was cut out, that is, its key was revoked.

// Meeting makes a member of the tree a neighbour, unless it is one.
type Meeting struct {
	Site    fusion.Site `json:"site"`
	Carried bool        `json:"carried,omitempty"` // files are carried between the two sites
	// Stick says that a file is written now, and the next perhaps in hours. Open alerts then climb at once.
	Stick bool `json:"stick,omitempty"`
}

// OnlyMet reports whether a neighbour has only the keys that the tree gives. No fast link can lead straight to it.
func (p Peer) OnlyMet() bool { return p.Uninvited && len(p.CA) == 0 }

// ErrNoKeys refuses a thin link or a file for a site that this one can't meet.
var ErrNoKeys = fusion.E(fusion.NotFound, "peer_unknown",
	"the site is neither enrolled here, nor a member of the tree that runs this release; see \"site list\"")

// StrangerOf returns the Peer that a Meeting would store for a member of the tree, or for a member's field terminal.
func StrangerOf(r kv.Source, s fusion.Site) (Peer, error) {
	if guest := GuestOf(r, s); guest.Site != 0 && !IsCutHere(r, guest) {
		return guest, nil
	}
	self, _ := kv.Get[Site](r, table.Site.Key())
	p, t := PeerOf(r, s), TreeOf(r)
	box := EntryOf(r, t, s).Box // the key to which files for it are encrypted
	// A parent or child that a restore has lost is enrolled again by an administrator.
	isKin := p.Parent == self.Number || t.Parents.Get(self.Number) == s
	if !p.Enrolled() || box == (tree.Key{}) || isKin {
		return p, ErrNoKeys
	}
	p.Box, p.Uninvited = box[:], true
	return p, nil
}

// MeetingDue reports whether a Meeting would change the record. It fails for a site that can't be met.
func (v *View) MeetingDue(x Meeting) (due bool, refusal error) {
	due, err := kv.Ask(v.r, func(r kv.Source) bool {
		p, isNeighbour := kv.Get[Peer](r, table.Peer.OfSite(x.Site))
		if !isNeighbour || !p.Enrolled() {
			_, refusal = StrangerOf(r, x.Site)
			return refusal == nil
		}
		becomesCarried := x.Carried && MayCarry(r, x.Site)
		return becomesCarried || len(AlertsForStick(r, x))+len(ReportsForStick(r, x)) > 0
	})
	if err != nil {
		return false, err
	}
	return due, refusal
}

// CarriedSites returns the neighbours to which somebody carries files, for example on a USB stick.
func CarriedSites(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, CarriedKey())
	return sites
}

// MayCarry reports whether a site can be added to CarriedSites: it is no terminal, and no fast route leads there.
func MayCarry(r kv.Source, s fusion.Site) bool {
	return !s.Terminal() && !RoutesOf(r).Fast.Or(CarriedSites(r)).Has(s)
}

// AlertsForStick lists the alerts that no dispatcher has taken, and that go on a USB stick because no link is known to
// reach the next site above. A stick for a site below us gets none.
func AlertsForStick(r kv.Source, x Meeting) []Alert {
	self, _ := kv.Get[Site](r, table.Site.Key())
	t := TreeOf(r)
	if !x.Stick || !t.Members.Has(x.Site) || t.Within(x.Site, self.Number) {
		return nil
	}
	reachable := RoutesOf(r).Reachable
	// A dead parent seems reachable over a thin link for an hour. If the stick bypasses it, trust only fast links.
	SetIf(&reachable, RoutesOf(r).Fast, x.Site != t.Parents.Get(self.Number))
	return slices.DeleteFunc(OpenAlerts(r), func(a Alert) bool {
		climb := ClimbOf(r, a)
		// A link that has just broken still seems to be up, so only a confirmation shows that the way works.
		confirmed := (climb.Asked != 0 && !climb.Silent) || !IsUpgraded(r)
		canClimb := a.State == AlertRaised && climb.Next != 0 && len(a.Calls) < MaxCalls
		return !canClimb || (reachable.Has(climb.Next) && confirmed)
	})
}

// ReportsForStick lists the reports that our parent lacks, if a stick is written for a site above the parent, and no
// fast route leads to the parent.
func ReportsForStick(r kv.Source, x Meeting) []Report {
	t := TreeOf(r)
	if !x.Stick {
		return nil
	}
	return slices.DeleteFunc(UnarrivedReports(r), func(report Report) bool {
		return !slices.Contains(t.Above(report.To), x.Site) || RoutesOf(r).Fast.Has(report.To)
	})
}

// Orphans lists the sites that are out of the tree because one above them was cut out lately. This site may be one.
func (v *View) Orphans() ([]tree.Entry, error) {
	return kv.Ask(v.r, func(r kv.Source) []tree.Entry {
		self, _ := kv.Get[Site](r, table.Site.Key())
		place, _ := kv.Get[SitePlace](r, PlaceKey())
		// The Peer of a parent that was cut out is deleted once a new server has taken its number.
		forgotten := !kv.Has(r, table.Peer.OfSite(place.Parent)) && RollOf(r, place.Parent).Self.Site != 0
		if forgotten || PeerOf(r, place.Parent).Cut != 0 {
			return []tree.Entry{{Identity: tree.Identity{Site: self.Number}, Name: self.Name}}
		}
		return OrphansOf(r)
	})
}

// Orphan is a site below one that was revoked. It is stored apart from the rolls, since a new server may take the
// revoked site's number, and replace its roll.
type Orphan struct {
	Entry   tree.Entry    `cbor:"1,keyasint"`
	Revoked tree.Identity `cbor:"2,keyasint"` // the site above it
	Under   fusion.Site   `cbor:"3,keyasint"` // that site's parent
	Since   Millis        `cbor:"4,keyasint"`
}

// OrphansWithin lists the orphans whose site above was revoked less than age ago.
func OrphansWithin(r kv.Source, age Millis) []Orphan {
	list, _ := kv.Get[[]Orphan](r, OrphansKey())
	if len(list) == 0 {
		return nil
	}
	counts, _ := kv.Get[Counters](r, table.Counters.Key())
	now := Millis(counts.HLC >> HLCCounterBits)
	return slices.DeleteFunc(list, func(o Orphan) bool { return now-o.Since >= age })
}

func OrphansOf(r kv.Source) (entries []tree.Entry) {
	for _, o := range OrphansWithin(r, CutSiteCountsFor) {
		entries = append(entries, o.Entry)
	}
	return entries
}

// formerSiteName returns the name of a site that is out of the tree, as far as any roll has it.
func formerSiteName(r kv.Source, s fusion.Site) string {
	for _, e := range OrphansOf(r) {
		if e.Site == s {
			return e.Name
		}
	}
	return RollOf(r, s).Self.Name
}

// CarriedKey holds the neighbours to which files are carried, until a fast way leads there.
func CarriedKey() kv.Key { return table.Tree.Named("C") }

func OrphansKey() kv.Key { return table.Tree.Named("p") } // []Orphan
