package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAUnitReportsAndOnlyASignerSigns(t *testing.T) {
	h, dora := dutyHouse(t)
	alice, bob, ctx := login(t, h, "alice"), login(t, h, "bob"), t.Context()
	form, id := state.ReportForm{Kind: "FIRE", Title: "仓库起火", Level: 3}, sdk.NewID()
	given := must[state.Report](t)(alice.GiveReport(ctx, id, wire.FieldReportRequest{Form: form}))
	_ = must[state.Report](t)(alice.GiveReport(ctx, id, wire.FieldReportRequest{Form: form}))
	if all := must[[]state.ReportChain](t)(dora.ReportChains(ctx)); len(all) != 1 || all[0].Waiting != 1 || given.Stage != state.FirstReport {
		t.Fatalf("a report that was sent twice: %+v", all)
	}
	_, err := bob.Report(ctx, id)
	wantReason(t, err, "report_unknown")
	_, err = bob.GiveReport(ctx, id, wire.FieldReportRequest{Form: form})
	wantReason(t, err, "report_unknown")
	if _, err := alice.Reports(ctx, given.Incident); err == nil {
		t.Error("a unit reads the site's reports")
	}
	if _, err := alice.ReceiveReport(ctx, id, wire.ReportTakeOver{}); err == nil {
		t.Error("a unit takes its own report over")
	}
	_ = must[state.Report](t)(dora.ReceiveReport(ctx, id, wire.ReportTakeOver{Note: "注意安全"}))
	if r := must[state.Report](t)(alice.Report(ctx, id)); r.Receipt == nil || r.Receipt.Note != "注意安全" {
		t.Errorf("%+v", r)
	}

	// The site's own report can be signed only by the users that the rules name.
	draft := must[state.Report](t)(dora.DraftReport(ctx, sdk.NewID(), wire.ReportDraft{Incident: given.Incident, Form: form}))
	rules := state.ReportRules{Limits: make([]state.ReportLimit, 5), Signers: []string{"alice"}}
	if _, err := dora.SetReportRules(ctx, rules); err == nil {
		t.Error("a dispatcher changes the rules")
	}
	h.Do(command.ReportRules, rules)
	_, err = dora.SignReport(ctx, draft.ID, wire.ReportSignature{Revision: draft.Revision})
	wantReason(t, err, "not_a_signer")
	if ch := must[state.ReportChain](t)(dora.SetReportTimes(ctx, given.Incident, state.ReportTimes{Every: 60})); ch.Due == 0 {
		t.Errorf("%+v", ch)
	}
}
