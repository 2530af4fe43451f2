package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAReportThatCallsForHelpIsAnnouncedUntilItIsTakenOver(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	unread := func() []state.Message {
		return must[[]state.Message](t)(state.Look(h.Record, func(v *state.View) ([]state.Message, error) {
			return v.UnreadTexts(0, 10)
		}))
	}
	q := wire.FieldReportRequest{Form: state.ReportForm{Kind: "QUAKE", Title: "后山村地震", Text: "无人员被困"}}
	q.Thread = must[state.Report](t)(alice.GiveReport(t.Context(), sdk.NewID(), q)).ID
	h.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"}) // the incident stays real
	q.Form.Text = "救命，房子塌了"
	r := must[state.Report](t)(alice.GiveReport(t.Context(), sdk.NewID(), q))
	if m := unread(); len(m) != 1 || m[0].Text != "【报灾】后山村地震：救命，房子塌了" || m[0].From != r.Unit || m[0].Exercise != "" {
		t.Fatalf("the desks announce %+v", m)
	}
	again := unread()[0] // as a phone repeats it after a restore
	must[state.Message](t)(alice.Send(t.Context(), again.ID, sdk.Message{To: again.To, Text: again.Text}))
	must[state.Report](t)(dora.ReceiveReport(t.Context(), r.ID, wire.ReportTakeOver{}))
	if m := unread(); len(m) != 0 {
		t.Errorf("after 签收 the desks announce %+v", m)
	}
}
