package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site that begins to share a group needs the names of the group's members. Each site introduces its own: it sends
// their units to the newcomer. For a large group that takes several commands.

// Introduction is the rest of a group's members, which didn't fit the write limit of one command.
type Introduction struct {
	Sites []fusion.Site `cbor:"1,keyasint"`
	Next  fusion.Number `cbor:"2,keyasint,omitempty"` // the first member that is still to be sent
	// Anew are newly enrolled sites. A unit's mark "told to that site" is deleted first, since nothing could be sent
	// before the enrolment.
	Anew []fusion.Site `cbor:"3,keyasint,omitempty"`
}

// introducedAtOnce limits the members of a large group per command, since a call for help may have to wait for it.
const introducedAtOnce = 100

// introducedInOneOp keeps one step small even for a site that can't read a batch, and gets an op for each unit.
const introducedInOneOp = 20

// introduceMembers sends our units among a group's members to other sites, and queues those that don't fit.
func (c *Change) introduceMembers(group fusion.Number, sites []fusion.Site) {
	if unfinished := c.introduceFrom(group, Introduction{Sites: sites}) != 0; unfinished {
		c.IntroduceLater(group, Introduction{Sites: sites}) // it starts again, but no unit is told twice
	}
}

// introduceFrom sends the members from x.Next on, and returns the first one that didn't fit this command, or 0.
func (c *Change) introduceFrom(group fusion.Number, x Introduction) fusion.Number {
	self, left := c.Self().Number, state.MaxMembers
	if c.isLarge(group) {
		left = introducedAtOnce
	}
	var units []fusion.Number
	kv.Scan(c, table.Member.Of(group), state.MemberKey(group, x.Next), kv.Ascending, func(k kv.Key, _ []byte) bool {
		if k.LastNumber().Site() == self {
			units = append(units, k.LastNumber())
		}
		return len(units) <= left
	})
	atOnce := 1
	if state.HasManySites(c, group) { // only such a group's members travel in batches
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

// IntroduceLater queues a group's members for some sites. An introduction that is under way starts again.
func (c *Change) IntroduceLater(group fusion.Number, x Introduction) {
	k := state.IntroductionsKey().Number(group)
	old, _ := kv.Get[Introduction](c, k)
	c.Save(k, Introduction{Sites: c.EnrolledPeers(append(old.Sites, x.Sites...)),
		Anew: c.EnrolledPeers(append(old.Anew, x.Anew...))})
}

// continueIntroduction goes on with the first group in the queue.
func (c *Change) continueIntroduction() {
	for _, k := range kv.Keys(c, state.IntroductionsKey(), 1) {
		x, _ := kv.Get[Introduction](c, k)
		group := k.LastNumber()
		wide := state.WideSharersOf(c, group) // a group with very many sharers stores them as one set
		x.Sites = slices.DeleteFunc(c.EnrolledPeers(x.Sites), func(s fusion.Site) bool {
			return !wide.Has(s) && !c.SharedWith(group, s)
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
func (c *Change) introduce(group fusion.Number, before []fusion.Site) {
	// A site that isn't enrolled gets the members when it is.
	newSharers := c.EnrolledPeers(state.Without(state.Without(c.Sharers(group), before...), group.Site()))
	if len(newSharers) > 0 {
		c.introduceMembers(group, newSharers)
	}
}

// introduceToPeer queues the members of all groups that a newly enrolled site shares with us already.
func (c *Change) introduceToPeer(s fusion.Site) {
	if c.IsTerminal() { // it has no members of its own to introduce
		return
	}
	for _, x := range state.Sharings(c) {
		if slices.Contains(x.Sites, s) {
			c.IntroduceLater(x.Group, Introduction{Sites: []fusion.Site{s}, Anew: []fusion.Site{s}})
		}
	}
}
