package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// returnedGroupOp gives a restored site its part of a shared group back.
type returnedGroupOp struct {
	Group   groupOp          `cbor:"1,keyasint"`           // Wide has all its sites
	Defined Millis           `cbor:"2,keyasint,omitempty"` // by the home site's clock
	Units   []unitOp         `cbor:"3,keyasint,omitempty"` // the restored site's units among the members
	Members []returnedMember `cbor:"4,keyasint,omitempty"` // only for the group's home site
}

type returnedMember struct {
	Unit fusion.Number `cbor:"1,keyasint"`
	Set  memberSet     `cbor:"2,keyasint"`
}

// returnedRefs names the people like groups, since a waiting message can't tell what its unknown recipient is.
func returnedRefs(o *op.Op) []string {
	x, _ := opPayload[returnedGroupOp](o) // it was read when the op was applied
	refs := []string{groupRef(x.Group.Number)}
	for _, u := range x.Units {
		refs = append(refs, groupRef(u.Number))
	}
	return refs
}

// returnGroup sends some of a group's members, and returns the next one, or 0. Of a wide group each site returns only
// its own, and the home site's neighbours also those of the home site.
func (c *change) returnGroup(p pendingReturn) (next fusion.Number) {
	g, there := kv.Get[Group](c, tGroup.Of(p.Group))
	if !there || !c.sharedWith(p.Group, p.To) {
		return 0
	}
	self, sharers, toHome := c.self().Number, c.sharers(p.Group), p.Group.Site() == p.To
	returnsTheirs := !toHome || !isWide(sharers) || c.neighbour(p.To).enrolled()
	definition, _ := kv.Get[copyOf](c, tCopy.Of(p.Group))
	x := returnedGroupOp{Group: groupPayload(g), Defined: Millis(definition.HLC >> hlcCounterBits)}
	x.Group.Wide = tree.SetOf(append(sharers, self)...)
	sets, tags := memberSetsKey(p.Group), 0
	kv.Each(c, sets, memberSetKey(p.Group, p.Next), ascending, func(k kv.Key, set memberSet) bool {
		n := k.LastNumber()
		if max(tags, len(x.Units)) >= maxReturned {
			next = n
			return false
		}
		theirs := returnsTheirs && n.Site() == p.To
		if u, known := kv.Get[Unit](c, tUnit.Of(n)); known && theirs && len(set.Adds) > 0 {
			x.Units = append(x.Units, unitPayload(u))
		}
		if toHome && (theirs || n.Site() == self || !isWide(sharers)) {
			x.Members, tags = append(x.Members, returnedMember{n, set}), tags+len(set.Adds)+len(set.Gone)
		}
		return true
	})
	if toHome || len(x.Units) > 0 {
		c.sendReturn(op.GroupReturned, x, p.To)
	}
	return next
}

func (c *change) takeReturnedGroup(x returnedGroupOp, o *op.Op, _ uint64) error {
	if err := c.checkReturn(o.Origin, max(len(x.Units), len(x.Members))); err != nil || !c.awaitsReturns(o.Origin) {
		return err
	}
	group := x.Group.Number
	ours := group.Site() == c.self().Number
	if ours && kindOf(c, group) == "" {
		c.reviveGroup(x)
	}
	switch {
	case c.sharedWith(group, o.Origin):
	case !ours:
		return errWaits{groupRef(group)}
	case c.isInSharedSubtree(group, o.Origin):
		return errWaits{shareRef(group, o.Origin)}
	default: // no site may let itself into one of our groups, and it mustn't go on writing to nobody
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

func (c *change) isInSharedSubtree(group fusion.Number, s fusion.Site) bool {
	sharing, _ := kv.Get[GroupSharing](c, subtreeSharesKey().Number(group))
	return slices.Contains(c.subtreeSites(sharing), s)
}

// reviveGroup stores a group that was made after the backup, unless it has ended or was deleted since it came back.
func (c *change) reviveGroup(x returnedGroupOp) {
	restore := c.lastRestore()
	g := groupFields(x.Group)
	if x.Defined < restore.Backup || cmp.Or(checkNumber(g.Number), checkGroup(g, c.at())) != nil || !c.reviveOnce(g.Number) {
		return
	}
	g.Revision = c.nextSeq()
	c.Save(tGroup.Of(g.Number), g)
	c.saveSharers(g.Number, nil, without(x.Group.Wide.List(), g.Number.Site()))
	c.emit("group", g.Number.String(), g)
}

// reviveUnit stores a unit that was made after the backup. It has no log-in and no telephone, so orders name it as not
// reached instead of leaving it out.
func (c *change) reviveUnit(u Unit) error {
	if u.Number.Site() != c.self().Number || kindOf(c, u.Number) != "" || !c.reviveOnce(u.Number) {
		return nil
	}
	if err := c.setUnit(u); err != nil {
		return err
	}
	c.settleUnit(u.Number)
	return nil
}

// reviveOnce keeps a site that answers late from bringing back what an administrator has deleted meanwhile.
func (c *change) reviveOnce(n fusion.Number) bool {
	k, incarnation := revivedKey().Number(n), c.self().Incarnation
	if revivedIn, _ := kv.Get[uint64](c, k); revivedIn == incarnation {
		return false
	}
	c.Save(k, incarnation)
	c.appendAudit(Audit{By: "system", Action: "restore.returned", Target: n.String(), Result: "ok"})
	return true
}

// lostMembers returns the additions and removals that we passed on after our backup, and that no other site has
// returned yet. A site that was offline may still hold earlier additions, which we have removed since.
func (c *change) lostMembers(x returnedGroupOp) membersOp {
	restore := c.lastRestore()
	event, _ := kv.Get[uint64](c, restoreEventKey())
	isLost := func(from stamp, tag fusion.ID, kind string) bool {
		inBackup := from.Incarnation == restore.Before && from.Revision <= event ||
			from.fromHomeSite() && from.Incarnation>>32 < restore.Before>>32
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
				lost.Adds = append(lost.Adds, a.opFor(m.Unit))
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
