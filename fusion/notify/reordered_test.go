package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestACancellationThatOvertakesAnUpdateReachesThePeopleWhoWereWarned(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		first := *s.notice(s.warn(warning.Yellow)).Warning
		update, cancel := first, first
		update.Kind, update.ID.Identifier, update.Refers = warning.Update, "b", []warning.ID{first.ID}
		cancel.Kind, cancel.ID.Identifier, cancel.Refers = warning.Cancel, "c", []warning.ID{update.ID}
		cancel.Parts = nil
		s.runUntil(time.Minute)
		s.do(command.NoticeAdd, state.Notice{Warning: &cancel})
		s.runUntil(2 * time.Minute)
		s.do(command.NoticeAdd, state.Notice{Warning: &update})
		s.runUntil(3 * time.Minute)
		got := s.sent("sms", "")
		if len(got) != 2 || !strings.Contains(got[1].text, "解除") || !strings.Contains(got[1].text, "暴雨") {
			t.Errorf("%+v", got)
		}
	})
}

func TestAMessageThatOvertakesAnUpdateWithdrawsTheWarningAtAnOutlet(t *testing.T) {
	for _, kind := range []warning.Kind{warning.Cancel, warning.Update} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: 10001})
			s.start("a")
			first := *s.notice(s.warn(warning.Red)).Warning
			update, last := first, first
			update.Kind, update.ID.Identifier, update.Refers = warning.Update, "b", []warning.ID{first.ID}
			last.Kind, last.ID.Identifier, last.Refers = kind, "c", []warning.ID{update.ID}
			s.runUntil(time.Minute)
			s.do(command.NoticeAdd, state.Notice{Warning: &last})
			s.runUntil(2 * time.Minute)
			s.do(command.NoticeAdd, state.Notice{Warning: &update})
			s.runUntil(5 * time.Minute)
			got := s.sent("broadcast", string(kind))
			if len(got) != 2 || got[1].text != "[ebm-alert]" || len(s.sent("also replaces", first.ID.Identifier)) != 1 {
				t.Errorf("%s: %+v", kind, got)
			}
		})
	}
}

func TestARestoredSiteLiftsALostWarningForPeopleAndOutlets(t *testing.T) {
	for _, delay := range []time.Duration{0, time.Minute} {
		bubble.Test(t, func(t *testing.T) {
			before, s := newCounty(t), newCounty(t)
			lost := *before.notice(before.warn(warning.Red)).Warning
			cancel := lost
			cancel.Kind, cancel.ID.Identifier, cancel.Refers = warning.Cancel, "c", []warning.ID{lost.ID}
			cancel.Parts = nil
			s.addPerson(state.Contact{Unit: 10001})
			s.runUntil(time.Minute)
			s.do(command.SiteRecover,
				state.Recovery{Incarnation: state.NextIncarnation(1, 7), Before: 1, Kind: state.Restored, Node: "a"})
			s.start("a", "sms")
			s.do(command.NoticeAdd, state.Notice{Warning: &cancel})
			s.runUntil(time.Minute + delay)
			s.do(command.NoticeAdd, state.Notice{Warning: &lost})
			s.runUntil(5 * time.Minute)
			texts, published := s.sent("sms", ""), s.sent("broadcast", "")
			if len(texts) != 1 || len(published) != 1 || published[0].to != string(warning.Cancel) {
				t.Errorf("%v later: texts %+v, outlet %+v", delay, texts, published)
			}
		})
	}
}
