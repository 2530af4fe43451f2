package order_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func (s *site) presentExercise() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.exercise
}

func (s *site) setExercise(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.exercise = name
}

// wantMark waits until a speaker is shown in the group, and checks the mark of its burst.
func (s *site) wantMark(t *testing.T, speaker, mark string) {
	t.Helper()
	for range 600 {
		if st, _ := s.exchange.State(fusion.GroupTalk(group)); st.Name == speaker {
			if st.Exercise != mark {
				t.Errorf("%s has the mark %q, not %q", speaker, st.Exercise, mark)
			}
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Errorf("%s doesn't sound", speaker)
}

func TestAnOrdersSoundsKeepItsMarkWhenAnExerciseBeginsOrEnds(t *testing.T) {
	for given, later := range map[string]string{"": "防汛", "防汛": ""} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			s.setExercise(given)
			s.join(t, group, talk.JoinOptions{Via: "phone"}, 10002)
			chief := switchboard.User{Name: "chief", Unit: 10001}
			if _, err := s.giver.Give(t.Context(), fusion.ID{7}, chief, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			s.wantMark(t, "撤离信号", given)
			s.setExercise(later)
			s.wantMark(t, "撤离提醒", given)
		})
	}
}

func TestTheSoundsOfAnotherSitesExerciseAreMarkedHere(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.join(t, group, talk.JoinOptions{Via: "phone"}, 10002)
		link, err := s.exchange.JoinSite(t.Context(), group, 2, "县", &siteLeg{})
		if err != nil {
			t.Fatal(err)
		}
		id := fusion.ID{7}
		link.Meet(talk.Speaker{Burst: id.Derive("signal"), Name: "撤离信号", Precedence: fusion.FlashOverride, Exercise: "防汛"})
		s.wantMark(t, "撤离信号", "防汛")
		link.LeaveFor(0)
		_ = s.record(t.Context(), state.RollCall{ID: id, Site: 2, Group: group, Start: state.MillisOf(time.Now()),
			Order: "撤离", Exercise: "防汛", Message: state.OrderMessageID(id),
			Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}}, true)
		s.wantMark(t, "撤离提醒", "防汛")
	})
}

func TestAKeyAfterAnExercisesSignalConfirmsNoRealOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, realOrder, practice := newSite(t), fusion.ID{7}, fusion.ID{8}
		_, phone := s.join(t, group, talk.JoinOptions{Via: "phone"}, 10002)
		s.join(t, group, talk.JoinOptions{Via: "phone"}, 10004) // never answers, so both orders go on reminding
		for _, id := range []fusion.ID{realOrder, practice} {
			chief := switchboard.User{Name: "chief", Unit: 10001}
			if _, err := s.giver.Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(8 * time.Second)
			s.setExercise("防汛")
		}
		press := func() [2]int {
			phone.Request(talk.Request{ID: s.newID(), Ordinary: true})
			phone.Release()
			time.Sleep(time.Second)
			return [2]int{s.list(realOrder).Answered(), s.list(practice).Answered()}
		}
		if got := press(); got != [2]int{0, 1} {
			t.Errorf("confirmations after the exercise's signal: %v", got)
		}
		for range 3 {
			s.wantMark(t, "撤离提醒", "")
			time.Sleep(3 * time.Second)
		}
		if got := press(); got != [2]int{1, 1} {
			t.Errorf("confirmations after the real order's reminders: %v", got)
		}
	})
}
