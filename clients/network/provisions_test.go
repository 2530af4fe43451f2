package network

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestOnlyALowerReleaseIsALack(t *testing.T) {
	for release, lacks := range map[string]bool{"0.9+abc": true, "0.10+def": false, "0.10.1": false, "1.0": false} {
		s := survey{self: 1,
			conditions: map[fusion.Site]*state.SiteCondition{
				1: {Condition: state.Condition{Release: "0.10+abc"}},
				2: {Condition: state.Condition{Provisions: &state.Provisions{Backup: true, SOSTaker: true}}},
			},
			sightings: map[fusion.Site][]sighting{1: {{state.LinkCondition{Bearers: []string{"internet", "vsat"}}, 2}}},
		}
		row := wire.NetworkSite{Site: 2, Parent: 1, Release: release, Reported: 1}
		s.addLacks(&row)
		if slices.Equal(row.Lacks, []wire.Provision{wire.HasRelease}) != lacks || (!lacks && row.Lacks != nil) || row.Untold != nil {
			t.Errorf("%+v", row)
		}
	}
}
