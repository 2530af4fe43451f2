package api_test

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// dutyHouse makes a site whose dispatcher dora has position 18001. The record's clock is ahead of the node's.
func dutyHouse(t *testing.T) (*apitest.House, *sdk.Client) {
	slow := func() time.Time { return time.Now().Add(-time.Minute) }
	h := apitest.New(t, apitest.Options{Now: slow, Config: api.Config{Emergency: emergency.NewPlan(1, nil, []string{"9"})}})
	dora := login(t, h, "dora")
	_ = must[state.Position](t)(dora.TakePosition(t.Context(), dutyPosition, ""))
	return h, dora
}

func TestAnIncidentGathersWhatBelongsToIt(t *testing.T) {
	h, dora := dutyHouse(t)
	alice, ctx := login(t, h, "alice"), t.Context()
	alert := must[state.Alert](t)(alice.Raise(ctx, sdk.NewID(), wire.AlertRequest{Text: "桥垮了"}))
	id := sdk.NewID()
	q := wire.IncidentRequest{Title: "张村桥梁垮塌", Level: 3, Kind: state.AlertItem, Key: alert.ID.String()}
	x := must[state.Incident](t)(dora.OpenIncident(ctx, id, q))
	if again := must[state.Incident](t)(dora.OpenIncident(ctx, id, q)); again.ID != x.ID || x.Began != alert.Raised ||
		x.Position != dutyPosition {
		t.Errorf("%+v, asked again %+v", x, again)
	}
	_ = must[state.Position](t)(dora.WorkOn(ctx, dutyPosition, x.ID))
	message := must[state.Message](t)(dora.Send(ctx, sdk.NewID(),
		sdk.Message{To: []fusion.Number{group1}, Text: "封路", Sign: true}))
	entry := must[state.Entry](t)(dora.Write(ctx, sdk.NewID(), wire.EntryRequest{Text: "14:05 张村来电", Incident: x.ID}))
	unit := wire.IncidentThing{Kind: state.UnitItem, Key: "12001"}
	// The call isn't over, so it has no record yet.
	call := wire.IncidentThing{Kind: state.CallItem, Key: sdk.NewID().String()}
	for _, thing := range []wire.IncidentThing{unit, call} {
		if err := dora.FileUnder(ctx, x.ID, thing); err != nil {
			t.Fatal(err)
		}
	}
	if err := dora.Unfile(ctx, x.ID, unit); err != nil {
		t.Fatal(err)
	}
	info := must[wire.IncidentInfo](t)(dora.Incident(ctx, x.ID))
	if len(info.Alerts) != 1 || len(info.Messages) != 1 || info.Messages[0].ID != message.ID || len(info.Entries) != 2 || len(info.Items) != 5 || len(info.Calls) != 0 {
		t.Errorf("%+v", info)
	}
	_, err := dora.ChangeIncident(ctx, x.ID, wire.IncidentPatch{State: state.IncidentClosed})
	wantReason(t, err, "result_missing")
	if open := must[[]state.Incident](t)(dora.OpenIncidents(ctx)); len(open) != 1 {
		t.Errorf("%+v", open)
	}
	_ = must[state.Incident](t)(dora.ChangeIncident(ctx, x.ID, wire.IncidentPatch{State: state.IncidentClosed, Result: "已修复"}))
	if open := must[[]state.Incident](t)(dora.OpenIncidents(ctx)); len(open) != 0 {
		t.Errorf("%+v", open)
	}
	correction := must[state.Entry](t)(dora.Write(ctx, sdk.NewID(), wire.EntryRequest{Text: "是李村", Corrects: entry.ID}))
	if correction.Incident != x.ID {
		t.Errorf("the correction is not with the entry: %+v", correction)
	}
}

func TestAnIncidentAndTheListOfOpenOnesComeInPages(t *testing.T) {
	h, dora := dutyHouse(t)
	ctx := t.Context()
	first := must[state.Incident](t)(dora.OpenIncident(ctx, sdk.NewID(), wire.IncidentRequest{Title: "溃坝", Place: "张村"}))
	for i := range 4 {
		_ = must[state.Entry](t)(dora.Write(ctx, sdk.NewID(), wire.EntryRequest{Text: fmt.Sprint("第 ", i), Incident: first.ID}))
		_ = must[state.Incident](t)(dora.OpenIncident(ctx, sdk.NewID(), wire.IncidentRequest{Title: fmt.Sprint("漫水 ", i)}))
	}
	open, pages := []state.Incident(nil), 0
	for q := (url.Values{"open": {"1"}, "limit": {"2"}}); q != nil; pages++ {
		p := listOf[state.Incident](t, h, dora, "/incidents", q)
		open = append(open, p.Items...)
		if q.Set("cursor", p.Next); p.Next == "" {
			q = nil
		}
	}
	if len(open) != 5 || pages != 3 || open[4].ID != first.ID {
		t.Errorf("%d pages: %+v", pages, open)
	}
	if found := listOf[state.Incident](t, h, dora, "/incidents", url.Values{"open": {"1"}, "q": {"张村"}}).Items; len(found) != 1 || found[0].ID != first.ID {
		t.Errorf("found %+v", found)
	}
	if all := listOf[state.IncidentItem](t, h, dora, "/incidents/items", nil); len(all.Items) != 9 || all.Next != "" {
		t.Errorf("%+v", all)
	}
	info := must[wire.IncidentInfo](t)(dora.IncidentPage(ctx, first.ID, "", 3))
	rest := must[wire.IncidentInfo](t)(dora.IncidentPage(ctx, first.ID, info.Next, 3))
	twice := slices.ContainsFunc(rest.Entries, func(e state.Entry) bool {
		return slices.ContainsFunc(info.Entries, func(o state.Entry) bool { return o.ID == e.ID })
	})
	if len(info.Entries) != 3 || len(rest.Entries) != 2 || rest.Next != "" || twice {
		t.Errorf("%+v, then %+v", info, rest)
	}
}

func TestIncidentsAndEntriesAreForThoseWhoSeeEverything(t *testing.T) {
	h, dora := dutyHouse(t)
	ctx := t.Context()
	x := must[state.Incident](t)(dora.OpenIncident(ctx, sdk.NewID(), wire.IncidentRequest{Title: "溃坝"}))
	for _, name := range []string{"alice", "dave"} {
		c := login(t, h, name)
		_, err := c.OpenIncidents(ctx)
		wantReason(t, err, "right_missing")
		_, err = c.Incident(ctx, x.ID)
		wantReason(t, err, "right_missing")
		_, err = c.Write(ctx, sdk.NewID(), wire.EntryRequest{Text: "x"})
		wantReason(t, err, "right_missing")
	}
	_ = must[state.Message](t)(dora.Send(ctx, sdk.NewID(), sdk.Message{To: []fusion.Number{group1}, Text: "通知"}))
	errDone := errors.New("seen")
	err := login(t, h, "alice").Events(ctx, 0, func(e sdk.Event) error {
		switch e.Type {
		case "message":
			return errDone // the last event
		case "incident", "incident_item", "entry":
			t.Errorf("alice is told of %+v", e)
		}
		return nil
	})
	if !errors.Is(err, errDone) {
		t.Error(err)
	}
	_, err = dora.WorkOn(ctx, 18002, x.ID)
	wantReason(t, err, "not_yours")
}

func TestAnEntryIsHeldWithoutAQuorum(t *testing.T) {
	h, dora := dutyHouse(t)
	h.Record.Answers(fusion.E(fusion.CutOff, "no_quorum", ""), true)
	id := sdk.NewID()
	if e := must[state.Entry](t)(dora.Write(t.Context(), id, wire.EntryRequest{Text: "断网，改用短波"})); e.ID != id || e.At != 0 {
		t.Errorf("%+v", e)
	}
}

func TestTheDutyLogTellsWhatHappenedByItself(t *testing.T) {
	h, dora := dutyHouse(t)
	ctx := t.Context()
	signed := must[state.Message](t)(dora.Send(ctx, sdk.NewID(),
		sdk.Message{To: []fusion.Number{group1, aliceUnit}, Text: "请签收", Sign: true}))
	_ = must[state.Receipt](t)(login(t, h, "alice").AddReceipt(ctx, signed.ID, aliceUnit, state.Signed))
	patch := must[state.Patch](t)(dora.Patch(ctx, "联合", group1, group2))
	if err := dora.Part(ctx, patch.ID); err != nil {
		t.Fatal(err)
	}
	h.Do(command.EntryAdd, state.Entry{Kind: state.NodeDownEntry, Text: "node-2"})
	h.Do(command.PositionSet, state.Position{Number: 18002, Name: "二号席"})
	h.Do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "别的席位", Position: 18002})
	urgent := h.Do(command.CallLog, state.CallRecord{From: bobUnit, ToDigits: "119", Start: 1, Result: "answered"})
	h.Do(command.AuditAdd, state.Audit{At: 1, By: "dora", Action: "login", Result: "ok", From: "192.0.2.7"})
	// Includes what was written by a clock that is ahead.
	l := must[wire.ShiftLog](t)(dora.ShiftLog(ctx, dutyPosition, 1, 0))
	kinds := make(map[state.EntryKind]int)
	for _, e := range l.Entries {
		kinds[e.Kind]++
	}
	if kinds[state.PatchedEntry] != 1 || kinds[state.PartedEntry] != 1 || kinds[state.NodeDownEntry] != 1 || kinds[state.NoteEntry] != 0 {
		t.Errorf("entries: %v", kinds)
	}
	if len(l.Messages) != 1 || !slices.ContainsFunc(l.Receipts,
		func(r state.Receipt) bool { return r.Recipient == aliceUnit && r.State == state.Signed }) {
		t.Errorf("messages %+v, receipts %+v", l.Messages, l.Receipts)
	}
	if len(l.Calls) != 1 || l.Calls[0].ID != urgent || len(l.Handovers) != 1 || !slices.ContainsFunc(l.Logins, func(x wire.DeskLogin) bool { return x.User == "dora" && x.Action == "login" }) {
		t.Errorf("calls %+v, handovers %+v, logins %+v", l.Calls, l.Handovers, l.Logins)
	}
	if slices.ContainsFunc(l.Logins, func(x wire.DeskLogin) bool { return x.From != "" }) {
		t.Errorf("a dispatcher sees from where people log in: %+v", l.Logins)
	}
}

func TestWhoStaysLeavesANoteAndKeepsTheSeat(t *testing.T) {
	_, dora := dutyHouse(t)
	before := must[[]state.Position](t)(dora.Positions(t.Context()))[0]
	after := must[state.Position](t)(dora.TakePosition(t.Context(), dutyPosition, "二号泵待修"))
	if after.Occupant != "dora" || after.Since != before.Since {
		t.Errorf("%+v, then %+v", before, after)
	}
}
