package api

import (
	"cmp"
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
