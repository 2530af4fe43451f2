package switchboard_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func (s *site) Exercise() string { return s.exercise }

// Admits lets the satellite phone take part in the exercise.
func (s *site) Admits(trunk, mark string) bool {
	return mark == "" || mark == s.exercise && trunk == "satellite"
}

func TestAnExerciseCallsOutsideOnlyByItsOwnTrunks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.exercise = "防汛"
		if _, err := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "13800000000", Trunk: "pstn"}); fusion.ReasonOf(err) != "exercise_fence" {
			t.Errorf("a console: %v", err)
		}
		if l := s.call(switchboard.Caller{Unit: phoneA}, "913800000000"); len(s.dialledOut()) != 0 || l.cause() != switchboard.NotAllowed {
			t.Errorf("a telephone: %q", l.cause())
		}
		c, err := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "13800000000", Trunk: "satellite"})
		s.board.Answered(s.lastDialled(), false)
		if l := s.lastDialled(); err != nil || c.Exercise != "防汛" || l.tone != switchboard.InExercise {
			t.Errorf("%+v, %v: it hears %q", c, err, l.tone)
		}
	})
}

func TestRealCallsGoOnDuringAnExercise(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.exercise = "防汛"
		if l, c := s.answeredByDispatcher(t); c.Exercise != "" || !l.seated() || l.tone == switchboard.InExercise {
			t.Errorf("a caller from outside: %+v", c)
		}
		if mark := s.talks.mark; mark == nil || *mark != "" {
			t.Error("the caller's speech gets the exercise's mark")
		}
		s.call(switchboard.Caller{Unit: phoneB}, "120")
		if _, err := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "13800000000", Trunk: "pstn", Real: true}); err != nil || len(s.dialledOut()) != 2 {
			t.Errorf("%d calls went out, %v", len(s.dialledOut()), err)
		}
	})
}
