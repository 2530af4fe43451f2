package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const villager, warden fusion.Number = 10010, 10011

// orderToTwo gives an order to a villager with only a mobile, and to a warden who has confirmed it.
func (s *site) orderToTwo() state.RollCall {
	s.addPerson(state.Contact{Unit: villager})
	s.addPerson(state.Contact{Unit: warden})
	order := state.RollCall{ID: s.newID(), Group: 11001, Lines: 1, Start: state.MillisOf(s.now()), Order: "撤到中学",
		Called: []state.RollEntry{{Unit: villager, State: state.RollWaiting}, {Unit: warden, State: state.RollAnswered}}}
	s.must(s.apply(command.RollCallSet, order.ID, order))
	return order
}

func (s *site) endCalling(order state.RollCall, cause state.RollEnd) {
	order.End, order.Cause = state.MillisOf(s.now()), cause
	s.do(command.RollCallSet, order)
}

func (s *site) confirmedOf(order fusion.ID) int {
	r, _, err := state.Get(s, (*state.View).RollCall, order)
	s.must(err)
	return r.Answered()
}

func TestSomebodyWithOnlyAMobileIsTextedAndCalledUntilTheyConfirmAnOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		order := s.orderToTwo()
		node := s.start("a", "sms")
		s.runUntil(20 * time.Second)
		if texts := s.sent("sms", mobile(villager)); len(texts) != 1 || !strings.Contains(texts[0].text, "撤到中学") {
			t.Fatalf("the texts are %+v", texts)
		}
		s.runUntil(30 * time.Minute)
		s.endCalling(order, state.RollDone)
		s.runUntil(90 * time.Minute)
		calls := s.sent("call", mobile(villager))
		if last := calls[len(calls)-1]; calls[0].at > 70*time.Second || last.at < 79*time.Minute || !strings.Contains(last.text, "撤到中学") {
			t.Errorf("the calls are %+v", calls)
		}
		if confirmed, err := node.Replied(t.Context(), mobile(villager), "收到"); !confirmed || s.confirmedOf(order.ID) != 2 {
			t.Fatalf("the reply confirms %v, %v", confirmed, err)
		}
		s.runUntil(2 * time.Hour)
		if len(s.sent("call", "")) != len(calls) || len(s.sent("sms", "")) != 1 {
			t.Errorf("somebody who has confirmed is reminded: %+v", s.outputs)
		}
	})
}

func TestAnOrderWhoseListIsClosedCallsNobodyButTakesALateReply(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		order := s.orderToTwo()
		node := s.start("a", "sms")
		s.runUntil(20 * time.Second)
		s.endCalling(order, state.RollStopped)
		s.runUntil(10 * time.Minute)
		if calls := s.sent("call", ""); len(calls) > 0 {
			t.Errorf("the calls are %+v", calls)
		}
		if confirmed, err := node.Replied(t.Context(), mobile(villager), "收到"); !confirmed || s.confirmedOf(order.ID) != 2 {
			t.Errorf("the reply confirms %v, %v", confirmed, err)
		}
	})
}

func TestSomebodyAtAPageHasAMinuteAndAStoppedListIsNotStartedAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.pages = []fusion.Number{villager}
		list := state.CallListID(s.orderToTwo().ID, 0)
		s.start("a", "sms")
		if s.runUntil(55 * time.Second); !s.notice(list).ID.IsZero() {
			t.Error("the list has begun within a minute")
		}
		s.runUntil(70 * time.Second)
		s.do(command.NoticeEnd, state.NoticeEnding{ID: list, Cause: state.NoticeStopped})
		if s.runUntil(10 * time.Minute); len(s.outputs) > 0 {
			t.Errorf("%+v", s.outputs)
		}
	})
}

func TestAnOldOrderThatNobodyHasCalledOffStartsNoCalls(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.endCalling(s.orderToTwo(), state.RollDone)
		s.runUntil(48 * time.Hour)
		s.start("a", "sms")
		if s.runUntil(48*time.Hour + 5*time.Minute); len(s.outputs) > 0 {
			t.Errorf("%+v", s.outputs)
		}
	})
}
