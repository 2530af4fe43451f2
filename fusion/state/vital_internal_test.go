package state

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnotherSitesReportOfTrappedPeopleGetsAShareOfTheReserve(t *testing.T) {
	for text, want := range map[string]ReserveUse{"救命 30人被埋": ReserveShare, "道路已抢通": NoReserve} {
		payload, err := command.Marshal(reportOp{Form: ReportForm{Text: text}})
		o := &op.Op{Type: op.ReportSent, Precedence: uint8(fusion.Immediate), Payload: payload}
		if got := ReserveUseOfLetter(o); err != nil || got != want {
			t.Errorf("%s has use %d, want %d: %v", text, got, want, err)
		}
	}
}
