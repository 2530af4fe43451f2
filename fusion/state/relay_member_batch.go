package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// BatchSince is the cluster version since which new members travel in batches, and the search index yields to a storm.
const BatchSince = 11

// Every op about a group's members costs each of its sites a letter, a signature and an acknowledgement. So a group of
// many sites gathers its new members for a moment.
const (
	batchingSites   = 8
	memberBatchTime = Millis(200)
	maxMemberBatch  = 64
)

// memberBatch holds the additions to a group that other sites haven't been told of yet.
type memberBatch struct {
	Due  Millis  `cbor:"1,keyasint"`
	Adds []addOp `cbor:"2,keyasint"`
}

func memberBatchesKey() kv.Key { return tTree.Named("J") } // group → memberBatch

func (g memberBatch) isDue(now Millis) bool {
	return g.Due <= now || g.Due > now+memberBatchTime // the clock may have been set back
}

// batchMember keeps a new member for the next batch, and reports whether it has done so.
func (c *change) batchMember(x membersOp) bool {
	if len(x.Gone) > 0 || !c.clusterReached(BatchSince) || !kv.Has(c, treeKey()) ||
		len(c.sharers(x.Group)) < batchingSites {
		return false
	}
	k := memberBatchesKey().Number(x.Group)
	g, begun := kv.Get[memberBatch](c, k)
	if !begun {
		g.Due = c.at() + memberBatchTime
	}
	if g.Adds = append(g.Adds, x.Adds...); len(g.Adds) >= maxMemberBatch {
		c.sendMemberBatch(x.Group, g)
	} else {
		c.Save(k, g)
	}
	return true
}

// unbatchMember takes a unit out of the next batch, since its addition was removed or replaced.
func (c *change) unbatchMember(group, unit fusion.Number) {
	k := memberBatchesKey().Number(group)
	if g, begun := kv.Get[memberBatch](c, k); begun {
		g.Adds = slices.DeleteFunc(g.Adds, func(a addOp) bool { return a.Unit == unit })
		c.Save(k, g)
	}
}

func (c *change) sendMemberBatch(group fusion.Number, g memberBatch) {
	c.Delete(memberBatchesKey().Number(group))
	if len(g.Adds) > 0 && kv.Has(c, tGroup.Of(group)) && !isEnding(c, group) {
		c.tellMembers(membersOp{Group: group, Adds: g.Adds}, group.Site())
	}
}

func (c *change) sendDueMemberBatches() {
	for _, k := range kv.Keys(c, memberBatchesKey(), noLimit) {
		if g, _ := kv.Get[memberBatch](c, k); g.isDue(c.at()) && c.Roomy() {
			c.sendMemberBatch(k.LastNumber(), g)
		}
	}
}

// NewMembersDue returns from when a RelayTaking without letters sends gathered members, or 0 if there are none.
func (v *View) NewMembersDue(now Millis) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) (first Millis) {
		for _, g := range kv.List[memberBatch](r, memberBatchesKey()) {
			if g.isDue(now) {
				return now
			}
			if first == 0 || g.Due < first {
				first = g.Due
			}
		}
		return first
	})
}
