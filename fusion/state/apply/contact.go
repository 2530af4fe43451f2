package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A contact is a person's entry in the address book: their telephone numbers, duty, deputy and superior.

// setContact makes or changes a contact, or deletes it if it is empty.
func (c *Change) setContact(x state.Contact) error {
	c.Target = x.Unit.String()
	if !kv.Has(c, table.Unit.Of(x.Unit)) {
		return refuse.Missing("unit_unknown", "no unit %s", x.Unit)
	}
	if err := x.Check(); err != nil {
		return err
	}
	old, there := kv.Get[state.Contact](c, table.Contact.Of(x.Unit))
	if err := c.CheckRevision(there, old.Revision, x.Revision, "contact"); err != nil {
		return err
	}
	for _, other := range []fusion.Number{x.Deputy, x.Superior} {
		newlyNamed := other != 0 && other != old.Deputy && other != old.Superior
		if newlyNamed && !kv.Has(c, table.Unit.Of(other)) {
			return refuse.Missing("unit_unknown", "no unit %s", other)
		}
	}
	if x.Empty() {
		c.dropContact(x.Unit)
	} else {
		c.releaseRadios(old)
		c.takeRadios(x)
		c.saveContact(x)
	}
	if !slices.Equal(x.Mobiles, old.Mobiles) {
		gone := func(number string) bool { return !slices.Contains(x.Mobiles, number) }
		c.Rules.On.MobilesChanged.run(c, x.Unit, slices.ContainsFunc(old.Mobiles, gone))
	}
	return nil
}

func (c *Change) saveContact(x state.Contact) {
	x.Revision = c.NextSeq()
	c.Save(table.Contact.Of(x.Unit), x)
	c.Emit("contact", x.Unit.String(), x)
}

// takeRadios takes a person's radios from their former owners, since radios are handed on.
func (c *Change) takeRadios(x state.Contact) {
	for _, r := range x.Radios {
		if unit, owned := kv.Get[fusion.Number](c, state.RadioKey(r)); owned && unit != x.Unit {
			former, _ := kv.Get[state.Contact](c, table.Contact.Of(unit))
			former.Radios = slices.DeleteFunc(former.Radios, func(other state.Radio) bool { return other.Key() == r.Key() })
			if former.Empty() {
				c.dropContact(unit)
			} else {
				c.saveContact(former)
			}
		}
		c.Save(state.RadioKey(r), x.Unit)
	}
}

func (c *Change) releaseRadios(x state.Contact) {
	for _, r := range x.Radios {
		c.Delete(state.RadioKey(r))
	}
}

func (c *Change) dropContact(unit fusion.Number) {
	old, there := kv.Get[state.Contact](c, table.Contact.Of(unit))
	if !there {
		return
	}
	c.releaseRadios(old)
	c.Delete(table.Contact.Of(unit))
	c.EmitDeleted("contact", unit.String())
}

func (c *Change) setStun(x state.Stun) error {
	if err := x.Radio.Check(); err != nil {
		return err
	}
	if x.Stage == state.NotStunned {
		c.Delete(state.StunKey(x.Radio))
	} else {
		c.Save(state.StunKey(x.Radio), x)
	}
	return nil
}
