package conferences

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file keeps track of who attends a conference. Each node reports the people whom it serves. A stay is the
// time from a person's joining to their leaving.

func attendConference(c *apply.Change, x state.Attendance) error {
	c.Target = x.Conference.String()
	conf, err := conference(c, x.Conference)
	// Talking times are reported at intervals, so the last ones come after the end.
	if err != nil && fusion.ReasonOf(err) != "conference_over" {
		return err
	}
	if err := state.CheckLabel("name of a node", x.Node); err != nil {
		return err
	}
	if len(x.People) == 0 || len(x.People) > state.MaxPresences {
		return refuse.Bad("bad_attendance", "1 to %d people at once", state.MaxPresences)
	}
	at := c.CommandTime()
	update := attendOp{Conference: conf.ID}
	for _, p := range x.People {
		if err := attend(c, conf, sighting{node: x.Node, at: at}, p); err != nil {
			return err
		}
		update.People = append(update.People, presenceOp(p))
	}
	if conf.End == 0 {
		updateChair(c, conf, false)
	}
	tellConference(c, conf, op.ConferenceAttended, update)
	return nil
}

// sighting says where and when a person was seen.
type sighting struct {
	node string
	site fusion.Site // another site; 0: this one
	at   state.Millis
}

// attend updates a person's talking time, and begins or ends their stay.
func attend(c *apply.Change, x state.Conference, where sighting, p state.Presence) error {
	if err := state.CheckLabel("name of somebody in a conference", p.Name+p.Via); err != nil {
		return err
	}
	a, _, err := attendee(c, x, state.Person(p.Unit, p.Name))
	if err != nil {
		return err
	}
	a.Talked += min(max(p.Talked, 0), 24*3600) // at most a day, in seconds
	wrongClock := c.FromWrongClock(a.Seen)
	switch {
	case where.at < a.Seen && !wrongClock: // a later report is known
	case p.Gone && (a.Node != where.node || a.Site != where.site): // the person attends elsewhere by now
	case p.Gone && a.There():
		a.Stays[len(a.Stays)-1].Left, a.Seen = where.at, where.at
		setMark(c, &a.Hand, false, where.at)
	case p.Gone: // the person had left already
	default:
		a.Unit, a.Name, a.Via = p.Unit, p.Name, p.Via
		a.Node, a.Site, a.Seen = where.node, where.site, where.at
		if !a.There() && !a.Removed.On && x.End == 0 {
			a.Stays = append(slices.Clone(a.Stays), state.Stay{Came: where.at})
			a.Stays = a.Stays[max(0, len(a.Stays)-maxStays):]
		}
	}
	saveAttendee(c, a)
	return nil
}

// dropSiteFromConferences removes a site's people from all conferences, when the site is revoked ("cut out").
func dropSiteFromConferences(c *apply.Change, from fusion.Site) {
	for _, k := range kv.Keys(c, table.ConferenceTime.Key(), kv.NoLimit) {
		if x, _ := kv.Get[state.Conference](c, table.Conference.OfID(k.LastID())); x.End == 0 {
			dropSiteFromConference(c, x.Group, from)
		}
	}
}

// dropSiteFromConference removes a site's people from a group's conference when the site no longer takes
// part: we would learn nothing more of them, and none of them can chair.
func dropSiteFromConference(c *apply.Change, group fusion.Number, from fusion.Site) {
	x, held := conferenceIn(c, group)
	if !held {
		return
	}
	for _, a := range kv.List[state.Attendee](c, table.Attendee.OfID(x.ID)) {
		if a.Site == from && a.There() {
			a.Stays[len(a.Stays)-1].Left, a.Hand.On = c.At(), false
			saveAttendee(c, a)
		}
	}
	changed := setAway(&x, from, false) // the site no longer counts as cut off
	updateChair(c, x, changed)
}
