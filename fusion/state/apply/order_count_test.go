package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func headCount(order fusion.ID, unit fusion.Number, moved int) state.OrderConfirmation {
	return state.OrderConfirmation{Order: order,
		Entries: []state.RollEntry{{Unit: unit, How: state.RollBySignature, Moved: moved, Counted: 1}}}
}

func (s *site) wantTotals(order fusion.ID, want state.Totals) {
	s.t.Helper()
	if got := must[state.RollCall](s.t)(s.view().Account(s.order(order))).Totals; got != want {
		s.t.Errorf("site %d counts %+v, want %+v", s.number(), got, want)
	}
}

func TestAHeadCountConfirmsAnOrderAndCanBeCorrectedWhileThatStands(t *testing.T) {
	county, town := countyAndTownship(t)
	given := county.giveOrder()
	exchange(county, town)
	town.do(command.OrderConfirm, headCount(given.ID, 20001, 35))
	county.do(command.OrderConfirm, headCount(given.ID, 10002, 0))
	exchange(county, town)
	county.wantTotals(given.ID, state.Totals{Meant: 4, Confirmed: 2, Moved: 35, Reporters: 2})

	given.End, given.Cause = 9, state.RollDone
	county.do(command.RollCallSet, given) // its node knows of no count
	town.do(command.OrderConfirm, headCount(given.ID, 20001, 32))
	exchange(county, town)
	county.wantTotals(given.ID, state.Totals{Meant: 4, Confirmed: 2, Moved: 32, Reporters: 2})
	town.wantTotals(given.ID, state.Totals{Meant: 3, Confirmed: 1, Moved: 32, Reporters: 1})

	county.refused("bad_answer", command.OrderConfirm, headCount(given.ID, 10002, -1))
	county.do(command.OrderCallOff, state.OrderCallOff{Order: given.ID, From: 10001, Text: "解除"})
	county.refused("roll_call_over", command.OrderConfirm, headCount(given.ID, 10002, 7))
}

func TestAFigureThatAnswersAnOrdersCallListIsTheOrdersHeadCount(t *testing.T) {
	county, _ := countyAndTownship(t)
	order := county.giveOrder().ID
	list := state.CallListID(order, 0)
	county.doAs(list, command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "撤离令",
		Audience: state.Audience{Units: []fusion.Number{10002}, NamedOnly: true}})
	county.listToConfirm(list, 10002)
	county.do(command.NoticeAnswer,
		state.Answering{Notice: list, Unit: 10002, Said: state.Statement{Moved: new(12)}, Means: state.ByText})
	county.wantTotals(order, state.Totals{Meant: 4, Confirmed: 1, Moved: 12, Reporters: 1})
}

func TestTheRecordRefusesToCallForAnOrderThatIsCalledOff(t *testing.T) {
	county, _ := countyAndTownship(t)
	order := county.giveOrder().ID
	county.do(command.OrderCallOff, state.OrderCallOff{Order: order, From: 10001, Text: "解除"})
	cmd := county.command(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "撤离令",
		Audience: state.Audience{Units: []fusion.Number{10002}, NamedOnly: true}})
	cmd.ID = state.CallListID(order, 0)
	if res := county.apply(cmd); res.Reason != "roll_call_over" {
		t.Errorf("%+v", res)
	}
}

func TestAnOrdersAccountHasTheMembersWhomItsStoredListLacks(t *testing.T) {
	county, town := countyAndTownship(t)
	r := state.RollCall{ID: fusion.ID{7}, Group: 10100, Lines: 1, Node: "a", Start: 1, Order: "撤离",
		Message: state.OrderMessageID(fusion.ID{7}), Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}}
	county.doAs(r.ID, command.RollCallSet, r)
	county.doAs(r.Message, command.MessagePost, state.Message{From: 10001, To: r.To(), Text: r.Order, Sign: true})
	exchange(county, town)
	town.do(command.ReceiptAdd, state.ReceiptChange{Message: r.Message, Recipient: 20002, State: state.Signed})
	exchange(county, town)
	county.wantTotals(r.ID, state.Totals{Meant: 4, Confirmed: 1})
}
