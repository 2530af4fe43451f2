package switchboard_test

import (
	"testing"
	"testing/synctest"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

type conferenceLine struct{ *line }

func (conferenceLine) Keying() switchboard.Keying { return switchboard.Yielding }

func TestACallInAGroupSaysHowItTakesTheFloor(t *testing.T) {
	for _, want := range []switchboard.Keying{switchboard.StarKey, switchboard.Yielding, switchboard.OwnKey} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			l := &line{id: s.newID(), caller: switchboard.Caller{Digits: "8888", Trunk: "pstn"}, board: s.board}
			lines := map[switchboard.Keying]switchboard.Line{
				switchboard.StarKey: l, switchboard.Yielding: conferenceLine{l}, switchboard.OwnKey: radioLine{l}}
			s.board.Incoming(lines[want], "0001")
			err := s.board.Admit(s.onlyCall(t).ID, dispatcher, group)
			c, yields := s.onlyCall(t), want == switchboard.Yielding
			if err != nil || c.Keying != want || s.talks.yields != yields || (l.tone == switchboard.Silence) != yields {
				t.Errorf("want %q: %+v, %v, yields %t, tone %q", want, c, err, s.talks.yields, l.tone)
			}
		})
	}
}

func TestACallThatLeavesItsGroupReturnsToItsDispatcher(t *testing.T) {
	colleague := switchboard.User{Name: "li", Unit: clerk}
	for _, x := range []struct {
		by      switchboard.User
		offline bool
		status  switchboard.Status
		at      string
	}{
		{dispatcher, false, switchboard.StatusAnswered, dispatcher.Name},
		{colleague, false, switchboard.StatusHeld, dispatcher.Name},
		{colleague, true, switchboard.StatusAnswered, colleague.Name},
	} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			c, _ := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "8888", Trunk: "pstn", Group: group})
			l := s.lastDialled()
			s.board.Answered(l, false)
			s.dispatcherOffline.Store(x.offline)
			returns, err := s.onlyCall(t).Returns, s.board.Return(c.ID, x.by)
			c = s.onlyCall(t)
			if !returns || err != nil || c.Status != x.status || c.By != x.at || c.Group != 0 || l.cause() != "" ||
				s.talks.count(c.Talk) != 1 || l.seated() != (x.status == switchboard.StatusAnswered) {
				t.Errorf("%+v: %+v, %v", x, c, err)
			}
		})
	}
}

func TestATelephoneThatDialledAGroupIsHungUpWhenItIsRemoved(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Unit: phoneA}, "0001")
		c := s.onlyCall(t)
		if s.board.Return(c.ID, dispatcher) == nil {
			t.Error("it has returned to a desk that never had it")
		}
		err := s.board.Dismiss(c.ID)
		if synctest.Wait(); err != nil || c.Returns || l.cause() != switchboard.Normal {
			t.Errorf("%+v, %v, hung %q", c, err, l.cause())
		}
	})
}

func TestAFarEndThatHoldsIsNotTakenForDead(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		_, _ = s.board.Place(dispatcher, switchboard.CallRequest{To: phoneA})
		l := s.lastDialled()
		s.board.Answered(l, false)
		for _, want := range []switchboard.Away{switchboard.AwayHolding, ""} {
			if s.board.Held(l, want != ""); s.onlyCall(t).Away != want {
				t.Errorf("got %q, want %q", s.onlyCall(t).Away, want)
			}
		}
	})
}
