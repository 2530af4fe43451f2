package intersite

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/bearer"
)

func TestCallsAreLimitedOnlyByTheRateAndLeaveGroupsTheirBursts(t *testing.T) {
	var all []*demand
	for i := range 3 * maxStreams {
		all = append(all, &demand{arrival: i, best: int(BestRung), isCall: i < 2*maxStreams})
	}
	assignRungs(bearer.Live{Rate: 100_000_000, Size: 1100, Overhead: 60}, lowestRung, all)
	for i, d := range all {
		if d.rung == notLive {
			t.Fatalf("number %d has no room on a fast link; a call: %t", i, d.isCall)
		}
	}
	thin := bearer.Live{Rate: 200_000, Size: 1100, Overhead: 60}
	assignRungs(thin, lowestRung, all)
	if n := countSendable(thin, lowestRung, all); n == 0 || !fits(thin, all[:n]) || all[n].rung != notLive {
		t.Errorf("%d calls on a thin link", n)
	}
}
