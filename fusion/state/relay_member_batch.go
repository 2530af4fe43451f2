package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

func memberBatchesKey() kv.Key { return tTree.Named("J") } // group → batch[addOp]

// batchMember keeps a new member for the next batch, and reports whether it has done so.
func (c *change) batchMember(x membersOp) bool {
	if len(x.Gone) > 0 || !hasManySites(c, x.Group) {
		return false
	}
	for _, a := range x.Adds {
		gather(c, memberBatchesKey().Number(x.Group), a, c.sendMemberBatch)
	}
	return true
}

// unbatchMember takes a unit out of the next batch, since its addition was removed or replaced.
func (c *change) unbatchMember(group, unit fusion.Number) {
	k := memberBatchesKey().Number(group)
	if b, begun := kv.Get[batch[addOp]](c, k); begun {
		b.Items = slices.DeleteFunc(b.Items, func(a addOp) bool { return a.Unit == unit })
		c.Save(k, b)
	}
}

func (c *change) sendMemberBatch(k kv.Key, adds []addOp) {
	if group := k.LastNumber(); len(adds) > 0 && kv.Has(c, tGroup.Of(group)) && !isEnding(c, group) {
		c.tellMembers(membersOp{Group: group, Adds: adds}, group.Site())
	}
}
