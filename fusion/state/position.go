package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PositionGroups lists the groups that belong to a position (席位). Its console listens to them as soon as
// somebody sits down.
type PositionGroups struct {
	Position fusion.Number   `json:"position"` // the position's number
	Groups   []fusion.Number `json:"groups"`   // the groups' numbers
}

// MostPositionGroups limits the groups of a position. A console can hear 64 conversations, and calls need
// some of them.
const MostPositionGroups = 48

// PositionGroups returns the groups of a position that still exist.
func (v *View) PositionGroups(n fusion.Number) (PositionGroups, error) {
	return kv.Ask(v.r, func(r kv.Source) PositionGroups {
		p, _ := kv.Get[PositionGroups](r, PositionGroupsKey(n))
		return PositionGroups{Position: n, Groups: Existing(r, table.Group, p.Groups)}
	})
}

// PositionGroupsKey uses the table of users' arrangements, with an empty user name, which no user has.
func PositionGroupsKey(n fusion.Number) kv.Key { return ArrangementKey("", n.String()) }
