package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site that stops sharing a group loses its members there. The home site remembers them for a while, so that a wrong
// click is undone by the next one.

const keepLeavers = state.Millis(30 * 24 * 3600 * 1000)

// leavers are the members that one site had in a group.
type leavers struct {
	At      state.Millis   `cbor:"1,keyasint"`
	Members []state.Member `cbor:"2,keyasint"`
}

// leaversKey is followed by a site.
func leaversKey(group fusion.Number) kv.Key { return table.Edit.Named("K").Number(group) }

// keepLeaversOf is given the group's members from before the sites have left.
func (c *Change) keepLeaversOf(group fusion.Number, members []state.Member, sites []fusion.Site) {
	bySite := make(map[fusion.Site][]state.Member)
	for _, m := range members {
		bySite[m.Unit.Site()] = append(bySite[m.Unit.Site()], m)
	}
	for _, s := range sites {
		k := leaversKey(group).Site(s)
		if left, _ := kv.Get[leavers](c, k); len(bySite[s]) > 0 { // some may not have returned yet
			c.Save(k, leavers{At: c.At(), Members: append(bySite[s], left.Members...)})
		}
	}
}

// returnLeavers puts back the members of the sites that share a group again, and reports whether all have fitted into
// this command.
func (c *Change) returnLeavers(group fusion.Number) (finished bool) {
	sharers := c.Sharers(group)
	for _, k := range kv.Keys(c, leaversKey(group), kv.NoLimit) {
		left, _ := kv.Get[leavers](c, k)
		switch isStale := c.At()-left.At > keepLeavers || c.PeerOf(k.LastSite()).Since > left.At; {
		case isStale:
			left.Members = nil
		case !slices.Contains(sharers, k.LastSite()):
			continue
		}
		for ; len(left.Members) > 0 && c.Roomy(); left.Members = left.Members[1:] {
			c.returnMember(left.Members[0])
		}
		if len(left.Members) > 0 {
			c.Save(k, left)
			return false
		}
		c.Delete(k)
	}
	return true
}

func (c *Change) returnMember(m state.Member) {
	u, isNamed := kv.Get[state.Unit](c, table.Unit.Of(m.Unit))
	count, _ := kv.Get[int](c, table.MemberCount.Of(m.Group))
	exists := !u.Revoked && (isNamed || state.HasManySites(c, m.Group))
	if exists && count < state.MaxMembers && !kv.Has(c, state.MemberKey(m.Group, m.Unit)) {
		c.saveMember(m, false)
		c.shareMember(m)
	}
}
