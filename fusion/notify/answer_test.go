package notify_test

import (
	"context"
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

func TestATextCountsOnceAndCallsForHelpWithoutTheRecord(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, shared := newCounty(t), []string{"13900001111"}
		s.addPerson(state.Contact{Unit: 10001, Mobiles: shared})
		s.addPerson(state.Contact{Unit: 10002, Mobiles: shared, Duty: "网格员"})
		n, id := s.start("a", "sms"), s.warn(warning.Red, "331124")
		s.runUntil(5 * time.Second)
		for i, text := range []string{"未到岗", "已到岗，转移20人", "已转移30人", "已转移30人", "计划转移50人"} {
			confirmed, err := n.Replied(t.Context(), shared[0], text)
			if err != nil || confirmed != (i > 0 && i < 4) {
				t.Errorf("%s confirms: %t, %v", text, confirmed, err)
			}
		}
		for unit, want := range map[fusion.Number]string{10001: "", 10002: "已到岗，已转移 30 人"} {
			if got := s.recipient(id, unit).Answers.Chinese(); got != want {
				t.Errorf("%d: %s", unit, got)
			}
		}
		n.dead.Store(true)
		_, err := n.Replied(t.Context(), shared[0], "需要支援")
		if got := s.sent("alert", ""); err == nil || len(got) != 1 || !strings.Contains(got[0].text, shared[0]) {
			t.Errorf("alerts: %v, %v", got, err)
		}
	})
}

func TestAPleaUnderAnExercisesWarningStillNeedsARealAlert(t *testing.T) {
	for _, exercise := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s, mobile := newCounty(t), "13900001111"
			s.addPerson(state.Contact{Unit: 10001, Mobiles: []string{mobile}})
			if exercise {
				s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
			}
			n, id := s.start("a", "sms"), s.warn(warning.Red, "331124")
			s.runUntil(5 * time.Second)
			if r, mark := s.recipient(id, 10001), s.notice(id).Exercise; r.Unit == 0 || (mark != "") != exercise {
				t.Fatalf("the warning has the mark %q and the row %+v", mark, r)
			}
			if n.RaisesHelp(mobile, "救命") == exercise || n.RaisesHelp(mobile, "收到") {
				t.Errorf("exercise %t: only a plea under a real warning raises a real alert by itself", exercise)
			}
		})
	}
}

func TestKeysCountAlthoughTheNodeDiesInTheCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Duty: "网格员"})
		s.onCall = func(ctx context.Context, c notify.Call) notify.Outcome {
			c.Answered()
			c.Confirmed()
			c.Said(state.Statement{Moved: new(120)})
			c.Said(state.Statement{Moved: new(12)})
			c.Said(state.Statement{Help: new(true)})
			<-ctx.Done()
			return notify.Confirmed
		}
		n, id := s.start("a"), s.warn(warning.Red, "331124")
		s.runUntil(30 * time.Second)
		n.kill()
		s.start("b")
		s.runUntil(6 * time.Minute)
		r := s.recipient(id, 10001)
		if r.Confirmed.Means != state.ByCall || r.Answers.Chinese() != "已转移 12 人，需要支援" ||
			len(s.sent("call", "")) != 1 || len(s.sent("alert", "")) != 1 {
			t.Errorf("%+v after %v", r, s.sent("call", ""))
		}
	})
}

func TestTwoWarningsOfOneHazardShareTheirAnswers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: head})
		s.start("a", "sms")
		answer := func(id fusion.ID, said state.Statement) {
			s.runUntil(time.Since(s.began) + 5*time.Second)
			s.do(command.NoticeAnswer, state.Answering{Notice: id, Unit: head, Said: said, Means: state.ByPage})
		}
		orange := s.warn(warning.Orange)
		answer(orange, state.Statement{AtPost: new(true), Moved: new(50)})
		red, quake := s.warn(warning.Red), s.issueAtEight(notify.WarningDraft{Hazard: "地震", Colour: warning.Red}).ID
		answer(red, state.Statement{Moved: new(70)})
		for id, want := range map[fusion.ID]string{orange: "已到岗，已转移 70 人", red: "已到岗，已转移 70 人", quake: ""} {
			if got := s.recipient(id, head).Answers.Chinese(); got != want {
				t.Errorf("%s: %s", s.notice(id).Title, got)
			}
		}
	})
}

func TestRepeatedCallsForHelpShareAnAlert(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, people := newCounty(t), []fusion.Number{10001, fusion.FirstInBook, fusion.FirstInBook + 1}
		for _, unit := range people {
			s.addPerson(state.Contact{Unit: unit})
			for _, title := range []string{"暴雨", "暴雨", "山洪"} {
				s.do(command.AlertRaise, state.HelpAlert(state.Notice{Title: title}, state.Recipient{Unit: unit}, "电话"))
			}
		}
		s.must(s.View(func(v *state.View) error {
			alerts, err := v.Alerts(state.AlertFilter{})
			if len(alerts) != len(people) || alerts[0].Presses != 3 {
				t.Errorf("%+v", alerts)
			}
			return err
		}))
	})
}

func TestAnUnfinishedNumberIsKeptWithItsCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Duty: "网格员"})
		s.onCall = func(_ context.Context, c notify.Call) notify.Outcome {
			c.Unfinished(state.MaxMoved)
			return notify.Confirmed
		}
		s.start("a")
		id := s.warn(warning.Red, "331124")
		s.runUntil(30 * time.Second)
		if r := s.recipient(id, 10001); r.Answers.Moved.Given() || !strings.Contains(r.Last(state.ByCall).Detail, "99999 人") {
			t.Errorf("%+v", r)
		}
	})
}

func TestAnAnswerThatDoesNotConfirmProvesThatItsWriterIsReached(t *testing.T) {
	for text, reached := range map[string]bool{"求救": true, "需要支援": true, "未到岗": true, "你发错人了": false} {
		bubble.Test(t, func(t *testing.T) {
			s, mobile := newCounty(t), "13900001111"
			s.addPerson(state.Contact{Unit: 10001, Mobiles: []string{mobile}})
			n, id := s.start("a", "sms"), s.warn(warning.Red, "331124")
			s.runUntil(5 * time.Second)
			confirmed, err := n.Replied(t.Context(), mobile, text)
			if r := s.recipient(id, 10001); err != nil || confirmed || r.Reached() != reached || r.Confirmed.At != 0 {
				t.Errorf("%s: confirmed %t, %v, %+v", text, confirmed, err, r)
			}
		})
	}
}
