package config

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/transports/telephone"
)

func TestAConferenceSystemGetsOnlyCallsThatNameIt(t *testing.T) {
	var c Config
	c.Telephone.Trunks = []telephone.TrunkSettings{
		{Trunk: telephone.Trunk{Name: "city-video", Conference: true}}, {Trunk: telephone.Trunk{Name: "pstn"}},
	}
	for use, trunks := range map[string][]string{
		"emergencies": c.Directory().Trunks, "warnings": c.WarningTrunks(), "a console's call": c.TrunksFor("13800000000"),
	} {
		if !slices.Equal(trunks, []string{"pstn"}) {
			t.Errorf("%s: %v", use, trunks)
		}
	}
	if got := c.DialledTrunks(); !slices.Equal(got, []string{"pstn", "city-video"}) {
		t.Errorf("a dispatcher can choose from %v", got)
	}
}
