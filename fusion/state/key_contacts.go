package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Each site gives its parent a few telephone numbers: of its duty room, its key people, and the senders of its open
// alerts (callers). The parent can then ring them when the link between the sites is down.

// MaxKeyContacts limits KeyContacts.People, and separately KeyContacts.Callers.
const MaxKeyContacts = 100

// KeyContacts are the telephone numbers that a site gives its parent. Each list replaces the last one.
type KeyContacts struct {
	DutyRoom string       `json:"duty_room,omitempty" cbor:"1,keyasint,omitempty"` // the duty room's public number
	People   []KeyContact `json:"people,omitempty" cbor:"2,keyasint,omitempty"`    // those on duty, then the leaders
	Callers  []KeyContact `json:"callers,omitempty" cbor:"3,keyasint,omitempty"`   // the senders of open alerts

	MorePeople  int `json:"more_people,omitempty" cbor:"4,keyasint,omitempty"`  // how many People have found no room
	MoreCallers int `json:"more_callers,omitempty" cbor:"5,keyasint,omitempty"` // how many Callers have found no room
}

// KeyContact is a person with a telephone number.
type KeyContact struct {
	// Unit is absent for somebody who is only in the address book.
	Unit   fusion.Number `json:"unit,omitempty" cbor:"1,keyasint,omitempty"`
	Name   string        `json:"name" cbor:"2,keyasint"`                     // the person's name
	Duty   string        `json:"duty,omitempty" cbor:"3,keyasint,omitempty"` // the post or the duty (职务)
	Mobile string        `json:"mobile" cbor:"4,keyasint"`                   // the first number in the address book
}

// SiteContacts are the last KeyContacts of a site directly below.
type SiteContacts struct {
	Site     fusion.Site `json:"site"`     // the site's number
	Contacts KeyContacts `json:"contacts"` // its numbers
	Op       Described   `json:"-" cbor:"op"`
}

// SentContacts is what the parent was last given.
type SentContacts struct {
	To          fusion.Site `cbor:"1,keyasint"`
	Incarnation uint64      `cbor:"2,keyasint"` // ours
	Contacts    KeyContacts `cbor:"3,keyasint"`
}

func SiteContactsKey() kv.Key { return table.Condition.Named("k") } // site → SiteContacts
func SentContactsKey() kv.Key { return table.Condition.Named("t") } // SentContacts

func (x KeyContacts) equal(y KeyContacts) bool {
	return x.DutyRoom == y.DutyRoom && slices.Equal(x.People, y.People) && slices.Equal(x.Callers, y.Callers) &&
		x.MorePeople == y.MorePeople && x.MoreCallers == y.MoreCallers
}

// ReportedContacts returns what a site has given last, also if it is cut out.
func (v *View) ReportedContacts(s fusion.Site) (SiteContacts, error) {
	x, _, err := kv.Find[SiteContacts](v.r, SiteContactsKey().Site(s))
	return x, err
}

// KeyContactsDue reports whether the parent lacks these numbers, and can take them. A thin link never carries them.
func (v *View) KeyContactsDue(x KeyContacts) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		self, _ := kv.Get[Site](r, table.Site.Key())
		place, _ := kv.Get[SitePlace](r, PlaceKey())
		parent := PeerOf(r, place.Parent)
		if !parent.Enrolled() || MayRun03(r, parent.Site) {
			return false
		}
		sent, there := kv.Get[SentContacts](r, SentContactsKey())
		stale := there && (sent.To != parent.Site || sent.Incarnation != self.Incarnation)
		return (stale || !x.equal(sent.Contacts)) && !ThinNeighbours(r, self.Number).Has(parent.Site)
	})
}

// SiteContacts lists the numbers of this site's children. A child is believed only about its own subtree.
func (v *View) SiteContacts() ([]SiteContacts, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []SiteContacts) {
		self, _ := kv.Get[Site](r, table.Site.Key())
		for _, x := range kv.List[SiteContacts](r, SiteContactsKey()) {
			isChild := PeerOf(r, x.Site).Enrolled() && slices.Index(SitesAbove(r, x.Site), self.Number) == 0
			if !isChild {
				continue
			}
			isForeign := func(p KeyContact) bool {
				return p.Unit != 0 && p.Unit.Site() != x.Site && !slices.Contains(SitesAbove(r, p.Unit.Site()), x.Site)
			}
			x.Contacts.People = slices.DeleteFunc(x.Contacts.People, isForeign)
			x.Contacts.Callers = slices.DeleteFunc(x.Contacts.Callers, isForeign)
			list = append(list, x)
		}
		return list
	})
}
