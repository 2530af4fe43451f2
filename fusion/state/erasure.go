package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// erasureSubject declares the erasure of a person's data.
func erasureSubject() subject {
	return subject{
		commands: commands{
			command.PersonErase: onCommand[NumberKey]{
				run: (*change).erasePerson, audit: "unit.erase",
			},
			command.EventsErase: onCommand[EventErasure]{run: (*change).eraseEvents},
		},
	}
}

// EventErasure names old events that still have an erased person's data.
type EventErasure struct {
	Unit   fusion.Number `json:"unit"`
	Events []uint64      `json:"events"` // at most MaxLimit
}

// ErasedName replaces an erased person's name.
const ErasedName = "匿名" // "anonymous"

// erasePerson deletes a person with name, log-ins and devices. It also takes the name of somebody who was deleted
// before. Messages and recordings are evidence, so they stay until retention deletes them.
func (c *change) erasePerson(k NumberKey) error {
	n := k.Number
	defer func() { c.target = n.String() }()
	c.eraseTrack(n)
	c.eraseFromTimelines()
	u, there := kv.Get[Unit](c, tUnit.Of(n))
	if !there && kv.Has(c, tRetired.Of(n)) {
		if kv.Has(c, formerOwnerKey(n)) {
			c.Save(formerOwnerKey(n), ErasedName)
		}
		return nil
	}
	if u.Kind != PersonUnit {
		return missing("unit_unknown", "no person %s", n)
	}
	u.Name, u.Org = ErasedName, ""
	c.Save(tUnit.Of(n), u) // the deletion passes this name on
	if kv.Has(c, tExtension.Of(n)) {
		if err := c.deleteExtension(NumberKey{Number: n}); err != nil {
			return err
		}
	}
	if err := c.eraseLogins(n); err != nil || !kv.Has(c, tUnit.Of(n)) { // a team's unit goes with its last phone
		return err
	}
	return c.deleteUnit(NumberKey{Number: n})
}

func (c *change) eraseLogins(n fusion.Number) error {
	for _, u := range usersOfUnit(c, n) {
		if err := c.deleteUser(NameKey{Name: u.Name}); err != nil {
			return err
		}
		for _, p := range phonesOf(c, u.Name) {
			if err := c.dropPhone(p); err != nil {
				return err
			}
		}
	}
	return nil
}

// eraseEvents turns the events into deletions, so that their numbers keep no gaps.
func (c *change) eraseEvents(x EventErasure) error {
	if kv.Has(c, tUnit.Of(x.Unit)) || len(x.Events) > MaxLimit {
		return conflict("unit_in_use", "unit %s exists, or more than %d events are named", x.Unit, MaxLimit)
	}
	for _, seq := range x.Events {
		if s, _ := kv.Get[storedEvent](c, tEvent.Seq(seq)); s.describes(c, tEvent.Seq(seq), x.Unit) {
			s.Data = nil
			c.Save(tEvent.Seq(seq), s)
		}
	}
	return nil
}

func (s storedEvent) describes(r kv.Source, k kv.Key, n fusion.Number) bool {
	switch s.Type {
	case "unit", "contact", "fix", "person_status", "extension":
		return s.Data != nil && s.Key == n.String()
	case "phone":
		var p EnrolledPhone
		if s.Data != nil {
			kv.Decode(r, k, s.Data, &p)
		}
		return s.Data != nil && p.Unit == n && !kv.Has(r, phoneKey(p.ID))
	}
	return false
}

// EventsAbout lists the events that have a person's name, numbers, devices or locations.
func (v *View) EventsAbout(n fusion.Number) ([]uint64, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []uint64) {
		kv.Each(r, tEvent.Key(), nil, ascending, func(k kv.Key, s storedEvent) bool {
			if s.describes(r, k, n) {
				list = append(list, k.LastU64())
			}
			return true
		})
		return list
	})
}
