package conferences

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file opens, stores and deletes conferences, with their attendees and minutes. A conference is held in a
// temporary group. Its Line lists the people who may chair it, in order of preference.

// Limits of conferences.
const (
	maxChairCandidates = 16
	maxStays           = 20  // kept for each attendee
	maxConferences     = 300 // held at once
)

// keepGroupAfterEnd is how long a conference's group is kept after the end, so that its members can read and
// hear what was said.
const keepGroupAfterEnd state.Millis = 7 * 24 * 3600 * 1000

func openConference(c *apply.Change, o state.ConferenceOpening) error {
	c.Target = o.Group.String()
	if err := state.CheckName("conference's name", o.Name); err != nil {
		return err
	}
	if len(o.Line) > maxChairCandidates || len(o.Called) > state.MaxAttendees {
		return refuse.Bad("bad_conference", "at most %d people may lead a conference, and %d be called at once",
			maxChairCandidates, state.MaxAttendees)
	}
	g, there := kv.Get[state.Group](c, table.Group.Of(o.Group))
	if !there || g.Kind != state.TemporaryGroup {
		return refuse.Missing("group_unknown", "a conference is held in a temporary group, and %s is none", o.Group)
	}
	if kv.Has(c, table.ConferenceOf.Of(o.Group)) {
		return refuse.Conflict("conference_there", "group %s has its conference already", o.Group)
	}
	if err := c.CheckOwnNumber(o.Group); err != nil {
		return err
	}
	if err := admitConference(c); err != nil {
		return err
	}
	at := c.CommandTime()
	x := state.Conference{ID: c.Cmd.ID, Group: o.Group, Name: o.Name, By: c.Cmd.By, Opener: o.Opener, Start: c.At(),
		Line: o.Line, LineAt: at,
		Sources: []fusion.ID{}}
	if x.Line == nil {
		x.Line = []fusion.Number{}
	}
	beginConference(c, x)
	if err := callPeople(c, x, o.Called, actOrigin{at: at}); err != nil {
		return err
	}
	c.FileFromUser(x.By, state.ConferenceItem, x.ID) // adds it to the incident that the user works on
	tellConference(c, x, op.ConferenceOpened, conferenceOp{Group: x.Group, Name: x.Name, Opener: x.Opener, Line: x.Line,
		Called: o.Called})
	return nil
}

// beginConference stores a new conference, ours or another site's.
func beginConference(c *apply.Change, x state.Conference) {
	c.MadeObject = true
	c.Save(table.ConferenceOf.Of(x.Group), x.ID)
	c.Set(table.ConferenceTime.At(int64(x.Start), x.ID), kv.Present)
	saveConference(c, x)
}

func saveConference(c *apply.Change, x state.Conference) {
	c.Save(table.Conference.OfID(x.ID), x)
	c.Emit("conference", x.ID.String(), x)
}

// conference returns a conference that is still held.
func conference(c *apply.Change, id fusion.ID) (state.Conference, error) {
	x, there := kv.Get[state.Conference](c, table.Conference.OfID(id))
	switch {
	case !there:
		return x, refuse.Missing("conference_unknown", "no conference %s", id)
	case x.End != 0:
		return x, refuse.Conflict("conference_over", "the conference is over")
	}
	return x, nil
}

// callPeople records who is called to a conference. A removed person may then return, unless the removal came
// after the call. Units of other sites, and units that another site has called, need not be known here yet.
func callPeople(c *apply.Change, x state.Conference, units []fusion.Number, by actOrigin) error {
	self := c.Self().Number
	for _, n := range slices.Compact(slices.Sorted(slices.Values(units))) {
		u, there := kv.Get[state.Unit](c, table.Unit.Of(n))
		if !there && !by.remote && n.Site() == self {
			return refuse.Missing("unit_unknown", "no unit %s", n)
		}
		if err := state.CheckReachable(n); there && err != nil {
			return err
		}
		a, _, err := attendee(c, x, state.Person(n, ""))
		if err != nil {
			return err
		}
		a.Unit, a.Name, a.Called = n, cmp.Or(u.Label(), a.Name), c.At()
		if by.remote && by.ring && n.Site() == self {
			a.Rings = max(a.Rings, min(by.at, c.At()))
		}
		setMark(c, &a.Removed, false, by.at)
		saveAttendee(c, a)
	}
	return nil
}

// callNames is callPeople for people without a unit. Their names begin with "~".
func callNames(c *apply.Change, x state.Conference, names []string, by actOrigin) error {
	for _, who := range names {
		if !strings.HasPrefix(who, "~") {
			return refuse.Bad("bad_person", "%q is no name of somebody without a unit", who)
		}
		a, _, err := attendee(c, x, who)
		if err != nil {
			return err
		}
		a.Called = c.At()
		setMark(c, &a.Removed, false, by.at)
		saveAttendee(c, a)
	}
	return nil
}

// attendee returns a person's entry, or makes a new one.
func attendee(c *apply.Change, x state.Conference, who string) (a state.Attendee, known bool, err error) {
	k := state.AttendeeKey(x.ID, who)
	if a, known = kv.Get[state.Attendee](c, k); known {
		return a, known, nil
	}
	if err := state.CheckLabel("name of somebody in a conference", who); err != nil || who == "" {
		return a, false, cmp.Or(err, refuse.Bad("bad_person", "somebody has a number or a name"))
	}
	n, _ := kv.Get[int](c, table.Attendees.OfID(x.ID))
	if n >= state.MaxAttendees {
		return a, false, fusion.E(fusion.Full, "conference_full", "a conference has at most %d people", state.MaxAttendees)
	}
	a = state.Attendee{Conference: x.ID, Group: x.Group, Who: who, Name: strings.TrimPrefix(who, "~"), Stays: []state.Stay{}}
	c.Save(table.Attendees.OfID(x.ID), n+1)
	return a, false, nil
}

func saveAttendee(c *apply.Change, a state.Attendee) {
	c.Save(state.AttendeeKey(a.Conference, a.Who), a)
	c.Emit("attendee", a.Conference.String()+"/"+a.Who, a)
}

// setMark sets a switch such as "muted", unless a later setting is stored, and reports whether it has changed. A
// stored time from a clock that was ahead doesn't count as later.
func setMark(c *apply.Change, m *state.Mark, on bool, at state.Millis) bool {
	if c.FromWrongClock(m.At) {
		m.At = 0
	}
	return m.Set(on, at)
}

// addMinute adds a line to the minutes. If there are too many, the oldest are deleted.
func addMinute(c *apply.Change, x state.Conference, m state.Minute) {
	m.Conference, m.Group = x.ID, x.Group
	m.At = cmp.Or(m.At, c.At())
	m.By = cmp.Or(m.By, c.Cmd.By)
	if m.ID.IsZero() {
		m.ID = c.OpID("minute " + m.Kind + m.Who)
	}
	saveMinute(c, m)
}

func saveMinute(c *apply.Change, m state.Minute) {
	found := kv.Keys(c, table.Minute.OfID(m.Conference), kv.NoLimit)
	for len(found) >= state.MaxMinutes {
		c.Delete(found[0])
		found = found[1:]
	}
	c.Save(table.Minute.OfID(m.Conference).Time(int64(m.At)).ID(m.ID), m)
	c.Emit("minute", m.ID.String(), m)
}

// admitConference refuses a conference if too many are being held.
func admitConference(c *apply.Change) error {
	held := 0
	for _, id := range kv.List[fusion.ID](c, table.ConferenceOf.Key()) {
		if x, there := kv.Get[state.Conference](c, table.Conference.OfID(id)); there && x.End == 0 {
			held++
		}
	}
	if held >= maxConferences {
		return fusion.E(fusion.Full, "too_many_conferences", "%d conferences are held", maxConferences)
	}
	return nil
}

// conferencesBefore lists the conferences that ended before until, as keys of the time index.
func conferencesBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.ConferenceTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[state.Conference](r, table.Conference.OfID(k.LastID()))
		return x.End == 0 || x.End >= until
	})
}

// retainConferences deletes conferences, with the names and telephone numbers of their people, as long after
// their end as messages are kept.
func retainConferences(c *apply.Change, until state.Millis, limit *int) {
	for _, k := range conferencesBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		x, _ := kv.Get[state.Conference](c, table.Conference.OfID(k.LastID()))
		forgetConference(c, k, x)
		*limit--
	}
}

func forgetConference(c *apply.Change, k kv.Key, x state.Conference) {
	keys := []kv.Key{k, table.Conference.OfID(x.ID), table.Attendees.OfID(x.ID)}
	if id, _ := kv.Get[fusion.ID](c, table.ConferenceOf.Of(x.Group)); id == x.ID {
		keys = append(keys, table.ConferenceOf.Of(x.Group))
	}
	for _, prefix := range []kv.Key{table.Attendee.OfID(x.ID), table.Minute.OfID(x.ID)} {
		found := kv.Keys(c, prefix, kv.NoLimit)
		keys = append(keys, found...)
	}
	c.Delete(keys...)
	c.LeaveTombstone(x.ID)
	c.EmitDeleted("conference", x.ID.String())
}
