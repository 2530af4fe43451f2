package state

import (
	"cmp"
	"iter"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has conferences, their attendees and minutes, and the commands that change them. Several sites may act in
// one conference, even while they are cut off from one another. So each on/off setting is a Mark with a time, and the
// later one wins.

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

// Set sets the switch, and reports whether this setting counted.
func (m *Mark) Set(on bool, at Millis) bool {
	if at < m.At || (at == m.At && m.On) {
		return false
	}
	*m = Mark{on, at}
	return true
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
	MaxAttendees = 500  // people in one conference
	MaxMinutes   = 2000 // lines of one conference
	maxSources   = 16
)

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

// Show adds a camera to those that everybody is shown, or removes it.
func (x *Conference) Show(source fusion.ID, on bool) error {
	x.Sources = slices.DeleteFunc(slices.Clone(x.Sources), func(s fusion.ID) bool { return s == source })
	switch {
	case source.IsZero():
		return refuse.Bad("bad_source", "which camera is to be shown")
	case on && len(x.Sources) >= maxSources:
		return fusion.E(fusion.Full, "too_many_sources", "at most %d cameras are shown in a conference", maxSources)
	case on:
		x.Sources = append(x.Sources, source)
	}
	return nil
}

// SitesAway returns the refusal to end another site's conference while some of its sites can't be reached.
func SitesAway(x Conference) error {
	return refuse.Conflict("sites_away", "%d of its sites are not heard, and the conference is that of site %d: leave it instead", len(x.Away), x.Group.Site())
}

// Attendance is one node's report of who came to a conference or left it there. A node collects people who
// come at the same time.
type Attendance struct {
	Conference fusion.ID  `json:"conference"`
	Node       string     `json:"node"`
	People     []Presence `json:"people"`
}

// Presence says that a person has come, left, or talked.
type Presence struct {
	Unit   fusion.Number `json:"unit,omitempty"`
	Name   string        `json:"name"`
	Via    string        `json:"via,omitempty"`
	Gone   bool          `json:"gone,omitempty"`
	Talked int           `json:"talked,omitempty"` // seconds since the last report
}

// MaxPresences limits the people in one report.
const MaxPresences = 100

// AllConferences visits the conferences, the newest first.
func (v *View) AllConferences() iter.Seq2[Conference, error] {
	return walk(v, table.ConferenceTime.Key(), nil, kv.Descending, func(s kv.Source, k kv.Key, _ []byte) (Conference, bool) {
		return kv.Get[Conference](s, table.Conference.OfID(k.LastID()))
	})
}

// Conferences lists the latest conferences, the newest first, and doesn't say whether there are more. It remains for
// other programs; ours use AllConferences.
func (v *View) Conferences(limit int) ([]Conference, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Conference) {
		kv.Scan(r, table.ConferenceTime.Key(), nil, kv.Descending, func(k kv.Key, _ []byte) bool {
			if x, there := kv.Get[Conference](r, table.Conference.OfID(k.LastID())); there {
				out = append(out, x)
			}
			return len(out) < clampLimit(limit)
		})
		return out
	})
}

// Conference returns a conference.
func (v *View) Conference(id fusion.ID) (Conference, error) {
	return one[Conference](v, table.Conference.OfID(id), "conference_unknown", "conference")
}

// ConferenceOf returns the current or last conference of a group.
func (v *View) ConferenceOf(group fusion.Number) (Conference, error) {
	id, there, err := kv.Find[fusion.ID](v.r, table.ConferenceOf.Of(group))
	if err != nil || !there {
		return Conference{}, cmp.Or(err, refuse.Missing("conference_unknown", "no conference in group %s", group))
	}
	return v.Conference(id)
}

// RemovedFrom reports whether a person was removed from a group's conference and not called again.
func (v *View) RemovedFrom(group fusion.Number, who string) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		id, _ := kv.Get[fusion.ID](r, table.ConferenceOf.Of(group))
		a, _ := kv.Get[Attendee](r, AttendeeKey(id, who))
		return a.Removed.On
	})
}

// Attendees lists the people who were called to a conference, or came.
func (v *View) Attendees(conference fusion.ID) ([]Attendee, error) {
	return all[Attendee](v, table.Attendee.OfID(conference))
}

// Minutes lists the minutes of a conference, in order.
func (v *View) Minutes(conference fusion.ID) ([]Minute, error) {
	return all[Minute](v, table.Minute.OfID(conference))
}

func AttendeeKey(conference fusion.ID, who string) kv.Key {
	return table.Attendee.OfID(conference).Text(who)
}
