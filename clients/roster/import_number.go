package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Dialled numbers have four digits, so they are scarce. Only devices and people with an extension need one.
// People with a log-in or a group may get an undialled ID, and the others an address book number.

// unusedNumberKind is the result of View.KindOf for a number that nothing uses.
const unusedNumberKind = ""

// numbering gives numbers to the people of a list. Ordinary address lists have no numbers: their people are
// found by name, or are new.
type numbering struct {
	site         fusion.Site
	free         *FreeNumbers
	unitsByName  map[string][]fusion.Number // units by name, for the names in the list
	mergedByName map[string][]state.Unit    // entries that were merged into others
	taken        map[fusion.Number]bool     // used by others in the list
	full         bool                       // no number is left
	useBook      bool                       // people who needn't be dialled get a number from the address book's range
	useIDs       bool                       // people who needn't be dialled, but are reached, get an undialled ID
	lastID       fusion.Number
	hasMobiles   bool // somebody in the list has a telephone
}

func newNumbering(v *state.View, site fusion.Site, dialPlan emergency.Plan, list *List) (*numbering, error) {
	free, err := NewFreeNumbers(v, dialPlan, "unit")
	if err != nil {
		return nil, err
	}
	m := &numbering{
		site: site, free: free, unitsByName: make(map[string][]fusion.Number), taken: make(map[fusion.Number]bool),
		mergedByName: make(map[string][]state.Unit),
	}
	unnumbered, reached := 0, 0
	for i := range list.Len() {
		person := list.At(i)
		m.unitsByName[person.Name()] = nil // marks the name as listed; its units are added below
		m.hasMobiles = m.hasMobiles || person.Cells[Mobile] != ""
		if n, err := fusion.ParseAddress(input.Number(person.Cells[Number]), site); err == nil {
			m.free.markUsed(n, false) // false: don't continue the search for free numbers behind n
			m.taken[n] = true
		} else if !person.Reached() {
			unnumbered++
		} else {
			reached++
		}
	}
	err = v.EachUnit(func(u state.Unit) {
		if namesakes, listed := m.unitsByName[u.Name]; listed && !u.Revoked {
			m.unitsByName[u.Name] = append(namesakes, u.Number)
		} else if listed && u.Into != 0 && !u.SelfNamed {
			m.mergedByName[u.Name] = append(m.mergedByName[u.Name], u)
		}
	})
	if err != nil {
		return nil, err
	}
	m.useBook, m.useIDs = free.scarceWith(unnumbered+reached), free.scarceWith(reached)
	return m, nil
}

// numberFor returns a person's number. If the person was only in the address book and now gets a number that
// can be dialled, bookNumber is the old number. Otherwise it is 0.
func (m *numbering) numberFor(v *state.View, person *Person) (n, bookNumber fusion.Number, err error) {
	if text := person.Cells[Number]; text != "" {
		n, err := fusion.ParseAddress(input.Number(text), m.site)
		if err != nil || n == state.DutyRoom(n) {
			return 0, 0, badRow("bad_number", "%q is no number", input.Excerpt(text))
		}
		bookNumber, err := m.findInBook(v, n, person)
		return n, bookNumber, err
	}
	n, err = m.findExisting(v, person)
	isNew := n == 0
	switch {
	case err != nil:
		return 0, 0, err
	case n.InBook() && person.Reached():
		bookNumber = n
		n, err = m.nextFor(v, person)
	case isNew && m.useBook && !person.Reached():
		n, err = m.nextInBook(v)
	case isNew:
		n, err = m.nextFor(v, person)
	}
	if err != nil {
		return 0, 0, err
	}
	m.taken[n], m.taken[bookNumber] = true, true
	return n, bookNumber, nil
}

// findInBook returns the address book's number of a person to whom the list gives the unused number n, or 0.
func (m *numbering) findInBook(v *state.View, n fusion.Number, person *Person) (fusion.Number, error) {
	if !slices.ContainsFunc(m.unitsByName[person.Name()], func(n fusion.Number) bool { return !n.Valid() }) {
		return 0, nil
	}
	if kind, err := v.KindOf(n); err != nil || kind != unusedNumberKind {
		return 0, err
	}
	bookNumber, err := m.findExisting(v, person)
	if err != nil && fusion.FaultOf(err) == fusion.Broken { // the record can't be read
		return 0, err
	}
	if err == nil && bookNumber.Undialled() {
		return 0, badRow("has_id", "this person has the ID %s: give them the number on the page of units", bookNumber)
	}
	if err != nil || !bookNumber.InBook() {
		return 0, nil // several people match, or none in the address book
	}
	m.taken[bookNumber] = true
	return bookNumber, nil
}

func (m *numbering) nextFor(v *state.View, person *Person) (n fusion.Number, err error) {
	if !m.useIDs || person.Cells[Extension] != "" || person.UnitKind() != state.PersonUnit {
		return m.next(v)
	}
	for n == 0 || m.taken[n] {
		if n, err = v.NextUndialled(m.lastID); n == 0 {
			return 0, cmp.Or[error](err, fusion.E(fusion.Full, "no_number_left", "all IDs of the site are used"))
		}
		m.lastID = n
	}
	return n, err
}

// next gives the next free number. Others may have taken some since the import began.
func (m *numbering) next(v *state.View) (fusion.Number, error) {
	for !m.full {
		n := m.free.Next()
		if n == 0 {
			m.full = true
			break
		}
		if kind, err := v.KindOf(n); err != nil || kind == unusedNumberKind {
			return n, err
		}
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "all numbers of the site are used")
}

func (m *numbering) nextInBook(v *state.View) (fusion.Number, error) {
	for n := m.free.nextInBook(); n != 0; n = m.free.nextInBook() {
		if kind, err := v.KindOf(n); err != nil || kind == unusedNumberKind {
			return n, err
		}
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "the address book is full")
}

// findExisting finds the person that a row without a number means. The name must match, the organisation and
// telephone numbers must not contradict, and there must be only one such person. A shared telephone number
// decides between namesakes. It returns 0 if nobody matches.
func (m *numbering) findExisting(v *state.View, person *Person) (fusion.Number, error) {
	mobiles, _ := input.Telephones(person.Cells[Mobile])
	var sure, possible []fusion.Number
	for _, n := range m.unitsByName[person.Name()] {
		if m.taken[n] {
			continue
		}
		u, err := v.Unit(n)
		if err != nil && fusion.FaultOf(err) == fusion.NotFound {
			continue
		}
		c, contactErr := v.Contact(n)
		if err != nil || contactErr != nil {
			return 0, cmp.Or(err, contactErr)
		}
		sharesTelephone := slices.ContainsFunc(mobiles, func(t string) bool { return slices.Contains(c.Mobiles, t) })
		// person.Org(old) is the organisation that results when the row is applied to the old one, so Org("") is
		// what the row itself says. SectionOrg is the organisation in the title above the row.
		orgUnconfirmed := u.Org == "" || (person.Org("") == "" && !strings.Contains(u.Org, person.SectionOrg()))
		otherOrg := u.Org != "" && person.Org(u.Org) != u.Org
		bothHaveTelephones := len(mobiles) > 0 && len(c.Mobiles) > 0
		contradicts := otherOrg || (bothHaveTelephones && orgUnconfirmed)
		// The title above the row names a town, village or office that the unit's organisation doesn't.
		otherPlace := u.Org != "" && orgUnconfirmed && placeSheet.MatchString(person.SectionOrg())
		switch {
		case u.Kind != person.UnitKind(): // never a match
		case u.SelfNamed && person.Cells[Number] == "": // anybody can type a name, and must not get its groups by that
		case sharesTelephone:
			sure = append(sure, n)
		case !contradicts && !otherPlace:
			possible = append(possible, n)
		}
	}
	if sure != nil {
		possible = sure
	}
	if len(possible) > 1 {
		return 0, fusion.E(fusion.Conflict, "several_people", "%s and %s have this name: add the number", possible[0], possible[1])
	}
	return cmp.Or(possible...), nil // the only match, or 0
}
