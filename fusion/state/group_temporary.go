package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// keepGroupName remembers the name of a group that is about to go, since messages to it may still be on their way.
func (c *change) keepGroupName(n fusion.Number) {
	if g, there := kv.Get[Group](c, tGroup.Of(n)); there {
		c.Save(tEndedGroup.Of(n), g.Name)
	}
}

// endedGroupName returns the name of a group that has ended, and "" for any other number.
func (c *change) endedGroupName(n fusion.Number) string {
	if g, there := kv.Get[Group](c, tGroup.Of(n)); there && c.hasEnded(g) {
		return g.Name
	}
	return formerName(c, n)
}

func (c *change) hasEnded(g Group) bool {
	return g.Kind == TemporaryGroup && g.Ends != 0 && endOfGroup(c, g, c.moment()) <= c.at()
}

// formerName returns the name of the last group with a number, unless the number is in use again.
func formerName(r kv.Source, n fusion.Number) string {
	if kindOf(r, n) != "" {
		return ""
	}
	name, _ := kv.Get[string](r, tEndedGroup.Of(n))
	return name
}

// NameOf returns the name of a unit or a group, also of one that has ended. It is "" for other numbers.
func (v *View) NameOf(n fusion.Number) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		if u, there := kv.Get[Unit](r, tUnit.Of(n)); there {
			return u.Label()
		}
		if g, there := kv.Get[Group](r, tGroup.Of(n)); there {
			return g.Name
		}
		return cmp.Or(formerName(r, n), deletedName(r, n))
	})
}

// keepGroupAfterOrder is twice the time for which an order is open.
const keepGroupAfterOrder = Millis(3600e3)

// prolongGroupsOf makes our temporary groups outlast a new order, since people answer it there.
func (c *change) prolongGroupsOf(r RollCall) {
	if !r.IsOrder() {
		return
	}
	ends := c.at() + keepGroupAfterOrder
	for _, n := range r.To() {
		g, _ := kv.Get[Group](c, tGroup.Of(n))
		if g.Kind != TemporaryGroup || g.Ends >= ends || kv.Has(c, tCopy.Of(n)) {
			continue
		}
		g.Ends, g.Revision = ends, c.nextSeq()
		c.Save(tGroup.Of(n), g)
		c.tellGroup(g)
		c.emit("group", n.String(), g)
	}
}

// NumberWasOfGroup reports whether a group with this number has ended. Its messages are filed under the number.
func (v *View) NumberWasOfGroup(n fusion.Number) (bool, error) { return v.has(tEndedGroup.Of(n)) }

// An order to an area needs a temporary group, also without a quorum. The last numbers are kept for that, and each node
// has its own among them. So the two sides of a parted site never give one number to two groups.

const (
	firstStandIn = 9880
	// LastTemporary is the highest local number of a temporary group.
	LastTemporary = 9999
)

// TemporaryNumbers returns a test for the local numbers that a node may give to a new temporary group now.
func (v *View) TemporaryNumbers(node string) (may func(local uint16) bool, _ error) {
	n, err := v.counters()
	if err != nil || n.Provisional.Incarnation == 0 {
		return func(local uint16) bool { return local < firstStandIn }, err
	}
	nodes, err := v.Nodes()
	own := max(slices.IndexFunc(nodes, func(n Node) bool { return n.ID == node }), 0)
	return func(local uint16) bool { return local >= firstStandIn && int(local)%max(len(nodes), 1) == own }, err
}

// opensStandInGroup reports whether a batch does nothing but open a temporary group under such a number.
func opensStandInGroup(batch []command.Command) bool {
	g, err := payload[Group](batch[0])
	isNew := batch[0].Type == command.GroupSet && err == nil && g.Revision == 0
	isAboutOther := func(cmd command.Command) bool { return groupJoinedBy(cmd) != g.Number }
	return isNew && g.Kind == TemporaryGroup && g.Number.Local() >= firstStandIn &&
		!slices.ContainsFunc(batch[1:], isAboutOther)
}

// groupJoinedBy returns the group to which a command only adds people or sites, or 0.
func groupJoinedBy(cmd command.Command) fusion.Number {
	switch cmd.Type { // a payload that can't be read names no group
	case command.MemberSet:
		x, _ := payload[Member](cmd)
		return x.Group
	case command.GroupShare:
		x, _ := payload[GroupSharing](cmd)
		return x.Group
	case command.MembersMove:
		if x, _ := payload[MembersMove](cmd); x.From == 0 {
			return x.To
		}
	}
	return 0
}
