package server

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestASiteThatHasNotToldItsReleaseCountsAsCurrent(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	county, town := r.StartFirstNode(), newOtherSite(r, "7", "").Nodes[0]
	r.Command(county, "site", "place", "331124")
	r.Command(town, "site", "place", "331124100", "under", "1")
	r.Command(county, "site", "admit", r.Command(town, "site", "card"))
	r.Command(county, "site", "adopt", "7")
	r.Command(county, "site", "share", "0001", "7")
	r.Until(time.Minute, "the county to tell its release", func() bool { return r.sites(county)[0].Waiting >= 3 })
	if x := r.sites(county)[0]; x.ClusterVersion != 0 || !x.ShowsWarnings || !x.ShowsLongTexts {
		t.Errorf("before it has told its release: %+v", x)
	}
	if r.DoctorNames(county, "old_release") {
		t.Error("the township is listed as an older release")
	}

	// Once the township enrols the county, the link comes up, and the county learns that its release is current.
	r.Command(town, "site", "admit", r.Command(county, "site", "card"))
	r.Until(time.Minute, "the township's release", func() bool {
		x := r.sites(county)[0]
		return x.ClusterVersion == state.ClusterVersion && x.Release != ""
	})
}
