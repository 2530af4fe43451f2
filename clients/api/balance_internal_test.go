package api

import (
	"strconv"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/talk"
)

func TestPhonesMoveOnlyToSoundNodesUntilAllHaveAboutAsMany(t *testing.T) {
	nodes := []wire.NodeState{{Here: true}}
	for i, trouble := range []string{"no_codec2", "no_codec2", "on_battery", "overloaded"} {
		nodes = append(nodes, wire.NodeState{URL: strconv.Itoa(i + 1), Reachable: true, State: "serving",
			Status: &wire.Status{Degraded: []string{trouble}}})
	}
	here := 6000
	for range 100 {
		for _, url := range movesFrom(here, nodes) {
			i, _ := strconv.Atoi(url)
			nodes[i].Status.Consoles++
			here--
		}
	}
	if here < 2000 || here > 2200 || nodes[3].Status.Consoles+nodes[4].Status.Consoles > 0 {
		t.Errorf("%d phones stay", here)
	}
}

func TestAPagedStateCountsTheSeatsThatItLeavesOut(t *testing.T) {
	if x := pagedState(talk.State{Seats: make([]talk.SeatState, livePage+7)}); len(x.Seats) != livePage || x.MoreSeats != 7 {
		t.Errorf("%d seats and %d more", len(x.Seats), x.MoreSeats)
	}
}
