package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// joinConference brings an extension and an outside number into a conference.
func (s *site) joinConference(t *testing.T) (inside, outside *line) {
	t.Helper()
	inside = s.call(switchboard.Caller{Unit: phoneA}, "0003")
	if _, err := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "13800000000", Trunk: "pstn", Group: conferenceGroup}); err != nil {
		t.Fatal(err)
	}
	outside = s.lastDialled()
	s.board.Answered(outside, false)
	if synctest.Wait(); !inside.seated() || !outside.seated() {
		t.Fatal("the two lines aren't both in the conference")
	}
	return inside, outside
}

func TestTelephonesAreToldThatTheConferenceIsOverAndHungUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a, b := s.joinConference(t)
		s.board.CloseGroup(conferenceGroup)
		time.Sleep(3 * time.Second)
		s.board.CloseGroup(conferenceGroup) // its group is deleted too, which must not be announced again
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
			removed, remaining := s.joinConference(t)
			if outside {
				removed, remaining = remaining, removed
				s.board.Remove(conferenceGroup, 0, "13900000000") // not a participant
				s.board.Remove(conferenceGroup, 0, "13800000000")
			} else {
				s.board.Remove(conferenceGroup, phoneA, "")
			}
			time.Sleep(5 * time.Second)
			synctest.Wait()
			if removed.tone != switchboard.ConferenceRemoved || removed.cause() != switchboard.NotAllowed ||
				!remaining.seated() || remaining.cause() != "" {
				t.Errorf("outside %t: tone %q, hung up with %q, the other with %q", outside, removed.tone, removed.cause(), remaining.cause())
			}
		})
	}
}

func TestWhoWasRemovedAndCallsAgainIsToldAndRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.talks.joinErr = fusion.E(fusion.NotAllowed, "removed", "")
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
