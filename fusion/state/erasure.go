package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// When a person is erased, old events still hold copies of their data. This file finds those events.

// EventErasure names old events that still have an erased person's data.
type EventErasure struct {
	Unit   fusion.Number `json:"unit"`
	Events []uint64      `json:"events"` // at most MaxLimit
}

// ErasedName replaces an erased person's name.
const ErasedName = "匿名" // "anonymous"

// Describes reports whether an event still has personal data of the unit n. k is the event's key. An event about an
// enrolled smartphone counts only after that phone was deleted.
func (s StoredEvent) Describes(r kv.Source, k kv.Key, n fusion.Number) bool {
	switch s.Type {
	case "unit", "contact", "fix", "person_status", "extension", "past_names":
		return s.Data != nil && s.Key == n.String()
	case "phone":
		var p EnrolledPhone
		if s.Data != nil {
			kv.Decode(r, k, s.Data, &p)
		}
		return s.Data != nil && p.Unit == n && !kv.Has(r, PhoneKey(p.ID))
	}
	return false
}

// EventsAbout lists the events that have a person's name, numbers, devices or locations.
func (v *View) EventsAbout(n fusion.Number) ([]uint64, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []uint64) {
		kv.Each(r, table.Event.Key(), nil, kv.Ascending, func(k kv.Key, s StoredEvent) bool {
			if s.Describes(r, k, n) {
				list = append(list, k.LastU64())
			}
			return true
		})
		return list
	})
}
