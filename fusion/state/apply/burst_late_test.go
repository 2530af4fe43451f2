package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestEverySiteThatHeardABurstIsCounted(t *testing.T) {
	county, towns := federated(t, 1, 2, 3), []*site{federated(t, 2, 1), federated(t, 3, 1)}
	share(county, 2, 3)
	for _, town := range towns {
		exchange(county, town)
	}
	spoken := recordBurst(county, 10100, 1, 5000)
	for _, town := range towns {
		town.doAs(spoken.ID, command.BurstIndex, spoken)
		exchange(county, town)
	}
	got := must[[]state.Carriage](t)(county.view().Carriages(spoken.ID))
	if len(got) != 2 || got[0].State != state.HeardLive || got[1].State != state.HeardLive {
		t.Errorf("%+v", got)
	}
}

// A radio without a unit is recorded under the site's number 0000.
func TestTheRecordingOfARadioWithoutAUnitIsFetched(t *testing.T) {
	county, town := federated(t, 1, 2), federated(t, 2, 1)
	share(county, 2)
	spoken := recordBurst(county, 10100, 1, 5000)
	spoken.ID, spoken.Talker = fusion.ID{}, 10000
	id := county.do(command.BurstIndex, spoken)
	exchange(county, town)
	if got := must[state.Burst](t)(town.view().Burst(id)); !got.OnItsWay() || got.Talker != 10000 {
		t.Errorf("%+v", got)
	}
}
