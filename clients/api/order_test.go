package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// storeRollCall stores a new roll-call as the node that runs it does.
func storeRollCall(t *testing.T, h *apitest.House, r state.RollCall) {
	t.Helper()
	storeRollCallAs(t, h, r.ID, r)
}

func storeRollCallAs(t *testing.T, h *apitest.House, id fusion.ID, r state.RollCall) {
	t.Helper()
	cmd := must[command.Command](t)(command.New(command.RollCallSet, id, uint64(r.Start)<<16, int64(r.Start), r.By, r))
	if res, err := h.Record.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
		t.Fatal(err, res.Err())
	}
}

func TestAPersonOnAnOrdersListSeesTheOrderAndHisOwnEntry(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	now := state.Millis(time.Now().UnixMilli())
	events := make(chan state.RollCall, 10)
	follow := func(user string) *sdk.Client {
		c := login(t, h, user)
		must[*sdk.Session](t)(c.Open(t.Context(), newEventsOnly, sdk.Handler{Event: func(e sdk.Event) {
			var r state.RollCall
			if e.Type == "roll_call" && json.Unmarshal(e.Data, &r) == nil {
				events <- r
			}
		}}))
		return c
	}
	bob, carol := follow("bob"), follow("carol")
	called := []state.RollEntry{{Unit: aliceUnit, State: state.RollWaiting},
		{Unit: bobUnit, State: state.RollWaiting, Absent: true}}
	// A roll-call, not an order.
	storeRollCall(t, h, state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: now, Called: called})
	order := state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: now + 1, Called: called, Order: "全体立即撤离"}
	storeRollCall(t, h, order)
	checkOwnEntry := func(where string, r state.RollCall) {
		t.Helper()
		if r.ID != order.ID || r.Order != order.Order || r.By != "dora" || len(r.Called) != 1 || r.Called[0].Unit != bobUnit {
			t.Errorf("%s: %+v", where, r)
		}
	}
	select {
	case r := <-events:
		checkOwnEntry("told at once", r)
	case <-time.After(10 * time.Second):
		t.Fatal("bob was not told of the order")
	}
	for i := range order.Called { // somebody else confirms first, then bob
		order.Called = slices.Clone(order.Called)
		order.Called[i].State = state.RollAnswered
		storeRollCallAs(t, h, sdk.NewID(), order)
	}
	select {
	case r := <-events:
		if checkOwnEntry("told of his confirmation", r); r.Called[0].State != state.RollAnswered {
			t.Errorf("bob was told that somebody else has confirmed: %+v", r)
		}
	case <-time.After(10 * time.Second):
		t.Fatal("bob was not told of his own confirmation")
	}
	if list := must[[]state.RollCall](t)(bob.RollCalls(t.Context())); len(list) != 1 {
		t.Errorf("bob sees %+v", list)
	} else {
		checkOwnEntry("read later", list[0])
	}
	if list := must[[]state.RollCall](t)(carol.RollCalls(t.Context())); len(list) != 0 || len(events) != 0 {
		t.Errorf("carol, who isn't on the list, sees %+v, and %d more events came", list, len(events))
	}
	if list := must[[]state.RollCall](t)(login(t, h, "dora").RollCalls(t.Context())); len(list) != 2 || len(list[0].Called) != 2 {
		t.Errorf("the dispatcher sees %+v", list)
	}
}

func TestTheShiftLogKeepsWhoHasConfirmedAnOrderAfterItsEnd(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora, start := login(t, h, "dora"), state.Millis(time.Now().UnixMilli())
	r := state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: start, End: start + 5000,
		Cause: state.RollStopped, Order: "撤离", Called: []state.RollEntry{
			{Unit: aliceUnit, State: state.RollAnswered, At: start + 3000, How: "message"},
			{Unit: bobUnit, State: state.RollSilent},
		}}
	storeRollCall(t, h, r)
	log := shiftLog(t, h, dora, start+4000, start+9000)
	if len(log.RollCalls) != 1 || log.RollCalls[0].Called[0].At != start+3000 || log.RollCalls[0].Called[1].State != state.RollSilent {
		t.Errorf("%+v", log.RollCalls)
	}
	if log := shiftLog(t, h, dora, start+6000, start+9000); len(log.RollCalls) != 0 {
		t.Errorf("the log of a later period has the order: %+v", log.RollCalls)
	}
}

func TestTheShiftLogAndTheSituationNameARadioThatHasConfirmedOnlyTheSignal(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	start := state.MillisOf(time.Now())
	r := state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: start, Order: "撤离",
		Called: []state.RollEntry{{Name: "一队电台", Net: "dmr", State: state.RollAnswered, At: start, How: state.RollByKey}}}
	storeRollCall(t, h, r)
	logged := shiftLog(t, h, login(t, h, "dora"), start-1000, start+1000).SignalOnly
	if len(logged) != 1 || logged[0].Order != r.ID || fmt.Sprint(logged[0].Names) != "[一队电台]" {
		t.Errorf("the log: %+v", logged)
	}
	shown := situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret).Items
	if len(shown) != 1 || fmt.Sprint(shown[0].SignalOnly) != "[一队电台]" {
		t.Errorf("the situation: %+v", shown)
	}
}

// namesJournal writes the names in an export's orders.
type namesJournal struct{ api.Journal }

func (namesJournal) Export(_ context.Context, w io.Writer, set journal.ExportSet) error {
	for _, r := range set.RollCalls {
		for _, e := range r.Called {
			if _, err := fmt.Fprintln(w, set.Names.Person(r.By), set.Names.Name(r.Group), set.Names.Name(e.Unit)); err != nil {
				return err
			}
		}
	}
	return nil
}

func TestAnExportKnowsTheNamesOfThoseWhoWereOrdered(t *testing.T) {
	h := apitest.New(t, apitest.Options{Journal: namesJournal{}})
	now := state.Millis(time.Now().UnixMilli())
	storeRollCall(t, h, state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora", Start: now, Order: "撤离",
		Called: []state.RollEntry{{Unit: bobUnit, State: state.RollWaiting}}})
	code, text := fetch(t, h, "dora", fmt.Sprintf("/export?from=%d&to=%d", now-1000, now+1000))
	if code != http.StatusOK || strings.TrimSpace(text) != "dora 一组 bob" {
		t.Errorf("%d %q", code, text)
	}
}
