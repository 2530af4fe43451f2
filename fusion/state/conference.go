package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// conferenceSubject declares conferences.
func conferenceSubject() subject {
	return subject{
		commands: commands{
			command.ConferenceOpen: onCommand[ConferenceOpening]{
				run: (*change).openConference, audit: "conference.open",
			},
			command.ConferenceAct: onCommand[ConferenceActing]{
				run: (*change).actInConference, audit: "conference.act",
			},
			command.ConferenceAttend: onCommand[Attendance]{run: (*change).attendConference},
		},
		events: events{
			"conference": eventOf[Conference],
			"attendee":   eventOf[Attendee],
			"minute":     eventOf[Minute],
		},
		ops: ops{
			op.ConferenceOpened: onOp[conferenceOp]{
				thin:     op.Later,
				fromSite: (*change).takeConference, brings: refByID(conferenceRef),
			},
			op.ConferenceActed:    onOp[actOp]{thin: op.Later, fromSite: (*change).takeAct},
			op.ConferenceAttended: onOp[attendOp]{thin: op.Later, fromSite: (*change).takeAttendance},
		},
		retention: retainBy(messageAge, (*change).retainConferences, conferencesBefore),
	}
}

// Conference (会商) takes place in a temporary group of its own. While it is held, the group is full-duplex:
// everybody who speaks is heard.
type Conference struct {
	ID      fusion.ID       `json:"id"`                // ID of the command that opened it
	Group   fusion.Number   `json:"group"`             // its own group
	Name    string          `json:"name"`              // the conference's name
	By      string          `json:"by"`                // the user who opened it
	Opener  fusion.Number   `json:"opener,omitempty"`  // unit of that user
	Start   Millis          `json:"start"`             // when it was opened
	End     Millis          `json:"end,omitempty"`     // 0: it is still held
	GoesOn  Millis          `json:"goes_on,omitempty"` // other sites' ends from before this time are ignored
	Line    []fusion.Number `json:"line"`              // the people who may chair it, in order
	LineAt  Millis          `json:"line_at,omitempty"` // when Line was set
	Chair   fusion.Number   `json:"chair,omitempty"`   // the current chair (主席); 0: none of them is there
	Locked  Mark            `json:"locked"`            // nobody new may enter
	Quiet   Mark            `json:"quiet"`             // everybody but the chair is muted, unless unmuted later
	Sources []fusion.ID     `json:"sources"`           // cameras that are shown to everybody
	Away    []fusion.Site   `json:"away,omitempty"`    // sites of the conference that can't be reached now
}

// Mark is a switch that several sites may set, even while they are cut off from one another. The later
// setting counts; of two at the same time, the one that switches on.
type Mark struct {
	On bool   `json:"on"`           // it is switched on
	At Millis `json:"at,omitempty"` // when it was set
}

// set sets the switch, and reports whether this setting counted.
func (m *Mark) set(on bool, at Millis) bool {
	if at < m.At || (at == m.At && m.On) {
		return false
	}
	*m = Mark{on, at}
	return true
}

// setMark is Mark.set, but it overrides a stored setting from a clock that was ahead.
func (c *change) setMark(m *Mark, on bool, at Millis) bool {
	if c.fromWrongClock(m.At) {
		m.At = 0
	}
	return m.set(on, at)
}

// Attendee (参会人) is a person who was called to a conference, or came to it.
type Attendee struct {
	Conference fusion.ID     `json:"conference"`     // the conference's ID
	Group      fusion.Number `json:"group"`          // of the conference
	Who        string        `json:"who"`            // as the function Person returns it
	Unit       fusion.Number `json:"unit,omitempty"` // the person's unit, if any
	Name       string        `json:"name"`           // the person's name
	// Via says how the person attends, or did last: console, mobile, phone, outside.
	Via    string      `json:"via,omitempty"`
	Node   string      `json:"node,omitempty"`
	Site   fusion.Site `json:"site,omitempty"`   // the other site where the person is; 0: this one
	Called Millis      `json:"called,omitempty"` // when the person was called
	// Rings is when another site called this person, whose telephone only this site can ring.
	Rings Millis `json:"rings,omitempty"`
	// Seen is the time of the latest report that the person came or left.
	Seen Millis `json:"seen,omitempty"`
	// Stays are the person's latest visits. If the last has no end, the person is there.
	Stays   []Stay `json:"stays"`
	Talked  int    `json:"talked,omitempty"` // seconds
	Muted   Mark   `json:"muted"`            // the others don't hear the person
	Removed Mark   `json:"removed"`          // the person was put out
	Hand    Mark   `json:"hand"`             // raised (举手)
}

// Stay is one time that a person attended.
type Stay struct {
	Came Millis `json:"came"`           // when the person came
	Left Millis `json:"left,omitempty"` // when the person left
}

// Person identifies a person in a conference: by the unit's number or, without a unit, by the name that was
// announced.
func Person(unit fusion.Number, name string) string {
	if unit != 0 {
		return unit.String()
	}
	return "~" + name
}

// There reports whether the person is in the conference now.
func (a Attendee) There() bool { return len(a.Stays) > 0 && a.Stays[len(a.Stays)-1].Left == 0 }

// Silent reports whether a person is muted. The later setting counts, whether it was for this person or for
// everybody.
func (x Conference) Silent(a Attendee) bool {
	switch {
	case a.Unit != 0 && a.Unit == x.Chair:
		return false
	case x.Quiet.At > a.Muted.At:
		return x.Quiet.On
	}
	return a.Muted.On
}

// Enters reports whether a person may come in. A locked conference admits only people who are known to it or
// may chair it.
func (x Conference) Enters(a Attendee, known bool) bool {
	mayChair := slices.Contains(x.Line, a.Unit) && a.Unit != 0
	return x.End == 0 && !a.Removed.On && (known || !x.Locked.On || mayChair)
}

// Minute is one line of a conference's minutes (会议纪要).
type Minute struct {
	ID         fusion.ID     `json:"id"`
	Conference fusion.ID     `json:"conference"`     // the conference's ID
	Group      fusion.Number `json:"group"`          // the conference's group
	At         Millis        `json:"at"`             // when it happened
	By         string        `json:"by"`             // who did it
	Kind       string        `json:"kind"`           // an Act, or "chair" for a new chair
	On         bool          `json:"on,omitempty"`   // the act has switched something on
	Who        string        `json:"who,omitempty"`  // the person concerned
	Text       string        `json:"text,omitempty"` // of a decision or a note
}

// ConferenceOpening opens a conference in a temporary group that has none yet.
type ConferenceOpening struct {
	Group  fusion.Number   `json:"group"`
	Name   string          `json:"name"`
	Opener fusion.Number   `json:"opener,omitempty"`
	Line   []fusion.Number `json:"line"`
	Called []fusion.Number `json:"called"` // units; members of the group may come too
}

// Limits of conferences.
const (
	MaxAttendees       = 500  // people in one conference
	MaxMinutes         = 2000 // lines of one conference
	maxChairCandidates = 16
	maxSources         = 16
	maxStays           = 20
	maxConferences     = 300
)

// keepGroupAfterEnd is how long a conference's group is kept after the end, so that its members can read and
// hear what was said.
const keepGroupAfterEnd Millis = 7 * 24 * 3600 * 1000

func attendeeKey(conference fusion.ID, who string) kv.Key {
	return tAttendee.OfID(conference).Text(who)
}

func (c *change) openConference(o ConferenceOpening) error {
	c.target = o.Group.String()
	if err := checkName("conference's name", o.Name); err != nil {
		return err
	}
	if len(o.Line) > maxChairCandidates || len(o.Called) > MaxAttendees {
		return bad("bad_conference", "at most %d people may lead a conference, and %d be called at once", maxChairCandidates, MaxAttendees)
	}
	g, there := kv.Get[Group](c, tGroup.Of(o.Group))
	if !there || g.Kind != TemporaryGroup {
		return missing("group_unknown", "a conference is held in a temporary group, and %s is none", o.Group)
	}
	if kv.Has(c, tConferenceOf.Of(o.Group)) {
		return conflict("conference_there", "group %s has its conference already", o.Group)
	}
	if err := c.checkOwnNumber(o.Group); err != nil {
		return err
	}
	if err := c.admitConference(); err != nil {
		return err
	}
	at := c.commandTime()
	x := Conference{ID: c.cmd.ID, Group: o.Group, Name: o.Name, By: c.cmd.By, Opener: o.Opener, Start: c.at(), Line: o.Line, LineAt: at,
		Sources: []fusion.ID{}}
	if x.Line == nil {
		x.Line = []fusion.Number{}
	}
	c.beginConference(x)
	if err := c.callPeople(x, o.Called, actOrigin{at: at}); err != nil {
		return err
	}
	c.fileFromUser(x.By, ConferenceItem, x.ID) // adds it to the incident that the user works on
	c.tellConference(x, op.ConferenceOpened, conferenceOp{Group: x.Group, Name: x.Name, Opener: x.Opener, Line: x.Line, Called: o.Called})
	return nil
}

// beginConference stores a new conference, ours or another site's.
func (c *change) beginConference(x Conference) {
	c.madeObject = true
	c.Save(tConferenceOf.Of(x.Group), x.ID)
	c.Set(tConferenceTime.At(int64(x.Start), x.ID), kv.Present)
	c.saveConference(x)
}

func (c *change) saveConference(x Conference) {
	c.Save(tConference.OfID(x.ID), x)
	c.emit("conference", x.ID.String(), x)
}

// conference returns a conference that is still held.
func (c *change) conference(id fusion.ID) (Conference, error) {
	x, there := kv.Get[Conference](c, tConference.OfID(id))
	switch {
	case !there:
		return x, missing("conference_unknown", "no conference %s", id)
	case x.End != 0:
		return x, conflict("conference_over", "the conference is over")
	}
	return x, nil
}

// callPeople records who is called to a conference. A removed person may then return, unless the removal was
// later. Units of other sites, and units that another site has called, need not be known here yet.
func (c *change) callPeople(x Conference, units []fusion.Number, by actOrigin) error {
	self := c.self().Number
	for _, n := range slices.Compact(slices.Sorted(slices.Values(units))) {
		u, there := kv.Get[Unit](c, tUnit.Of(n))
		if !there && !by.remote && n.Site() == self {
			return missing("unit_unknown", "no unit %s", n)
		}
		if err := checkReachable(n); there && err != nil {
			return err
		}
		a, _, err := c.attendee(x, Person(n, ""))
		if err != nil {
			return err
		}
		a.Unit, a.Name, a.Called = n, cmp.Or(u.Label(), a.Name), c.at()
		if by.remote && by.ring && n.Site() == self {
			a.Rings = max(a.Rings, min(by.at, c.at()))
		}
		c.setMark(&a.Removed, false, by.at)
		c.saveAttendee(a)
	}
	return nil
}

// callNames is callPeople for people without a unit.
func (c *change) callNames(x Conference, names []string, by actOrigin) error {
	for _, who := range names {
		if !strings.HasPrefix(who, "~") {
			return bad("bad_person", "%q is no name of somebody without a unit", who)
		}
		a, _, err := c.attendee(x, who)
		if err != nil {
			return err
		}
		a.Called = c.at()
		c.setMark(&a.Removed, false, by.at)
		c.saveAttendee(a)
	}
	return nil
}

// attendee returns a person's entry, or makes a new one.
func (c *change) attendee(x Conference, who string) (a Attendee, known bool, err error) {
	k := attendeeKey(x.ID, who)
	if a, known = kv.Get[Attendee](c, k); known {
		return a, known, nil
	}
	if err := checkLabel("name of somebody in a conference", who); err != nil || who == "" {
		return a, false, cmp.Or(err, bad("bad_person", "somebody has a number or a name"))
	}
	n, _ := kv.Get[int](c, tAttendees.OfID(x.ID))
	if n >= MaxAttendees {
		return a, false, fusion.E(fusion.Full, "conference_full", "a conference has at most %d people", MaxAttendees)
	}
	a = Attendee{Conference: x.ID, Group: x.Group, Who: who, Name: strings.TrimPrefix(who, "~"), Stays: []Stay{}}
	c.Save(tAttendees.OfID(x.ID), n+1)
	return a, false, nil
}

func (c *change) saveAttendee(a Attendee) {
	c.Save(attendeeKey(a.Conference, a.Who), a)
	c.emit("attendee", a.Conference.String()+"/"+a.Who, a)
}

// addMinute adds a line to the minutes. If there are too many, the oldest are deleted.
func (c *change) addMinute(x Conference, m Minute) {
	m.Conference, m.Group = x.ID, x.Group
	m.At = cmp.Or(m.At, c.at())
	m.By = cmp.Or(m.By, c.cmd.By)
	if m.ID.IsZero() {
		m.ID = c.opID("minute " + m.Kind + m.Who)
	}
	c.saveMinute(m)
}

func (c *change) saveMinute(m Minute) {
	found := kv.Keys(c, tMinute.OfID(m.Conference), noLimit)
	for len(found) >= MaxMinutes {
		c.Delete(found[0])
		found = found[1:]
	}
	c.Save(tMinute.OfID(m.Conference).Time(int64(m.At)).ID(m.ID), m)
	c.emit("minute", m.ID.String(), m)
}

// admitConference refuses a conference if too many are being held.
func (c *change) admitConference() error {
	held := 0
	for _, id := range kv.List[fusion.ID](c, tConferenceOf.Key()) {
		if x, there := kv.Get[Conference](c, tConference.OfID(id)); there && x.End == 0 {
			held++
		}
	}
	if held >= maxConferences {
		return fusion.E(fusion.Full, "too_many_conferences", "%d conferences are held", maxConferences)
	}
	return nil
}

// conferencesBefore lists the conferences that ended before until, as keys of the time index.
func conferencesBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tConferenceTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[Conference](r, tConference.OfID(k.LastID()))
		return x.End == 0 || x.End >= until
	})
}

// retainConferences deletes conferences, with the names and telephone numbers of their people, as long after
// their end as messages are kept.
func (c *change) retainConferences(until Millis, limit *int) {
	for _, k := range conferencesBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		x, _ := kv.Get[Conference](c, tConference.OfID(k.LastID()))
		c.forgetConference(k, x)
		*limit--
	}
}

func (c *change) forgetConference(k kv.Key, x Conference) {
	keys := []kv.Key{k, tConference.OfID(x.ID), tAttendees.OfID(x.ID)}
	if id, _ := kv.Get[fusion.ID](c, tConferenceOf.Of(x.Group)); id == x.ID {
		keys = append(keys, tConferenceOf.Of(x.Group))
	}
	for _, prefix := range []kv.Key{tAttendee.OfID(x.ID), tMinute.OfID(x.ID)} {
		found := kv.Keys(c, prefix, noLimit)
		keys = append(keys, found...)
	}
	c.Delete(keys...)
	c.leaveTombstone(x.ID)
	c.emitDeleted("conference", x.ID.String())
}
