package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// readRadios reads the columns of radios and of Beidou cards. Each replaces only its own kind.
func (p *rowPlan) readRadios(v *state.View, old state.Contact, person *Person) ([]state.Radio, error) {
	p.oldRadios = old.Radios
	radios, err := ReadRadios([]string{person.Cells[Radio]}, "")
	if err != nil {
		return nil, err
	}
	cards, err := ReadRadios([]string{person.Cells[Beidou]}, state.BeidouSystem)
	if err != nil || len(radios)+len(cards) == 0 {
		return old.Radios, err
	}
	listed := slices.Concat(radios, cards)
	for i, r := range listed {
		lostZeros := func(had state.Radio) bool { return had.Key() == r.Key() && len(had) > len(r) }
		if k := slices.IndexFunc(old.Radios, lostZeros); k >= 0 {
			listed[i] = old.Radios[k]
		}
		if err := p.checkRadio(v, r, old); err != nil {
			return nil, err
		}
	}
	oldRadios, oldCards := SplitRadios(old.Radios)
	if len(radios) == 0 {
		listed = slices.Concat(oldRadios, listed)
	}
	if !slices.ContainsFunc(listed, isCard) {
		listed = slices.Concat(listed, oldCards)
	}
	if slices.Equal(listed, slices.Concat(oldRadios, oldCards)) { // two columns can't show the order between them
		return old.Radios, nil
	}
	return listed, v.CheckRadiosKept(state.Contact{Radios: listed})
}

// checkRadio refuses a radio that an earlier row has, and warns if it is taken from its owner.
func (p *rowPlan) checkRadio(v *state.View, r state.Radio, of state.Contact) error {
	if err := claim(p, p.accountOwners, radioClaim(r), "the radio"); err != nil {
		return err
	}
	system, number := r.Parts()
	isIt := func(name string) bool { return strings.EqualFold(name, system) }
	if system != "" && !isCard(r) && !slices.ContainsFunc(p.RadioSystems, isIt) {
		p.warn("radio_system_unknown", "no gateway that works is called %q", system)
	}
	owner, err := v.OwnerOf(r)
	if owner == 0 && err == nil && !isCard(r) { // a system's own number goes before a bare one
		owner, err = v.OwnerOf(state.Radio(number))
	}
	if owner != 0 && owner != of.Unit {
		u, _ := v.Unit(owner) // an owner is a unit
		p.warn("radio_moved", "the radio is taken from %q", u.Label())
	}
	return err
}

func radioClaim(r state.Radio) string { return "radio " + string(r.Key()) }

func isCard(r state.Radio) bool {
	system, _ := r.Parts()
	return system == state.BeidouSystem
}

// SplitRadios divides a person's radios between the columns of a list.
func SplitRadios(all []state.Radio) (radios, cards []state.Radio) {
	for _, r := range all {
		if isCard(r) {
			cards = append(cards, r)
		} else {
			radios = append(radios, r)
		}
	}
	return radios, cards
}

// ReadRadios reads radios' numbers as people write them, also several in one text. Those that name no system belong
// to the given one. Each is returned once.
func ReadRadios[T ~string](written []T, system string) (out []state.Radio, _ error) {
	for _, text := range written {
		for one := range strings.FieldsFuncSeq(string(text), Separator) {
			named, digits := state.Radio(input.Plain(one)).Parts()
			for _, number := range numbersIn(digits) {
				r := state.RadioIn(cmp.Or(strings.TrimSpace(named), system), input.Number(number))
				if r.Check() != nil {
					return nil, badRow("bad_radio", "%q is no radio's number", input.Excerpt(one))
				}
				if !slices.ContainsFunc(out, func(other state.Radio) bool { return other.Key() == r.Key() }) {
					out = append(out, r)
				}
			}
		}
	}
	return out, nil
}

// numbersIn tells 7012345 7012346 from one number whose digits are grouped, such as 701 2345.
func numbersIn(digits string) []string {
	const longestGroup = 4
	groups := strings.Fields(digits)
	if len(groups) > 1 && slices.ContainsFunc(groups, func(g string) bool { return len(g) <= longestGroup }) {
		return []string{digits}
	}
	return groups
}
