package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// confer brings an extension and an outside number into a conference.
func (s *site) confer(t *testing.T) (inside, outside *line) {
	t.Helper()
	inside = s.call(switchboard.Caller{Unit: phoneA}, "0003")
	if _, err := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "13800000000", Trunk: "pstn", Group: meeting}); err != nil {
		t.Fatal(err)
	}
	outside = s.last()
	s.board.Answered(outside, false)
	if synctest.Wait(); !inside.seated() || !outside.seated() {
		t.Fatal("they are not in it")
	}
	return inside, outside
}

func TestTelephonesAreToldThatTheConferenceIsOverAndHungUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a, b := s.confer(t)
		s.board.CloseGroup(meeting)
		time.Sleep(3 * time.Second)
		s.board.CloseGroup(meeting) // its group is deleted too, which must not be announced again
		time.Sleep(2 * time.Second)
		synctest.Wait()
		for _, l := range []*line{a, b} {
			if l.tone != switchboard.ConferenceOver || l.seated() || l.cause() != switchboard.Normal {
				t.Errorf("tone %q, hung up with %q", l.tone, l.cause())
			}
		}
	})
}

func TestOnlyWhoWasRemovedFromAConferenceIsHungUp(t *testing.T) {
	for _, outside := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			goes, stays := s.confer(t)
			if outside {
				goes, stays = stays, goes
				s.board.Remove(meeting, 0, "13900000000")
				s.board.Remove(meeting, 0, "13800000000")
			} else {
				s.board.Remove(meeting, phoneA, "")
			}
			time.Sleep(5 * time.Second)
			synctest.Wait()
			if goes.tone != switchboard.ConferenceRemoved || goes.cause() != switchboard.NotAllowed || !stays.seated() || stays.cause() != "" {
				t.Errorf("outside %t: tone %q, hung up with %q, the other with %q", outside, goes.tone, goes.cause(), stays.cause())
			}
		})
	}
}

func TestWhoWasRemovedAndCallsAgainIsToldAndRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.talks.refuse = fusion.E(fusion.NotAllowed, "removed", "")
		l := s.call(switchboard.Caller{Unit: phoneA}, "0003")
		if l.tone != switchboard.ConferenceRemoved || l.cause() != "" {
			t.Errorf("tone %q, hung up with %q", l.tone, l.cause())
		}
		time.Sleep(5 * time.Second)
		if r := s.records(); len(r) != 1 || r[0].Result != "refused" || l.cause() != switchboard.NotAllowed {
			t.Errorf("%+v", r)
		}
	})
}
