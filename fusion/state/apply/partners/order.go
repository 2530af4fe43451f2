package partners

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A partner may give an order, such as an evacuation, in a group that we share with it. This file stores such an
// order like our own, as a RollCall with nobody to call, so that it stays in force until the partner calls it off.

// namePartnersOrder recognises a partner's order by its text when another site passes it on, and sets
// Message.Order.
func namePartnersOrder(c *apply.Change, m *state.Message) {
	if apply.ReadsAsPartnersOrder(*m) && state.IsUpgraded(c) && apply.IsPartnersUnit(c, m.From) {
		m.Order = m.ID
	}
}

// takePartnersMessage stores a partner's order, or obeys its call-off.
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

// logPartnersFlash writes a partner's flash message to a group, such as an order or its correction, into the duty log.
func logPartnersFlash(c *apply.Change, m state.Message) {
	if !m.Precedence.Above(fusion.Immediate) || len(m.To) != 1 {
		return
	}
	from, _ := kv.Get[state.Unit](c, table.Unit.Of(m.From))
	if to, isGroup := kv.Get[state.Group](c, table.Group.Of(m.To[0])); isGroup && from.IsPartners() {
		c.PutEntry(state.Entry{ID: m.ID.Derive("entry"), Kind: state.NoteEntry, At: c.At(), By: c.Cmd.By,
			Exercise: m.Exercise,
			Text:     state.PartnerLabel + from.Name + " → " + to.Name + "：" + m.Text})
	}
}
