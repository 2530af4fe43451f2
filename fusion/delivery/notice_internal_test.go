package delivery

import (
	"maps"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestASiteBelowWherePeopleStillWaitIsNamed(t *testing.T) {
	sites := []state.SiteTally{
		{Site: 1, Tally: state.Tally{Listed: 3}},
		{Site: 2, Tally: state.Tally{Listed: 3, Sent: 1}},
		{Site: 3, Tally: state.Tally{Listed: 3, Sent: 2, Unreachable: 1}},
	}
	for after, want := range map[state.Millis]map[fusion.Site]progress{40_000: {}, 50_000: {2: unreachable(NotWarned)}} {
		l := (&Reader{self: 1, live: Live{Now: after}}).newList()
		if l.noteStalled(state.Notice{}, sites); !maps.Equal(l.sites, want) {
			t.Errorf("after %d ms: %v", after, l.sites)
		}
	}
}
