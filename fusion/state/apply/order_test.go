package apply_test

import (
	"iter"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// orderTo gives an open order to a group, with some people on its list.
func (s *site) orderTo(group fusion.Number, text string, people ...fusion.Number) state.RollCall {
	s.t.Helper()
	r := state.RollCall{ID: s.command(command.AuditAdd, nil).ID.Derive("order"), Group: group, Lines: 1,
		Start: state.Millis(s.now), Order: text}
	for _, n := range people {
		r.Called = append(r.Called, state.RollEntry{Unit: n, State: state.RollWaiting})
	}
	r.Message = state.OrderMessageID(r.ID)
	m := state.Message{From: 10001, To: r.To(), Text: text, Precedence: fusion.Flash, Sign: true}
	for _, err := range []error{
		s.doAs(r.Message, command.MessagePost, m).Err(), s.doAs(r.ID, command.RollCallSet, r).Err(),
	} {
		if err != nil {
			s.t.Fatal(err)
		}
	}
	return r
}

func (s *site) endCalling(r state.RollCall) {
	r.End, r.Cause = state.Millis(s.now), state.RollDone
	s.do(command.RollCallSet, r)
}

func (s *site) callOff(order fusion.ID) {
	s.do(command.OrderCallOff, state.OrderCallOff{Order: order, From: fusion.NewNumber(s.number(), 1), Text: "已解除"})
}

func (s *site) callListFor(order fusion.ID, people ...fusion.Number) fusion.ID {
	s.t.Helper()
	_, id, _ := s.view().OrderCallLists(order)
	list := state.Notice{ID: id, Kind: state.CallList, Title: "撤离令", Text: "撤离",
		Audience: state.Audience{Units: people, NamedOnly: true}}
	if err := s.doAs(id, command.NoticeAdd, list).Err(); err != nil {
		s.t.Fatal(err)
	}
	return id
}

func (s *site) listIDs(lists iter.Seq2[state.RollCall, error]) (ids []fusion.ID) {
	for _, r := range must[[]state.RollCall](s.t)(state.Collect(lists)) {
		ids = append(ids, r.ID)
	}
	return ids
}

func (s *site) isUnderOrder(n fusion.Number) bool {
	return must[bool](s.t)(s.view().UnderOrder(n, "", state.Millis(s.now)))
}

func (s *site) toHeed(n fusion.Number) []state.Message {
	return must[[]state.Message](s.t)(state.Collect(s.view().MessagesToHeed(n, 0)))
}

func (s *site) callOffsTo(n fusion.Number) []state.Message {
	return slices.DeleteFunc(s.toHeed(n), func(m state.Message) bool { return m.Text != "已解除" })
}

// tidy runs Expire until nothing is due, in small steps.
func (s *site) tidy(messagesBefore state.Millis) {
	x := state.ExpireChange{Now: state.Millis(s.now), Messages: messagesBefore, Limit: 300}
	for must[bool](s.t)(s.view().ExpireDue(x)) {
		s.do(command.Expire, x)
	}
}

func (s *site) wantFound(order state.RollCall, list fusion.ID) {
	s.t.Helper()
	v, now := s.view(), state.Millis(s.now)
	for name, lists := range map[string]iter.Seq2[state.RollCall, error]{
		"open": v.OpenRollCalls(), "standing": v.StandingOrders(now), "current": v.CurrentRollCalls(now),
		"person's": v.StandingOrdersOf(10002, now), "group's": v.StandingOrdersOf(10100, now),
		"recent": v.RollCallsIn(state.RollCallSpan{From: now}),
	} {
		if !slices.Contains(s.listIDs(lists), order.ID) {
			s.t.Errorf("the %s lists lack the order", name)
		}
	}
	heeded := s.toHeed(10100)
	if len(heeded) != 1 || heeded[0].Order != order.ID {
		s.t.Errorf("the group is to heed %+v", heeded)
	}
	if got := must[fusion.ID](s.t)(v.OrderOfCallList(s.notice(list))); got != order.ID {
		s.t.Errorf("the call list leads to %s", got)
	}
}

func TestNoOrderIsMissingBehindAThousandNewerOnes(t *testing.T) {
	s := sampleSite(t)
	first := s.orderTo(10100, "撤离", 10002)
	list := s.callListFor(first.ID, 10002)
	for range 1001 {
		s.orderTo(10101, "撤离", 10003)
	}
	s.wantFound(first, list)
	all := s.listIDs(s.view().RollCallsIn(state.RollCallSpan{}))
	if rest := s.listIDs(s.view().RollCallsIn(state.RollCallSpan{Before: all[500]})); !slices.Equal(rest, all[501:]) {
		t.Errorf("%d of %d lists follow the 501st", len(rest), len(all))
	}
	if open := s.listIDs(s.view().OpenRollCalls()); len(open) != 1002 || !slices.Equal(open, all) {
		t.Errorf("%d of %d lists are open", len(open), len(all))
	}
}

func TestAnOrderStandsAndTakesConfirmationsUntilItIsCalledOff(t *testing.T) {
	s := sampleSite(t)
	order := s.orderTo(10100, "撤离", 10002, 10003)
	list := s.callListFor(order.ID, 10002)
	s.endCalling(order)
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: order.Message, Recipient: 10002, State: state.Signed})
	word := state.OrderConfirmation{Order: order.ID, Entries: []state.RollEntry{{Unit: 10003, How: "word:li"}}}
	s.do(command.OrderConfirm, word)
	wantConfirmations(t, s.order(order.ID), map[fusion.Number]string{10002: state.RollBySignature, 10003: "word:li"})
	s.now += 2 * int64(state.OrderLapsesAfter)
	if !s.isUnderOrder(10002) || !s.isUnderOrder(10003) || s.isUnderOrder(10001) {
		t.Error("the order must stand for the people on its list, and only for them")
	}
	s.callOff(order.ID)
	s.callOff(order.ID)
	if r := s.order(order.ID); r.CalledOffBy != "zhang" || r.Cause != state.RollDone || s.isUnderOrder(10002) {
		t.Errorf("after the call-off: %+v", r)
	}
	told := s.callOffsTo(10003)
	if len(told) != 1 || told[0].CallsOff != order.ID || !slices.Equal(told[0].To, []fusion.Number{10003, 10100}) {
		t.Errorf("somebody outside the group is told %+v", told)
	}
	if s.notice(list).Open() || !must[state.Message](t)(s.view().Message(order.Message)).Expired {
		t.Error("people are still told to leave")
	}
	if entries := s.entries(); len(entries) != 1 || entries[0].Text != "解除撤离令：撤离" {
		t.Errorf("the duty log has %+v", entries)
	}
	s.refused("roll_call_over", command.OrderConfirm, word)
	s.refused("order_unknown", command.OrderCallOff, state.OrderCallOff{Order: fusion.ID{9}})
}

func TestRetentionSparesOpenAndStandingOrders(t *testing.T) {
	s := sampleSite(t)
	open, standing, over := s.orderTo(10100, "一", 10002), s.orderTo(10100, "二", 10002), s.orderTo(10100, "三", 10002)
	s.endCalling(standing)
	s.callOff(over.ID)
	s.tidy(state.Millis(s.now + 1))
	if kept := s.listIDs(s.view().RollCallsIn(state.RollCallSpan{})); !slices.Equal(kept, []fusion.ID{standing.ID, open.ID}) {
		t.Errorf("kept: %v", kept)
	}
}

func TestACallOffTellsEverybodyOnALongListWithoutAGroup(t *testing.T) {
	s := sampleSite(t)
	var people []fusion.Number
	for n := fusion.Number(11000); len(people) < state.MaxOrdered; n++ {
		s.do(command.UnitSet, state.Unit{Number: n, Name: "村民", Kind: state.PersonUnit})
		people = append(people, n)
	}
	order := s.orderTo(10101, "撤离", people...)
	if s.callOff(order.ID); !must[bool](t)(s.view().CallOffUnfinished(order.ID)) {
		t.Error("one command has told everybody")
	}
	s.tidy(0)
	for _, n := range people {
		if told := s.callOffsTo(n); len(told) != 1 {
			t.Fatalf("%s is told %d times", n, len(told))
		}
	}
}

func TestTheEndOfAnExerciseCallsOnlyItsOrdersOff(t *testing.T) {
	s := sampleSite(t)
	actual := s.orderTo(10100, "撤离", 10002)
	exercise := s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	s.endCalling(s.orderTo(10101, "演练", 10003))
	if s.isUnderOrder(10003) || !must[bool](t)(s.view().UnderOrder(10003, "防汛", state.Millis(s.now))) {
		t.Error("an exercise's order must concern only the exercise's all-clears")
	}
	s.do(command.ExerciseEnd, state.IDKey{ID: exercise})
	if got := s.listIDs(s.view().StandingOrders(state.Millis(s.now))); !slices.Equal(got, []fusion.ID{actual.ID}) {
		t.Errorf("standing: %v", got)
	}
}

func TestOnlyLaterOrdersForThePersonOvertake(t *testing.T) {
	s := sampleSite(t)
	s.orderTo(10100, "之前", 10002)
	order := s.orderTo(10100, "去中学", 10002)
	s.orderTo(10100, "去广场", 10002)
	s.orderTo(10101, "别的组", 10003)
	s.orderTo(10100, "去体育馆", 10002)
	later := must[[]state.Message](t)(s.view().LaterOrdersFor(order.ID, 10002))
	if len(later) != 2 || later[0].Text != "去体育馆" || later[1].Text != "去广场" {
		t.Errorf("%+v", later)
	}
}

func TestAPartnersOrderStandsByItsFieldUntilItIsCalledOff(t *testing.T) {
	s := sampleSite(t)
	m := state.Message{From: 10003, To: []fusion.Number{10100}, Text: "【撤离令：立即撤离】", Precedence: fusion.Flash}
	if s.do(command.MessagePost, m); s.isUnderOrder(10002) {
		t.Error("a quotation counts as an order")
	}
	m.Order = fusion.ID{8}
	if s.doAs(m.Order, command.MessagePost, m); !s.isUnderOrder(10002) {
		t.Error("the order doesn't stand")
	}
	m.Order, m.CallsOff = fusion.ID{}, m.Order
	if s.do(command.MessagePost, m); s.isUnderOrder(10002) {
		t.Error("the order still stands")
	}
}

func TestACallOffReachesTheTownshipAlsoTogetherWithItsOrder(t *testing.T) {
	for _, linkIsUp := range []bool{true, false} {
		county, town := countyAndTownship(t)
		order := county.giveOrder()
		if linkIsUp {
			exchange(county, town)
			if m := must[state.Message](t)(town.view().Message(order.Message)); m.Order != order.ID || !town.isUnderOrder(20001) {
				t.Errorf("the township doesn't know the order: %+v", m)
			}
		}
		county.callOff(order.ID)
		exchange(county, town)
		told := town.callOffsTo(10100)
		if r := town.order(order.ID); r.CalledOff == 0 || r.End == 0 || len(told) != 1 || told[0].CallsOff != order.ID {
			t.Errorf("link up: %v; the township has %+v, and is told %+v", linkIsUp, r, told)
		}
	}
}

func TestATownshipCallsTheCountysOrderOffOnlyForItself(t *testing.T) {
	county, town := countyAndTownship(t)
	order := county.giveOrder()
	exchange(county, town)
	town.callOff(order.ID)
	exchange(county, town)
	if town.isUnderOrder(20001) || len(town.callOffsTo(10100)) != 1 {
		t.Error("the township's people aren't released")
	}
	if !county.isUnderOrder(10002) || len(county.callOffsTo(10100)) != 0 {
		t.Error("the county's people are released")
	}
}

func TestAMessageCannotTakeTheIDOfACallOff(t *testing.T) {
	s := sampleSite(t)
	order := s.orderTo(10100, "撤离", 10002)
	if s.doAs(order.ID.Derive("call-off 0"), command.MessagePost, messageTo(10100)).Err() == nil {
		t.Error("the message is accepted")
	}
}

func TestConferencesAreNotDeletedByCount(t *testing.T) {
	s := sampleSite(t)
	for range 301 {
		s.do(command.GroupSet, state.Group{Number: 19500, Name: "会商", Kind: state.TemporaryGroup, Ends: state.Millis(s.now + 1e6)})
		s.do(command.ConferenceOpen, state.ConferenceOpening{Group: 19500, Name: "会商", Opener: 10001, Line: []fusion.Number{10001}})
		s.do(command.GroupDelete, state.NumberKey{Number: 19500})
	}
	if all := must[[]state.Conference](t)(state.Collect(s.view().AllConferences())); len(all) != 301 {
		t.Errorf("%d conferences are kept", len(all))
	}
}
