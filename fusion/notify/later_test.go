package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func (s *site) update(id fusion.ID, colour warning.Colour) fusion.ID {
	s.t.Helper()
	return s.write(func(w notify.Writer) (state.Notice, error) { return w.Update(id, notify.WarningDraft{Colour: colour}) })
}

func (s *site) lift(id fusion.ID) fusion.ID {
	s.t.Helper()
	return s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(id, "") })
}

func TestSomebodyWithOnlyAnExtensionIsCalledForEveryLaterMessage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: head, Duty: "镇长", Mobiles: []string{}})
		s.extensions, s.onCall = []fusion.Number{head}, confirms(head)
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		id = s.update(id, warning.Yellow)
		s.runUntil(2 * time.Minute)
		id = s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Extend(id, state.MillisOf(s.now().Add(48*time.Hour)))
		})
		s.runUntil(3 * time.Minute)
		s.lift(id)
		s.runUntil(30 * time.Minute)
		calls := s.sent("call", "")
		if len(calls) != 4 || !strings.Contains(calls[1].text, "黄色") || !strings.Contains(calls[3].text, "解除") {
			t.Errorf("%+v", calls)
		}
	})
}

func TestAnOverduePersonStaysOverdueUntilTheyConfirm(t *testing.T) {
	for _, colour := range []warning.Colour{warning.Red, warning.Yellow} {
		bubble.Test(t, func(t *testing.T) {
			s := newTownship(t)
			s.start("a", "sms")
			id := s.warnTownship()
			s.runUntil(16 * time.Minute)
			was := s.recipient(id, head).Overdue
			id = s.update(id, colour)
			s.runUntil(18 * time.Minute)
			if r := s.recipient(id, head); !r.Late() || r.Overdue != was || r.Calls == 0 {
				t.Fatalf("%v: %+v", colour, r)
			}
			s.addFinding(state.Finding{Notice: id, Unit: head, What: state.FoundConfirmed, Means: state.ByPage})
			calls := len(s.sent("call", mobile(superior)))
			s.runUntil(40 * time.Minute)
			if later := len(s.sent("call", mobile(superior))); s.tally(id).Overdue != 0 || calls < 2 || later != calls {
				t.Errorf("%v: the superior had %d calls, then %d; %+v", colour, calls, later, s.tally(id))
			}
		})
	}
}

func TestAnUpdateDoesNotRestartTheDeadline(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(14 * time.Minute)
		id = s.update(id, warning.Orange)
		s.runUntil(15*time.Minute + 10*time.Second)
		if r := s.recipient(id, head); !r.Late() {
			t.Errorf("%+v", r)
		}
	})
}

func TestLiftingAWarningEndsTheCallsToTheSuperior(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(16 * time.Minute)
		id = s.update(id, warning.Red)
		s.runUntil(17 * time.Minute)
		s.lift(id)
		calls := len(s.sent("call", mobile(superior)))
		s.runUntil(time.Hour)
		if later := s.sent("call", mobile(superior)); calls == 0 || len(later) != calls {
			t.Errorf("%d calls before the lifting, and in all %+v", calls, later)
		}
	})
}
