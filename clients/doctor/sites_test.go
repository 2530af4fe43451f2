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

func TestOnlyANeighbourOfAnEarlierReleaseIsListedAsOld(t *testing.T) {
	now := time.Now()
	fibreFor := func(d time.Duration) []wire.SiteLink {
		return []wire.SiteLink{{Ready: true, Rate: 1e6, Since: state.MillisOf(now.Add(-d))}}
	}
	thin := fibreFor(time.Hour)
	thin[0].Thin = true
	for name, x := range map[string]struct {
		site wire.SiteState
		old  bool
	}{
		"has told 0.4":                    {wire.SiteState{Release: "0.4", ClusterVersion: state.PreviousVersion, Links: thin}, true},
		"has told 0.3":                    {wire.SiteState{Release: "e2173af6", ClusterVersion: 10}, true},
		"never tells, as 0.2":             {wire.SiteState{Links: fibreFor(time.Hour)}, true},
		"has told today's release":        {wire.SiteState{Release: "new", ClusterVersion: state.ClusterVersion, Links: fibreFor(time.Hour)}, false},
		"has had no link to tell it":      {wire.SiteState{}, false},
		"has only a thin link to tell it": {wire.SiteState{Links: thin}, false},
		"has had no time to tell it":      {wire.SiteState{Links: fibreFor(time.Second)}, false},
	} {
		got := Sites([]wire.SiteState{x.site}, wire.Kinds{}, now)
		if listed := len(got) == 1 && got[0].Kind == "old_release"; listed != x.old {
			t.Errorf("a site that %s: %+v", name, got)
		}
	}
}

func TestASiteThatRefusesUsIsNoFaultOfTheLine(t *testing.T) {
	now := time.Now()
	for text, refuses := range map[string]bool{
		"CRYPTO_ERROR 0x12a (remote): tls: bad certificate": true,
		"remote error: tls: bad certificate":                true,
		"timeout: no recent network activity":               false,
	} {
		s := wire.SiteState{Site: 2, State: "cut_off", LinkErrors: []wire.LinkError{{At: state.MillisOf(now), Error: text}}}
		if got := cutOffKind(s, now); (got.Do != siteCutOff.Do) != refuses || got.Name != siteCutOff.Name {
			t.Errorf("after %q: %+v", text, got)
		}
	}
}
