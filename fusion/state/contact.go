package state

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Contact (通讯录) holds a person's telephone numbers and duty. It is personal data: the API shows it to fewer
// people than the unit itself, and only lookups and KeyContacts take it to sites above.
type Contact struct {
	Unit     fusion.Number `json:"unit"`           // the person's number
	Mobiles  []string      `json:"mobiles"`        // telephone numbers as dialled; the first is called first
	Duty     string        `json:"duty,omitempty"` // 职务
	Revision uint64        `json:"revision"`       // rises with each change

	Division warning.Division `json:"division,omitempty"` // where warnings find the person; empty: the site's
	Deputy   fusion.Number    `json:"deputy,omitempty"`   // is called if the person doesn't answer
	Superior fusion.Number    `json:"superior,omitempty"` // is called if the person doesn't confirm in time

	Radios []Radio `json:"radios,omitempty"` // the numbers of the person's radios and Beidou cards
}

// MaxMobiles limits the telephone numbers of a person.
const MaxMobiles = 8

const maxMobile = 20 // characters of one number

// Empty reports whether the contact has nothing to keep.
func (x Contact) Empty() bool {
	return len(x.Mobiles)+len(x.Radios) == 0 && x.Duty == "" && !x.hasWarningFields()
}

func (x Contact) hasWarningFields() bool { return x.Division != "" || x.Deputy != 0 || x.Superior != 0 }

// Check returns the refusal that the record would give for the contact's own fields.
func (x Contact) Check() error {
	if len(x.Mobiles) > MaxMobiles {
		return refuse.Bad("too_many_mobiles", "a person has at most %d telephone numbers", MaxMobiles)
	}
	for _, m := range x.Mobiles {
		digits := strings.TrimPrefix(m, "+")
		if len(digits) < 3 || len(m) > maxMobile || strings.Trim(digits, "0123456789") != "" {
			return refuse.Bad("bad_telephone", "%.40q is no telephone number: 3 to %d digits", m, maxMobile)
		}
	}
	if len(x.Radios) > MaxRadios {
		return refuse.Bad("too_many_radios", "a person has at most %d radios", MaxRadios)
	}
	for _, r := range x.Radios {
		if err := r.Check(); err != nil {
			return err
		}
	}
	if x.Unit != 0 && (x.Deputy == x.Unit || x.Superior == x.Unit) {
		return refuse.Bad("own_deputy", "the deputy and the superior must be other people")
	}
	return cmp.Or(CheckDivision(x.Division), CheckLabel("duty", x.Duty))
}

// Contacts lists the address book by number.
func (v *View) Contacts() ([]Contact, error) {
	list, err := all[Contact](v, table.Contact.Key())
	for i, x := range list {
		list[i] = v.withCurrentNumbers(x)
	}
	return list, err
}

// Contact returns the contact of a unit. If there is none, it is empty and has revision 0.
func (v *View) Contact(unit fusion.Number) (Contact, error) {
	x, there, err := kv.Find[Contact](v.r, table.Contact.Of(unit))
	if !there {
		x = Contact{Unit: unit, Mobiles: []string{}}
	}
	return v.withCurrentNumbers(x), err
}

// CheckReachable refuses people who are only in the address book (InBook). Their number is just a key: they have no
// log-in and no terminal.
func CheckReachable(n fusion.Number) error {
	if n.InBook() {
		return refuse.Conflict("number_missing", "this person is in the address book only: give them a number first")
	}
	return nil
}
