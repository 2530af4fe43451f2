package api_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheScreenHasTheDesksQueueWithoutTextsAndLocations(t *testing.T) {
	t.Parallel()
	h, dora := dutyHouse(t)
	ctx, lat, lon := t.Context(), 28.4567, 119.4321
	must[state.Message](t)(login(t, h, "bob").Send(ctx, sdk.NewID(),
		sdk.Message{To: []fusion.Number{dutyPosition}, Text: "有人被困，我家门牌 77 号"}))
	h.Do(command.ReportGive, state.FieldReport{Unit: bobUnit, Stage: state.FirstReport,
		Form: state.ReportForm{Kind: "FIRE", Title: "起火", Counts: map[string]int{"trapped": 2}}})
	must[state.Alert](t)(login(t, h, "alice").Raise(ctx, sdk.NewID(), wire.AlertRequest{Text: "落水", Lat: &lat, Lon: &lon}))

	var desk wire.Queue
	_, body := bearerRequest(t, h, "GET", "/queue", dora.Token(), "")
	if err := json.Unmarshal([]byte(body), &desk); err != nil {
		t.Fatal(err)
	}
	screen := plainScreen(t, h).Queue
	isSame := func(a wire.SituationMatter, b queue.QueueItem) bool { return a.ID == b.ID }
	if !slices.EqualFunc(screen.Items, desk.Items, isSame) || screen.Total != 3 || screen.Lives != 3 {
		t.Fatalf("the screen has %+v, and the desk %s", screen, body)
	}
	shown := string(must[[]byte](t)(json.Marshal(screen)))
	for text, want := range map[string]bool{"落水": false, "起火": true, "门牌": false, "28.4567": false} {
		if strings.Contains(shown, text) != want {
			t.Errorf("the screen has %q: want %t: %s", text, want, shown)
		}
	}
}

func TestTheScreenShowsACallForHelpWithoutItsWords(t *testing.T) {
	t.Parallel()
	h, _ := dutyHouse(t)
	must[state.Message](t)(login(t, h, "bob").Send(t.Context(), sdk.NewID(),
		sdk.Message{To: []fusion.Number{dutyPosition}, Text: "救命，我家门牌 77 号"}))
	must[state.Alert](t)(login(t, h, "alice").Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Text: "门牌 78 号"}))
	h.Do(command.ReportGive, state.FieldReport{Unit: carolUnit, Stage: state.FirstReport,
		Form: state.ReportForm{Kind: "FIRE", Title: "起火，户主13912340001", Counts: map[string]int{"trapped": 2}}})
	link := createLink(t, h, `{"name":"大厅"}`).Secret
	code, shown := bearerRequest(t, h, "GET", "/situation", link, "")
	if code != http.StatusOK || strings.Contains(shown, "门牌") || strings.Contains(shown, "13912340001") ||
		!strings.Contains(shown, "139****0001") || situationOf(t, h, link).Queue.Lives != 3 {
		t.Errorf("%d %s", code, shown)
	}
}

func TestTheScreensMovedPeopleAreCountedOnceAndOutliveTheWarning(t *testing.T) {
	t.Parallel()
	h, dora, n := siteWithWarning(t)
	h.Do(command.ReportGive, state.FieldReport{Unit: bobUnit, Stage: state.FirstReport,
		Form: state.ReportForm{Kind: "FIRE", Title: "起火", Counts: map[string]int{"moved": 20}}})
	must[state.Answers](t)(dora.AnswerFor(t.Context(), n.ID, aliceUnit, state.Statement{Moved: new(35)}))
	must[wire.NoticeInfo](t)(dora.CancelWarning(t.Context(), sdk.NewID(), n.ID, "雨停"))
	got := plainScreen(t, h)
	if len(got.Warnings) != 0 || got.Totals.Figures["moved"] != 35 || !got.Totals.MovedByAnswers {
		t.Errorf("after the lifting: warnings %+v, totals %+v", got.Warnings, got.Totals)
	}
}
