package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A forwarded telephone names another number, and the caller is connected as if it had dialled that number.
func TestAForwardedCallGoesWhereTheCallerMayCall(t *testing.T) {
	for _, c := range []struct {
		from       fusion.Number
		forwardTo  string
		wantUnit   fusion.Number // the telephone that rings next; 0 for an outside number
		wantDigits string
		wantCause  switchboard.Cause // of the caller's line; empty: it isn't hung up
	}{
		{phoneA, "0803", dutyPhone, "", ""},             // an extension
		{phoneA, "912345", 0, "12345", ""},              // an outside number
		{phoneB, "912345", 0, "", switchboard.NoAnswer}, // this caller may not call outside
		{phoneA, "0801", 0, "", switchboard.NoAnswer},   // the caller's own number
		{phoneA, "0001", 0, "", switchboard.NoAnswer},   // a group
		{phoneA, "", 0, "", switchboard.NoAnswer},       // no number
	} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			called := "0802"
			if c.from == phoneB {
				called = "0801"
			}
			a := s.call(switchboard.Caller{Unit: c.from}, called)
			first := s.lastDialled()
			first.forwardTo = c.forwardTo
			first.Hang(switchboard.Forwarded)
			next := s.lastDialled()
			if a.cause() != c.wantCause {
				t.Errorf("%s to %q: the caller's line ended as %q, want %q", c.from, c.forwardTo, a.cause(), c.wantCause)
			}
			if c.wantCause == "" && (next == first || next.caller.Unit != c.wantUnit || next.caller.Digits != c.wantDigits) {
				t.Errorf("%s to %q: %+v rings", c.from, c.forwardTo, next.caller)
			}
		})
	}
}

// The telephone that a call is forwarded to may ring unanswered for many rounds while the caller waits.
func TestAForwardedTelephoneRingsInEachRound(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = append(s.phones, phoneA)
		s.noDutyPhone.Store(true)
		s.call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "110")
		for round := range 10 {
			first := s.lastDialled()
			first.forwardTo = phoneB.String()
			first.Hang(switchboard.Forwarded)
			next := s.lastDialled()
			if first.caller.Unit != phoneA || next.caller.Unit != phoneB {
				t.Fatalf("round %d: %s rings, then %s", round, first.caller.Unit, next.caller.Unit)
			}
			next.Hang(switchboard.NoAnswer)
			time.Sleep(15 * time.Second) // switchboard.Config.DutyAfter
		}
	})
}

// The officer has gone home, and the position's only telephone is forwarded to a mobile phone.
func TestAWaitingCallRingsAtTheMobileOfAPosition(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = append(s.phones, phoneA)
		s.noDutyPhone.Store(true)
		caller := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "8000")
		first := s.lastDialled()
		first.forwardTo = "913800000000"
		first.Hang(switchboard.Forwarded)
		mobile := s.lastDialled()
		if mobile.caller.Digits != "13800000000" || mobile.caller.Trunk != "pstn" {
			t.Fatalf("%+v rings", mobile.caller)
		}
		time.Sleep(40 * time.Second) // the next rounds
		if s.lastDialled() != mobile {
			t.Errorf("%+v rings, too", s.lastDialled().caller)
		}
		s.board.Answered(mobile, false)
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || c.To != phoneA || !caller.seated() || !mobile.seated() {
			t.Errorf("%+v", c)
		}
	})
}

// Only numbers that the forwarded telephone may call are allowed.
func TestACallerFromOutsideIsForwardedAsTheTelephoneMayCall(t *testing.T) {
	for unit, wantDigits := range map[fusion.Number]string{phoneA: "12345", phoneB: ""} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "8000")
			c, err := s.board.Answer(s.onlyCall(t).ID, dispatcher)
			if err != nil {
				t.Fatal(err)
			}
			if err := s.board.HandOn(c.ID, dispatcher, switchboard.TransferTo{Number: unit}); err != nil {
				t.Fatal(err)
			}
			called := s.lastDialled()
			called.forwardTo = "912345"
			called.Hang(switchboard.Forwarded)
			if next := s.lastDialled(); next.caller.Digits != wantDigits {
				t.Errorf("%s: %+v rings", unit, next.caller)
			}
		})
	}
}

func TestTelephonesForwardedToEachOtherEndTheCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a := s.call(switchboard.Caller{Unit: phoneA}, "0802")
		n := 0
		for ; a.cause() == "" && n < 20; n++ {
			l := s.lastDialled()
			l.forwardTo = map[fusion.Number]string{phoneB: "0803", dutyPhone: "0802"}[l.caller.Unit]
			l.Hang(switchboard.Forwarded)
			synctest.Wait()
		}
		if a.cause() != switchboard.NoAnswer || n < 3 {
			t.Errorf("after %d times: %q", n, a.cause())
		}
	})
}

func TestAnEmergencyServiceSeesAHiddenNumber(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn", Withheld: true}, "8000")
		c, err := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.board.HandOn(c.ID, dispatcher, switchboard.TransferTo{Number: 119}); err != nil {
			t.Fatal(err)
		}
		if out := s.lastDialled(); out.caller.Digits != "119" || s.lastCallerID != "13800000000" {
			t.Errorf("%s sees %q", out.caller.Digits, s.lastCallerID)
		}
	})
}

func TestACallerWhoHidesItsNumberIsShownToNobodyElse(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = append(s.phones, phoneA)
		s.call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn", Withheld: true}, "110")
		if s.lastDialled(); s.lastCallerID != "anonymous" || s.onlyCall(t).From.Digits != "13800000000" {
			t.Errorf("the telephone shows %q", s.lastCallerID)
		}
	})
}

func TestAColleagueCannotAnswerAPersonalCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		if _, err := s.board.Place(dispatcher, switchboard.CallRequest{To: phoneA, Personal: true}); err != nil {
			t.Fatal(err)
		}
		first := s.lastDialled()
		first.forwardTo = "0803"
		first.Hang(switchboard.Forwarded)
		if next := s.lastDialled(); next != first {
			t.Errorf("%+v rings", next.caller)
		}
	})
}
