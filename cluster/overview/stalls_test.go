package overview

import (
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestASiteThatAcknowledgesNothingOverAFastLinkIsStalled(t *testing.T) {
	var s stalls
	for _, step := range []struct {
		now     state.Millis
		rate    int64
		waiting int
		acked   uint64
		want    state.Millis
	}{
		{1000, fastRate, 1, 5, 0}, {30_000, fastRate, 4, 5, 0}, {31_000, fastRate, 4, 5, 1000}, // stalled after 30 s
		{32_000, fastRate, 3, 6, 0}, {62_000, fastRate, 3, 6, 32_000}, // an acknowledgement restarts the timer
		{63_000, fastRate, 0, 9, 0}, {99_000, fastRate, 1, 9, 0}, // nothing waited in between
		{200_000, 1200, 1, 9, 0}, {300_000, 1200, 1, 9, 0}, // a thin link never counts as stalled
	} {
		links := []wire.SiteLink{{Ready: true, Rate: step.rate}}
		sites := []wire.SiteState{{Site: 2, State: "reachable", Waiting: step.waiting, Acked: step.acked, Links: links}}
		if s.mark(sites, step.now); sites[0].Stalled != step.want {
			t.Errorf("%+v: stalled since %d", step, sites[0].Stalled)
		}
	}
}
