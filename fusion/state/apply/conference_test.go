package apply_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const meetingGroup = fusion.Number(19001)

// newMeeting opens a conference that units 1 and 2 may chair, in this order.
func newMeeting(t *testing.T) (*site, fusion.ID) {
	s := sampleSite(t)
	s.do(command.GroupSet, state.Group{Number: meetingGroup, Name: "防汛会商", Kind: state.TemporaryGroup, Ends: state.Millis(s.now + 1e9)})
	return s, s.do(command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "防汛会商", Opener: 10001, Line: []fusion.Number{10001, 10002}, Called: []fusion.Number{10001, 10002, 10003}})
}

func (s *site) join(id fusion.ID, node string, units ...fusion.Number) {
	x := state.Attendance{Conference: id, Node: node}
	for _, u := range units {
		x.People = append(x.People, state.Presence{Unit: u, Name: u.String(), Via: "console"})
	}
	s.do(command.ConferenceAttend, x)
}

func (s *site) leave(id fusion.ID, node string, unit fusion.Number) {
	s.do(command.ConferenceAttend, state.Attendance{Conference: id, Node: node, People: []state.Presence{{Unit: unit, Gone: true, Talked: 7}}})
}

func (s *site) conference(id fusion.ID) state.Conference {
	return must[state.Conference](s.t)(s.view().Conference(id))
}

func (s *site) attendee(id fusion.ID, unit fusion.Number) state.Attendee {
	for _, a := range must[[]state.Attendee](s.t)(s.view().Attendees(id)) {
		if a.Unit == unit {
			return a
		}
	}
	s.t.Fatalf("%s is not in the conference", unit)
	return state.Attendee{}
}

func TestAConferenceIsLedByTheFirstInTheLineWhoIsThere(t *testing.T) {
	s, id := newMeeting(t)
	if x := s.conference(id); x.Chair != 0 || x.Start == 0 {
		t.Errorf("nobody is there yet: %+v", x)
	}
	for _, step := range []struct {
		do    func()
		chair fusion.Number
	}{
		{func() { s.join(id, "a", 10003) }, 10003}, // anybody may chair until a person from the line comes
		{func() { s.join(id, "a", 10002) }, 10002},
		{func() { s.join(id, "b", 10001) }, 10001},
		{func() { s.leave(id, "a", 10001) }, 10001}, // this node no longer has the unit
		{func() { s.leave(id, "b", 10001) }, 10002},
		{func() { s.join(id, "a", 10001) }, 10001},
		{func() {
			s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLead, Units: []fusion.Number{10003}})
		}, 10003},
		{func() {
			s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActRemove, Who: "10003", On: true})
		}, 10001},
	} {
		if step.do(); s.conference(id).Chair != step.chair {
			t.Errorf("%s leads, not %s", s.conference(id).Chair, step.chair)
		}
	}
	if a := s.attendee(id, 10001); len(a.Stays) != 2 || a.Talked != 14 || !a.There() {
		t.Errorf("%+v", a)
	}
}

func TestWhoWasRemovedComesBackOnlyWhenCalled(t *testing.T) {
	s, id := newMeeting(t)
	s.join(id, "a", 10001, 10003)
	act := func(a state.Act, who string, on bool) {
		s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: a, Who: who, On: on})
	}
	act(state.ActRemove, "10003", true)
	if a := s.attendee(id, 10003); a.There() || s.conference(id).Enters(a, true) {
		t.Errorf("removed: %+v", a)
	}
	s.join(id, "a", 10003) // from a node that doesn't know of the removal yet
	if a := s.attendee(id, 10003); a.There() {
		t.Errorf("%+v", a)
	}
	s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActCall, Units: []fusion.Number{10003}})
	if a := s.attendee(id, 10003); !s.conference(id).Enters(a, true) {
		t.Errorf("called again: %+v", a)
	}
	s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	x := s.conference(id)
	if x.Enters(state.Attendee{Unit: 10099}, false) || !x.Enters(s.attendee(id, 10002), true) || !x.Enters(state.Attendee{Unit: 10002}, false) {
		t.Error("a locked conference should keep out new people only")
	}
	s.refused("person_unknown", command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActMute, Who: "10099", On: true})
}

func TestTheLastWordAboutSomebodyOrEverybodyCounts(t *testing.T) {
	s, id := newMeeting(t)
	s.join(id, "a", 10001, 10002, 10003)
	silent := func() (out []fusion.Number) {
		for _, a := range must[[]state.Attendee](t)(s.view().Attendees(id)) {
			if s.conference(id).Silent(a) {
				out = append(out, a.Unit)
			}
		}
		return out
	}
	for _, step := range []struct {
		state.ConferenceActing
		silent []fusion.Number
	}{
		{state.ConferenceActing{Act: state.ActMute, Who: "10002", On: true}, []fusion.Number{10002}},
		// Not the chair.
		{state.ConferenceActing{Act: state.ActQuiet, On: true}, []fusion.Number{10002, 10003}},
		{state.ConferenceActing{Act: state.ActHand, Who: "10003", On: true}, []fusion.Number{10002, 10003}},
		{state.ConferenceActing{Act: state.ActMute, Who: "10003"}, []fusion.Number{10002}}, // may speak again
		{state.ConferenceActing{Act: state.ActQuiet}, nil},
	} {
		step.Conference = id
		if s.do(command.ConferenceAct, step.ConferenceActing); !slices.Equal(silent(), step.silent) {
			t.Errorf("after %+v %v are silent", step.ConferenceActing, silent())
		}
	}
	if s.attendee(id, 10003).Hand.On {
		t.Error("the hand of a person who was unmuted is still up")
	}
}

func TestAConferenceThatIsOverKeepsItsMinutes(t *testing.T) {
	s, id := newMeeting(t)
	s.join(id, "a", 10001)
	s.refused("conference_there", command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "again"})
	s.refused("group_unknown", command.ConferenceOpen, state.ConferenceOpening{Group: 10100, Name: "in a talk group"})
	s.refused("bad_text", command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActDecide})
	s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActDecide, Text: "三小时内转移低洼村组"})
	s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActEnd})
	s.refused("conference_over", command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	if x := s.conference(id); x.End == 0 || x.Chair != 0 || s.attendee(id, 10001).There() {
		t.Errorf("%+v", x)
	}
	var kinds []string
	for _, m := range must[[]state.Minute](t)(s.view().Minutes(id)) {
		kinds = append(kinds, m.Kind)
	}
	if want := []string{"chair", "decide", "end"}; !slices.Equal(kinds, want) {
		t.Errorf("minutes %v", kinds)
	}
	if x := must[state.Conference](t)(s.view().ConferenceOf(meetingGroup)); x.ID != id {
		t.Errorf("%+v", x)
	}
}

func TestAHundredPeopleWhoComeAtOnceAreOneCommand(t *testing.T) {
	s, id := newMeeting(t)
	x := state.Attendance{Conference: id, Node: "a"}
	for i := range state.MaxPresences {
		x.People = append(x.People, state.Presence{Name: fmt.Sprint("13800000", i), Via: "outside"})
	}
	s.do(command.ConferenceAttend, x)
	if all := must[[]state.Attendee](t)(s.view().Attendees(id)); len(all) != 103 {
		t.Errorf("%d are known", len(all))
	}
	if s.conference(id).Chair != 0 {
		t.Error("a caller from outside leads")
	}
	x.People = append(x.People, x.People[0])
	s.refused("bad_attendance", command.ConferenceAttend, x)
}

// federatedMeeting is a conference of two sites. The chair is at the first, the next in line at the second.
func federatedMeeting(t *testing.T) (a, b *site, id fusion.ID) {
	a, b = federated(t, 1, 2), federated(t, 2, 1)
	a.do(command.GroupSet, state.Group{Number: meetingGroup, Name: "联合会商", Kind: state.TemporaryGroup, Ends: state.Millis(a.now + 1e9)})
	a.do(command.GroupShare, state.GroupSharing{Group: meetingGroup, Sites: []fusion.Site{2}})
	id = a.do(command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "联合会商", Opener: 10001, Line: []fusion.Number{10001, 20001}, Called: []fusion.Number{10002}})
	exchange(a, b)
	a.join(id, "n", 10001, 10002)
	b.join(id, "n", 20001, 20002)
	exchange(a, b)
	return a, b, id
}

func TestAConferenceOfTwoSitesIsOneAndHasOneChairAgainAfterACut(t *testing.T) {
	a, b, id := federatedMeeting(t)
	for _, s := range []*site{a, b} {
		if x := s.conference(id); x.Chair != 10001 || !s.attendee(id, 20002).There() || !s.attendee(id, 10002).There() {
			t.Fatalf("site %d: %+v", s.number(), x)
		}
	}
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActMute, Who: "20002", On: true})
	exchange(a, b)
	if !b.conference(id).Silent(b.attendee(id, 20002)) {
		t.Error("a person whom the chair muted isn't muted at the other site")
	}
	// The link is cut. Each site has a chair, and each does something.
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 2, On: true})
	b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 1, On: true})
	if a.conference(id).Chair != 10001 || b.conference(id).Chair != 20001 {
		t.Errorf("while cut off, the chairs are %s and %s", a.conference(id).Chair, b.conference(id).Chair)
	}
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActDecide, Text: "封闭下穿通道"})
	b.now = a.now + 5000 // later than at site 1
	b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock})
	b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActDecide, Text: "开放避难场所"})
	a.now = b.now
	exchange(a, b)
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 2})
	b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 1})
	exchange(a, b)
	for _, s := range []*site{a, b} {
		x, decided := s.conference(id), 0
		for _, m := range must[[]state.Minute](t)(s.view().Minutes(id)) {
			if m.Kind == "decide" {
				decided++
			}
		}
		if x.Chair != 10001 || x.Locked.On || decided != 2 {
			t.Errorf("site %d: %d decisions, %+v", s.number(), decided, x)
		}
	}
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActEnd})
	exchange(a, b)
	if b.conference(id).End == 0 {
		t.Error("the conference has ended at one site only")
	}
	exchangeAll(a, b)
}

func TestTheNumberOfAConferenceThatIsGoneServesAnother(t *testing.T) {
	s, id := newMeeting(t)
	s.join(id, "a", 10001)
	s.do(command.GroupDelete, state.NumberKey{Number: meetingGroup})
	if x := s.conference(id); x.End == 0 || s.attendee(id, 10001).There() {
		t.Errorf("its group is gone, and it is held still: %+v", x)
	}
	s.do(command.GroupSet, state.Group{Number: meetingGroup, Name: "临时组", Kind: state.TemporaryGroup, Ends: state.Millis(s.now + 1e9)})
	if x, err := s.view().ConferenceOf(meetingGroup); fusion.FaultOf(err) != fusion.NotFound {
		t.Errorf("a new group has the conference of an old one: %+v, %v", x, err)
	}
	s.do(command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "another"})
}

func TestNobodyOfASiteThatIsCutOutLeads(t *testing.T) {
	for name, exclude := range map[string]func(*site){
		"cut out":             func(a *site) { a.do(command.PeerCut, state.PeerKey{Site: 2}) },
		"not shared any more": func(a *site) { a.do(command.GroupShare, state.GroupSharing{Group: meetingGroup}) },
	} {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		a.do(command.GroupSet, state.Group{Number: meetingGroup, Name: "联合会商", Kind: state.TemporaryGroup, Ends: state.Millis(a.now + 1e9)})
		a.do(command.GroupShare, state.GroupSharing{Group: meetingGroup, Sites: []fusion.Site{2}})
		id := a.do(command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "联合会商", Line: []fusion.Number{20001, 10001}})
		a.join(id, "n", 10001)
		exchange(a, b)
		b.join(id, "m", 20001)
		exchange(a, b)
		if x := a.conference(id); x.Chair != 20001 {
			t.Fatalf("before: %+v", x)
		}
		if exclude(a); a.conference(id).Chair != 10001 || a.attendee(id, 20001).There() {
			t.Errorf("%s: %+v", name, a.conference(id))
		}
	}
}

func TestACallToTooManyPeopleIsRefused(t *testing.T) {
	s, id := newMeeting(t)
	s.refused("bad_conference", command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActCall, Units: make([]fusion.Number, state.MaxAttendees+1)})
}

// No telephone number is kept for ever. A conference that is still held stays.
func TestAConferenceIsForgottenWithItsMessages(t *testing.T) {
	s, id := newMeeting(t)
	s.do(command.ConferenceAttend, state.Attendance{Conference: id, Node: "a", People: []state.Presence{{Name: "13800000000", Via: "outside"}}})
	expire := func(until int64) (due bool) {
		x := state.ExpireChange{Messages: state.Millis(until)}
		due = must[bool](t)(s.view().ExpireDue(x))
		s.do(command.Expire, x)
		return due
	}
	wantKept := func(when string, want bool) {
		t.Helper()
		people := must[[]state.Attendee](t)(s.view().Attendees(id))
		if _, err := s.view().Conference(id); (err == nil) != want || len(people) > 0 != want {
			t.Errorf("%s: %v, %+v", when, err, people)
		}
	}
	expire(s.now + 1)
	s.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActEnd})
	end := int64(s.conference(id).End)
	if expire(end) {
		t.Error("retention is due too early")
	}
	wantKept("before its time", true)
	if !expire(end + 1) {
		t.Error("retention isn't due after the conference's end")
	}
	wantKept("when its time has come", false)
	if expire(end + 1) {
		t.Error("retention is still due after it has run")
	}
	// A conference that is still held stays, however old.
	s, id = newMeeting(t)
	expire(s.now + 1e6)
	wantKept("while it is held", true)
}

// The link is cut, and the county's acting chair ends the conference. The province continues.
func TestWhoIsCutOffDoesNotEndTheConferenceOfAllOthers(t *testing.T) {
	for name, cutNoticed := range map[string]bool{"after the cut was noticed": true, "before": false} {
		a, b, id := federatedMeeting(t)
		end := state.ConferenceActing{Conference: id, Act: state.ActEnd}
		if cutNoticed {
			b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 1, On: true})
			b.refused("sites_away", command.ConferenceAct, end)
		} else {
			b.do(command.ConferenceAct, end)
		}
		a.now = b.now + 5000
		a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 2, On: true})
		a.now += 60_000
		a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 2})
		b.now = a.now
		exchange(a, b)
		if cutNoticed {
			b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 1})
		}
		for _, s := range []*site{a, b} {
			if x := s.conference(id); x.End != 0 || x.Chair != 10001 {
				t.Errorf("%s: site %d: %+v", name, s.number(), x)
			}
		}
		// With the link back, the county may end it.
		b.now += 1000
		b.do(command.ConferenceAct, end)
		exchange(a, b)
		if a.conference(id).End == 0 || b.conference(id).End == 0 {
			t.Errorf("%s: the conference can't be ended after the link is back", name)
		}
		exchangeAll(a, b)
	}
}

func TestACallThatArrivesLateDoesNotLetInWhoWasRemovedSince(t *testing.T) {
	a, b, id := federatedMeeting(t)
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActCall, Units: []fusion.Number{10002}})
	b.now = a.now + 1000
	b.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActRemove, Who: "10002", On: true})
	b.now += 60_000
	a.now = b.now
	exchange(a, b)
	for _, s := range []*site{a, b} {
		if !s.attendee(id, 10002).Removed.On {
			t.Errorf("site %d lets the removed person in again", s.number())
		}
	}
}

func TestWhoCameByTelephoneDoesNotLead(t *testing.T) {
	s, id := newMeeting(t)
	joinBy := func(unit fusion.Number, via string) {
		s.do(command.ConferenceAttend, state.Attendance{Conference: id, Node: "a", People: []state.Presence{{Unit: unit, Name: unit.String(), Via: via}}})
	}
	for _, step := range []struct {
		unit  fusion.Number
		via   string
		chair fusion.Number
	}{
		{10001, "phone", 0}, // no chair: a dispatcher may do everything
		{10003, "console", 10003},
		{10002, "console", 10002},
		{10001, "console", 10001},
		{10001, "phone", 10002}, // the former chair has left the console and is on the phone
	} {
		if joinBy(step.unit, step.via); s.conference(id).Chair != step.chair {
			t.Errorf("after %s has come by %s, %s leads, not %s", step.unit, step.via, s.conference(id).Chair, step.chair)
		}
	}
}

func TestATelephoneOutsideIsCalledIntoALockedConferenceAndAgainAfterItsRemoval(t *testing.T) {
	a, b, id := federatedMeeting(t)
	const outside = "~13800000000"
	call := state.ConferenceActing{Conference: id, Act: state.ActCall, Names: []string{outside}}
	enters := func(s *site) bool {
		people := must[[]state.Attendee](t)(s.view().Attendees(id))
		i := slices.IndexFunc(people, func(a state.Attendee) bool { return a.Who == outside })
		return i >= 0 && people[i].Called != 0 && s.conference(id).Enters(people[i], true)
	}
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	for range 2 {
		a.do(command.ConferenceAct, call)
		exchange(a, b)
		if !enters(a) || !enters(b) {
			t.Error("the called telephone may not enter")
		}
		a.now += 1000
		a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActRemove, Who: outside, On: true})
		if enters(a) {
			t.Error("the removed telephone may still enter")
		}
		a.now += 1000
	}
	a.refused("bad_person", command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActCall, Names: []string{"10001"}})
}

func TestASiteRingsItsOwnTelephonesWhenAnotherOneCallsThem(t *testing.T) {
	a, b, id := federatedMeeting(t)
	// Site 1 doesn't know 20003.
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActCall, Units: []fusion.Number{20003, 10002}})
	exchange(a, b)
	if b.attendee(id, 20003).Rings == 0 || b.attendee(id, 10002).Rings != 0 || a.attendee(id, 20003).Rings != 0 || a.attendee(id, 10002).Rings != 0 {
		t.Errorf("%+v", must[[]state.Attendee](t)(b.view().Attendees(id)))
	}
	a.refused("unit_unknown", command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActCall, Units: []fusion.Number{10099}})
}
