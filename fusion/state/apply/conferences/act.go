package conferences

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

const actGoOn state.Act = "go_on" // between sites: the home site continues a conference that a cut-off site has ended

// actOrigin says where and when an action was done.
type actOrigin struct {
	at     state.Millis // decides between contradictory actions
	remote bool         // at another site
	ring   bool         // somebody waits for the called people, so their telephones should ring
}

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
		return nil // other sites aren't told: it says only what this site can reach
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

// setAway records whether another site can be reached, and reports whether that has changed.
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
// console longest. A telephone has no keys for a chair's tasks. Sites needn't agree on a chair: those that
// know the same people choose the same one, also after a cut.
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

// conferenceIn returns the conference that is held in a group now.
func conferenceIn(c *apply.Change, group fusion.Number) (x state.Conference, held bool) {
	id, there := kv.Get[fusion.ID](c, table.ConferenceOf.Of(group))
	if !there {
		return x, false
	}
	x, there = kv.Get[state.Conference](c, table.Conference.OfID(id))
	return x, there && x.End == 0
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

// dropSiteFromConferences calls dropSiteFromConference for all groups, when a site was cut out.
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
	updateChair(c, x, setAway(&x, from, false)) // the site no longer counts as cut off
}

// The chair of a cut-off site must not end the conference of all others, which would be cut off in
// mid-sentence when the link returns hours later. See Conferences in DESIGN.md.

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
	// The home site's end always counts. Another site's must not be outdated, and at the home site it counts
	// only while all sites can be reached.
	if o.Origin == x.Group.Site() || !outdated && (!isHome || len(x.Away) == 0) {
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
