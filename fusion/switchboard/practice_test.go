package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestATelephoneThatAnswersBeforeTheDiallerReturnsIsHeard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.answerAtOnce = true
		l := s.call(switchboard.Caller{Unit: phoneA}, "0802")
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || !l.seated() || !s.lastDialled().seated() {
			t.Errorf("%+v", c)
		}
	})
}

func TestATransferThatIsRefusedOrBusyComesBack(t *testing.T) {
	for _, cause := range []switchboard.Cause{switchboard.Refused, switchboard.BusyHere, switchboard.Failed} {
		t.Run(string(cause), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s := newSite(t)
				l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
				c, _ := s.board.Answer(s.onlyCall(t).ID, dispatcher)
				synctest.Wait()
				if err := s.board.HandOn(c.ID, dispatcher, switchboard.TransferTo{Number: phoneB}); err != nil {
					t.Fatal(err)
				}
				s.lastDialled().Hang(cause)
				if got := s.onlyCall(t); got.Status != switchboard.StatusQueued || got.Position != desk1 || l.cause() != "" ||
					l.tone != switchboard.Waiting {
					t.Errorf("%+v, tone %q", got, l.tone)
				}
			})
		})
	}
}

func TestTheDutyPhoneRingsAgainUntilSomebodyAnswers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "0902") // a position without an overflow
		s.desk2HasDutyPhone.Store(true)
		for range 5 {
			time.Sleep(16 * time.Second)
			dutyLine := s.lastDialled()
			if dutyLine == nil || dutyLine.cause() != "" {
				t.Fatal("the duty phone does not ring")
			}
			dutyLine.Hang(switchboard.NoAnswer)
		}
		if c := s.onlyCall(t); c.Status != switchboard.StatusQueued {
			t.Errorf("%+v", c)
		}
	})
}

func TestThePhonesOfAPositionRingAtOnceAndTheFirstThatAnswersHasTheCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.phones = []fusion.Number{phoneA, phoneB}
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		if len(s.dialed) != 2 {
			t.Fatalf("%d telephones ring", len(s.dialed))
		}
		first, second := s.dialed[0], s.dialed[1]
		s.board.Answered(second, false)
		s.board.Answered(first, false) // a moment too late
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || c.To != second.Unit() || !second.seated() ||
			first.cause() != switchboard.Elsewhere || !l.seated() {
			t.Errorf("%+v, the other one was hung up with %q", c, first.cause())
		}
	})
}

func TestACallWhoseConsoleHasGoneWaitsAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		c, _ := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		time.Sleep(time.Minute)
		if s.onlyCall(t).ID != c.ID {
			t.Fatal("the call was taken from a console that is still online")
		}
		s.dispatcherOffline.Store(true)
		time.Sleep(25 * time.Second)
		if got := s.onlyCall(t); got.Status != switchboard.StatusQueued || got.Position != desk1 || got.By != "" ||
			l.cause() != "" || !s.talks.closed[c.Talk] {
			t.Errorf("%+v", got)
		}
	})
}

func TestLinesOfADeletedGroupAreToldAndHungUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Unit: phoneA}, "0001")
		s.board.CloseGroup(group)
		if l.tone != switchboard.NotInGroup || l.seated() {
			t.Errorf("tone %q", l.tone)
		}
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if l.cause() != switchboard.NotAllowed || len(s.board.Calls()) != 0 {
			t.Errorf("hung up with %q", l.cause())
		}
	})
}

func TestARevokedUnitsCallsEnd(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a := s.call(switchboard.Caller{Unit: phoneA}, "0001")
		b := s.call(switchboard.Caller{Unit: phoneB}, "0001")
		s.board.Revoke(phoneA, 0)
		synctest.Wait()
		if a.cause() != switchboard.NotAllowed || b.cause() != "" || len(s.board.Calls()) != 1 {
			t.Errorf("hung up with %q and %q", a.cause(), b.cause())
		}
	})
}

func TestACallerWhoHadGoneWhenAConsoleAnsweredWasMissed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		l.locked(func() { l.failAnswer = true })
		if _, err := s.board.Answer(s.onlyCall(t).ID, dispatcher); err != nil {
			t.Fatal(err)
		}
		if r := s.records(); len(r) != 1 || r[0].Result != "missed" || r[0].Position != desk1 {
			t.Errorf("%+v", r)
		}
	})
}

func TestACallThatADispatcherPlacedIsPickedUpByAnotherConsole(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		c, err := s.board.Place(dispatcher, switchboard.CallRequest{To: clerk})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := s.board.PickUp(c.ID, switchboard.User{Name: "wang", Unit: 10777}); err != nil || got.Status != switchboard.StatusAnswered {
			t.Errorf("%+v %v", got, err)
		}
	})
}

func TestACallOfAConsoleToAPositionBelongsToWhoeverAnswers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		if _, err := s.board.Place(switchboard.User{Name: "wang", Unit: clerk}, switchboard.CallRequest{To: desk1}); err != nil {
			t.Fatal(err)
		}
		got, err := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		if err != nil || got.By != dispatcher.Name || got.ByUnit != dispatcher.Unit || got.From.Unit != clerk {
			t.Errorf("%+v %v", got, err)
		}
	})
}

func TestLettingACallIntoAGroupTakesItOutOfItsConversation(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		time.Sleep(16 * time.Second)
		dutyLine := s.lastDialled()
		s.board.Answered(dutyLine, false)
		c := s.onlyCall(t)
		if err := s.board.Admit(c.ID, dispatcher, group); err != nil {
			t.Fatal(err)
		}
		if got := s.onlyCall(t); got.Status != switchboard.StatusInGroup || dutyLine.cause() != switchboard.Normal ||
			!s.talks.closed[c.Talk] || s.talks.count(fusion.GroupTalk(group)) != 1 {
			t.Errorf("%+v, the duty phone was hung up with %q", got, dutyLine.cause())
		}
	})
}

func TestNoCallIsTakenAfterClose(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.board.Close()
		if l := s.call(switchboard.Caller{Unit: phoneA}, "0001"); l.cause() != switchboard.Overloaded {
			t.Errorf("hung up with %q", l.cause())
		}
	})
}
