package doctor

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestASiteLacksItsQuorumIfEveryServerThatAnswersIsAlone(t *testing.T) {
	alone, quorate := wire.SiteLink{Ready: true, Frames: true, Alone: true}, wire.SiteLink{Ready: true, Frames: true}
	for want, links := range [][]wire.SiteLink{{alone, quorate}, {alone}} {
		s := wire.SiteState{Site: 2, State: "reachable", ClusterVersion: state.ClusterVersion, Links: links}
		if got := Sites([]wire.SiteState{s}, wire.Kinds{}, time.Now()); len(got) != want || (want > 0 && got[0].Kind != "site_no_quorum") {
			t.Errorf("with the links %+v: %+v", links, got)
		}
	}
}
