package state_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// inTheFuture calls f while the site's clock is a year ahead.
func (s *site) inTheFuture(f func()) {
	s.at += wrongYear
	f()
	s.at -= wrongYear
}

func TestALostSiteIsHeardAgainAfterAClockWasAhead(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.inTheFuture(func() { exchange(a, b) })
	a.do(command.SiteLost, lost(2))
	exchange(a, b)
	if l := a.lost(); l.Open() {
		t.Errorf("%+v", l)
	}
	if at := must[state.Millis](t)(a.view().Heard(2)); at > state.Millis(a.at) {
		t.Errorf("last heard in %d ms", at-state.Millis(a.at))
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

// The stamps of such a site stand still in the future, so they can't tell which setting was the later one.
func TestAConferenceIsLedAtASiteWhoseClockWasAhead(t *testing.T) {
	s, id := meeting(t)
	s.raise(state.ClusterVersion)
	still := uint64(s.at+wrongYear) << 16
	do := func(typ command.Type, payload any) {
		still++
		cmd := s.command(typ, payload)
		cmd.HLC = still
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
	if came := s.attendee(id, 10002).Stays[0].Came; came > state.Millis(s.at) {
		t.Errorf("came in %d ms", came-state.Millis(s.at))
	}
}

// Site 2 has corrected its clock, but its stamps stay ahead.
func TestASiteWhoseClockWasAheadDoesNotDecideAloneInASharedConference(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.do(command.GroupSet, state.Group{Number: hall, Name: "会商", Kind: state.TemporaryGroup, Ends: state.Millis(a.at + 1e9)})
	a.do(command.GroupShare, state.GroupSharing{Group: hall, Sites: []fusion.Site{2}})
	id := a.do(command.ConferenceOpen, state.ConferenceOpening{Group: hall, Name: "会商", Called: []fusion.Number{10001}})
	exchange(a, b)
	b.at = a.at
	b.ahead(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock, On: true})
	exchange(a, b)
	a.at = max(a.at, b.at)
	a.do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActLock})
	exchange(a, b)
	if x, y := a.conference(id).Locked, b.conference(id).Locked; x.On || x != y {
		t.Errorf("%+v, %+v", x, y)
	}
}
