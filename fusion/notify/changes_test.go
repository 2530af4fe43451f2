package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// receive stores a message of the weather service, whose clock is right: its warning for one township, or the
// cancellation of that.
func (s *site) receive(kind warning.Kind) fusion.ID {
	s.t.Helper()
	now := time.Now()
	w := warning.Warning{ID: warning.ID{Sender: "气象台", Identifier: string(kind), Sent: now}, Kind: kind, Status: warning.Actual, Scope: warning.Public}
	if kind == warning.Cancel {
		w.Refers = []warning.ID{{Sender: "气象台", Identifier: string(warning.Alert)}}
	} else {
		w.Parts = []warning.Part{{Hazard: "11B03", Colour: warning.Yellow, Period: warning.Period{Effective: now, Expires: now.Add(time.Hour)},
			Area: warning.Area{{Divisions: []warning.Division{"331124101000"}}}, Texts: []warning.Text{{Language: "zh-CN", Headline: "暴雨黄色预警"}}}}
	}
	s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	return state.NoticeID(w)
}

func TestTheIssuersCancellationReachesThoseWhomALocalUpdateAdded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Division: "331124102000"})
		s.start("a", "sms")
		id := s.receive(warning.Alert)
		s.runUntil(time.Minute)
		wider := s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Update(id, notify.WarningDraft{Divisions: []string{"331124"}})
		})
		s.runUntil(2 * time.Minute)
		s.receive(warning.Cancel)
		s.runUntil(3 * time.Minute)
		if texts := s.sent("sms", ""); len(texts) != 2 || !strings.Contains(texts[1].text, "解除") || s.notice(wider).Cause != state.NoticeCancelled {
			t.Errorf("%+v, cause %q", texts, s.notice(wider).Cause)
		}
	})
}

func TestAWarningThatAFastClockExpiredIsShownAndCanBeExtended(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Division: "331124101000"})
		s.start("a", "sms")
		s.skew.Store(int64(24 * time.Hour))
		id := s.receive(warning.Alert)
		s.runUntil(time.Minute)
		if cause, texts := s.notice(id).Cause, s.sent("sms", ""); cause != state.NoticeExpired || len(texts) != 0 {
			t.Fatalf("cause %q, %+v", cause, texts)
		}
		s.skew.Store(0)
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Extend(id, state.MillisOf(s.now().Add(2*time.Hour)))
		})
		s.runUntil(2 * time.Minute)
		if texts := s.sent("sms", ""); len(texts) != 1 {
			t.Errorf("%+v", texts)
		}
	})
}
