package delivery_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestAnOrderNamesItsSilentListenersAndCallsARevokedOne(t *testing.T) {
	s := newSite(t)
	order := state.RollCall{ID: fusion.ID{7}, Group: group, Order: "撤离", By: "system", Start: 1, Lines: 1}
	for i, name := range []string{"gone", "page", "revoked", "telephone"} {
		s.addUser(10002+fusion.Number(i), name)
		order.Called = append(order.Called, state.RollEntry{Unit: 10002 + fusion.Number(i), State: state.RollSilent})
	}
	order.Message = state.OrderMessageID(order.ID)
	s.doAs(order.ID, command.RollCallSet, order)
	s.doAs(order.Message, command.MessagePost,
		state.Message{From: sender, To: order.To(), Text: order.Order, Precedence: fusion.Flash, Sign: true})
	v := rulebook.Current.View(s)
	u, _ := v.Unit(10004)
	u.Revoked = true
	s.do(command.UnitSet, u)

	m, _ := v.Message(order.Message)
	online := map[fusion.Number]presence.Entry{10003: {Ways: []string{"mobile"}}, 10005: {Ways: []string{"phone"}}}
	x, _ := delivery.NewReader(v, delivery.Live{Now: m.At + 50_000,
		Presence: func(n fusion.Number) presence.Entry { return online[n] }}).Order(order)
	wantSummary(t, x, "unreachable false {3 0 1 0 0} gone:offline page:not_opened revoked:revoked")

	_, id, _ := v.OrderCallLists(order.ID)
	list := state.Notice{ID: id, Kind: state.CallList, Audience: state.Audience{NamedOnly: true, Groups: order.To()}}
	if called, err := notify.Choose(v, list, notify.Config{}, time.Time{}); len(called) != 4 {
		t.Errorf("the call list has %+v, %v", called, err)
	}

	s.do(command.UserDelete, state.NameKey{Name: "gone"})
	s.do(command.UnitDelete, state.NumberKey{Number: 10002})
	x, _ = s.reader().Order(order)
	wantSummary(t, x, "unreachable false {2 0 2 0 0} gone:deleted revoked:revoked")
	if names, _ := v.FormerNames(); len(names) != 1 || names[0].Name != "gone（已删除）" {
		t.Errorf("the records call them %v", names)
	}
}
