package api_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAnOldOrderIsListedBehindNewerOnesUntilADispatcherCallsItOff(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora, bob, now := login(t, h, "dora"), login(t, h, "bob"), state.MillisOf(time.Now())
	order := state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: now - 1000, End: now,
		Cause: state.RollDone, Order: "撤离", Called: []state.RollEntry{{Unit: bobUnit, State: state.RollAnswered}}}
	storeRollCall(t, h, order)
	for range state.DefaultLimit + 1 { // more than a page
		storeRollCall(t, h, state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: now,
			Order: "别处撤离", Called: []state.RollEntry{{Unit: aliceUnit}}})
	}
	wantCurrent := func(c *sdk.Client, count int, hasOrder bool) {
		t.Helper()
		list := must[[]state.RollCall](t)(c.CurrentRollCalls(t.Context()))
		if len(list) != count || (count > 0 && list[count-1].ID == order.ID) != hasOrder {
			t.Errorf("%d lists, want %d, and the order: %v", len(list), count, hasOrder)
		}
	}
	wantCurrent(dora, state.DefaultLimit+2, true)
	wantCurrent(bob, 1, true)
	if _, err := bob.CallOffOrder(t.Context(), order.ID); err == nil {
		t.Error("a member has called the order off")
	}
	if _, err := dora.CallOffOrder(t.Context(), sdk.NewID()); err == nil {
		t.Error("an unknown order was called off")
	}
	if r := must[state.RollCall](t)(dora.CallOffOrder(t.Context(), order.ID)); r.CalledOffBy != "dora" {
		t.Errorf("%+v", r)
	}
	wantCurrent(dora, state.DefaultLimit+1, false)
	wantCurrent(bob, 0, false)
}

func TestACallOffMarksTheEvacuatedAreaOnce(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora := login(t, h, "dora")
	order := state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: state.MillisOf(time.Now()),
		Order: "撤离", Called: []state.RollEntry{{Unit: bobUnit}}}
	storeRollCall(t, h, order)
	must[state.Annotation](t)(dora.PutAnnotation(t.Context(), order.ID, state.AnnotationShape{Kind: "area",
		Text: "撤离区 后山村", Colour: "orange", Points: []state.AnnotationPoint{{Lat: 1}, {Lon: 1}, {Lat: 2}}}))
	for range 2 {
		must[state.RollCall](t)(dora.CallOffOrder(t.Context(), order.ID))
	}
	drawn := must[[]state.Annotation](t)(dora.Annotations(t.Context()))
	if len(drawn) != 1 || drawn[0].Text != "已解除：撤离区 后山村" || drawn[0].Colour != "blue" {
		t.Errorf("%+v", drawn)
	}
}

func TestNoneOf2000OrdersIsMissingFromAPagesInbox(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	missing := make(map[fusion.ID]bool)
	for range 2000 {
		r := state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: state.MillisOf(time.Now()),
			Order: "撤离", Called: []state.RollEntry{{Unit: bobUnit, State: state.RollWaiting}}}
		storeRollCall(t, h, r)
		missing[r.ID] = true
	}
	for _, it := range must[[]wire.InboxItem](t)(login(t, h, "bob").Inbox(t.Context())) {
		delete(missing, it.Order)
	}
	if len(missing) > 0 {
		t.Errorf("%d orders are missing", len(missing))
	}
}
