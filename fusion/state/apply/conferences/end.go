package conferences

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file ends conferences. The chair at a cut-off site must not end one for all other sites, whose people would
// be interrupted when the link returns hours later. So the home site ignores such an end, and has that site reopen
// the conference. See "Conferences" in fusion/state/DESIGN.md.

// endConference ends a conference: everybody leaves. Its group is kept for a while, so that its members can
// read it.
func endConference(c *apply.Change, x state.Conference, at state.Millis) {
	for _, a := range kv.List[state.Attendee](c, table.Attendee.OfID(x.ID)) {
		if !a.There() && !a.Hand.On {
			continue
		}
		if a.There() {
			a.Stays[len(a.Stays)-1].Left = c.At()
		}
		a.Hand.On = false
		saveAttendee(c, a)
	}
	x.End, x.Chair = at, 0
	saveConference(c, x)
	addMinute(c, x, state.Minute{Kind: string(state.ActEnd)})
	g, there := kv.Get[state.Group](c, table.Group.Of(x.Group))
	if !there {
		return
	}
	if kv.Has(c, table.Copy.Of(x.Group)) { // another site's group: only its home site changes it
		return
	}
	g.Ends, g.Revision = c.At()+keepGroupAfterEnd, c.NextSeq()
	c.Save(table.Group.Of(g.Number), g)
	c.Emit("group", g.Number.String(), g)
}

// endConferenceOf ends the conference of a deleted group. It also frees the group's number, which another
// group may get.
func endConferenceOf(c *apply.Change, group fusion.Number) {
	if x, held := conferenceIn(c, group); held {
		endConference(c, x, c.At())
	}
	if kv.Has(c, table.ConferenceOf.Of(group)) {
		c.Delete(table.ConferenceOf.Of(group))
	}
}

// conferenceIn returns the conference that is held in a group now.
func conferenceIn(c *apply.Change, group fusion.Number) (x state.Conference, held bool) {
	id, there := kv.Get[fusion.ID](c, table.ConferenceOf.Of(group))
	if !there {
		return x, false
	}
	x, there = kv.Get[state.Conference](c, table.Conference.OfID(id))
	return x, there && x.End == 0
}

// mayEnd refuses to end another site's conference while one of its sites can't be reached.
func mayEnd(c *apply.Change, x state.Conference) error {
	if x.Group.Site() == c.Self().Number || len(x.Away) == 0 {
		return nil
	}
	return state.SitesAway(x)
}

// ignoreEndsBefore makes the group's home site ignore other sites' attempts to end the conference, if they
// were made before a moment. Conference.GoesOn holds that moment.
func ignoreEndsBefore(c *apply.Change, x *state.Conference, at state.Millis) {
	if x.Group.Site() == c.Self().Number {
		x.GoesOn = max(x.GoesOn, at)
	}
}

// endCounts reports whether another site's end of a conference counts. If the home site ignores it, it tells
// the other sites that the conference continues.
func endCounts(c *apply.Change, x state.Conference, o *op.Op) bool {
	isHome := x.Group.Site() == c.Self().Number
	outdated := c.OpTime(o) <= x.GoesOn
	fromHome := o.Origin == x.Group.Site()
	homeMissesSites := isHome && len(x.Away) > 0 // the unreachable sites may still be in the conference
	if fromHome || (!outdated && !homeMissesSites) {
		return true
	}
	if isHome {
		x.GoesOn = max(x.GoesOn, c.CommandTime())
		saveConference(c, x)
		c.Send(ledger.Letter{Op: op.Op{ID: c.OpID("go on"), Type: op.ConferenceActed,
			Precedence: uint8(fusion.Immediate), By: "system"}},
			actOp{Conference: x.ID, Act: actGoOn}, c.Sharers(x.Group))
	}
	return false
}

// reopen applies the home site's op which says that a conference is still held: a site that had ended it
// alone opens it again.
func reopen(c *apply.Change, x state.Conference, o *op.Op) error {
	if o.Origin != x.Group.Site() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d is not the home of %s", o.Origin, x.Group)
	}
	at := c.OpTime(o)
	x.GoesOn = max(x.GoesOn, at)
	if x.End == 0 || x.End > at { // it is still held here, or it was ended after this op was made
		saveConference(c, x)
		return nil
	}
	endedAt := x.End
	x.End = 0
	saveConference(c, x)
	people := kv.List[state.Attendee](c, table.Attendee.OfID(x.ID))
	for _, a := range people { // all of them: consoles forgot them when the conference ended
		// Resume the stays that only our own end has closed.
		last := len(a.Stays) - 1
		atOtherSite := a.Site != 0
		closedByOurEnd := last >= 0 && a.Stays[last].Left >= endedAt && a.Seen < a.Stays[last].Left
		if atOtherSite && closedByOurEnd && !a.Removed.On {
			a.Stays[last].Left = 0 // the people at other sites never left
		}
		saveAttendee(c, a)
	}
	updateChair(c, x, false)
	return nil
}
