package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Several sites may act in one conference, even while they are cut off from one another. So each setting (a
// Mark) has a time, and setMark keeps the later one.

// Act is an action in a conference. Whether the user may do it is checked where the request comes in.
type Act string

// The acts. Each comment names the fields of ConferenceActing that the act uses.
const (
	ActCall   Act = "call"   // Units and Names are called, or let in again
	ActLock   Act = "lock"   // On: nobody new may enter 锁定
	ActQuiet  Act = "quiet"  // On: everybody but the chair is muted 全员静音
	ActMute   Act = "mute"   // Who, On 静音
	ActRemove Act = "remove" // Who, On 请出
	ActHand   Act = "hand"   // Who, On 举手
	ActLead   Act = "lead"   // Units: one, the first choice as chair from now on 移交主席
	ActShow   Act = "show"   // Source, On: a camera is shown to everybody
	ActDecide Act = "decide" // Text: a decision 决定
	ActNote   Act = "note"   // Text
	ActEnd    Act = "end"
	ActAway   Act = "away" // Site, On: another site of the conference can't be reached

	actGoOn Act = "go_on" // between sites: the home site continues a conference that a cut-off site has ended
)

// ConferenceActing is one action. Act says which fields it uses.
type ConferenceActing struct {
	Conference fusion.ID       `json:"conference"`
	Act        Act             `json:"act"`
	On         bool            `json:"on,omitempty"`
	Who        string          `json:"who,omitempty"` // Person
	Units      []fusion.Number `json:"units,omitempty"`
	// Names are people without a unit, as Person names them; outside telephones by their digits.
	Names  []string    `json:"names,omitempty"`
	Source fusion.ID   `json:"source,omitzero"`
	Text   string      `json:"text,omitempty"`
	Site   fusion.Site `json:"site,omitempty"`
}

// actOrigin says where and when an action was done.
type actOrigin struct {
	at     Millis // decides between contradictory actions
	remote bool   // at another site
	ring   bool   // somebody waits for the called people, so their telephones should ring
}

func (c *change) actInConference(a ConferenceActing) error {
	c.target = a.Conference.String() + " " + string(a.Act)
	x, err := c.conference(a.Conference)
	if err != nil {
		return err
	}
	if a.Act == ActEnd {
		if err := c.mayEnd(x); err != nil {
			return err
		}
	}
	at := c.commandTime()
	if err := c.act(x, a, actOrigin{at: at}); err != nil {
		return err
	}
	if a.Act == ActAway {
		return nil // other sites aren't told: it says only what this site can reach
	}
	c.tellConference(x, op.ConferenceActed, actOp{Conference: a.Conference, Act: a.Act, On: a.On, Who: a.Who, Units: a.Units, Names: a.Names,
		Source: a.Source, Text: a.Text})
	return nil
}

// act applies an action of this site or another one, and notes it in the minutes.
func (c *change) act(x Conference, a ConferenceActing, by actOrigin) error {
	at := by.at
	m := Minute{Kind: string(a.Act), On: a.On, Who: a.Who, Text: a.Text, At: at}
	changed := true
	var err error
	switch a.Act {
	case ActCall:
		return c.callToConference(x, a, m, by)
	case ActMute, ActRemove, ActHand:
		changed, err = c.actOnPerson(x, a, at)
	case ActLock:
		changed = c.setMark(&x.Locked, a.On, at)
	case ActQuiet:
		changed = c.setMark(&x.Quiet, a.On, at)
	case ActLead:
		return c.preferAsChair(x, a.Units, at)
	case ActShow:
		m.Who = a.Source.String()
		err = x.show(a.Source, a.On)
	case ActAway:
		m.Who = siteName(a.Site)
		changed = x.setAway(a.Site, a.On)
		if changed {
			// A cut-off site may have ended its part; the home site must not take that for everybody's end.
			c.ignoreEndsBefore(&x, at)
		}
	case ActDecide, ActNote:
		m.ID = c.cmd.ID
		changed = false // these acts change only the minutes
		if err = checkText(a.Text); err == nil && a.Text == "" {
			err = bad("bad_text", "a line of the minutes has a text")
		}
		if err == nil {
			c.addMinute(x, m)
		}
	case ActEnd:
		end := c.at()
		if by.remote {
			end = min(end, at)
		}
		c.endConference(x, end)
		return nil
	default:
		return bad("bad_act", "nobody does %q in a conference", a.Act)
	}
	if err != nil || !changed {
		return err
	}
	if a.Act != ActHand {
		c.addMinute(x, m)
	}
	c.updateChair(x, true)
	return nil
}

// callToConference lets people in, and records each in the minutes.
func (c *change) callToConference(x Conference, a ConferenceActing, m Minute, by actOrigin) error {
	if len(a.Units)+len(a.Names) > MaxAttendees {
		return bad("bad_conference", "at most %d people are called at once", MaxAttendees)
	}
	people := slices.Clone(a.Names)
	for _, n := range a.Units {
		people = append(people, n.String())
	}
	for _, who := range people {
		m.Who = who
		c.addMinute(x, m)
	}
	by.ring = true
	if err := c.callNames(x, a.Names, by); err != nil {
		return err
	}
	return c.callPeople(x, a.Units, by)
}

// actOnPerson sets whether a person is muted, is removed, or has a hand raised.
func (c *change) actOnPerson(x Conference, a ConferenceActing, at Millis) (changed bool, err error) {
	p, known, err := c.attendee(x, a.Who)
	if err != nil || !known {
		return false, cmp.Or(err, missing("person_unknown", "nobody of that name is in the conference"))
	}
	mark := map[Act]*Mark{ActMute: &p.Muted, ActRemove: &p.Removed, ActHand: &p.Hand}[a.Act]
	if !c.setMark(mark, a.On, at) {
		return false, nil
	}
	unmuted := a.Act == ActMute && !a.On
	if unmuted || a.Act == ActRemove { // the person's request to speak is over
		c.setMark(&p.Hand, false, at)
	}
	if a.Act == ActRemove && a.On && p.There() {
		p.Stays[len(p.Stays)-1].Left = c.at()
	}
	c.saveAttendee(p)
	return true, nil
}

// preferAsChair puts a unit first in x.Line, the list of those who may chair.
func (c *change) preferAsChair(x Conference, units []fusion.Number, at Millis) error {
	if len(units) != 1 || units[0] == 0 {
		return bad("bad_chair", "a conference is led by one unit")
	}
	setByWrongClock := c.fromWrongClock(x.LineAt)
	if at < x.LineAt && !setByWrongClock {
		return nil // a later choice has arrived first
	}
	others := slices.DeleteFunc(slices.Clone(x.Line), func(n fusion.Number) bool { return n == units[0] })
	x.Line = append([]fusion.Number{units[0]}, others...)
	x.Line, x.LineAt = x.Line[:min(len(x.Line), maxChairCandidates)], at
	c.updateChair(x, true)
	return nil
}

// setAway records whether another site can be reached, and reports whether that has changed.
func (x *Conference) setAway(s fusion.Site, on bool) bool {
	if slices.Contains(x.Away, s) == on {
		return false
	}
	x.Away = slices.DeleteFunc(slices.Clone(x.Away), func(o fusion.Site) bool { return o == s })
	if on {
		x.Away = append(x.Away, s)
	}
	return true
}

func (x *Conference) show(source fusion.ID, on bool) error {
	x.Sources = slices.DeleteFunc(slices.Clone(x.Sources), func(s fusion.ID) bool { return s == source })
	switch {
	case source.IsZero():
		return bad("bad_source", "which camera is to be shown")
	case on && len(x.Sources) >= maxSources:
		return fusion.E(fusion.Full, "too_many_sources", "at most %d cameras are shown in a conference", maxSources)
	case on:
		x.Sources = append(x.Sources, source)
	}
	return nil
}

// updateChair finds the current chair, and saves the conference if the chair is new. It also saves it if
// changed says that the caller has changed x.
func (c *change) updateChair(x Conference, changed bool) {
	was := x.Chair
	people := kv.List[Attendee](c, tAttendee.OfID(x.ID))
	x.Chair = chairOf(x, people)
	if x.Chair == was && !changed {
		return
	}
	c.saveConference(x)
	if x.Chair == was || x.Chair == 0 {
		return
	}
	c.addMinute(x, Minute{Kind: "chair", Who: x.Chair.String(), By: "system"})
}

// chairOf returns the first person in x.Line who attends at a console, or else the one who has been at a
// console longest. A telephone has no keys for a chair's tasks. Sites needn't agree on a chair: those that
// know the same people choose the same one, also after a cut.
func chairOf(x Conference, people []Attendee) fusion.Number {
	people = slices.DeleteFunc(people, func(a Attendee) bool {
		atConsole := a.There() && a.Via == "console" && a.Unit != 0
		cutOff := a.Site != 0 && slices.Contains(x.Away, a.Site)
		return !atConsole || a.Removed.On || cutOff
	})
	if len(people) == 0 {
		return 0
	}
	rank := func(a Attendee) int {
		if i := slices.Index(x.Line, a.Unit); i >= 0 {
			return i
		}
		return maxChairCandidates
	}
	return slices.MinFunc(people, func(a, b Attendee) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)),
			cmp.Compare(a.Stays[len(a.Stays)-1].Came, b.Stays[len(b.Stays)-1].Came), cmp.Compare(a.Unit, b.Unit))
	}).Unit
}

// endConference ends a conference: everybody leaves. Its group is kept for a while, so that its members can
// read it.
func (c *change) endConference(x Conference, at Millis) {
	for _, a := range kv.List[Attendee](c, tAttendee.OfID(x.ID)) {
		if !a.There() && !a.Hand.On {
			continue
		}
		if a.There() {
			a.Stays[len(a.Stays)-1].Left = c.at()
		}
		a.Hand.On = false
		c.saveAttendee(a)
	}
	x.End, x.Chair = at, 0
	c.saveConference(x)
	c.addMinute(x, Minute{Kind: string(ActEnd)})
	g, there := kv.Get[Group](c, tGroup.Of(x.Group))
	if !there {
		return
	}
	if kv.Has(c, tCopy.Of(x.Group)) { // another site's group: only its home site changes it
		return
	}
	g.Ends, g.Revision = c.at()+keepGroupAfterEnd, c.nextSeq()
	c.Save(tGroup.Of(g.Number), g)
	c.emit("group", g.Number.String(), g)
}

// conferenceIn returns the conference that is held in a group now.
func (c *change) conferenceIn(group fusion.Number) (x Conference, held bool) {
	id, there := kv.Get[fusion.ID](c, tConferenceOf.Of(group))
	if !there {
		return x, false
	}
	x, there = kv.Get[Conference](c, tConference.OfID(id))
	return x, there && x.End == 0
}

// endConferenceOf ends the conference of a deleted group. It also frees the group's number, which another
// group may get.
func (c *change) endConferenceOf(group fusion.Number) {
	if x, held := c.conferenceIn(group); held {
		c.endConference(x, c.at())
	}
	if kv.Has(c, tConferenceOf.Of(group)) {
		c.Delete(tConferenceOf.Of(group))
	}
}

// dropSiteFromConferences calls dropSiteFromConference for all groups, when a site was cut out.
func (c *change) dropSiteFromConferences(from fusion.Site) {
	for _, k := range kv.Keys(c, tConferenceTime.Key(), noLimit) {
		if x, _ := kv.Get[Conference](c, tConference.OfID(k.LastID())); x.End == 0 {
			c.dropSiteFromConference(x.Group, from)
		}
	}
}

// dropSiteFromConference removes a site's people from a group's conference when the site no longer takes
// part: we would learn nothing more of them, and none of them can chair.
func (c *change) dropSiteFromConference(group fusion.Number, from fusion.Site) {
	x, held := c.conferenceIn(group)
	if !held {
		return
	}
	for _, a := range kv.List[Attendee](c, tAttendee.OfID(x.ID)) {
		if a.Site == from && a.There() {
			a.Stays[len(a.Stays)-1].Left, a.Hand.On = c.at(), false
			c.saveAttendee(a)
		}
	}
	c.updateChair(x, x.setAway(from, false)) // the site no longer counts as cut off
}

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
