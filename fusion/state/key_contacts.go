package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// keyContactsSubject declares the telephone numbers that a parent keeps for the time when a site is cut off.
func keyContactsSubject() subject {
	return subject{
		commands: commands{
			command.KeyContactsSend: onCommand[KeyContacts]{
				run: (*change).sendKeyContacts, class: Housekeeping, reserve: wholeReserve,
				usesNew: func(x KeyContacts) bool { return x.MorePeople+x.MoreCallers != 0 },
			},
		},
		events: events{"site_contacts": eventOf[PeerKey]}, // it has no numbers, since events outlive an erasure
		ops: ops{
			op.KeyContactsSent: onOp[KeyContacts]{thin: op.Later, fromSite: (*change).takeKeyContacts, vital: true},
		},
		again: resenders{keyContactsRef: (*change).keyContactsAgain},
	}
}

// MaxKeyContacts limits the key people of a site, and its callers.
const MaxKeyContacts = 100

const (
	keyContactsRef = "contacts"
)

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

// sentContacts is what the parent was last given.
type sentContacts struct {
	To          fusion.Site `cbor:"1,keyasint"`
	Incarnation uint64      `cbor:"2,keyasint"` // ours
	Contacts    KeyContacts `cbor:"3,keyasint"`
}

func siteContactsKey() kv.Key { return tCondition.Named("k") } // site → SiteContacts
func sentContactsKey() kv.Key { return tCondition.Named("t") } // sentContacts

func (x KeyContacts) equal(y KeyContacts) bool {
	return x.DutyRoom == y.DutyRoom && slices.Equal(x.People, y.People) && slices.Equal(x.Callers, y.Callers) &&
		x.MorePeople == y.MorePeople && x.MoreCallers == y.MoreCallers
}

func (x KeyContacts) check() error {
	unfit := func(p KeyContact) bool {
		return !printable(p.Name, MaxName) || Contact{Mobiles: []string{p.Mobile}, Duty: p.Duty}.Check() != nil
	}
	if max(len(x.People), len(x.Callers)) > MaxKeyContacts || min(x.MorePeople, x.MoreCallers) < 0 ||
		!printable(x.DutyRoom, MaxName) || slices.ContainsFunc(slices.Concat(x.People, x.Callers), unfit) {
		return bad("bad_payload", "a site has at most %d valid key people, and as many callers", MaxKeyContacts)
	}
	return nil
}

// KeyContactsDue reports whether the parent lacks these numbers, and can take them. A thin link never carries them.
func (v *View) KeyContactsDue(x KeyContacts) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		self, _ := kv.Get[Site](r, tSite.Key())
		place, _ := kv.Get[SitePlace](r, placeKey())
		parent := peerOf(r, place.Parent)
		if !parent.enrolled() || mayRun03(r, parent.Site) {
			return false
		}
		sent, there := kv.Get[sentContacts](r, sentContactsKey())
		stale := there && (sent.To != parent.Site || sent.Incarnation != self.Incarnation)
		return (stale || !x.equal(sent.Contacts)) && !thinNeighbours(r, self.Number).Has(parent.Site)
	})
}

func (c *change) sendKeyContacts(x KeyContacts) error {
	if err := x.check(); err != nil {
		return err
	}
	parent := c.place().Parent
	if sent, there := kv.Get[sentContacts](c, sentContactsKey()); there && sent.To != parent {
		c.tellKeyContacts(KeyContacts{}, sent.To) // a former parent forgets them
	}
	c.Save(sentContactsKey(), sentContacts{parent, c.self().Incarnation, x})
	c.tellKeyContacts(x, parent)
	return nil
}

func (c *change) tellKeyContacts(x KeyContacts, to fusion.Site) {
	if mayRun04(c, to) {
		x.MorePeople, x.MoreCallers = 0, 0
	}
	if p := c.peerOf(to); p.enrolled() {
		o := op.Op{ID: c.ownOpID(keyContactsRef, to), Type: op.KeyContactsSent, Precedence: uint8(fusion.Immediate)}
		c.send(ledger.Letter{Op: o, About: keyContactsRef, Stays: true}, x, []fusion.Site{to})
	}
}

// keyContactsAgain makes the list due again.
func (c *change) keyContactsAgain(dest fusion.Site, _ string) {
	if sent, _ := kv.Get[sentContacts](c, sentContactsKey()); sent.To == dest {
		c.Save(sentContactsKey(), sentContacts{})
	}
}

// takeKeyContacts stores a list. It may overtake the news that its site is ours, so only readers check that.
func (c *change) takeKeyContacts(x KeyContacts, o *op.Op, seq uint64) error {
	old, _ := kv.Get[SiteContacts](c, siteContactsKey().Site(o.Origin))
	if err := x.check(); err != nil || !c.isLaterOp(o, seq, old.Op) {
		return err
	}
	c.Save(siteContactsKey().Site(o.Origin), SiteContacts{o.Origin, x, Described{o.Incarnation, seq}})
	c.emit("site_contacts", siteName(o.Origin), PeerKey{Site: o.Origin})
	return nil
}

// SiteContacts lists the numbers of this site's children. A child is believed only about its own subtree.
func (v *View) SiteContacts() ([]SiteContacts, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []SiteContacts) {
		self, _ := kv.Get[Site](r, tSite.Key())
		for _, x := range kv.List[SiteContacts](r, siteContactsKey()) {
			if p := peerOf(r, x.Site); !p.enrolled() || slices.Index(sitesAbove(r, x.Site), self.Number) != 0 {
				continue
			}
			isForeign := func(p KeyContact) bool {
				return p.Unit != 0 && p.Unit.Site() != x.Site && !slices.Contains(sitesAbove(r, p.Unit.Site()), x.Site)
			}
			x.Contacts.People = slices.DeleteFunc(x.Contacts.People, isForeign)
			x.Contacts.Callers = slices.DeleteFunc(x.Contacts.Callers, isForeign)
			list = append(list, x)
		}
		return list
	})
}
