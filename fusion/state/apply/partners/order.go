package partners

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// namePartnersOrder marks a partner's order that another site has passed on.
func namePartnersOrder(c *apply.Change, m *state.Message) {
	if apply.FrozenPartnersOrderByText(*m) && state.IsUpgraded(c) && apply.IsPartnersUnit(c, m.From) {
		m.Order = m.ID
	}
}

// takePartnersMessage lists a partner's order, or obeys its call-off.
func takePartnersMessage(c *apply.Change, m state.Message) {
	concernsOrder := m.IsPartnersOrder() || !m.CallsOff.IsZero()
	if !concernsOrder || !state.IsUpgraded(c) || !apply.IsPartnersUnit(c, m.From) || c.IsTerminal() {
		return
	}
	if !m.IsPartnersOrder() {
		c.TakeCallOff(m)
		return
	}
	if m.Exercise != "" || len(m.To) != 1 || state.KindOf(c, m.To[0]) != "group" {
		return
	}
	from, _ := kv.Get[state.Unit](c, table.Unit.Of(m.From))
	r := state.RollCall{ID: state.PartnersListID(m.ID), Message: m.ID, Group: m.To[0], Lines: 1,
		By:    state.PartnerLabel + from.Name,
		Start: c.At(), End: c.At(), Cause: state.RollDone, Called: []state.RollEntry{}, Order: m.Text, UntilCalledOff: true}
	if m.From.Site() != c.Self().Number {
		r.Site = m.From.Site()
	}
	c.Set(state.PartnersOrderKey(r.ID), m.ID[:])
	c.SaveRollCall(r)
	c.TakeEarlyCallOff(r)
}
