package network_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAProblemGoesOnlyUpwardsAndThenLinksAreIdle(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.problems[township] = []string{"on_battery", "link_down"}
	p.run(30 * time.Second)
	want := "\n      5 站5: reachable, on vsat, release 1.2, problems: on_battery\n"
	if text := network.Text(p.survey(centre)); !strings.Contains(text, want) {
		t.Error(text)
	}
	if x := p.row(nextCounty, township); x.State != "reachable" || x.Reported != 0 {
		t.Errorf("the next county sees %+v", x)
	}
	if x := p.row(cousin, township); x.State != "unknown" {
		t.Errorf("a leaf gets no news of links, but sees %+v", x)
	}
	p.Taken = func(from, at fusion.Site, _ state.RelayLetter) { t.Errorf("idle site %d writes to %d", from, at) }
	p.run(10 * time.Minute)
}

func TestSitesAboveSeeThatADeskIsEmpty(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.problems[township] = []string{network.DeskEmpty}
	p.run(time.Minute)
	if x := p.row(centre, township); !x.DeskEmpty || len(x.Problems) != 0 || p.row(centre, county).DeskEmpty {
		t.Errorf("the centre sees %+v", x)
	}
}

func TestASiteThatHasNotToldIsNotTakenForReady(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	x := p.row(county, township)
	if !slices.Equal(x.Lacks, []wire.Provision{wire.HasSpareLink}) ||
		!slices.Equal(x.Untold, []wire.Provision{wire.HasBackup, wire.HasSOSTaker}) {
		t.Errorf("the county sees %+v", x)
	}
	if x := p.row(township, county); x.Lacks != nil || x.Untold != nil {
		t.Errorf("the township judges its county: %+v", x)
	}
}

func TestACutIsDatedAndMakesReportsStale(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	first, second := p.cut(sibling, county), p.cut(county, city)
	for site, since := range map[fusion.Site]state.Millis{sibling: first, county: second, township: second} {
		x := p.row(centre, site)
		if x.State != "cut_off" || x.Since != since || !x.Stale || (x.Behind == county) == (site == county) {
			t.Errorf("got %+v, want a cut at %d", x, since)
		}
	}
	if x := p.row(county, cousin); x.State != "cut_off" || x.Since != second || x.Behind != city {
		t.Errorf("the county sees %+v", x)
	}
	p.problems[township] = []string{"disk_low"}
	p.run(time.Minute)
	clear(p.cutAt)
	p.Sites[county].Connect(p.Sites[city])
	p.run(time.Minute)
	if x := p.row(centre, township); x.State != "reachable" || x.Stale || len(x.Problems) != 1 {
		t.Errorf("after the cut: %+v", x)
	}
}

func TestSitesOfADeadCountyLiveOnExtraLinks(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.Sites[township].Enrol(p.Sites[cousin])
	p.Sites[sibling].Enrol(p.Sites[city])
	p.run(time.Minute)
	p.cut(county, city, township, sibling)
	if x := p.row(centre, township); x.State != "forwarded" || x.Via != cousin || !x.Stale {
		t.Errorf("by its neighbour: %+v", x)
	}
	if x := p.row(centre, sibling); x.State != "forwarded" || x.Via != city || x.Stale {
		t.Errorf("straight to the city: %+v", x)
	}
}

func TestARestoredCityGetsTheLatestConditions(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	restore := p.Sites[city].Backup()
	p.problems[township] = []string{"disk_low"}
	p.run(time.Minute)
	restore()
	p.run(3 * time.Minute)
	for _, at := range []fusion.Site{city, centre} {
		if x := p.row(at, township); len(x.Problems) != 1 {
			t.Errorf("site %d sees %+v", at, x)
		}
	}
}

func TestARevokedSiteKeepsItsName(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.Sites[county].Do(command.PeerCut, state.PeerKey{Site: township})
	p.run(10 * time.Second)
	if n := p.survey(centre); len(n.Sites) != len(p.Sites)-1 || len(n.Revoked) != 1 {
		t.Error(network.Text(n))
	}
	names := must(network.Names(p.Sites[centre].State()))
	if !slices.Contains(names, wire.NetworkName{Site: township, Name: "站5"}) || !names[0].Member {
		t.Errorf("%+v", names)
	}
}

func TestACountyWithoutAQuorumHasNoBrokenLink(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.stalled = county
	p.Sites[county].Isolate() // the routes avoid it
	p.run(time.Minute)
	if x := p.row(centre, county); x.State != "stalled" || len(x.Broken) > 0 {
		t.Errorf("%+v", x)
	}
}
