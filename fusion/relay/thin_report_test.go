package relay_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnIncidentReportCrossesBeidouWithItsFiguresFirst(t *testing.T) {
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		p := startThin(t, texts)
		county, city := p.records[0], p.records[1]
		county.do(t, command.SitePlaceSet, state.SitePlace{Code: "330324", Parent: 2})
		p.connectThin(beidou, nil)
		time.Sleep(15 * time.Minute)
		form := state.ReportForm{Kind: "11B37", Title: "山早村山体滑坡", Level: 2, Place: "岩坦镇山早村", Counts: map[string]int{"missing": 9, "trapped": 120},
			Text: strings.Repeat("后山滑坡堵塞河道，水位上涨很快。", 6)}
		id := county.do(t, command.ReportDraft, state.ReportDrafting{Form: form})
		draft, _ := state.Find(county, (*state.View).Report, id)
		county.do(t, command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
		began := time.Now()
		await := func(what string, at state.Record, done func(state.Report) bool) {
			t.Helper()
			for ; time.Since(began) < time.Hour; time.Sleep(5 * time.Second) {
				if r, there := state.Find(at, (*state.View).Report, id); there && done(r) {
					t.Logf("%s after %v", what, time.Since(began))
					return
				}
			}
			t.Fatalf("%s did not come", what)
		}
		await("the figures", city, func(r state.Report) bool { return r.Brief && r.Form.Counts["trapped"] == 120 })
		await("the text", city, func(r state.Report) bool { return r.Form.Text == form.Text })
		city.do(t, command.ReportReceive, state.ReportReceiving{ID: id})
		await("the receipt", county, func(r state.Report) bool { return r.State == state.ReportReceived })
	})
}
