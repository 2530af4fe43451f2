package conferences

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file applies what people do in a conference, such as calling, muting and ending, and chooses the chair.
// Actions come from this site and from others, in any order; of two that contradict, the later one wins.

const actGoOn state.Act = "go_on" // between sites: the home site continues a conference that a cut-off site has ended

// actOrigin says where and when an action was done.
type actOrigin struct {
	at     state.Millis // decides between contradictory actions
	remote bool         // at another site
	ring   bool         // somebody waits for the called people, so their telephones should ring
}

// actInConference applies an action that was done at this site, and sends it to the other sites.
func actInConference(c *apply.Change, a state.ConferenceActing) error {
	c.Target = a.Conference.String() + " " + string(a.Act)
	x, err := conference(c, a.Conference)
	if err != nil {
		return err
	}
	if a.Act == state.ActEnd {
		if err := mayEnd(c, x); err != nil {
			return err
		}
	}
	at := c.CommandTime()
	if err := act(c, x, a, actOrigin{at: at}); err != nil {
		return err
	}
	if a.Act == state.ActAway {
		return nil // other sites aren't told, since each site judges for itself which sites it can reach
	}
	tellConference(c, x, op.ConferenceActed, actOp{Conference: a.Conference, Act: a.Act, On: a.On, Who: a.Who,
		Units: a.Units, Names: a.Names,
		Source: a.Source, Text: a.Text})
	return nil
}

// act applies an action of this site or another one, and notes it in the minutes.
func act(c *apply.Change, x state.Conference, a state.ConferenceActing, by actOrigin) error {
	at := by.at
	m := state.Minute{Kind: string(a.Act), On: a.On, Who: a.Who, Text: a.Text, At: at}
	changed := true
	var err error
	switch a.Act {
	case state.ActCall:
		return callToConference(c, x, a, m, by)
	case state.ActMute, state.ActRemove, state.ActHand:
		changed, err = actOnPerson(c, x, a, at)
	case state.ActLock:
		changed = setMark(c, &x.Locked, a.On, at)
	case state.ActQuiet:
		changed = setMark(c, &x.Quiet, a.On, at)
	case state.ActLead:
		return preferAsChair(c, x, a.Units, at)
	case state.ActShow:
		m.Who = a.Source.String()
		err = x.Show(a.Source, a.On)
	case state.ActAway:
		m.Who = state.SiteName(a.Site)
		changed = setAway(&x, a.Site, a.On)
		if changed {
			// A cut-off site may have ended its part; the home site must not take that for everybody's end.
			ignoreEndsBefore(c, &x, at)
		}
	case state.ActDecide, state.ActNote:
		m.ID = c.Cmd.ID
		changed = false // these acts change only the minutes
		if err = state.CheckText(a.Text); err == nil && a.Text == "" {
			err = refuse.Bad("bad_text", "a line of the minutes has a text")
		}
		if err == nil {
			addMinute(c, x, m)
		}
	case state.ActEnd:
		end := c.At()
		if by.remote {
			end = min(end, at)
		}
		endConference(c, x, end)
		return nil
	default:
		return refuse.Bad("bad_act", "nobody does %q in a conference", a.Act)
	}
	if err != nil || !changed {
		return err
	}
	if a.Act != state.ActHand {
		addMinute(c, x, m)
	}
	updateChair(c, x, true)
	return nil
}

// callToConference lets people in, and records each in the minutes.
func callToConference(c *apply.Change, x state.Conference, a state.ConferenceActing, m state.Minute, by actOrigin) error {
	if len(a.Units)+len(a.Names) > state.MaxAttendees {
		return refuse.Bad("bad_conference", "at most %d people are called at once", state.MaxAttendees)
	}
	people := slices.Clone(a.Names)
	for _, n := range a.Units {
		people = append(people, n.String())
	}
	for _, who := range people {
		m.Who = who
		addMinute(c, x, m)
	}
	by.ring = true
	if err := callNames(c, x, a.Names, by); err != nil {
		return err
	}
	return callPeople(c, x, a.Units, by)
}

// actOnPerson sets whether a person is muted, is removed, or has a hand raised.
func actOnPerson(c *apply.Change, x state.Conference, a state.ConferenceActing, at state.Millis) (changed bool, err error) {
	p, known, err := attendee(c, x, a.Who)
	if err != nil || !known {
		return false, cmp.Or(err, refuse.Missing("person_unknown", "nobody of that name is in the conference"))
	}
	mark := map[state.Act]*state.Mark{state.ActMute: &p.Muted, state.ActRemove: &p.Removed, state.ActHand: &p.Hand}[a.Act]
	if !setMark(c, mark, a.On, at) {
		return false, nil
	}
	unmuted := a.Act == state.ActMute && !a.On
	if unmuted || a.Act == state.ActRemove { // the person's request to speak is over
		setMark(c, &p.Hand, false, at)
	}
	if a.Act == state.ActRemove && a.On && p.There() {
		p.Stays[len(p.Stays)-1].Left = c.At()
	}
	saveAttendee(c, p)
	return true, nil
}

// preferAsChair puts a unit first in x.Line, the list of those who may chair.
func preferAsChair(c *apply.Change, x state.Conference, units []fusion.Number, at state.Millis) error {
	if len(units) != 1 || units[0] == 0 {
		return refuse.Bad("bad_chair", "a conference is led by one unit")
	}
	setByWrongClock := c.FromWrongClock(x.LineAt)
	if at < x.LineAt && !setByWrongClock {
		return nil // a later choice has arrived first
	}
	others := slices.DeleteFunc(slices.Clone(x.Line), func(n fusion.Number) bool { return n == units[0] })
	x.Line = append([]fusion.Number{units[0]}, others...)
	x.Line, x.LineAt = x.Line[:min(len(x.Line), maxChairCandidates)], at
	updateChair(c, x, true)
	return nil
}

// setAway records whether another site is away, which means unreachable, and reports whether that has changed.
func setAway(x *state.Conference, s fusion.Site, on bool) bool {
	if slices.Contains(x.Away, s) == on {
		return false
	}
	x.Away = slices.DeleteFunc(slices.Clone(x.Away), func(o fusion.Site) bool { return o == s })
	if on {
		x.Away = append(x.Away, s)
	}
	return true
}

// updateChair finds the current chair, and saves the conference if the chair is new. It also saves it if
// changed says that the caller has changed x.
func updateChair(c *apply.Change, x state.Conference, changed bool) {
	was := x.Chair
	people := kv.List[state.Attendee](c, table.Attendee.OfID(x.ID))
	x.Chair = chairOf(x, people)
	if x.Chair == was && !changed {
		return
	}
	saveConference(c, x)
	if x.Chair == was || x.Chair == 0 {
		return
	}
	addMinute(c, x, state.Minute{Kind: "chair", Who: x.Chair.String(), By: "system"})
}

// chairOf returns the first person in x.Line who attends at a console, or else the one who has been at a
// console longest. A telephone has no keys for a chair's tasks. Sites needn't negotiate: all sites that know the
// same people choose the same chair, also after a link has failed.
func chairOf(x state.Conference, people []state.Attendee) fusion.Number {
	people = slices.DeleteFunc(people, func(a state.Attendee) bool {
		atConsole := a.There() && a.Via == "console" && a.Unit != 0
		cutOff := a.Site != 0 && slices.Contains(x.Away, a.Site)
		return !atConsole || a.Removed.On || cutOff
	})
	if len(people) == 0 {
		return 0
	}
	rank := func(a state.Attendee) int {
		if i := slices.Index(x.Line, a.Unit); i >= 0 {
			return i
		}
		return maxChairCandidates
	}
	return slices.MinFunc(people, func(a, b state.Attendee) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)),
			cmp.Compare(a.Stays[len(a.Stays)-1].Came, b.Stays[len(b.Stays)-1].Came), cmp.Compare(a.Unit, b.Unit))
	}).Unit
}
