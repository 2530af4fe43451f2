package dangerzone

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestTheAlertOfAFullZoneSaysThatOthersRaiseNone(t *testing.T) {
	for _, count := range []int{state.MaxZoneVisits - 1, state.MaxZoneVisits} {
		n := news{visits: state.ZoneVisits{Visits: make([]state.ZoneVisit, count)}}
		text := n.alertText(afterOrder(), []finding{{name: "甲"}}, 0)
		if strings.Contains(text, "不再告警") != (count == state.MaxZoneVisits) {
			t.Errorf("with %d people: %s", count, text)
		}
	}
}
