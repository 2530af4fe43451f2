package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// startTransfer lets the first telephone answer an outside call and request a transfer to the second one. It
// returns the caller's line, the telephone's and the one that rings.
func startTransfer(t *testing.T, s *site) (caller, referrer, target *line) {
	t.Helper()
	caller = s.call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "110")
	referrer = s.lastDialled() // the position's telephone
	s.board.Answered(referrer, false)
	synctest.Wait()
	s.board.Transfer(referrer, phoneB.String())
	target = s.lastDialled()
	if target == referrer || caller.cause() != "" || referrer.cause() != "" || referrer.seated() {
		t.Fatalf("caller %q, telephone %q", caller.cause(), referrer.cause())
	}
	return caller, referrer, target
}

func TestATelephoneThatTransfersIsOutWhenTheCallIsTaken(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = append(s.phones, phoneA)
		caller, referrer, target := startTransfer(t, s)
		s.board.Answered(target, false)
		synctest.Wait()
		if referrer.cause() != switchboard.Normal || referrer.transferResults() != "[normal]" || !caller.seated() ||
			!target.seated() {
			t.Errorf("telephone %q, told %s; caller seated %v", referrer.cause(), referrer.transferResults(), caller.seated())
		}
	})
}

func TestATransferThatFailsGivesTheCallerBack(t *testing.T) {
	for _, cause := range []switchboard.Cause{switchboard.BusyHere, switchboard.Refused, switchboard.NoAnswer} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			s.phones = append(s.phones, phoneA)
			caller, referrer, target := startTransfer(t, s)
			if cause == switchboard.NoAnswer {
				time.Sleep(time.Minute) // nobody answers
			} else {
				target.Hang(cause)
			}
			synctest.Wait()
			c := s.onlyCall(t)
			if c.Status != switchboard.StatusAnswered || c.To != phoneA || !caller.seated() || !referrer.seated() ||
				target.cause() == "" || referrer.transferResults() != "["+string(cause)+"]" {
				t.Errorf("%s: %+v; told %s", cause, c, referrer.transferResults())
			}
			referrer.Hang(switchboard.Normal)
			synctest.Wait()
			if caller.cause() != switchboard.Normal {
				t.Errorf("%s: the call does not end with the telephone", cause)
			}
		})
	}
}

// Many telephones hang up as soon as a transfer has begun.
func TestATelephoneThatHasHungUpRingsWhenItsTransferFails(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = append(s.phones, phoneA)
		caller, referrer, target := startTransfer(t, s)
		referrer.Hang(switchboard.Normal)
		target.Hang(switchboard.BusyHere)
		again := s.lastDialled()
		if again == target || again.caller.Unit != phoneA || caller.cause() != "" {
			t.Fatalf("%+v rings; the caller is hung up as %q", again.caller, caller.cause())
		}
		s.board.Answered(again, false)
		synctest.Wait()
		if !caller.seated() || !again.seated() {
			t.Error("they don't hear each other")
		}
	})
}

func TestATransferToNowhereChangesNothing(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a := s.call(switchboard.Caller{Unit: phoneA}, "0802")
		b := s.lastDialled()
		s.board.Answered(b, false)
		synctest.Wait()
		// An unreachable unit, and two groups.
		for digits, want := range map[string]string{"0777": "[busy]", "77": "[not_allowed]", "0001": "[not_allowed]"} {
			a.transfers = nil
			s.board.Transfer(a, digits)
			synctest.Wait()
			if a.transferResults() != want || !a.seated() || !b.seated() {
				t.Errorf("%s: told %s, want %s", digits, a.transferResults(), want)
			}
		}
	})
}

// startConsultation lets the first telephone speak with a caller, put the caller on hold, and call a
// colleague.
func startConsultation(t *testing.T, s *site, from switchboard.Caller, digits string) (caller, first, second *line) {
	t.Helper()
	caller = s.call(from, digits)
	first = s.lastDialled()
	s.board.Answered(first, false)
	synctest.Wait()
	s.board.Held(first, true)
	second = s.call(switchboard.Caller{Unit: phoneA}, "0802")
	return caller, first, second
}

func TestATelephoneJoinsItsTwoCalls(t *testing.T) {
	for _, stillRinging := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			s.phones = append(s.phones, phoneA)
			caller, first, second := startConsultation(t, s, switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "110")
			colleague := s.lastDialled()
			if !stillRinging {
				s.board.Answered(colleague, false)
				synctest.Wait()
			}
			s.board.Join(first, second)
			synctest.Wait()
			if stillRinging {
				s.board.Answered(colleague, false)
				synctest.Wait()
			}
			c := s.onlyCall(t)
			if c.Status != switchboard.StatusAnswered || c.From.Digits != "13800000000" || c.To != phoneB || !caller.seated() || !colleague.seated() {
				t.Errorf("while it rings %v: %+v", stillRinging, c)
			}
			if first.cause() != switchboard.Normal || second.cause() != switchboard.Normal || first.transferResults() != "[normal]" {
				t.Errorf("the telephone's lines: %q, %q; told %s", first.cause(), second.cause(), first.transferResults())
			}
		})
	}
}

func TestALineOutsideKeepsItsLimitWhenItIsJoined(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		first, out, second := startConsultation(t, s, switchboard.Caller{Unit: phoneA}, "912345")
		s.board.Answered(s.lastDialled(), false)
		synctest.Wait()
		s.board.Join(first, second)
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || !out.seated() {
			t.Fatalf("they are not joined: %+v", c)
		}
		time.Sleep(time.Hour + time.Second)
		synctest.Wait()
		if len(s.board.Calls()) > 0 || out.cause() != switchboard.Normal {
			t.Error("the joined call has no time limit")
		}
	})
}

func TestTwoLinesFromOutsideAreNotJoinedByATelephone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = append(s.phones, phoneA)
		caller, first, _ := startConsultation(t, s, switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "110")
		s.lastDialled().Hang(switchboard.Normal)
		synctest.Wait()
		out := s.call(switchboard.Caller{Unit: phoneA}, "913900000000")
		s.board.Answered(s.lastDialled(), false)
		synctest.Wait()
		s.board.Join(first, out)
		synctest.Wait()
		if first.transferResults() != "[not_allowed]" || caller.cause() != "" || !first.seated() || !out.seated() {
			t.Errorf("told %s; caller %q", first.transferResults(), caller.cause())
		}
	})
}

// A dispatcher at a console speaks with the telephone, which connects the colleague.
func TestAConsoleIsJoinedWithTheOtherCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		c, err := s.board.Place(dispatcher, switchboard.CallRequest{To: phoneA})
		if err != nil {
			t.Fatal(err)
		}
		first := s.lastDialled()
		s.board.Answered(first, false)
		second := s.call(switchboard.Caller{Unit: phoneA}, "0802")
		colleague := s.lastDialled()
		s.board.Answered(colleague, false)
		synctest.Wait()
		s.board.Join(first, second)
		synctest.Wait()
		if got := s.onlyCall(t); got.ID != c.ID || got.Talk.IsZero() || got.To != phoneB || !colleague.seated() ||
			first.cause() == "" || second.cause() == "" {
			t.Errorf("%+v; told %s", got, first.transferResults())
		}
	})
}

func TestANewLineTakesThePlaceOfAnOldOne(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a := s.call(switchboard.Caller{Unit: phoneA}, "0802")
		b := s.lastDialled()
		s.board.Answered(b, false)
		synctest.Wait()
		next := &line{id: s.newID(), caller: a.caller, board: s.board}
		s.board.TakeOver(next, a)
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || !next.seated() || !b.seated() ||
			a.cause() != switchboard.Normal {
			t.Errorf("%+v; the old line ended as %q", c, a.cause())
		}
		late := &line{id: s.newID(), caller: a.caller, board: s.board}
		s.board.TakeOver(late, a)
		if synctest.Wait(); late.cause() != switchboard.NotFound {
			t.Errorf("a line for a call that is over ended as %q", late.cause())
		}
	})
}

// A colleague picks a call up with Replaces, but the telephone is answered before that request arrives.
func TestAPickupThatComesTooLateDoesNotReplaceWhoAnswered(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.call(switchboard.Caller{Unit: phoneA}, "0803")
		called := s.lastDialled()
		s.board.Answered(called, false)
		synctest.Wait()
		late := &line{id: s.newID(), caller: switchboard.Caller{Unit: phoneB}, board: s.board}
		s.board.TakeOver(late, called)
		if synctest.Wait(); late.cause() != switchboard.NotFound || !called.seated() {
			t.Errorf("the pickup ended as %q; the answering line is seated: %t", late.cause(), called.seated())
		}
	})
}
