package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A township that a join code has founded gets its part of the county's address book, and all later additions and
// changes. The county keeps a digest of each entry that it has told. The township links each to one of its own people.
// A person whom the township adds is offered to the county, which enters them, and tells them like any other.

// BookEntry is a person of a county's address book. Its numbers are those of the county.
type BookEntry struct {
	Name    string  `cbor:"1,keyasint"`
	Org     string  `cbor:"2,keyasint,omitempty"`
	Contact Contact `cbor:"3,keyasint"`
}

// Check returns the refusal that the record would give for the person.
func (e BookEntry) Check() error {
	return cmp.Or(Unit{Number: e.Contact.Unit, Name: e.Name, Org: e.Org, Kind: PersonUnit}.Check(), e.Contact.Check())
}

// Digest changes with any field.
func (e BookEntry) Digest() uint64 {
	e.Contact.Mobiles = append([]string{}, e.Contact.Mobiles...) // nil and empty encode differently
	data, _ := command.Marshal(e)                                // it has only texts and numbers
	sum := sha256.Sum256(data)
	return binary.BigEndian.Uint64(sum[:])
}

// Identity is the same for somebody whom both sites have entered.
func (e BookEntry) Identity() uint64 {
	sum := sha256.Sum256([]byte(e.Name + " " + cmp.Or(strings.Join(e.Contact.Mobiles, " "), string(e.Contact.Division))))
	return binary.BigEndian.Uint64(sum[:])
}

// Limits of a township's part of the address book.
const (
	MaxTownshipPeople = 5000
	MaxBookChange     = 100 // entries in one command or op
)

// BookChange has new and changed entries.
type BookChange struct {
	Site   fusion.Site `json:"site" cbor:"1,keyasint,omitempty"` // the other site; 0 in an op
	People []BookEntry `json:"people" cbor:"2,keyasint"`
	// Gone are entries that the county no longer has. The township keeps these people, as its own.
	Gone []fusion.Number `json:"gone,omitempty" cbor:"3,keyasint,omitempty"`
}

// BookCorrection has a person's telephone numbers as a township has corrected them, for its county.
type BookCorrection struct {
	Entry  fusion.Number `json:"entry" cbor:"1,keyasint"`  // the person's number at the county
	Before []string      `json:"before" cbor:"2,keyasint"` // the county's numbers; if it has changed them since, it wins
	Now    []string      `json:"now" cbor:"3,keyasint"`
}

// BookEntries lists our own people, by number.
func (v *View) BookEntries() (people []BookEntry, _ error) {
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
		isOurs := u.Number.InBook() || u.Number.Site() == site.Number
		if c := byUnit[u.Number]; isOurs && u.Kind == PersonUnit && !u.Revoked && !u.SelfNamed {
			c.Unit, c.Revision = u.Number, 0
			people = append(people, BookEntry{u.Name, u.Org, c})
		}
	})
	return people, err
}

// PeopleOf returns a township's part of our address book.
func (v *View) PeopleOf(t Township) ([]BookEntry, error) {
	people, err := v.BookEntries()
	people = slices.DeleteFunc(people, func(e BookEntry) bool { return !t.Has(e.Contact.Division, e.Org) })
	if len(people) > MaxTownshipPeople {
		return nil, refuse.Bad("too_many_people", "%d people lie in %s; a new site takes at most %d", len(people), t.Code,
			MaxTownshipPeople)
	}
	return people, err
}

// BookFollower is a township whose people we tell it.
type BookFollower struct {
	Site fusion.Site `cbor:"1,keyasint"`
	// Round changes when the township has lost what it was told, so that no digest fits any more.
	Round uint64 `cbor:"2,keyasint"`
}

// Mark is what the county keeps of an entry that it has told.
func (f BookFollower) Mark(e BookEntry) uint64 { return e.Digest() ^ f.Round }

// BookFollowers lists them, also those that were cut out.
func (v *View) BookFollowers() ([]BookFollower, error) {
	return all[BookFollower](v, BookFollowersKey())
}

// IsTold reports whether a township was told an entry as it is now.
func (v *View) IsTold(f BookFollower, e BookEntry) (bool, error) {
	mark, _, err := kv.Find[uint64](v.r, BookToldKey(f.Site, e.Contact.Unit))
	return mark == f.Mark(e), err
}

// BookLink joins an entry of the county to a person of this township.
type BookLink struct {
	County fusion.Site   `json:"county" cbor:"1,keyasint"`
	Entry  fusion.Number `json:"entry" cbor:"2,keyasint"`          // the person's number there
	Unit   fusion.Number `json:"unit" cbor:"3,keyasint,omitempty"` // and here; 0: none yet
	Taken  BookEntry     `json:"taken" cbor:"4,keyasint,omitzero"` // the entry as it was last taken over
	// Only Apply sets these.
	Given     BookEntry  `json:"-" cbor:"5,keyasint,omitzero"` // its latest state
	Version   uint64     `json:"-" cbor:"6,keyasint,omitempty"`
	Ended     bool       `json:"-" cbor:"7,keyasint,omitempty"` // the township has deleted the person, who stays away
	Corrected [][]string `json:"-" cbor:"8,keyasint,omitempty"` // the latest BookCorrection.Now since Given came
}

// Joins is false once one of the two sites has deleted the person.
func (l BookLink) Joins() bool { return l.Given.Name != "" }

// Waits reports whether the link has a change that wasn't taken over yet.
func (l BookLink) Waits() bool { return !l.Ended && l.Given.Digest() != l.Taken.Digest() }

// HasCorrectedTo reports whether the township has asked the county to take these numbers.
func (l BookLink) HasCorrectedTo(mobiles []string) bool {
	return slices.ContainsFunc(l.Corrected, func(now []string) bool { return slices.Equal(now, mobiles) })
}

// BookLinks lists the links to a county's entries.
func (v *View) BookLinks(county fusion.Site) ([]BookLink, error) {
	return all[BookLink](v, BookLinksKey(county))
}

// ToldTo returns the people whom a township was told.
func (v *View) ToldTo(township fusion.Site) (map[fusion.Number]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Number]bool {
		told := make(map[fusion.Number]bool)
		for _, k := range kv.Keys(r, bookToldPrefix(township), kv.NoLimit) {
			told[k.LastNumber()] = true
		}
		return told
	})
}

// BookOffers lists the people whom a township has offered this county, under the township's numbers.
func (v *View) BookOffers(township fusion.Site) ([]BookEntry, error) {
	return all[BookEntry](v, BookOffersKey(township))
}

// Offered is a person whom this township has offered its county. It outlasts their deletion, so it has no name.
type Offered struct {
	Unit     fusion.Number `cbor:"1,keyasint"`
	Identity uint64        `cbor:"2,keyasint"` // at the time of the offer
}

// Offered lists those whose entry hasn't come back from the county yet.
func (v *View) Offered(county fusion.Site) ([]Offered, error) {
	return all[Offered](v, OfferedKey(county))
}

// BookGiven returns a number that changes whenever the county, or a township, has told something.
func (v *View) BookGiven() (uint64, error) {
	n, _, err := kv.Find[uint64](v.r, BookGivenKey())
	return n, err
}

func BookFollowersKey() kv.Key               { return table.TownshipBook.Named("f") } // site → BookFollower
func BookGivenKey() kv.Key                   { return table.TownshipBook.Named("g") }
func BookLinksKey(county fusion.Site) kv.Key { return table.TownshipBook.Named("l").Site(county) } // entry → BookLink

// BookToldKey has a BookFollower.Mark.
func BookToldKey(township fusion.Site, unit fusion.Number) kv.Key {
	return bookToldPrefix(township).Number(unit)
}

func bookToldPrefix(township fusion.Site) kv.Key { return table.TownshipBook.Named("t").Site(township) }

// BookOffersKey is followed by the township's number of a person, and has a BookEntry.
func BookOffersKey(township fusion.Site) kv.Key { return table.TownshipBook.Named("o").Site(township) }

// BookLinkOfKey has the key of the link to one of our people.
func BookLinkOfKey(unit fusion.Number) kv.Key { return table.TownshipBook.Named("u").Number(unit) }

// OfferedKey is followed by a person's number.
func OfferedKey(county fusion.Site) kv.Key { return table.TownshipBook.Named("p").Site(county) }
