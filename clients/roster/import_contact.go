package roster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// readContact reads telephone numbers, radios, the duty and the division.
func (p *rowPlan) readContact(v *state.View, n fusion.Number, person *Person) error {
	// bookNumber is the old number of a person who was only in the address book and now gets n; otherwise 0.
	renumbered := p.bookNumber != 0
	old, err := v.Contact(cmp.Or(p.bookNumber, n))
	if err != nil {
		return err
	}
	updated := old
	if renumbered {
		updated.Unit, updated.Revision = n, 0
	}
	if cell := person.Cells[Mobile]; cell != "" {
		if updated.Mobiles, err = readMobiles(cell, old.Mobiles); err != nil {
			return cellError{err, Mobile, cell}
		}
		updated.Mobiles = withMergedMobiles(v, old, updated.Mobiles)
		if i := slices.IndexFunc(updated.Mobiles, oddMobile.MatchString); i >= 0 && !isMasked(cell) {
			p.warn("mobile_odd", "%q is no mobile number of 11 digits", updated.Mobiles[i])
		}
	}
	if updated.Radios, err = p.readRadios(v, old, person); err != nil {
		return err
	}
	updated.Duty = p.readDuty(old.Duty, person)
	if cell := person.Cells[Division]; cell != "" {
		if updated.Division, err = ReadDivision(cell); err != nil {
			return cellError{err, Division, cell}
		}
		p.checkDivision(old.Division, updated.Division)
	}
	unchanged := updated.Duty == old.Duty && updated.Division == old.Division &&
		slices.Equal(updated.Mobiles, old.Mobiles) && slices.Equal(updated.Radios, old.Radios)
	if (unchanged && !renumbered) || updated.Empty() {
		return nil
	}
	if !p.mayChange(identity.AdminObjects, "contact") {
		return p.refuseOrSkip(identity.AdminObjects)
	}
	p.contact = &updated
	p.markChanged()
	return nil
}

// checkDivision questions a code that is replaced, lies outside the site's division, or differs from that of the
// row's organisation, as when digits are swapped.
func (p *rowPlan) checkDivision(old, updated warning.Division) {
	if p.division != "" && !p.division.Contains(updated) && !updated.Contains(p.division) {
		p.warnOfCell("division_outside", Division, shortCode(updated),
			"%q lies outside this site's division %s: is it mistyped?", shortCode(updated), shortCode(p.division))
	} else if others := p.match.filedUnder; len(others) > 0 {
		p.warnOfCell("division_differs", Division, shortCode(others[0]),
			"others of this organisation have the code %q: is %s mistyped?", shortCode(others[0]), shortCode(updated))
	}
	if old != "" && updated != old {
		p.warn("division_replaced", "the division %q is replaced", string(old))
	}
}

// readMobiles reads a row's telephones. A stored number stays if the cell has it masked, or without the zero or the
// plus that a spreadsheet drops.
func readMobiles(cell string, stored []string) ([]string, error) {
	listed, ok := input.Telephones(cell)
	if !ok {
		return ReadTelephones([]string{cell}) // for its refusal
	}
	for i, number := range dispatch.Unmasked(listed, stored) {
		if slices.Contains(stored, number) {
			continue
		}
		if isMasked(number) {
			return nil, badRow("masked_telephone", "%q has hidden digits: write the whole number", number)
		}
		if k := slices.IndexFunc(stored, func(s string) bool { return strings.TrimLeft(s, "0+") == number }); k >= 0 {
			listed[i] = stored[k]
		}
	}
	return ReadTelephones(listed)
}

// withMergedMobiles keeps the numbers of a person who has had several entries, since a row has those of only one.
func withMergedMobiles(v *state.View, old state.Contact, listed []string) []string {
	all := v.SamePerson(old.Unit)
	onlyGotAnID := len(all) == 2 && all[1].InBook() && all[0].Undialled()
	isNew := func(t string) bool { return !slices.Contains(old.Mobiles, t) }
	if len(all) == 1 || onlyGotAnID || slices.ContainsFunc(listed, isNew) {
		return listed
	}
	return old.Mobiles
}

// oddMobile is a mobile number with too few or too many digits, or a short number such as 661234, which works
// only within a mobile operator's group plan.
var oddMobile = regexp.MustCompile(`^(1[3-9](\d{6,8}|\d{10,11})|6\d{4,5})$`)

// ReadDivision reads a division's code as people write it. It may be empty.
func ReadDivision(written string) (warning.Division, error) {
	d, ok := warning.ParseDivision(input.Number(written))
	if !ok && written != "" {
		return "", badRow("bad_code", "%q is no division's code of 6, 9 or 12 digits", input.Excerpt(written))
	}
	return d, nil
}

// ReadTelephones reads numbers as people write them, also several in one text. Each is returned once.
func ReadTelephones(written []string) ([]string, error) {
	out := []string{}
	for _, text := range written {
		numbers, ok := input.Telephones(text)
		if !ok {
			return nil, badRow("bad_telephone", "%q is no telephone number", input.Excerpt(text))
		}
		for _, n := range numbers {
			if !slices.Contains(out, n) {
				out = append(out, n)
			}
		}
	}
	return out, nil
}
