package roster

import (
	"cmp"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Dialled numbers have four digits, so they are scarce. Only devices and people with an extension need one.
// People with a log-in or a group may get an undialled ID, and the others an address book number.

// unusedNumberKind is the result of View.KindOf for a number that nothing uses.
const unusedNumberKind = ""

// numbering gives numbers to the people of a list who need one.
type numbering struct {
	free    *FreeNumbers
	taken   map[fusion.Number]bool // used by others in the list
	full    bool                   // no number is left
	useBook bool                   // people who needn't be dialled get a number from the address book's range
	useIDs  bool                   // people who needn't be dialled, but are reached, get an undialled ID
	lastID  fusion.Number
}

func newNumbering(v *state.View, site fusion.Site, dialPlan emergency.Plan, list *List) (*numbering, error) {
	free, err := NewFreeNumbers(v, dialPlan, "unit")
	if err != nil {
		return nil, err
	}
	m := &numbering{free: free, taken: make(map[fusion.Number]bool)}
	unnumbered, reached := 0, 0
	for i := range list.Len() {
		person := list.At(i)
		n, _ := readNumber(person.Cells[Number], site)
		m.taken[n] = true
		switch {
		case n != 0 && !n.InBook():
			m.free.markUsed(n, false) // false: don't continue the search for free numbers behind n
		case person.Reached():
			reached++
		default:
			unnumbered++
		}
	}
	m.useBook, m.useIDs = free.scarceWith(unnumbered+reached), free.scarceWith(reached)
	return m, nil
}

// readNumber reads the number of a row, which may be one of the address book. It returns 0 for an empty cell.
func readNumber(cell string, site fusion.Site) (fusion.Number, error) {
	if cell == "" {
		return 0, nil
	}
	digits := input.Number(cell)
	if n, err := strconv.ParseUint(digits, 10, 32); err == nil && fusion.Number(n).InBook() {
		return fusion.Number(n), nil
	}
	n, err := fusion.ParseAddress(digits, site)
	if err != nil || n == state.DutyRoom(n) {
		return 0, badRow("bad_number", "%q is no number", input.Excerpt(cell))
	}
	return n, nil
}

// numberFor returns a person's number. If the person was only in the address book and now gets a number that
// can be dialled, bookNumber is the old number. Otherwise it is 0.
func (m *numbering) numberFor(v *state.View, person *Person, who match) (n, bookNumber fusion.Number, err error) {
	wantsNumber := who.wanted != 0 && !who.wanted.InBook()
	switch {
	case who.known.InBook() && wantsNumber:
		n, bookNumber = who.wanted, who.known
	case who.known.InBook() && person.Reached():
		bookNumber = who.known
		n, err = m.nextFor(v, person)
	case who.known.Undialled() && who.wanted.Valid():
		err = badRow("has_id", "this person has the ID %s: give them the number on the page of units", who.known)
	case who.known != 0:
		n = who.known
	case wantsNumber:
		n = who.wanted
	case !person.Reached() && (m.useBook || who.wanted.InBook()):
		n, err = m.inBook(v, who.wanted)
	default:
		n, err = m.nextFor(v, person)
	}
	m.taken[n] = true
	return n, bookNumber, err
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

// inBook gives a number of the address book: the wanted one, unless it is 0 or somebody had it before.
func (m *numbering) inBook(v *state.View, wanted fusion.Number) (fusion.Number, error) {
	if retired, err := v.Retired(wanted); err != nil || (wanted != 0 && !retired && isUnused(v, wanted)) {
		return wanted, err
	}
	for n := m.free.nextInBook(); n != 0; n = m.free.nextInBook() {
		if kind, err := v.KindOf(n); err != nil || (kind == unusedNumberKind && !m.taken[n]) {
			return n, err
		}
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "the address book is full")
}

func isUnused(v *state.View, n fusion.Number) bool {
	kind, err := v.KindOf(n)
	return err == nil && kind == unusedNumberKind
}
