package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// positionSubject declares the dispatchers' positions.
func positionSubject() subject {
	return subject{
		commands: commands{
			command.PositionSet:    onCommand[Position]{run: (*change).setPosition, audit: "position.set"},
			command.PositionDelete: onCommand[NumberKey]{run: (*change).deletePosition, audit: "position.delete"},
			command.PositionTake: onCommand[HandoverChange]{
				run: (*change).takePosition, audit: "position.take", reserve: reserveShare, class: Holdable,
			},
			command.PositionGroups: onCommand[PositionGroups]{
				run: (*change).setPositionGroups, audit: "position.groups",
			},
		},
		events: events{
			"position": eventOf[Position],
			"handover": eventOf[Handover],
		},
	}
}

func (c *change) setPosition(p Position) error {
	c.target = p.Number.String()
	if err := checkNumberFor(c, p.Number, "position"); err != nil {
		return err
	}
	if err := checkName("position's name", p.Name); err != nil {
		return err
	}
	if p.DutyPhone != 0 {
		if !kv.Has(c, tUnit.Of(p.DutyPhone)) {
			return missing("unit_unknown", "no unit %s for the duty phone", p.DutyPhone)
		}
	}
	if err := c.checkTelephones(p.Phones); err != nil {
		return err
	}
	if err := c.checkOverflow(p); err != nil {
		return err
	}
	old, there := kv.Get[Position](c, tPosition.Of(p.Number))
	if err := c.checkRevision(there, old.Revision, p.Revision, "position"); err != nil {
		return err
	}
	p.Occupant, p.Since, p.Incident = old.Occupant, old.Since, old.Incident
	c.savePosition(p)
	return nil
}

// checkTelephones accepts existing telephones, each once.
func (c *change) checkTelephones(phones []fusion.Number) error {
	if len(phones) > MostPhones {
		return bad("too_many_phones", "at most %d telephones ring with a position", MostPhones)
	}
	for i, n := range phones {
		if slices.Contains(phones[:i], n) {
			return bad("phone_twice", "telephone %s is named twice", n)
		}
		if !kv.Has(c, tExtension.Of(n)) {
			return missing("extension_unknown", "no telephone %s", n)
		}
	}
	return nil
}

// dropDeletedTelephones removes telephones that no longer exist from the positions with which they ring.
func (c *change) dropDeletedTelephones() {
	for _, p := range kv.List[Position](c, tPosition.Key()) {
		was := len(p.Phones)
		p.Phones = existing(c, tExtension, p.Phones)
		if len(p.Phones) < was {
			c.savePosition(p)
		}
	}
}

// existing returns the numbers that a table still has.
func existing(r kv.Source, t kv.Table, numbers []fusion.Number) []fusion.Number {
	out := make([]fusion.Number, 0, len(numbers))
	for _, n := range numbers {
		if kv.Has(r, t.Of(n)) {
			out = append(out, n)
		}
	}
	return out
}

// checkOverflow refuses a chain of overflow positions that has a loop or is too long.
func (c *change) checkOverflow(p Position) error {
	const maxOverflowSteps = 16
	for n, steps := p.Overflow, 0; n != 0; steps++ {
		if n == p.Number || steps > maxOverflowSteps {
			return bad("overflow_loop", "the overflow of position %s comes back to it, or is too long", p.Number)
		}
		next, there := kv.Get[Position](c, tPosition.Of(n))
		if !there {
			return missing("position_unknown", "no position %s", n)
		}
		n = next.Overflow
	}
	return nil
}

func (c *change) savePosition(p Position) {
	p.Revision = c.nextSeq()
	c.Save(tPosition.Of(p.Number), p)
	c.emit("position", p.Number.String(), p)
}

func (c *change) position(n fusion.Number) (Position, error) {
	p, there := kv.Get[Position](c, tPosition.Of(n))
	if !there {
		return p, missing("position_unknown", "no position %s", n)
	}
	return p, nil
}

func (c *change) deletePosition(k NumberKey) error {
	c.target = k.Number.String()
	old, err := c.position(k.Number)
	if err != nil {
		return err
	}
	if err := c.checkDeletion(k, old.Revision, "position"); err != nil {
		return err
	}
	if old.Occupant != "" {
		return conflict("position_taken", "%s sits at position %s", old.Occupant, k.Number)
	}
	for _, p := range kv.List[Position](c, tPosition.Key()) {
		if p.Overflow == k.Number {
			return conflict("position_in_use", "position %s overflows to %s", p.Number, k.Number)
		}
	}
	c.Delete(tPosition.Of(k.Number), positionGroupsKey(k.Number))
	c.emitDeleted("position", k.Number.String())
	return nil
}

// takePosition seats a user at a position, or frees it.
func (c *change) takePosition(x HandoverChange) error {
	c.target = x.Position.String()
	p, err := c.position(x.Position)
	if err != nil {
		return err
	}
	if x.To != "" {
		u, err := c.user(x.To)
		if err != nil {
			return err
		}
		if u.Disabled {
			return fusion.E(fusion.NotAllowed, "user_disabled", "user %s is disabled", x.To)
		}
	}
	if err := checkText(x.Note); err != nil {
		return err
	}
	if p.Occupant == x.To && x.Note == "" {
		return nil
	}
	c.handOver(p, x.To, x.Note)
	return nil
}

// handOver records the shift change with everything that is open at this moment.
func (c *change) handOver(p Position, to, note string) {
	h := Handover{ID: c.cmd.ID, Position: p.Number, From: p.Occupant, To: to, At: c.at(), Note: note}
	c.listOpenThings(&h, p)
	c.madeObject = true
	c.Save(tHandover.Of(p.Number).Time(int64(h.At)).ID(h.ID), h)
	c.emit("handover", h.ID.String(), h)
	if to != p.Occupant { // the same occupant only adds a note for the next shift
		p.Since = c.at()
	}
	p.Occupant = to
	if to == "" {
		p.Since = 0
	}
	c.savePosition(p)
}

// maxOpen limits the objects of each kind in a handover. It must fit one command, or nobody could take the position.
const maxOpen = 3000

func (c *change) listOpenThings(h *Handover, p Position) {
	fit := func(ids []fusion.ID) []fusion.ID {
		if len(ids) <= maxOpen {
			return ids
		}
		// "The handover at … lists at most 3000 open items of a kind. The others are still open; see the console."
		c.noteCut("", "%s 的交接记录每类最多列出 %d 项未结事项，其余仍未办结，请在调度台查看。", p.Name, maxOpen)
		return ids[:maxOpen]
	}
	h.Alerts = fit(idsUnder(c, tAlertOpen.Key(), maxOpen+1))
	h.Patches = fit(idsUnder(c, tPatch.Key(), maxOpen+1))
	h.Incidents = fit(idsUnder(c, tIncidentOpen.Key(), maxOpen+1))
	h.Unsigned = fit(c.unsignedMessages(p.Number, maxOpen+1))
}

// idsUnder lists the IDs at the end of at most limit keys.
func idsUnder(r kv.Source, prefix kv.Key, limit int) []fusion.ID {
	ids := []fusion.ID{}
	for _, k := range kv.Keys(r, prefix, limit) {
		ids = append(ids, k.LastID())
	}
	return ids
}

func (c *change) unsignedMessages(n fusion.Number, limit int) (ids []fusion.ID) {
	kv.Scan(c, tUnsigned.Of(n), nil, ascending, func(_ kv.Key, v []byte) bool {
		ids = append(ids, fusion.ID(v))
		return len(ids) < limit
	})
	return ids
}

// PositionGroups lists the groups that belong to a position (席位). Its console listens to them as soon as
// somebody sits down.
type PositionGroups struct {
	Position fusion.Number   `json:"position"` // the position's number
	Groups   []fusion.Number `json:"groups"`   // the groups' numbers
}

// MostPositionGroups limits the groups of a position. A console can hear 64 conversations, and calls need
// some of them.
const MostPositionGroups = 48

func (c *change) setPositionGroups(p PositionGroups) error {
	c.target = p.Position.String()
	if _, err := c.position(p.Position); err != nil {
		return err
	}
	if len(p.Groups) > MostPositionGroups {
		return bad("too_many_groups", "at most %d groups belong to a position", MostPositionGroups)
	}
	for i, n := range p.Groups {
		if slices.Contains(p.Groups[:i], n) {
			return bad("group_twice", "group %s is named twice", n)
		}
		if !kv.Has(c, tGroup.Of(n)) {
			return missing("group_unknown", "no group %s", n)
		}
	}
	c.Save(positionGroupsKey(p.Position), p)
	return nil
}

// dropPositionGroup removes a deleted group from all positions, since another group may get its number.
func (c *change) dropPositionGroup(n fusion.Number) {
	for _, p := range kv.List[PositionGroups](c, arrangementKey("", "")) {
		if i := slices.Index(p.Groups, n); i >= 0 {
			p.Groups = slices.Delete(p.Groups, i, i+1)
			c.Save(positionGroupsKey(p.Position), p)
		}
	}
}

// positionGroupsKey uses the table of users' arrangements, with an empty user name, which no user has.
func positionGroupsKey(n fusion.Number) kv.Key { return arrangementKey("", n.String()) }

// PositionGroups returns the groups of a position that still exist.
func (v *View) PositionGroups(n fusion.Number) (PositionGroups, error) {
	return kv.Ask(v.r, func(r kv.Source) PositionGroups {
		p, _ := kv.Get[PositionGroups](r, positionGroupsKey(n))
		return PositionGroups{Position: n, Groups: existing(r, tGroup, p.Groups)}
	})
}
