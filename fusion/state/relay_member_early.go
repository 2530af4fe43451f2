package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Changes of members go through the group's home. If that stays silent, a site tells the others of its additions
// itself, or their orders would be green without those people. Removals can wait.

const awaitHomeFor = Millis(10_000)

func unechoedKey() kv.Key { return tTree.Named("U") } // group → when we added a member

func (c *change) awaitEcho(group fusion.Number) {
	if k := unechoedKey().Number(group); kv.Has(c, treeKey()) && !kv.Has(c, k) {
		c.Save(k, c.at())
	}
}

func overdueEchoes(r kv.Source, now Millis) (groups []fusion.Number) {
	kv.Each(r, unechoedKey(), nil, ascending, func(k kv.Key, added Millis) bool {
		if max(now-added, added-now) >= awaitHomeFor { // the clock may have been set back
			groups = append(groups, k.LastNumber())
		}
		return true
	})
	return groups
}

func (c *change) sendEarlyMembers() {
	for _, group := range overdueEchoes(c, c.at()) {
		if !c.Roomy() {
			return
		}
		c.Delete(unechoedKey().Number(group))
		x := membersOp{Group: group}
		kv.Each(c, memberSetsKey(group), nil, ascending, func(k kv.Key, set memberSet) bool {
			for _, a := range set.Adds {
				if !a.From.fromHomeSite() && !a.Early {
					x.Adds = append(x.Adds, a.opFor(k.LastNumber()))
				}
			}
			return len(x.Adds) < MaxMembersAtOnce
		})
		if len(x.Adds) > 0 {
			about := "early " + groupRef(group)
			o := op.Op{ID: c.answerID(about), Type: op.MembersChanged, Precedence: uint8(fusion.Immediate),
				Lifetime: c.urgentLife()}
			others := tree.SetOf(without(c.sharers(group), group.Site())...).And(treeOf(c).Members)
			c.send(ledger.Letter{Op: o, About: about}, x, others.List())
		}
	}
}

// takeEarlyMembers keeps the additions that the home site hasn't spoken of. Its next full list replaces them.
// If the home refuses the site that added them, they stay until that list, or until somebody removes them.
func (c *change) takeEarlyMembers(x membersOp) error {
	for _, a := range x.Adds {
		if err := cmp.Or(checkAddress(a.Unit), checkPriority(a.Priority)); err != nil {
			return err
		}
		k := memberSetKey(x.Group, a.Unit)
		set, _ := kv.Get[memberSet](c, k)
		if len(set.Adds) == 0 && !slices.ContainsFunc(set.Gone, func(g memberRemoval) bool { return g.Tag == a.Tag }) {
			set.Adds = []memberAdd{{Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority, Early: true}}
			c.saveMemberSet(k, set)
			c.settleMember(x.Group, a.Unit)
		}
	}
	return nil
}
