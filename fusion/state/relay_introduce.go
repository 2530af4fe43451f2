package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// introduction is the rest of a group's members, which one command had no room to send to other sites.
type introduction struct {
	Sites []fusion.Site `cbor:"1,keyasint"`
	Next  fusion.Number `cbor:"2,keyasint,omitempty"` // the first member that is still to be sent
	// Anew are newly enrolled sites. Units may be marked as sent to them, though nothing was sent before
	// enrolment.
	Anew []fusion.Site `cbor:"3,keyasint,omitempty"`
}

// introducedAtOnce keeps the commands for a large group short, since a call for help waits behind each.
const introducedAtOnce = 100

// introducedInOneOp is smaller than a batch, since sites that can't read one get an op for each unit.
const introducedInOneOp = 20

func introductionsKey() kv.Key { return tEdit.Named("i") }

// introduceMembers sends our units among a group's members to other sites. Later commands send those that this one
// has no room for.
func (c *change) introduceMembers(group fusion.Number, sites []fusion.Site) {
	next := c.introduceFrom(group, introduction{Sites: sites})
	if next != 0 {
		c.introduceLater(group, introduction{Sites: sites})
	}
}

// introduceFrom sends the members that are left, and returns the first one that it had no room for, or 0.
func (c *change) introduceFrom(group fusion.Number, x introduction) fusion.Number {
	self, left := c.self().Number, MaxMembers
	if c.isLarge(group) {
		left = introducedAtOnce
	}
	var units []fusion.Number
	kv.Scan(c, tMember.Of(group), memberKey(group, x.Next), ascending, func(k kv.Key, _ []byte) bool {
		if k.LastNumber().Site() == self {
			units = append(units, k.LastNumber())
		}
		return len(units) <= left
	})
	atOnce := 1
	if hasManySites(c, group) {
		atOnce = introducedInOneOp
	}
	for some := range slices.Chunk(units, atOnce) {
		if left -= len(some); left < 0 || !c.Roomy() {
			return some[0]
		}
		for _, unit := range some {
			for _, s := range x.Anew {
				c.Delete(toldKey(unit).Site(s))
			}
		}
		c.tellMemberUnits(group, some, x.Sites)
	}
	return 0
}

// introduceLater queues a group's members for some sites. An introduction that is under way starts again.
func (c *change) introduceLater(group fusion.Number, x introduction) {
	k := introductionsKey().Number(group)
	old, _ := kv.Get[introduction](c, k)
	c.Save(k, introduction{Sites: c.enrolledPeers(append(old.Sites, x.Sites...)), Anew: c.enrolledPeers(append(old.Anew, x.Anew...))})
}

// continueIntroduction goes on with the first group in the queue.
func (c *change) continueIntroduction() {
	for _, k := range kv.Keys(c, introductionsKey(), 1) {
		x, _ := kv.Get[introduction](c, k)
		group := k.LastNumber()
		wide := wideSharersOf(c, group)
		x.Sites = slices.DeleteFunc(c.enrolledPeers(x.Sites), func(s fusion.Site) bool {
			return !wide.Has(s) && !c.sharedWith(group, s)
		})
		x.Next = c.introduceFrom(group, x)
		if x.Next == 0 {
			c.Delete(k)
		} else {
			c.Save(k, x)
		}
	}
}

// introduce sends our units among the members of another site's group to the sites that have begun to share it.
func (c *change) introduce(group fusion.Number, before []fusion.Site) {
	// A site that isn't enrolled gets the members when it is.
	newSharers := c.enrolledPeers(without(without(c.sharers(group), before...), group.Site()))
	if len(newSharers) > 0 {
		c.introduceMembers(group, newSharers)
	}
}

// introduceToPeer queues the members of all groups that a newly enrolled site shares with us already.
func (c *change) introduceToPeer(s fusion.Site) {
	if c.isTerminal() {
		return
	}
	for _, x := range sharings(c) {
		if slices.Contains(x.Sites, s) {
			c.introduceLater(x.Group, introduction{Sites: []fusion.Site{s}, Anew: []fusion.Site{s}})
		}
	}
}

// Unblocked reports whether work is left that had no room in earlier commands. A RelayTaking without letters
// continues it.
func (v *View) Unblocked() (bool, error) {
	if left, err := v.View.Unblocked(); left || err != nil {
		return left, err
	}
	return kv.Ask(v.r, func(r kv.Source) bool {
		return kv.Any(r, introductionsKey()) || kv.Any(r, sweepsKey()) || siteAwaitingAnnotations(r) != 0 || treeWorkLeft(r)
	})
}
