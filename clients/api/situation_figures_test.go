package api_test

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func plainScreen(t *testing.T, h *apitest.House) wire.Situation {
	t.Helper()
	return situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret)
}

func itemsOfKind(s wire.Situation, kind string) []wire.SituationItem {
	return slices.DeleteFunc(slices.Clone(s.Items), func(x wire.SituationItem) bool { return x.Kind != kind })
}

func TestTheScreenListsWarningsInForceTheGravestFirst(t *testing.T) {
	t.Parallel()
	h, dora, red := siteWithWarning(t)
	blue := notify.WarningDraft{Hazard: "台风", Colour: warning.Blue, Divisions: []string{"331124"}, Place: "松阳县"}
	must[wire.NoticeInfo](t)(dora.Warn(t.Context(), sdk.NewID(), blue))
	if err := login(t, h, "alice").NoticeReceipt(t.Context(), red.ID, state.FoundConfirmed); err != nil {
		t.Fatal(err)
	}
	got := plainScreen(t, h).Warnings
	if len(got) != 2 || got[0].ID != red.ID || got[0].Listed != 252 || got[0].Reached != 1 || len(got[0].Area) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestTheScreenShowsTheResponseLevel(t *testing.T) {
	t.Parallel()
	r := newPlanSite(t, "- {level: IV, do: message, title: 通报, to: [一组], text: 到岗}")
	r.start(2)
	if got := plainScreen(t, r.House).Responses; len(got) != 1 || got[0].Name != "防台风" || got[0].Level != 2 {
		t.Errorf("%+v", got)
	}
}

func TestTheScreenCountsEachIncidentOnceAndExercisesApart(t *testing.T) {
	t.Parallel()
	h, dora := dutyHouse(t)
	form := func(trapped int) state.ReportForm {
		return state.ReportForm{Kind: "FIRE", Title: "起火", Counts: map[string]int{"trapped": trapped}}
	}
	give := func(trapped int) state.Report {
		id := h.Do(command.ReportGive,
			state.FieldReport{Unit: aliceUnit, Stage: state.FirstReport, Form: form(trapped)})
		return must[state.Report](t)(dora.ReceiveReport(t.Context(), id, wire.ReportTakeOver{}))
	}
	first, duplicate := give(4), give(5)
	h.Do(command.ReportMerge, state.ReportMerging{Incident: duplicate.Incident, Into: first.Incident})
	draft := state.ReportDrafting{Incident: first.Incident, Form: form(6)}
	draft.Form.Title, draft.Form.Level = "厂房起火", 1
	h.Do(command.ReportDraft, draft)
	give(10)
	h.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "演练"})
	give(100)

	got := plainScreen(t, h)
	if !reflect.DeepEqual([]wire.SituationTotals{got.Totals, got.ExerciseTotals}, []wire.SituationTotals{
		{Figures: map[string]int{"trapped": 16}, Incidents: 2, Unsigned: 1},
		{Figures: map[string]int{"trapped": 100}, Incidents: 1},
	}) {
		t.Errorf("%+v, %+v", got.Totals, got.ExerciseTotals)
	}
	if gravest := itemsOfKind(got, "incident")[0]; gravest.Figures["trapped"] != 6 {
		t.Errorf("%+v", gravest)
	}
	var due []string
	for _, x := range itemsOfKind(got, "deadline") {
		if strings.HasPrefix(x.ID, first.Incident.String()) && x.Due > x.Since {
			due = append(due, x.State)
		}
	}
	if !slices.Equal(due, []string{"phone", "unsigned"}) {
		t.Errorf("%+v", itemsOfKind(got, "deadline"))
	}
}

func TestADispatcherGetsTheScreensTableForPaper(t *testing.T) {
	t.Parallel()
	h, dora := dutyHouse(t)
	alice := login(t, h, "alice")
	must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Text: "门牌 78 号"}))
	must[state.Message](t)(login(t, h, "bob").Send(t.Context(), sdk.NewID(),
		sdk.Message{To: []fusion.Number{dutyPosition}, Text: "急需饮用水50箱"}))
	var sheet wire.SituationSheet
	_, text := bearerRequest(t, h, "GET", "/situation/table", dora.Token(), "")
	if err := json.Unmarshal([]byte(text), &sheet); err != nil {
		t.Fatal(err)
	}
	screen := plainScreen(t, h)
	if total := sheet.Table.Total; total.Figures["calls"].Count != 1 || total.Untaken != 1 ||
		!reflect.DeepEqual(sheet.Table, screen.Table) {
		t.Errorf("on paper %+v, on the screen %+v", sheet.Table, screen.Table)
	}
	if q := screen.Queue; q.Total != 2 || q.Items[1].Lead.Kind != "text" {
		t.Errorf("the request for water: %+v", q)
	}
	if code, text := bearerRequest(t, h, "GET", "/situation/table", alice.Token(), ""); code != http.StatusForbidden {
		t.Errorf("a field member gets %d %s", code, text)
	}
}

func TestTheScreenGetsAnOrdersWholeText(t *testing.T) {
	t.Parallel()
	h, id, text := phoneSite(t, apitest.Options{}), apitest.NewID(), strings.Repeat("水位上涨，", 20)+"立即撤离"
	h.DoAs(id, command.RollCallSet, state.RollCall{ID: id, Group: group1, Lines: 1, Start: 5000, Order: text,
		Called: []state.RollEntry{{Unit: aliceUnit, State: state.RollWaiting}}})
	if got := itemsOfKind(plainScreen(t, h), "order"); len(got) != 1 || got[0].What != text {
		t.Errorf("%+v", got)
	}
}

func TestADispatcherWhoHasHandedOverIsNotOutOfTouch(t *testing.T) {
	t.Parallel()
	h := apitest.New(t, apitest.Options{})
	for _, user := range []string{"bob", "alice", "bob"} {
		h.Do(command.PositionTake, state.HandoverChange{Position: dutyPosition, To: user})
	}
	h.Presence.Enter(aliceUnit, "console")() // and leaves at once
	h.Presence.Enter(bobUnit, "console")()
	if got := itemsOfKind(plainScreen(t, h), "person"); len(got) != 1 || got[0].Who != "bob" {
		t.Errorf("%+v", got)
	}
}
