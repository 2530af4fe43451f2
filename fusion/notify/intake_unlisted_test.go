package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// lists has a source give the same list every half hour for some time.
func (s intakeSite) lists(source string, span time.Duration, entries ...notify.Received) {
	list := notify.List{Source: source}
	for _, r := range entries {
		list.Warnings = append(list.Warnings, r.Warning)
	}
	for end := time.Since(s.began) + span; time.Since(s.began) < end; s.runUntil(time.Since(s.began) + time.Hour/2) {
		s.must(s.node.ReceiveList(s.t.Context(), list))
	}
}

// skipDays restarts the node with its clock some days on, which is quicker than to run all rounds of those days.
func (s *intakeSite) skipDays(n time.Duration) {
	s.node.kill()
	s.skew.Add(int64(n * 24 * time.Hour))
	s.node = s.start("b", "sms")
	s.settle()
}

func TestAWarningWithoutAnEndIsInForceWhileItsServiceListsIt(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		entry := s.nmc(331124, 0, "发布暴雨红色")
		id := s.expect(entry, "", 3)
		wantOpen := func(when string) {
			if n := s.notice(id); !n.Open() || len(s.sent("sms", "")) != 3 {
				s.t.Fatalf("%s: %q, %v", when, n.Cause, s.sent("sms", ""))
			}
		}
		s.lists(entry.Source, 90*time.Minute)
		wantOpen("dropped on its first day")
		s.skipDays(1)
		s.lists(entry.Source, 90*time.Minute, entry)
		wantOpen("listed")
		s.lists(entry.Source, time.Hour)
		s.lists("another service", time.Hour/2, s.qweather(0, "发布暴雨红色", ""))
		s.lists(entry.Source, time.Hour)
		wantOpen("missing for less than an hour at a time")

		s.lists(entry.Source, time.Hour/2)
		texts, played := s.sent("sms", "")[3:], s.sent("broadcast", "")
		if s.notice(id).Open() || len(texts) != 3 || !strings.Contains(texts[0].text, "到期") {
			s.t.Errorf("after it was dropped: %q, %v", s.notice(id).Cause, texts)
		}
		if len(played) != 2 || played[1].text != "[ebm-alert]" {
			s.t.Errorf("the loudspeakers got %v", played)
		}
	})
}

func TestAWarningThatIsListedForMonthsIsRenewedUntilItIsLifted(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		entry := s.nmc(331124, 0, "发布干旱红色")
		id := s.expect(entry, "", 3)
		for range 2 {
			s.skipDays(29)
			s.lists(entry.Source, 2*time.Hour, entry)
			if id = s.notice(id).ReplacedBy; id.IsZero() || !s.notice(id).Open() {
				s.t.Fatalf("no renewal is in force: %v", s.sent("sms", ""))
			}
		}
		s.skipDays(3)
		if s.lists(entry.Source, 2*time.Hour, entry); !s.notice(id).Open() {
			s.t.Fatalf("it has ended as %q", s.notice(id).Cause)
		}
		lifting := s.nmc(331124, 5, "解除干旱红色")
		lifting.Warning.ID.Sent = s.now().Truncate(time.Second)
		if s.expect(lifting, "", 3); s.notice(id).Open() {
			s.t.Error("its lifting hasn't ended it")
		}
	})
}

func TestAnOldEntryThatIsStillListedIsPutToADispatcher(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.skew.Add(int64(5 * 24 * time.Hour))
		entry := s.nmc(331124, 0, "发布暴雨红色")
		entry.SourceTime = s.now()
		id := s.expect(entry, "held "+string(state.ArrivalMaybeOld), 0)
		s.must(s.release(id))
		if n := s.notice(id); !n.Open() || !n.Warning.End().IsZero() || n.Original == nil {
			s.t.Errorf("released as %+v", n)
		}
	})
}
