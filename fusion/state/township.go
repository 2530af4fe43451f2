package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Township describes a site that an invitation founds below this one.
type Township struct {
	Name       string `json:"name"`
	Code       string `json:"code"`                  // of its division: see SitePlace
	DutyNumber string `json:"duty_number,omitempty"` // the public telephone number of its duty room
}

// Check returns the refusal that the record would give for the township's own fields.
func (t Township) Check() error {
	if t.Code == "" {
		return refuse.Bad("bad_code", "a township needs the code of its division")
	}
	if len(t.DutyNumber) > maxMobile || strings.Trim(t.DutyNumber, "+-0123456789") != "" {
		return refuse.Bad("bad_telephone", "a duty number has at most %d digits and dashes", maxMobile)
	}
	return cmp.Or(CheckName("township's name", t.Name), CheckCode(t.Code))
}

// Has reports whether a person belongs to the township: their division lies in it, or they have none, and their
// organisation has its name as one level.
func (t Township) Has(division warning.Division, org string) bool {
	return DivisionOf(t.Code).Contains(division) || (division == "" && slices.Contains(strings.Split(org, "/"), t.Name))
}

// BookEntry is a person of the address book, as a new township gets them. The numbers are those of the county.
type BookEntry struct {
	Name    string  `cbor:"1,keyasint"`
	Org     string  `cbor:"2,keyasint,omitempty"`
	Contact Contact `cbor:"3,keyasint"`
}

// MaxTownshipPeople limits the part of the address book that a new township gets.
const MaxTownshipPeople = 5000

// PeopleOf returns a township's part of our address book.
func (v *View) PeopleOf(t Township) (people []BookEntry, _ error) {
	site, err1 := v.Site()
	contacts, err2 := v.Contacts()
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	byUnit := make(map[fusion.Number]Contact, len(contacts))
	for _, c := range contacts {
		byUnit[c.Unit] = c
	}
	err := v.EachUnit(func(u Unit) {
		c := byUnit[u.Number]
		isOurs := u.Number.InBook() || u.Number.Site() == site.Number
		if t.Has(c.Division, u.Org) && isOurs && u.Kind == PersonUnit && !u.Revoked && !u.SelfNamed {
			c.Unit, c.Revision = u.Number, 0
			people = append(people, BookEntry{u.Name, u.Org, c})
		}
	})
	if len(people) > MaxTownshipPeople {
		return nil, refuse.Bad("too_many_people", "%d people lie in %s; a new site takes at most %d", len(people), t.Code,
			MaxTownshipPeople)
	}
	return people, err
}

// SitesInUse returns the numbers that a new township can't get: those of the tree, of enrolled sites, and of townships
// whose invitations are open.
func SitesInUse(r kv.Source, now Moment) tree.Set {
	self, _ := kv.Get[Site](r, table.Site.Key())
	used := TreeOf(r).Listed.Or(tree.SetOf(self.Number))
	for _, p := range Neighbours(r) {
		used.Add(p.Site)
	}
	for _, x := range kv.List[SiteInvitation](r, table.Invitation.Key()) {
		if x.Township != nil && x.Refusal(now.AsOf(x.At)) == nil {
			used.Add(x.Site)
		}
	}
	return used
}

// NextSite returns the first number after ours that no site has or had, as far as we know. It is 0 if none is left.
func (v *View) NextSite(now Millis) (fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) fusion.Site {
		self, _ := kv.Get[Site](r, table.Site.Key())
		used := SitesInUse(r, v.moment(now))
		for i := range fusion.Site(fusion.MaxSite) {
			if n := (self.Number+i)%fusion.MaxSite + 1; !used.Has(n) && PeerOf(r, n).Site == 0 {
				return n
			}
		}
		return 0
	})
}
