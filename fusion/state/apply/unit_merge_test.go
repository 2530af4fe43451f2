package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func siteWithDouble(t *testing.T) *site {
	s := federated(t, 1)
	for i, duty := range []string{"镇长", "副镇长"} {
		n := fusion.Number(10777 + i)
		s.do(command.UnitSet, state.Unit{Number: n, Name: "干部", Kind: state.PersonUnit})
		s.do(command.ContactSet, state.Contact{Unit: n, Duty: duty})
	}
	return s
}

func TestAMergeKeepsBothDuties(t *testing.T) {
	s := siteWithDouble(t)
	s.do(command.PeopleMerge, state.PeopleMerge{From: 10777, Into: 10778})
	if c := must[state.Contact](t)(s.view().Contact(10778)); c.Duty != "副镇长、镇长" {
		t.Error(c.Duty)
	}
}

func TestAnOpenOrderListsAMergedPersonOnce(t *testing.T) {
	s := siteWithDouble(t)
	order := s.giveOrder()
	order.Called = []state.RollEntry{
		{Unit: 10777, State: state.RollAnswered, How: state.RollByKey}, {Unit: 10778, State: state.RollSilent}}
	s.do(command.RollCallSet, order)
	s.do(command.PeopleMerge, state.PeopleMerge{From: 10777, Into: 10778})
	if rows := must[[]state.RollEntry](t)(s.view().WithoutDoubles(order.Called)); len(rows) != 1 || rows[0].How == "" {
		t.Errorf("%+v", rows)
	}
	order.Called = order.Called[1:] // the list of a node that has missed the key
	s.do(command.RollCallSet, order)
	wantConfirmations(t, s.order(order.ID), map[fusion.Number]string{10778: state.RollByKey})
}

func TestAnotherSitesOrderIsConfirmedUnderBothNumbers(t *testing.T) {
	order := state.RollCall{Site: 2, Order: "撤离", Called: []state.RollEntry{{Unit: 10777, State: state.RollSilent}}}
	merged := map[fusion.Number]fusion.Number{10777: 10778}
	order.FollowMerges(merged)
	order.Called[1].State = state.RollAnswered
	if !order.FollowMerges(merged) || order.Answered() != 2 {
		t.Errorf("%+v", order.Called)
	}
}

func TestNobodyIsDeletedDuringTheirAlert(t *testing.T) {
	s := siteWithDouble(t)
	s.do(command.AlertRaise, state.Alert{Unit: 10777})
	s.refused("unit_in_alert", command.UnitDelete, state.NumberKey{Number: 10777})
}
