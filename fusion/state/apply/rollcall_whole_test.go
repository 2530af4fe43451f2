package apply_test

import (
	"math"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func fillList(r *state.RollCall) {
	r.Called = nil
	for n := range fusion.Number(state.MaxOrdered) {
		r.Called = append(r.Called, state.RollEntry{Unit: 11000 + n, State: state.RollWaiting})
	}
}

func TestAnotherSitesConfirmationCountsBeyondOurList(t *testing.T) {
	county, town := countyAndTownship(t)
	given := county.giveOrder()
	fillList(&given)
	county.do(command.RollCallSet, given)
	exchange(county, town)
	r := town.order(given.ID)
	r.Called[0].State, r.Called[0].How = state.RollAnswered, state.RollByKey
	town.do(command.RollCallSet, r.AsPayload())
	exchange(county, town)
	if whole := must[state.RollCall](t)(county.view().WholeOrder(county.order(given.ID))); whole.Answered() != 1 {
		t.Errorf("%+v", whole.Called[state.MaxOrdered:])
	}
}

func TestACallListSignsForThoseWhomTheOrdersListCannotTake(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*state.RollCall)
		signs  bool
	}{
		"listed":          {func(*state.RollCall) {}, false},
		"beyond the list": {fillList, true},
		"after the end":   {func(r *state.RollCall) { r.End, r.Cause = 2, state.RollStopped }, true},
	} {
		county, town := countyAndTownship(t)
		id := county.giveOrder().ID
		exchange(county, town)
		order := town.order(id)
		c.change(&order)
		town.do(command.RollCallSet, order.AsPayload())
		list := town.callListOf(id)
		found := state.Finding{Notice: list, Unit: 20001, What: state.FoundConfirmed, Means: state.ByCall}
		town.do(command.NoticeFind, state.Findings{Items: []state.Finding{found}})
		exchange(county, town)
		receipts := must[[]state.Receipt](t)(county.view().Receipts(order.Message))
		if slices.ContainsFunc(receipts, func(r state.Receipt) bool { return r.State == state.Signed }) != c.signs {
			t.Errorf("%s: the county has %+v", name, receipts)
		}
	}
}

func TestAnEndedOrderKeepsThePeopleBeyondItsList(t *testing.T) {
	county, _ := countyAndTownship(t)
	order := county.giveOrder()
	fillList(&order)
	order.End, order.Cause = 2, state.RollStopped
	county.do(command.RollCallSet, order)
	county.addUndialled(1, 10100)
	county.do(command.GroupDelete, state.NumberKey{Number: 10100})
	whole := must[state.RollCall](t)(county.view().WholeOrder(order))
	whole.Called = whole.Called[state.MaxOrdered:]
	wantConfirmations(t, whole, map[fusion.Number]string{10002: "", 20001: "", 20002: "", 20003: ""})
}

// callListOf starts an order's call list for 20001.
func (s *site) callListOf(id fusion.ID) fusion.ID {
	_, list, _ := s.view().OrderCallLists(id)
	s.doAs(list, command.NoticeAdd, state.Notice{ID: list, Kind: state.CallList, Title: "撤离令",
		Audience: state.Audience{Units: []fusion.Number{20001}, NamedOnly: true}})
	s.do(command.NoticeList, state.NoticeListing{Notice: list, Complete: true,
		Recipients: []state.Recipient{{Unit: 20001, Name: "甲", Why: state.ByName}}})
	return list
}

func TestASignatureAfterAnOrdersEndCountsForItsCallList(t *testing.T) {
	county, town := countyAndTownship(t)
	id := county.giveOrder().ID
	exchange(county, town)
	town.callListOf(id)
	order := town.order(id)
	order.End = 2
	town.do(command.ReceiptAdd, state.ReceiptChange{Message: order.Message, Recipient: 20001, State: state.Signed})
	if news, err := town.view().NewsForCallList(order); len(news) != 1 || news[0].Unit != 20001 {
		t.Errorf("%+v, %v", news, err)
	}
}

func TestAnEndedOrderKeepsAnOpenGroupsSigners(t *testing.T) {
	s := federated(t, 1)
	group := must[state.Group](t)(s.view().Group(10100))
	group.Open = true
	s.do(command.GroupSet, group)
	order := s.giveOrder()
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: order.Message, Recipient: 10003, State: state.Signed})
	fillList(&order)
	order.End, order.Cause = math.MaxInt64, state.RollStopped
	s.do(command.RollCallSet, order)
	if whole := must[state.RollCall](t)(s.view().WholeOrder(order)); whole.Answered() != 1 {
		t.Errorf("%+v", whole.Called[state.MaxOrdered:])
	}
}

func TestAnOrdersEndTakesItsCallListsLastConfirmations(t *testing.T) {
	county, town := countyAndTownship(t)
	id := county.giveOrder().ID
	exchange(county, town)
	town.do(command.NoticeFind, state.Findings{Items: []state.Finding{
		{Notice: town.callListOf(id), Unit: 20001, What: state.FoundConfirmed, Means: state.ByOperator}}})
	order := town.order(id)
	order.End, order.Cause = math.MaxInt64, state.RollStopped
	town.do(command.RollCallSet, order)
	if order = town.order(id); order.Answered() != 1 {
		t.Errorf("%+v", order.Called)
	}
}

func TestAReplyBySMSToACallListConfirmsTheOrderAndTheListSaysHow(t *testing.T) {
	for _, replyIsLate := range []bool{false, true} {
		county, town := countyAndTownship(t)
		id := county.giveOrder().ID
		exchange(county, town)
		found := state.Finding{Notice: town.callListOf(id), Unit: 20001, What: state.FoundConfirmed, Means: state.ByText}
		steps := []func(){
			func() { town.do(command.NoticeFind, state.Findings{Items: []state.Finding{found}}) },
			func() {
				order := town.order(id)
				order.End, order.Cause = math.MaxInt64, state.RollStopped
				town.do(command.RollCallSet, order)
			},
		}
		if replyIsLate {
			slices.Reverse(steps)
		}
		for _, step := range steps {
			step()
		}
		exchange(county, town)
		for _, s := range []*site{county, town} {
			byText := func(e state.RollEntry) bool { return e.Unit == 20001 && e.How == state.RollByText }
			if list := s.order(id).Called; !slices.ContainsFunc(list, byText) {
				t.Errorf("with a late reply (%t), site %d has %+v", replyIsLate, s.number(), list)
			}
		}
	}
}

func TestNobodyInheritsADeletedPersonsPlaceInAnOrder(t *testing.T) {
	s := federated(t, 1)
	s.do(command.UnitSet, state.Unit{Number: 10777, Name: "村民", Kind: state.PersonUnit})
	s.giveOrder()
	s.do(command.UnitDelete, state.NumberKey{Number: 10777})
	s.refused("number_retired", command.UnitSet, state.Unit{Number: 10777, Name: "新人", Kind: state.PersonUnit})
}
