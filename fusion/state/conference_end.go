package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// The chair of a cut-off site must not end the conference of all others, which would be cut off in
// mid-sentence when the link returns hours later. See Conferences in DESIGN.md.

// mayEnd refuses to end another site's conference while one of its sites can't be reached.
func (c *change) mayEnd(x Conference) error {
	if x.Group.Site() == c.self().Number || len(x.Away) == 0 {
		return nil
	}
	return SitesAway(x)
}

// SitesAway returns the error with which mayEnd refuses.
func SitesAway(x Conference) error {
	return conflict("sites_away", "%d of its sites are not heard, and the conference is that of site %d: leave it instead", len(x.Away), x.Group.Site())
}

// ignoreEndsBefore makes the group's home site ignore other sites' attempts to end the conference, if they
// were made before a moment. Conference.GoesOn holds that moment.
func (c *change) ignoreEndsBefore(x *Conference, at Millis) {
	if x.Group.Site() == c.self().Number {
		x.GoesOn = max(x.GoesOn, at)
	}
}

// endCounts reports whether another site's end of a conference counts. If the home site ignores it, it tells
// the other sites that the conference continues.
func (c *change) endCounts(x Conference, o *op.Op) bool {
	isHome := x.Group.Site() == c.self().Number
	outdated := c.opTime(o) <= x.GoesOn
	// The home site's end always counts. Another site's must not be outdated, and at the home site it counts
	// only while all sites can be reached.
	if o.Origin == x.Group.Site() || !outdated && (!isHome || len(x.Away) == 0) {
		return true
	}
	if isHome {
		x.GoesOn = max(x.GoesOn, c.commandTime())
		c.saveConference(x)
		c.send(ledger.Letter{Op: op.Op{ID: c.opID("go on"), Type: op.ConferenceActed, Precedence: uint8(fusion.Immediate), By: "system"}},
			actOp{Conference: x.ID, Act: actGoOn}, c.sharers(x.Group))
	}
	return false
}

// reopen applies the home site's op which says that a conference is still held: a site that had ended it
// alone opens it again.
func (c *change) reopen(x Conference, o *op.Op) error {
	if o.Origin != x.Group.Site() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d is not the home of %s", o.Origin, x.Group)
	}
	at := c.opTime(o)
	x.GoesOn = max(x.GoesOn, at)
	if x.End == 0 || x.End > at { // it is still held here, or it was ended after this op was made
		c.saveConference(x)
		return nil
	}
	endedAt := x.End
	x.End = 0
	c.saveConference(x)
	people := kv.List[Attendee](c, tAttendee.OfID(x.ID))
	for _, a := range people { // all of them: consoles forgot them when the conference ended
		// Resume the stays that only our own end has closed.
		last := len(a.Stays) - 1
		atOtherSite := a.Site != 0
		closedByOurEnd := last >= 0 && a.Stays[last].Left >= endedAt && a.Seen < a.Stays[last].Left
		if atOtherSite && closedByOurEnd && !a.Removed.On {
			a.Stays[last].Left = 0 // the people at other sites never left
		}
		c.saveAttendee(a)
	}
	c.updateChair(x, false)
	return nil
}
