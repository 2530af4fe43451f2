package notify_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const (
	head     fusion.Number = 10002
	deputy   fusion.Number = 10003
	superior fusion.Number = 10004
)

// newTownship makes a site with a township's head in the warned area. The deputy and the superior are outside.
func newTownship(t *testing.T) *site {
	s := newCounty(t)
	s.addPerson(state.Contact{Unit: deputy, Division: "331124102000"})
	s.addPerson(state.Contact{Unit: superior, Division: "331124102000"})
	s.addPerson(state.Contact{Unit: head, Duty: "镇长", Division: "331124101000", Deputy: deputy, Superior: superior})
	return s
}

func (s *site) warnTownship() fusion.ID { return s.warn(warning.Orange, "331124101") }

func confirms(who fusion.Number) func(context.Context, notify.Call) notify.Outcome {
	return func(_ context.Context, c notify.Call) notify.Outcome {
		if c.Unit == who {
			return notify.Confirmed
		}
		return ""
	}
}

func TestSilenceGoesToTheTelephoneTheDeputyAndTheSuperior(t *testing.T) {
	for name, jump := range map[string]time.Duration{"steady": 0, "a year ahead": 365 * 24 * time.Hour, "a day back": -24 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s := newTownship(t)
				s.onCall = confirms(superior)
				s.start("a", "sms")
				id := s.warnTownship()
				s.runUntil(2 * time.Minute)
				s.skew.Store(int64(jump))
				s.runUntil(15*time.Minute - time.Second)
				toHead, toDeputy := s.sent("call", mobile(head)), s.sent("call", mobile(deputy))
				if !happenedAt(toHead, 0, 3*time.Minute) || !happenedAt(toHead, 1, 5*time.Minute+s.cfg.Ring) ||
					!happenedAt(toDeputy, 0, 3*time.Minute+s.cfg.Ring) || s.tally(id).Overdue != 0 {
					t.Fatalf("%+v", s.outputs)
				}
				s.runUntil(16 * time.Minute)
				toSuperior := s.sent("call", mobile(superior))
				if len(toSuperior) != 1 || !happenedAt(toSuperior, 0, 15*time.Minute) ||
					!strings.Contains(toSuperior[0].text, "镇长人10002未确认") || s.tally(id).Overdue != 1 {
					t.Errorf("%+v, %+v", toSuperior, s.tally(id))
				}
			})
		})
	}
}

func TestTheDeputysConfirmationEndsTheCalls(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		s.onCall = confirms(deputy)
		s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(20 * time.Minute)
		calls := s.sent("call", "")
		if r := s.recipient(id, head); len(calls) != 2 || !strings.Contains(calls[1].text, "联系不上人10002") || r.Covered == 0 || r.Overdue != 0 || r.Confirmed.At != 0 {
			t.Errorf("%+v, %+v", calls, r)
		}
	})
}

func TestAMailboxDoesNotConfirmAndTheNextNumberRings(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: head, Duty: "镇长", Mobiles: []string{"13900000001", "05788060000"}})
		s.onCall = func(_ context.Context, c notify.Call) notify.Outcome {
			return map[string]notify.Outcome{"13900000001": notify.Answered, "05788060000": notify.Confirmed}[c.Digits]
		}
		s.start("a") // without a gateway for texts there is nothing to wait for
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		if r := s.recipient(id, head); r.Calls != 2 || r.Confirmed.Means != state.ByCall || r.Confirmed.At <= r.Delivered.At {
			t.Errorf("%+v", r)
		}
	})
}

func TestReadingPutsTheCallOffAndConfirmingHangsUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(time.Minute)
		s.addFinding(state.Finding{Notice: id, Unit: head, What: state.FoundRead, Means: state.ByPage})
		s.runUntil(8*time.Minute + 10*time.Second)
		s.addFinding(state.Finding{Notice: id, Unit: head, What: state.FoundConfirmed, Means: state.ByPage})
		s.runUntil(20 * time.Minute)
		if calls := s.sent("call", ""); len(calls) != 1 || !happenedAt(calls, 0, 8*time.Minute) || !happenedAt(s.sent("hung up", ""), 0, 8*time.Minute+10*time.Second) {
			t.Errorf("%+v", s.outputs)
		}
	})
}

func TestAnExtensionCallsNobodyAgainButAWorseColourDoes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		s.onCall = confirms(head)
		s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(4 * time.Minute)
		id = s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Extend(id, state.MillisOf(s.now().Add(24*time.Hour)))
		})
		s.runUntil(8 * time.Minute)
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Update(id, notify.WarningDraft{Colour: warning.Red})
		})
		s.runUntil(12 * time.Minute)
		if calls := s.sent("call", ""); len(calls) != 2 || !happenedAt(calls, 1, 11*time.Minute) || len(s.sent("sms", "")) != 3 {
			t.Errorf("%+v", s.outputs)
		}
	})
}

func TestThoseWhoNeverAnswerDoNotKeepTheLines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		for i := range fusion.Number(20) {
			s.addPerson(state.Contact{Unit: 10010 + i, Duty: "村支书"})
		}
		s.start("a")
		s.start("b")
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.CallList(notify.CallListDraft{Title: "启动III级响应", Audience: state.Audience{Duties: []string{"支书"}}})
		})
		s.runUntil(7 * time.Minute)
		calls, called := s.sent("call", ""), make(map[string]bool)
		for i, c := range calls[:20] {
			if called[c.to] || i >= s.cfg.Lines && c.at < calls[i-s.cfg.Lines].at+s.cfg.Ring {
				t.Fatalf("call %d goes to somebody who was called already, or exceeds the lines: %+v", i, calls)
			}
			called[c.to] = true
		}
	})
}

func TestACallListTakesNoMoreLinesThanTheTrunksSpare(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.outsideLines = func() int { return 1 }
		for i := range fusion.Number(4) {
			s.addPerson(state.Contact{Unit: 10010 + i, Duty: "村支书"})
		}
		s.start("a")
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.CallList(notify.CallListDraft{Title: "启动III级响应", Audience: state.Audience{Duties: []string{"支书"}}})
		})
		s.runUntil(7 * time.Minute)
		calls := s.sent("call", "")
		for i := 1; i < 4; i++ {
			if calls[i].at < calls[i-1].at+s.cfg.Ring {
				t.Fatalf("call %d overlaps the one before: %+v", i, calls)
			}
		}
	})
}

func TestALongListStarvesNoOtherAndNamesWhoWaits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		lines := new(atomic.Int32)
		s.outsideLines = func() int { return int(lines.Load()) }
		for i := range fusion.Number(20) {
			s.addPerson(state.Contact{Unit: 10010 + i, Duty: "村支书"})
		}
		s.addPerson(state.Contact{Unit: 10050, Duty: "巡查员"})
		s.start("a")
		var last fusion.ID
		for i, duty := range []string{"支书", "巡查员"} {
			last = s.write(func(w notify.Writer) (state.Notice, error) {
				return w.CallList(notify.CallListDraft{Title: "叫应" + duty, Audience: state.Audience{Duties: []string{duty}}})
			})
			s.runUntil(time.Duration(i+1) * time.Minute)
		}
		if r := s.recipient(last, 10050); r.Unreachable != state.LinesBusy {
			t.Errorf("after a minute without a line: %+v", r)
		}
		lines.Store(1)
		s.runUntil(2*time.Minute + s.cfg.Ring + 10*time.Second)
		if len(s.sent("call", mobile(10050))) != 1 {
			t.Errorf("the second call went to the long list: %+v", s.sent("call", ""))
		}
	})
}

func TestSomebodyWhomADispatcherCallsDoesNotWaitForALine(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.outsideLines = func() int { return 0 }
		s.addPerson(state.Contact{Unit: head, Duty: "村支书"})
		s.start("a")
		id := s.write(func(w notify.Writer) (state.Notice, error) {
			return w.CallList(notify.CallListDraft{Title: "叫应", Audience: state.Audience{Duties: []string{"支书"}}})
		})
		s.runUntil(5 * time.Second)
		s.addFinding(state.Finding{Notice: id, Unit: head, What: state.FoundTaken, Via: "zhang", Other: 10001})
		if s.runUntil(time.Minute); s.recipient(id, head).Unreachable != state.CallsPaused {
			t.Errorf("%+v", s.recipient(id, head))
		}
	})
}

func TestAnotherNodeGoesOnWhenTheCallingOneDies(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.cfg.Lines = 1
		s.addPerson(state.Contact{Unit: head})
		s.addPerson(state.Contact{Unit: deputy})
		s.onCall = func(_ context.Context, c notify.Call) notify.Outcome {
			if c.Unit == head || time.Since(s.began) > 10*time.Second {
				return notify.Confirmed
			}
			return ""
		}
		nodes := map[string]*node{"a": s.start("a"), "b": s.start("b"), "c": s.start("c")}
		id := s.write(func(w notify.Writer) (state.Notice, error) {
			return w.CallList(notify.CallListDraft{Title: "到岗", Audience: state.Audience{Units: []fusion.Number{head, deputy}}})
		})
		s.runUntil(5 * time.Second)
		nodes[s.recipient(id, deputy).Last(state.ByCall).Node].kill()
		s.runUntil(time.Minute)
		r := s.recipient(id, deputy)
		if len(s.sent("call", "")) != 3 || len(r.Attempts) != 2 || r.Attempts[0].Outcome != state.AttemptInterrupted || s.notice(id).Cause != state.NoticeDone {
			t.Errorf("%+v, %+v", s.outputs, r)
		}
	})
}

func TestARestartedNodeKeepsTheDeadlinesAndFreesItsLines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		a := s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(3*time.Minute + 10*time.Second)
		a.kill()
		s.runUntil(14 * time.Minute)
		s.start("a", "sms")
		s.runUntil(15*time.Minute + 3*time.Second)
		if r := s.recipient(id, head); r.Calls != 2 || r.Texts != 1 || r.Overdue == 0 {
			t.Errorf("%+v", r)
		}
	})
}

func TestADispatcherTakesACallOverAndTheSystemWaits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTownship(t)
		s.start("a", "sms")
		id := s.warnTownship()
		s.runUntil(3*time.Minute + 10*time.Second)
		s.addFinding(state.Finding{Notice: id, Unit: head, What: state.FoundTaken, Via: "zhang", Other: 10001})
		s.runUntil(9 * time.Minute)
		if calls := s.sent("call", mobile(head)); len(s.sent("handed over", "zhang")) != 1 || !happenedAt(calls, 1, 8*time.Minute+10*time.Second) {
			t.Errorf("%+v", s.outputs)
		}
	})
}
