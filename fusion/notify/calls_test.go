package notify_test

import (
	"context"
	"strings"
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

// township has a head in the warned area. The deputy and the superior are outside it.
func township(t *testing.T) *site {
	s := county(t)
	s.person(state.Contact{Unit: deputy, Division: "331124102000"})
	s.person(state.Contact{Unit: superior, Division: "331124102000"})
	s.person(state.Contact{Unit: head, Duty: "镇长", Division: "331124101000", Deputy: deputy, Superior: superior})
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
				s := township(t)
				s.answer = confirms(superior)
				s.start("a", "sms")
				id := s.warnTownship()
				s.until(2 * time.Minute)
				s.skew.Store(int64(jump))
				s.until(15*time.Minute - time.Second)
				own, second := s.done("call", mobile(head)), s.done("call", mobile(deputy))
				if !about(own, 0, 3*time.Minute) || !about(own, 1, 5*time.Minute+s.cfg.Ring) || !about(second, 0, 3*time.Minute+s.cfg.Ring) || s.tally(id).Overdue != 0 {
					t.Fatalf("%+v", s.deeds)
				}
				s.until(16 * time.Minute)
				up := s.done("call", mobile(superior))
				if len(up) != 1 || !about(up, 0, 15*time.Minute) || !strings.Contains(up[0].words, "镇长人10002未确认") || s.tally(id).Overdue != 1 {
					t.Errorf("%+v, %+v", up, s.tally(id))
				}
			})
		})
	}
}

func TestTheDeputysConfirmationEndsTheCalls(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := township(t)
		s.answer = confirms(deputy)
		s.start("a", "sms")
		id := s.warnTownship()
		s.until(20 * time.Minute)
		calls := s.done("call", "")
		if r := s.recipient(id, head); len(calls) != 2 || !strings.Contains(calls[1].words, "联系不上人10002") || r.Covered == 0 || r.Overdue != 0 || r.Confirmed.At != 0 {
			t.Errorf("%+v, %+v", calls, r)
		}
	})
}

func TestAMailboxDoesNotConfirmAndTheNextNumberRings(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := county(t)
		s.person(state.Contact{Unit: head, Duty: "镇长", Mobiles: []string{"13900000001", "05788060000"}})
		s.answer = func(_ context.Context, c notify.Call) notify.Outcome {
			return map[string]notify.Outcome{"13900000001": notify.Answered, "05788060000": notify.Confirmed}[c.Digits]
		}
		s.start("a") // without a gateway for texts there is nothing to wait for
		id := s.warn(warning.Red)
		s.until(time.Minute)
		if r := s.recipient(id, head); r.Calls != 2 || r.Confirmed.Means != state.ByCall || r.Confirmed.At <= r.Delivered.At {
			t.Errorf("%+v", r)
		}
	})
}

func TestReadingPutsTheCallOffAndConfirmingHangsUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := township(t)
		s.start("a", "sms")
		id := s.warnTownship()
		s.until(time.Minute)
		s.find(state.Finding{Notice: id, Unit: head, What: state.FoundRead, Means: state.ByPage})
		s.until(8*time.Minute + 10*time.Second)
		s.find(state.Finding{Notice: id, Unit: head, What: state.FoundConfirmed, Means: state.ByPage})
		s.until(20 * time.Minute)
		if calls := s.done("call", ""); len(calls) != 1 || !about(calls, 0, 8*time.Minute) || !about(s.done("hung up", ""), 0, 8*time.Minute+10*time.Second) {
			t.Errorf("%+v", s.deeds)
		}
	})
}

func TestAnExtensionCallsNobodyAgainButAWorseColourDoes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := township(t)
		s.answer = confirms(head)
		s.start("a", "sms")
		id := s.warnTownship()
		s.until(4 * time.Minute)
		id = s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Extend(id, state.MillisOf(s.now().Add(24*time.Hour)))
		})
		s.until(8 * time.Minute)
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Update(id, notify.WarningDraft{Colour: warning.Red})
		})
		s.until(12 * time.Minute)
		if calls := s.done("call", ""); len(calls) != 2 || !about(calls, 1, 11*time.Minute) || len(s.done("sms", "")) != 3 {
			t.Errorf("%+v", s.deeds)
		}
	})
}

func TestThoseWhoNeverAnswerDoNotKeepTheLines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := county(t)
		for i := range fusion.Number(20) {
			s.person(state.Contact{Unit: 10010 + i, Duty: "村支书"})
		}
		s.start("a")
		s.start("b")
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.CallList(notify.CallListDraft{Title: "启动III级响应", Audience: state.Audience{Duties: []string{"支书"}}})
		})
		s.until(7 * time.Minute)
		calls, called := s.done("call", ""), make(map[string]bool)
		for i, c := range calls[:20] {
			if called[c.to] || i >= s.cfg.Lines && c.at < calls[i-s.cfg.Lines].at+s.cfg.Ring {
				t.Fatalf("call %d is a second one, or takes a third line: %+v", i, calls)
			}
			called[c.to] = true
		}
	})
}

func TestAnotherNodeGoesOnWhenTheCallingOneDies(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := county(t)
		s.cfg.Lines = 1
		s.person(state.Contact{Unit: head})
		s.person(state.Contact{Unit: deputy})
		s.answer = func(_ context.Context, c notify.Call) notify.Outcome {
			if c.Unit == head || time.Since(s.began) > 10*time.Second {
				return notify.Confirmed
			}
			return ""
		}
		nodes := map[string]*node{"a": s.start("a"), "b": s.start("b"), "c": s.start("c")}
		id := s.write(func(w notify.Writer) (state.Notice, error) {
			return w.CallList(notify.CallListDraft{Title: "到岗", Audience: state.Audience{Units: []fusion.Number{head, deputy}}})
		})
		s.until(5 * time.Second)
		nodes[s.recipient(id, deputy).Last(state.ByCall).Node].kill()
		s.until(time.Minute)
		r := s.recipient(id, deputy)
		if len(s.done("call", "")) != 3 || len(r.Attempts) != 2 || r.Attempts[0].Outcome != state.AttemptInterrupted || s.notice(id).Cause != state.NoticeDone {
			t.Errorf("%+v, %+v", s.deeds, r)
		}
	})
}

func TestARestartedNodeKeepsTheDeadlinesAndFreesItsLines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := township(t)
		a := s.start("a", "sms")
		id := s.warnTownship()
		s.until(3*time.Minute + 10*time.Second)
		a.kill()
		s.until(14 * time.Minute)
		s.start("a", "sms")
		s.until(15*time.Minute + 3*time.Second)
		if r := s.recipient(id, head); r.Calls != 2 || r.Texts != 1 || r.Overdue == 0 {
			t.Errorf("%+v", r)
		}
	})
}

func TestADispatcherTakesACallOverAndTheSystemWaits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := township(t)
		s.start("a", "sms")
		id := s.warnTownship()
		s.until(3*time.Minute + 10*time.Second)
		s.find(state.Finding{Notice: id, Unit: head, What: state.FoundTaken, Via: "zhang", Other: 10001})
		s.until(9 * time.Minute)
		if calls := s.done("call", mobile(head)); len(s.done("handed over", "zhang")) != 1 || !about(calls, 1, 8*time.Minute+10*time.Second) {
			t.Errorf("%+v", s.deeds)
		}
	})
}
