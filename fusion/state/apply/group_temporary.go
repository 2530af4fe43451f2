package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A temporary group ends by itself at a set time, unless an order keeps it longer.

// dropExpiredGroups deletes the temporary groups whose time is over, and goes on deleting large ones. A group is left
// for a later command if this one may not write enough records for all its members.
func (c *Change) dropExpiredGroups(now state.Moment, limit *int) {
	for _, g := range kv.List[state.Group](c, table.Group.Key()) {
		if isOver(c, g, now) && *limit != 0 && c.hasRoomForEndOf(g.Number) {
			c.LeavePatch(g.Number)
			c.dropGroup(g.Number)
			*limit--
		}
	}
}

func expiredGroups(r kv.Source, now state.Moment, _ int) []state.Group {
	return slices.DeleteFunc(kv.List[state.Group](r, table.Group.Key()), func(g state.Group) bool {
		return !isOver(r, g, now)
	})
}

// isOver reports whether a group is to be deleted: its time is up, or an earlier command has begun deleting it.
func isOver(r kv.Source, g state.Group, now state.Moment) bool {
	timeIsUp := g.Kind == state.TemporaryGroup && endOfGroup(r, g, now) <= now.At
	return timeIsUp || state.IsEnding(r, g.Number)
}

func (c *Change) hasEnded(g state.Group) bool {
	return g.Kind == state.TemporaryGroup && g.Ends != 0 && endOfGroup(c, g, c.Moment()) <= c.At()
}

// endOfGroup returns when a temporary group ends by this site's clock, allowing for jumps and for a late arrival.
func endOfGroup(r kv.Source, g state.Group, now state.Moment) state.Millis {
	if g.Ends == 0 {
		return 0
	}
	copied, _ := kv.Get[CopyOf](r, table.Copy.Of(g.Number))
	const longest = 7 * 24 * 3600e3 // ms that a temporary group can last
	return state.Millis(now.Jumps.End(int64(g.Ends+copied.Late), longest))
}

// noteLateGroup lets another site's temporary group last as long here as it had left when it was sent.
func (c *Change) noteLateGroup(g state.Group, sent state.Millis) {
	if late := c.cameAfter(sent) - sent; g.Kind == state.TemporaryGroup && late > state.MaxClockAhead {
		copied, _ := kv.Get[CopyOf](c, table.Copy.Of(g.Number))
		copied.Late = late
		c.Save(table.Copy.Of(g.Number), copied)
	}
}

// keepGroupAfterOrder is twice the time for which an order's people are called.
const keepGroupAfterOrder = state.Millis(3600e3)

// prolongGroupsOf makes our temporary groups outlast a new order (stored as a RollCall), since people answer it there.
func (c *Change) prolongGroupsOf(r state.RollCall) {
	if !r.IsOrder() {
		return
	}
	ends := c.At() + keepGroupAfterOrder
	for _, n := range r.To() {
		g, _ := kv.Get[state.Group](c, table.Group.Of(n))
		if g.Kind != state.TemporaryGroup || g.Ends >= ends || kv.Has(c, table.Copy.Of(n)) { // a copy is another site's
			continue
		}
		g.Ends, g.Revision = ends, c.NextSeq()
		c.Save(table.Group.Of(n), g)
		c.TellGroup(g)
		c.Emit("group", n.String(), g)
	}
}

// keepGroupName remembers the name of a group that is about to go, since messages to it may still be on their way.
func (c *Change) keepGroupName(n fusion.Number) {
	if g, there := kv.Get[state.Group](c, table.Group.Of(n)); there {
		c.Save(table.EndedGroup.Of(n), g.Name)
	}
}

// endedGroupName returns the name of a group that has ended, and "" for any other number.
func (c *Change) endedGroupName(n fusion.Number) string {
	if g, there := kv.Get[state.Group](c, table.Group.Of(n)); there && c.hasEnded(g) {
		return g.Name
	}
	return state.FormerNameOf(c, n)
}

// opensStandInGroup reports whether a batch only opens and fills a temporary group under one of the numbers that are
// reserved for nodes without a quorum. Such a node may carry that out, so that it can give an order to an area.
func opensStandInGroup(batch []command.Command) bool {
	g, err := Payload[state.Group](batch[0])
	isNew := batch[0].Type == command.GroupSet && err == nil && g.Revision == 0
	isAboutOther := func(cmd command.Command) bool { return groupJoinedBy(cmd) != g.Number }
	return isNew && g.Kind == state.TemporaryGroup && g.Number.Local() >= state.FirstStandIn &&
		!slices.ContainsFunc(batch[1:], isAboutOther)
}

// groupJoinedBy returns the group to which a command only adds people or sites, or 0.
func groupJoinedBy(cmd command.Command) fusion.Number {
	switch cmd.Type { // a payload that can't be read names no group
	case command.MemberSet:
		x, _ := Payload[state.Member](cmd)
		return x.Group
	case command.GroupShare:
		x, _ := Payload[state.GroupSharing](cmd)
		return x.Group
	case command.MembersMove:
		if x, _ := Payload[state.MembersMove](cmd); x.From == 0 {
			return x.To
		}
	}
	return 0
}
