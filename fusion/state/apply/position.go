package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PositionSubject declares the dispatch positions (席位). A position is a desk with a number of its own, at which one
// user sits at a time. Calls that it doesn't answer go to its overflow position. Each change of shift is a handover.
func PositionSubject() Subject {
	return Subject{
		Commands: Commands{
			command.PositionSet:    OnCommand[state.Position]{Run: (*Change).setPosition, Audit: "position.set"},
			command.PositionDelete: OnCommand[state.NumberKey]{Run: (*Change).deletePosition, Audit: "position.delete"},
			command.PositionTake: OnCommand[state.HandoverChange]{
				Run: (*Change).takePosition, Audit: "position.take", Reserve: UseReserveShare, Class: Holdable,
			},
			command.PositionGroups: OnCommand[state.PositionGroups]{
				Run: (*Change).setPositionGroups, Audit: "position.groups",
			},
		},
		Events: Events{
			"position": EventOf[state.Position],
			"handover": EventOf[state.Handover],
		},
	}
}

func (c *Change) setPosition(p state.Position) error {
	c.Target = p.Number.String()
	if err := CheckNumberFor(c, p.Number, "position"); err != nil {
		return err
	}
	if err := state.CheckName("position's name", p.Name); err != nil {
		return err
	}
	if p.DutyPhone != 0 {
		if !kv.Has(c, table.Unit.Of(p.DutyPhone)) {
			return refuse.Missing("unit_unknown", "no unit %s for the duty phone", p.DutyPhone)
		}
	}
	if err := c.checkTelephones(p.Phones); err != nil {
		return err
	}
	if err := c.checkOverflow(p); err != nil {
		return err
	}
	old, there := kv.Get[state.Position](c, table.Position.Of(p.Number))
	if err := c.CheckRevision(there, old.Revision, p.Revision, "position"); err != nil {
		return err
	}
	p.Occupant, p.Since, p.Incident = old.Occupant, old.Since, old.Incident
	c.savePosition(p)
	return nil
}

// checkTelephones accepts existing telephones, each once.
func (c *Change) checkTelephones(phones []fusion.Number) error {
	if len(phones) > state.MostPhones {
		return refuse.Bad("too_many_phones", "at most %d telephones ring with a position", state.MostPhones)
	}
	for i, n := range phones {
		if slices.Contains(phones[:i], n) {
			return refuse.Bad("phone_twice", "telephone %s is named twice", n)
		}
		if !kv.Has(c, table.Extension.Of(n)) {
			return refuse.Missing("extension_unknown", "no telephone %s", n)
		}
	}
	return nil
}

// DropDeletedTelephones removes telephones that no longer exist from the positions with which they ring.
func (c *Change) DropDeletedTelephones() {
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		was := len(p.Phones)
		p.Phones = state.Existing(c, table.Extension, p.Phones)
		if len(p.Phones) < was {
			c.savePosition(p)
		}
	}
}

// checkOverflow refuses a chain of overflow positions that has a loop or is too long.
func (c *Change) checkOverflow(p state.Position) error {
	const maxOverflowSteps = 16
	for n, steps := p.Overflow, 0; n != 0; steps++ {
		if n == p.Number || steps > maxOverflowSteps {
			return refuse.Bad("overflow_loop", "the overflow of position %s comes back to it, or is too long", p.Number)
		}
		next, there := kv.Get[state.Position](c, table.Position.Of(n))
		if !there {
			return refuse.Missing("position_unknown", "no position %s", n)
		}
		n = next.Overflow
	}
	return nil
}

func (c *Change) savePosition(p state.Position) {
	p.Revision = c.NextSeq()
	c.Save(table.Position.Of(p.Number), p)
	c.Emit("position", p.Number.String(), p)
}

func (c *Change) position(n fusion.Number) (state.Position, error) {
	p, there := kv.Get[state.Position](c, table.Position.Of(n))
	if !there {
		return p, refuse.Missing("position_unknown", "no position %s", n)
	}
	return p, nil
}

func (c *Change) deletePosition(k state.NumberKey) error {
	c.Target = k.Number.String()
	old, err := c.position(k.Number)
	if err != nil {
		return err
	}
	if err := c.CheckDeletion(old.Revision, k.Revision, "position"); err != nil {
		return err
	}
	if old.Occupant != "" {
		return refuse.Conflict("position_taken", "%s sits at position %s", old.Occupant, k.Number)
	}
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if p.Overflow == k.Number {
			return refuse.Conflict("position_in_use", "position %s overflows to %s", p.Number, k.Number)
		}
	}
	c.Delete(table.Position.Of(k.Number), state.PositionGroupsKey(k.Number))
	c.EmitDeleted("position", k.Number.String())
	return nil
}

// takePosition seats a user at a position, or frees it.
func (c *Change) takePosition(x state.HandoverChange) error {
	c.Target = x.Position.String()
	p, err := c.position(x.Position)
	if err != nil {
		return err
	}
	if x.To != "" {
		u, err := c.User(x.To)
		if err != nil {
			return err
		}
		if u.Disabled {
			return fusion.E(fusion.NotAllowed, "user_disabled", "user %s is disabled", x.To)
		}
	}
	if err := state.CheckText(x.Note); err != nil {
		return err
	}
	if p.Occupant == x.To && x.Note == "" {
		return nil
	}
	c.handOver(p, x.To, x.Note)
	return nil
}

// handOver records the shift change with everything that is open at this moment.
func (c *Change) handOver(p state.Position, to, note string) {
	h := state.Handover{ID: c.Cmd.ID, Position: p.Number, From: p.Occupant, To: to, At: c.At(), Note: note}
	c.listOpenThings(&h, p)
	c.MadeObject = true
	c.Save(table.Handover.Of(p.Number).Time(int64(h.At)).ID(h.ID), h)
	c.Emit("handover", h.ID.String(), h)
	if to != p.Occupant { // the same occupant only adds a note for the next shift
		p.Since = c.At()
	}
	p.Occupant = to
	if to == "" {
		p.Since = 0
	}
	c.savePosition(p)
}

// maxOpen limits the objects of each kind in a handover. It must fit one command, or nobody could take the position.
const maxOpen = 3000

func (c *Change) listOpenThings(h *state.Handover, p state.Position) {
	fit := func(ids []fusion.ID) []fusion.ID {
		if len(ids) <= maxOpen {
			return ids
		}
		// "The handover at … lists at most 3000 open items of a kind. The others are still open; see the console."
		c.NoteCut("", "%s 的交接记录每类最多列出 %d 项未结事项，其余仍未办结，请在调度台查看。", p.Name, maxOpen)
		return ids[:maxOpen]
	}
	h.Alerts = fit(state.IDsUnder(c, table.AlertOpen.Key(), maxOpen+1))
	h.Patches = fit(state.IDsUnder(c, table.Patch.Key(), maxOpen+1))
	h.Incidents = fit(state.IDsUnder(c, table.IncidentOpen.Key(), maxOpen+1))
	h.Unsigned = fit(c.unsignedMessages(p.Number, maxOpen+1))
}

func (c *Change) unsignedMessages(n fusion.Number, limit int) (ids []fusion.ID) {
	kv.Scan(c, table.Unsigned.Of(n), nil, kv.Ascending, func(_ kv.Key, v []byte) bool {
		ids = append(ids, fusion.ID(v))
		return len(ids) < limit
	})
	return ids
}

func (c *Change) setPositionGroups(p state.PositionGroups) error {
	c.Target = p.Position.String()
	if _, err := c.position(p.Position); err != nil {
		return err
	}
	if len(p.Groups) > state.MostPositionGroups {
		return refuse.Bad("too_many_groups", "at most %d groups belong to a position", state.MostPositionGroups)
	}
	for i, n := range p.Groups {
		if slices.Contains(p.Groups[:i], n) {
			return refuse.Bad("group_twice", "group %s is named twice", n)
		}
		if !kv.Has(c, table.Group.Of(n)) {
			return refuse.Missing("group_unknown", "no group %s", n)
		}
	}
	c.Save(state.PositionGroupsKey(p.Position), p)
	return nil
}

// dropPositionGroup removes a deleted group from all positions, since another group may get its number.
func (c *Change) dropPositionGroup(n fusion.Number) {
	for _, p := range kv.List[state.PositionGroups](c, state.ArrangementKey("", "")) {
		if i := slices.Index(p.Groups, n); i >= 0 {
			p.Groups = slices.Delete(p.Groups, i, i+1)
			c.Save(state.PositionGroupsKey(p.Position), p)
		}
	}
}
