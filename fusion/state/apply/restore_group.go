package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file returns shared groups, their members and their units to a restored site, and takes them in there.

// returnedGroupOp gives a restored site its part of a shared group back.
type returnedGroupOp struct {
	Group   state.GroupOp    `cbor:"1,keyasint"`           // Wide has all its sites
	Defined state.Millis     `cbor:"2,keyasint,omitempty"` // by the home site's clock
	Units   []unitOp         `cbor:"3,keyasint,omitempty"` // the restored site's units among the members
	Members []returnedMember `cbor:"4,keyasint,omitempty"` // only for the group's home site
}

type returnedMember struct {
	Unit fusion.Number   `cbor:"1,keyasint"`
	Set  state.MemberSet `cbor:"2,keyasint"`
}

// returnedRefs lists what a return brings. Units get a GroupRef too, since a message waits under that for any unknown
// recipient.
func returnedRefs(o *op.Op) []string {
	x, _ := state.OpPayload[returnedGroupOp](o) // it was read when the op was applied
	refs := []string{GroupRef(x.Group.Number)}
	for _, u := range x.Units {
		refs = append(refs, GroupRef(u.Number))
	}
	return refs
}

// returnGroup sends a restored site some of a group's members, and returns the next one, or 0. If the group has very
// many sites (is wide), each site sends its home only its own members; the home's neighbours also send the home's.
func (c *Change) returnGroup(p PendingReturn) (next fusion.Number) {
	g, there := kv.Get[state.Group](c, table.Group.Of(p.Group))
	if !there || !c.SharedWith(p.Group, p.To) {
		return 0
	}
	self, sharers, toHome := c.Self().Number, c.Sharers(p.Group), p.Group.Site() == p.To
	returnsTheirs := !toHome || !state.IsWide(sharers) || c.neighbour(p.To).Enrolled()
	definition, _ := kv.Get[CopyOf](c, table.Copy.Of(p.Group))
	x := returnedGroupOp{Group: groupPayload(g), Defined: state.Millis(definition.HLC >> state.HLCCounterBits)}
	x.Group.Wide = tree.SetOf(append(sharers, self)...)
	sets, tags := state.MemberSetsKey(p.Group), 0
	kv.Each(c, sets, memberSetKey(p.Group, p.Next), kv.Ascending, func(k kv.Key, set state.MemberSet) bool {
		n := k.LastNumber()
		if max(tags, len(x.Units)) >= MaxReturned {
			next = n
			return false
		}
		theirs := returnsTheirs && n.Site() == p.To
		if u, known := kv.Get[state.Unit](c, table.Unit.Of(n)); known && theirs && len(set.Adds) > 0 {
			x.Units = append(x.Units, unitPayload(u))
		}
		if toHome && (theirs || n.Site() == self || !state.IsWide(sharers)) {
			x.Members, tags = append(x.Members, returnedMember{n, set}), tags+len(set.Adds)+len(set.Gone)
		}
		return true
	})
	if toHome || len(x.Units) > 0 {
		c.SendReturn(op.GroupReturned, x, p.To)
	}
	return next
}

func (c *Change) takeReturnedGroup(x returnedGroupOp, o *op.Op, _ uint64) error {
	if err := c.CheckReturn(o.Origin, max(len(x.Units), len(x.Members))); err != nil || !c.AwaitsReturns(o.Origin) {
		return err
	}
	group := x.Group.Number
	ours := group.Site() == c.Self().Number
	if ours && state.KindOf(c, group) == "" {
		c.reviveGroup(x)
	}
	switch {
	case c.SharedWith(group, o.Origin): // the sender shares the group, so its return counts
	case !ours:
		return state.ErrWaits{Ref: GroupRef(group)}
	case c.isInSharedSubtree(group, o.Origin):
		return state.ErrWaits{Ref: shareRef(group, o.Origin)}
	default: // no site may let itself into one of our groups; tell it, or it would go on writing to nobody
		c.tellGroupGone(group, []fusion.Site{o.Origin})
		return nil
	}
	for _, u := range x.Units {
		if err := c.reviveUnit(unitFields(u)); err != nil {
			return err
		}
	}
	if lost := c.lostMembers(x); len(lost.Adds)+len(lost.Gone) > 0 {
		return c.takeMembers(lost, o, 0)
	}
	return nil
}

func (c *Change) isInSharedSubtree(group fusion.Number, s fusion.Site) bool {
	sharing, _ := kv.Get[state.GroupSharing](c, state.SubtreeSharesKey().Number(group))
	return slices.Contains(c.subtreeSites(sharing), s)
}

// reviveGroup stores a group that was made after the backup, unless it has ended or was deleted since it came back.
func (c *Change) reviveGroup(x returnedGroupOp) {
	restore := c.LastRestore()
	g := groupFields(x.Group)
	if x.Defined < restore.Backup || cmp.Or(checkNumber(g.Number), checkGroup(g, c.At())) != nil || !c.reviveOnce(g.Number) {
		return
	}
	g.Revision = c.NextSeq()
	c.Save(table.Group.Of(g.Number), g)
	c.saveSharers(g.Number, nil, state.Without(x.Group.Wide.List(), g.Number.Site()))
	c.Emit("group", g.Number.String(), g)
}

// reviveUnit stores a unit that was made after the backup. It has no log-in and no telephone, so orders name it as not
// reached instead of leaving it out.
func (c *Change) reviveUnit(u state.Unit) error {
	if u.Number.Site() != c.Self().Number || state.KindOf(c, u.Number) != "" || !c.reviveOnce(u.Number) {
		return nil
	}
	if err := c.SetUnit(u); err != nil {
		return err
	}
	c.SettleUnit(u.Number)
	return nil
}

// reviveOnce keeps a site that answers late from bringing back what an administrator has deleted meanwhile.
func (c *Change) reviveOnce(n fusion.Number) bool {
	k, incarnation := revivedKey().Number(n), c.Self().Incarnation
	if revivedIn, _ := kv.Get[uint64](c, k); revivedIn == incarnation {
		return false
	}
	c.Save(k, incarnation)
	c.AppendAudit(state.Audit{By: "system", Action: "restore.returned", Target: n.String(), Result: "ok"})
	return true
}

// lostMembers returns the additions and removals that we passed on after our backup, and that no other site has
// returned yet. A site that was offline may still hold earlier additions, which we have removed since.
func (c *Change) lostMembers(x returnedGroupOp) membersOp {
	restore := c.LastRestore()
	event, _ := kv.Get[uint64](c, restoreEventKey())
	isLost := func(from state.Stamp, tag fusion.ID, kind string) bool {
		inBackup := from.Incarnation == restore.Before && from.Revision <= event ||
			fromHomeSite(from) && from.Incarnation>>32 < restore.Before>>32
		k := returnedTagsKey().ID(tag.Derive(kind))
		returnedIn, _ := kv.Get[uint64](c, k)
		if inBackup || from.Incarnation == restore.Incarnation || returnedIn == restore.Incarnation {
			return false
		}
		c.Save(k, restore.Incarnation)
		return true
	}
	lost := membersOp{Group: x.Group.Number}
	for _, m := range x.Members {
		for _, a := range m.Set.Adds {
			if isLost(a.From, a.Tag, "added") {
				lost.Adds = append(lost.Adds, opFor(a, m.Unit))
			}
		}
		for _, g := range m.Set.Gone {
			if isLost(g.From, g.Tag, "removed") {
				lost.Gone = append(lost.Gone, goneOp{Unit: m.Unit, Tag: g.Tag})
			}
		}
	}
	return lost
}
