package escalation_test

import (
	"maps"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestARepeatedPleaRaisesOneAlertAndAFloodSilencesNobodyElse(t *testing.T) {
	const flooder, repeater fusion.Number = 10001, 10002
	alerts := map[fusion.Number]int{}
	pleas := escalation.NewRefusedPleas(func(_, _ string, alert func() state.Alert) { alerts[alert().Unit]++ })
	for i := range byte(100) {
		pleas.Raise(fusion.ID{1, i}, state.Message{From: flooder, Text: "救命"})
	}
	for range 3 {
		pleas.Raise(fusion.ID{2}, state.Message{From: repeater, Text: "救命"})
	}
	if want := (map[fusion.Number]int{flooder: 20, repeater: 1}); !maps.Equal(alerts, want) {
		t.Errorf("alerts by unit: %v, want %v", alerts, want)
	}
}
