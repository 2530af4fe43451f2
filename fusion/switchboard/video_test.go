package switchboard_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// videoPhone is a caller that offers video, and gets it if the plan allows that when it is answered.
type videoPhone struct {
	*line
	plan  switchboard.VideoPlan
	state switchboard.VideoState
}

func (l *videoPhone) PlanVideo(p switchboard.VideoPlan) { l.locked(func() { l.plan = p }) }

func (l *videoPhone) Video() (v switchboard.Video) {
	l.locked(func() { v = switchboard.Video{State: l.state, Shown: l.plan.Show} })
	return v
}

func (l *videoPhone) Answer(ctx context.Context) error {
	l.locked(func() {
		if l.plan.Allowed {
			l.state = switchboard.VideoOn
		}
	})
	defer l.board.VideoChanged(l)
	return l.line.Answer(ctx)
}

func (s *site) videoCall(digits string) *videoPhone {
	l := &videoPhone{line: &line{id: s.newID(), caller: switchboard.Caller{Unit: phoneA, Name: "市局"}, board: s.board}}
	s.board.Incoming(l, digits)
	synctest.Wait()
	return l
}

var drone = fusion.ID{7}

func TestAVideoCallerInAConferenceIsShownToItsGroup(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.videoCall("0003")
		want := switchboard.VideoPlan{Allowed: true, Live: true, Name: "市局", Group: conferenceGroup,
			Call: s.onlyCall(t).ID}
		if c := s.onlyCall(t); l.plan != want || c.Video.State != switchboard.VideoOn {
			t.Errorf("%+v with %+v", l.plan, c.Video)
		}
	})
}

func TestAChosenSourcePausesOnHoldAndEndsWithATransfer(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.videoCall(desk1.String())
		id := s.onlyCall(t).ID
		if err := s.board.Show(id, drone); fusion.ReasonOf(err) != "call_without_video" || l.plan.Live {
			t.Fatalf("before the answer: %v, %+v", err, l.plan)
		}
		step := func(err error, want switchboard.VideoPlan) {
			t.Helper()
			synctest.Wait()
			want.Allowed, want.Name, want.Call = true, "市局", s.onlyCall(t).ID
			if err != nil || l.plan != want || s.onlyCall(t).Video.Shown != want.Show {
				t.Fatalf("%v; %+v, want %+v", err, l.plan, want)
			}
		}
		_, err := s.board.Answer(id, dispatcher)
		step(err, switchboard.VideoPlan{Live: true})
		step(s.board.Show(id, drone), switchboard.VideoPlan{Live: true, Show: drone})
		step(s.board.Hold(id), switchboard.VideoPlan{Live: true, Show: drone, Held: true})
		step(s.board.Resume(id), switchboard.VideoPlan{Live: true, Show: drone})
		step(s.board.Admit(id, dispatcher, group), switchboard.VideoPlan{Live: true, Show: drone, Group: group})
		step(s.board.Return(id, dispatcher), switchboard.VideoPlan{Live: true, Show: drone})
		id = s.onlyCall(t).ID
		step(s.board.HandOn(id, dispatcher, switchboard.TransferTo{Number: desk2}), switchboard.VideoPlan{})
	})
}

func TestACallBetweenTwoTelephonesHasNoVideo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.videoCall(phoneB.String())
		s.board.Answered(s.lastDialled(), false)
		synctest.Wait()
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || l.state != switchboard.NoVideo || c.Video != (switchboard.Video{}) {
			t.Errorf("%+v; the line's video is %q", c, l.state)
		}
	})
}

func TestADispatcherIsToldThatALineHasNoVideo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		c, err := s.board.Place(dispatcher, switchboard.CallRequest{To: phoneA, Video: true})
		if err != nil || c.Video.State != switchboard.VideoOffered {
			t.Fatalf("%+v, %v", c, err)
		}
		s.board.Answered(s.lastDialled(), false)
		if c = s.onlyCall(t); c.Video.State != switchboard.VideoRefused {
			t.Errorf("%+v", c.Video)
		}
	})
}

func TestADispatcherIsToldThatTheVideoEndedWithANode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.board.Adopt(switchboard.Call{ID: s.newID(), Status: switchboard.StatusAnswered,
			Video: switchboard.Video{State: switchboard.VideoOn, Shown: drone}})
		if got := s.onlyCall(t).Video; got != (switchboard.Video{State: switchboard.VideoLost}) {
			t.Errorf("%+v", got)
		}
	})
}
