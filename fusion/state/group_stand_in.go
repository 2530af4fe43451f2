package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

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
