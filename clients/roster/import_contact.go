package roster

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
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
	if p.onlyNameAgrees(old, person) {
		p.warn("name_only", "only the name agrees: if this is a namesake, give the organisation or a free number")
	}
	updated := old
	if renumbered {
		updated.Unit, updated.Revision = n, 0
	}
	if cell := person.Cells[Mobile]; cell != "" {
		if updated.Mobiles, err = ReadTelephones([]string{cell}); err != nil {
			return err
		}
		updated.Mobiles = withMergedMobiles(v, old, updated.Mobiles)
		matchedByName := person.Cells[Number] == ""
		p.checkMobiles(old.Mobiles, updated.Mobiles, matchedByName)
	}
	if updated.Radios, err = p.readRadios(v, old, person); err != nil {
		return err
	}
	updated.Duty = p.readDuty(old.Duty, person)
	if cell := person.Cells[Division]; cell != "" {
		if updated.Division, err = ReadDivision(cell); err != nil {
			return err
		}
		if old.Division != "" && updated.Division != old.Division {
			p.warn("division_replaced", "the division %q is replaced", string(old.Division))
		}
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

// onlyNameAgrees reports whether a row was taken for a known person, although just one of the two has a telephone
// and the row names no organisation.
func (p *rowPlan) onlyNameAgrees(known state.Contact, person *Person) bool {
	matchedByName := p.reply.Action != "create" && person.Cells[Number] == ""
	if !matchedByName {
		return false
	}
	namesNoOrg := person.Org("")+person.SectionOrg() == ""
	listHasTelephones := p.numbering.hasMobiles
	justOneHasTelephone := (len(known.Mobiles) == 0) != (person.Cells[Mobile] == "")
	return namesNoOrg && listHasTelephones && justOneHasTelephone
}

// oddMobile is a mobile number with too few or too many digits, or a short number such as 661234, which works
// only within a mobile operator's group plan.
var oddMobile = regexp.MustCompile(`^(1[3-9](\d{6,8}|\d{10,11})|6\d{4,5})$`)

// checkMobiles warns of numbers that would reach nobody, and of a row that puts one person in another's place.
func (p *rowPlan) checkMobiles(old, updated []string, byName bool) {
	if i := slices.IndexFunc(updated, oddMobile.MatchString); i >= 0 {
		p.warn("mobile_odd", "%q is no mobile number of 11 digits", updated[i])
	}
	shared := slices.ContainsFunc(updated, func(n string) bool { return slices.Contains(old, n) })
	switch {
	case len(old) == 0 || shared:
	case p.formerName != "":
		p.warn("replaces", "the number was that of %q, whose name and telephone are replaced", p.formerName)
	case byName:
		p.warn("mobile_replaced", "%q is replaced: if this is a namesake, give the organisation or a free number",
			p.Mask(old[0]))
	}
}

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
