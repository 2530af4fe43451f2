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

// numbering gives numbers to the people of a list. Ordinary address lists have no numbers: their people are
// found by name, or are new.
type numbering struct {
	site  fusion.Site
	free  *FreeNumbers
	units map[string][]fusion.Number // units by name, for the names in the list
	taken map[fusion.Number]bool     // used by others in the list
	full  bool                       // no number is left
	book  bool                       // people who need no number get one in the address book
	last  fusion.Number              // the highest number in the address book
}

// booked is the cluster version since which people may be in the address book only.
const booked = 7

func newNumbering(v *state.View, site fusion.Site, dialPlan emergency.Plan, list *List) (*numbering, error) {
	free, err := NewFreeNumbers(v, dialPlan, "unit")
	if err != nil {
		return nil, err
	}
	m := &numbering{site: site, free: free, units: make(map[string][]fusion.Number), taken: make(map[fusion.Number]bool), last: fusion.FirstInBook - 1}
	unnumbered := 0
	for i := range list.Len() {
		x := list.At(i)
		m.units[x.Name()] = nil
		if n, err := fusion.ParseNumber(input.Number(x.Cells[Number]), site); err == nil {
			m.free.take(n, false)
			m.taken[n] = true
		} else if !x.Reached() {
			unnumbered++
		}
	}
	err = v.EachUnit(func(u state.Unit) {
		if u.Number.InBook() {
			m.last = max(m.last, u.Number)
		}
		if same, listed := m.units[u.Name]; listed && !u.Revoked {
			m.units[u.Name] = append(same, u.Number)
		}
	})
	if err != nil {
		return nil, err
	}
	version, err := v.ClusterVersion()
	m.book = version >= booked && len(free.used)+unnumbered > fusion.LocalNumbers/2
	return m, err
}

// of gives a person's number. If from isn't 0, the number replaces that one of the address book.
func (m *numbering) of(v *state.View, x *Person) (n, from fusion.Number, err error) {
	if text := x.Cells[Number]; text != "" {
		n, err := fusion.ParseNumber(input.Number(text), m.site)
		if err != nil || n.Local() == 0 {
			return 0, 0, badRow("bad_number", "%q is no number", input.Excerpt(text))
		}
		from, err := m.inBook(v, n, x)
		return n, from, err
	}
	n, err = m.known(v, x)
	switch {
	case err != nil:
		return 0, 0, err
	case n.InBook() && x.Reached():
		from = n
		n, err = m.next(v)
	case n == 0 && m.book && !x.Reached():
		n, err = m.nextInBook(v)
	case n == 0:
		n, err = m.next(v)
	}
	if err != nil {
		return 0, 0, err
	}
	m.taken[n], m.taken[from] = true, true
	return n, from, nil
}

// inBook finds the person in the address book to whom the list gives a new number.
func (m *numbering) inBook(v *state.View, n fusion.Number, x *Person) (fusion.Number, error) {
	if !slices.ContainsFunc(m.units[x.Name()], fusion.Number.InBook) {
		return 0, nil
	}
	if kind, err := v.KindOf(n); err != nil || kind != "" {
		return 0, err
	}
	from, err := m.known(v, x)
	if err != nil && fusion.FaultOf(err) == fusion.Broken {
		return 0, err
	}
	if err != nil || !from.InBook() {
		return 0, nil // it is unclear who is meant
	}
	m.taken[from] = true
	return from, nil
}

// next gives the next free number. Others may have taken some since the import began.
func (m *numbering) next(v *state.View) (fusion.Number, error) {
	for !m.full {
		n := m.free.Next()
		if m.full = n == 0; m.full {
			break
		}
		if kind, err := v.KindOf(n); err != nil || kind == "" {
			return n, err
		}
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "all numbers of the site are used")
}

func (m *numbering) nextInBook(v *state.View) (fusion.Number, error) {
	for m.last < fusion.LastInBook {
		m.last++
		if kind, err := v.KindOf(m.last); err != nil || kind == "" {
			return m.last, err
		}
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "the address book is full")
}

// known finds the person that a row without a number means. The name must match, the organisation and
// telephone numbers must not contradict, and there must be only one such person. A shared telephone number
// decides between namesakes.
func (m *numbering) known(v *state.View, x *Person) (fusion.Number, error) {
	mobiles, _ := input.Telephones(x.Cells[Mobile])
	var sure, possible []fusion.Number
	for _, n := range m.units[x.Name()] {
		if m.taken[n] {
			continue
		}
		u, err := v.Unit(n)
		if err != nil && fusion.FaultOf(err) == fusion.NotFound {
			continue
		}
		c, noContact := v.Contact(n)
		if err != nil || noContact != nil {
			return 0, cmp.Or(err, noContact)
		}
		same := slices.ContainsFunc(mobiles, func(t string) bool { return slices.Contains(c.Mobiles, t) })
		elsewhere := u.Org == "" || x.Org("") == "" && !strings.Contains(u.Org, x.SectionOrg())
		moved := u.Org != "" && x.Org(u.Org) != u.Org || len(mobiles) > 0 && len(c.Mobiles) > 0 && elsewhere
		switch {
		case u.Kind != x.UnitKind():
		case same:
			sure = append(sure, n)
		case !moved:
			possible = append(possible, n)
		}
	}
	if sure != nil {
		possible = sure
	}
	if len(possible) > 1 {
		return 0, fusion.E(fusion.Conflict, "several_people", "%s and %s have this name: add the number", possible[0], possible[1])
	}
	return cmp.Or(possible...), nil
}
