package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// inTheFuture calls f while the site's clock is a year ahead.
func (s *site) inTheFuture(f func()) {
	s.now += yearAhead
	f()
	s.now -= yearAhead
}

func TestALostSiteIsHeardAgainAfterAClockWasAhead(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.inTheFuture(func() { exchange(a, b) })
	a.do(command.SiteLost, lostReport(2))
	exchange(a, b)
	if l := a.lost(); l.Open() {
		t.Errorf("%+v", l)
	}
	if at := must[state.Millis](t)(a.view().Heard(2)); at > state.Millis(a.now) {
		t.Errorf("the site counts as last heard %d ms in the future", at-state.Millis(a.now))
	}
}

func TestAPositionFromAClockThatWasAheadIsReplaced(t *testing.T) {
	s := federated(t, 1)
	s.inTheFuture(func() { s.do(command.FixSet, state.Fix{Unit: 10001, Lat: 30, Lon: 104}) })
	s.do(command.FixSet, state.Fix{Unit: 10001, Lat: 31, Lon: 104})
	if f := must[state.Fix](t)(s.view().Fix(10001)); f.Lat != 31 {
		t.Errorf("%+v", f)
	}
}

// After a clock was ahead, the site's stamps stand still in the future, so they can't tell which setting was
// the later one.
func TestAConferenceIsLedAtASiteWhoseClockWasAhead(t *testing.T) {
	s, id := newMeeting(t)
	stamp := uint64(s.now+yearAhead) << 16
	do := func(typ command.Type, payload any) {
		stamp++
		cmd := s.command(typ, payload)
		cmd.HLC = stamp
		if err := s.apply(cmd).Err(); err != nil {
			t.Fatal(err)
		}
	}
	people := []state.Presence{{Unit: 10001, Name: "a", Via: "console"}, {Unit: 10002, Name: "b", Via: "console"}}
	do(command.ConferenceAttend, state.Attendance{Conference: id, Node: "a", People: people})
	for _, on := range []bool{true, false} {
		do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActMute, Who: "10002", On: on})
		do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: on})
		if a, x := s.attendee(id, 10002), s.conference(id); x.Silent(a) != on || x.Locked.On != on {
			t.Errorf("switched %v: %+v, %+v", on, a.Muted, x.Locked)
		}
	}
	if came := s.attendee(id, 10002).Stays[0].Came; came > state.Millis(s.now) {
		t.Errorf("the person's arrival lies %d ms in the future", came-state.Millis(s.now))
	}
}

// Site 2 has corrected its clock, but its stamps stay ahead.
func TestASiteWhoseClockWasAheadDoesNotDecideAloneInASharedConference(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.do(command.GroupSet, state.Group{Number: meetingGroup, Name: "会商", Kind: state.TemporaryGroup, Ends: state.Millis(a.now + 1e9)})
	a.do(command.GroupShare, state.GroupSharing{Group: meetingGroup, Sites: []fusion.Site{2}})
	id := a.do(command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "会商", Called: []fusion.Number{10001}})
	exchange(a, b)
	b.now = a.now
	b.doStampedAhead(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	exchange(a, b)
	a.now = max(a.now, b.now)
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock})
	exchange(a, b)
	if x, y := a.conference(id).Locked, b.conference(id).Locked; x.On || x != y {
		t.Errorf("%+v, %+v", x, y)
	}
}
