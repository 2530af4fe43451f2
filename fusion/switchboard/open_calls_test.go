package switchboard_test

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestCallersWhomACrashHasCutOffAreMissedOnce(t *testing.T) {
	file := sealed.JSON[[]switchboard.Call]{Name: filepath.Join(t.TempDir(), "calls")}
	bubble.Test(t, func(t *testing.T) {
		run := func(s *site, d time.Duration) (logged []string) {
			ctx, crash := context.WithTimeout(t.Context(), d)
			defer crash()
			s.board.KeepOpenCalls(ctx, file, func(fusion.ID) bool { return false })
			for _, r := range s.records() {
				logged = append(logged, r.FromName+" "+r.Result)
			}
			return logged
		}
		first := newSite(t)
		first.answeredByDispatcher(t)
		time.Sleep(time.Second)
		first.call(switchboard.Caller{Digits: "13900000088", Trunk: "pstn"}, "8000")
		run(first, time.Second)
		run(newSite(t), time.Second) // it crashes again at once
		if got := run(newSite(t), 10*time.Second); !slices.Equal(got, []string{"13800000000 missed", "13900000088 missed"}) {
			t.Errorf("logged: %q", got)
		}
		if got := run(newSite(t), 10*time.Second); got != nil {
			t.Errorf("logged again: %q", got)
		}
	})
}

func TestACallerOnHoldIsMissedUnlessTheDispatcherHangsUp(t *testing.T) {
	for _, want := range []string{"missed", "answered"} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			caller, c := s.answeredByDispatcher(t)
			_ = s.board.Hold(c.ID)
			if want == "missed" {
				s.board.Ended(caller, switchboard.Normal)
			} else {
				_ = s.board.Hang(c.ID, dispatcher)
			}
			synctest.Wait()
			if r := s.records(); len(r) != 1 || r[0].Result != want {
				t.Errorf("%+v, want %s", r, want)
			}
		})
	}
}

func TestACallerIsMissedIfTheDispatchersPageHasGone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		caller, _ := s.answeredByDispatcher(t)
		s.dispatcherOffline.Store(true)
		s.board.Ended(caller, switchboard.Normal)
		synctest.Wait()
		if r := s.records(); len(r) != 1 || r[0].Result != "missed" {
			t.Errorf("%+v", r)
		}
	})
}

func TestTheNextShiftPicksUpACallerOnHold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		caller, held := s.answeredByDispatcher(t)
		_ = s.board.Hold(held.ID)
		c, err := s.board.PickUp(held.ID, switchboard.User{Name: "next", Unit: 10077})
		synctest.Wait()
		if err != nil || c.By != "next" || c.Talk == held.Talk || !caller.seated() || caller.tone == switchboard.OnHold {
			t.Fatalf("%+v, tone %q: %v", c, caller.tone, err)
		}
		if r := s.records(); len(r) != 1 || r[0].Result != "answered" {
			t.Errorf("%+v", r)
		}
	})
}
