package people

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// erasePerson deletes a person with name, log-ins and devices. For a person who was deleted before, it erases the
// name that was kept. Messages and recordings are evidence, so they stay until retention deletes them.
func erasePerson(c *apply.Change, k state.NumberKey) error {
	n := k.Number
	defer func() { c.Target = n.String() }()
	c.Rules.On.PersonErased.Run(c, n)
	c.DropPastNames(n)
	u, there := kv.Get[state.Unit](c, table.Unit.Of(n))
	if !there && kv.Has(c, table.Retired.Of(n)) {
		if kv.Has(c, state.FormerOwnerKey(n)) {
			c.Save(state.FormerOwnerKey(n), state.ErasedName)
		}
		return nil
	}
	if u.Kind != state.PersonUnit {
		return refuse.Missing("unit_unknown", "no person %s", n)
	}
	u.Name, u.Org = state.ErasedName, ""
	c.Save(table.Unit.Of(n), u) // DeleteUnit keeps the name that it finds, so it must find the erased one
	if kv.Has(c, table.Extension.Of(n)) {
		if err := c.DeleteExtension(state.NumberKey{Number: n}); err != nil {
			return err
		}
	}
	if err := eraseLogins(c, n); err != nil {
		return err
	}
	if !kv.Has(c, table.Unit.Of(n)) { // a unit that enrolled with a team's code is deleted with its last phone
		return nil
	}
	return c.DeleteUnit(state.NumberKey{Number: n})
}

func eraseLogins(c *apply.Change, n fusion.Number) error {
	for _, u := range state.UsersOfUnit(c, n) {
		if err := c.DeleteUser(state.NameKey{Name: u.Name}); err != nil {
			return err
		}
		for _, p := range state.PhonesOf(c, u.Name) {
			if err := c.DropPhone(p); err != nil {
				return err
			}
		}
	}
	return nil
}

// eraseEvents removes the data from stored events about an erased person. The events stay, as deletions, so that
// their numbers have no gaps.
func eraseEvents(c *apply.Change, x state.EventErasure) error {
	if kv.Has(c, table.Unit.Of(x.Unit)) || len(x.Events) > state.MaxLimit {
		return refuse.Conflict("unit_in_use", "unit %s exists, or more than %d events are named", x.Unit, state.MaxLimit)
	}
	for _, seq := range x.Events {
		if s, _ := kv.Get[state.StoredEvent](c, table.Event.Seq(seq)); s.Describes(c, table.Event.Seq(seq), x.Unit) {
			s.Data = nil
			c.Save(table.Event.Seq(seq), s)
		}
	}
	return nil
}
