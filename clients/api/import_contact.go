package api

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/typed"
)

// readContact reads telephone numbers, the duty and the division.
func (p *rowPlan) readContact(v *state.View, n fusion.Number, x *roster.Person) error {
	old, err := v.Contact(cmp.Or(p.from, n))
	if err != nil {
		return err
	}
	now := old
	if p.from != 0 {
		now.Unit, now.Revision = n, 0
	}
	if cell := x.Cells[roster.Mobile]; cell != "" {
		if now.Mobiles, err = telephoneNumbers([]string{cell}); err != nil {
			return err
		}
		p.checkMobiles(old.Mobiles, now.Mobiles, x.Cells[roster.Number] == "")
	}
	now.Duty = cmp.Or(typed.Visible(x.Cells[roster.Duty]), now.Duty, x.Role)
	if cell := x.Cells[roster.Division]; cell != "" {
		if now.Division, err = divisionOf(cell); err != nil {
			return err
		}
	}
	if p.from == 0 && now.Duty == old.Duty && now.Division == old.Division && slices.Equal(now.Mobiles, old.Mobiles) || now.Empty() {
		return nil
	}
	if !p.mine(identity.AdminObjects, "contact") {
		return p.need(identity.AdminObjects)
	}
	p.contact = &now
	p.changes()
	return nil
}

// oddMobile is a mobile number with too few or too many digits, or the short number of a group plan.
var oddMobile = regexp.MustCompile(`^(1[3-9](\d{6,8}|\d{10,11})|6\d{4,5})$`)

// checkMobiles warns of numbers that would reach nobody, and of a row that puts one person in another's place.
func (p *rowPlan) checkMobiles(old, now []string, byName bool) {
	if i := slices.IndexFunc(now, oddMobile.MatchString); i >= 0 {
		p.warn("mobile_odd", "%q is no mobile number of 11 digits", now[i])
	}
	shared := slices.ContainsFunc(now, func(n string) bool { return slices.Contains(old, n) })
	switch {
	case len(old) == 0 || shared:
	case p.formerName != "":
		p.warn("replaces", "the number was that of %q, whose name and telephone are replaced", p.formerName)
	case byName:
		p.warn("mobile_replaced", "%q is replaced: if this is a namesake, give the organisation or a free number", old[0])
	}
}
