package state_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestASiteThatComesDuringAWarningGetsItAndItsCancellation(t *testing.T) {
	place := state.SitePlace{Code: "331124", Parent: 1}
	enrol := func(city *site) {
		p := peer(2)
		old, _ := city.view().Peer(2) // there may be none
		p.Code, p.Parent, p.Revision = place.Code, place.Parent, old.Revision
		city.do(command.PeerSet, p)
	}
	for name, c := range map[string]struct{ before, during func(city, county *site) }{
		"placed later": {
			func(city, _ *site) { city.do(command.PeerSet, peer(2)) },
			func(city, county *site) {
				county.do(command.SitePlaceSet, place)
				city.take(2, county.owed(1)...)
			},
		},
		"enrolled later": {
			func(_, county *site) { county.do(command.SitePlaceSet, place) },
			func(city, _ *site) { enrol(city) },
		},
		"enrolled again": {
			func(city, county *site) {
				county.do(command.SitePlaceSet, place)
				enrol(city)
				city.do(command.PeerCut, state.PeerKey{Site: 2})
			},
			func(city, _ *site) { enrol(city) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			city, county := federated(t, 1), federated(t, 2, 1)
			city.do(command.SitePlaceSet, state.SitePlace{Code: "331100"})
			c.before(city, county)
			id := city.warn(rainstorm(warning.Alert, "a", 0))
			c.during(city, county)
			silent := must[[]state.SentSite](t)(city.view().SilentSites(city.notice(id)))
			if !slices.Equal(silent, []state.SentSite{{Site: 2, Name: "站2"}}) {
				t.Errorf("before its answer, the city waits for %+v", silent)
			}
			spreadEvidence(city, county)
			if silent = must[[]state.SentSite](t)(city.view().SilentSites(city.notice(id))); len(silent) != 0 || !county.notice(id).Open() {
				t.Errorf("the city waits for %+v; the county has %+v", silent, county.notice(id))
			}
			city.warn(rainstorm(warning.Cancel, "b", 1, "a"))
			spreadEvidence(city, county)
			if cause := county.notice(id).Cause; cause != state.NoticeCancelled {
				t.Errorf("after the cancellation: %q", cause)
			}
		})
	}
}

func TestASiteThatComesLaterGetsNoWarningThatIsOverOrForAnotherArea(t *testing.T) {
	city, near, far := federated(t, 1, 2, 3), federated(t, 2, 1), federated(t, 3, 1)
	city.warn(rainstorm(warning.Alert, "a", 0))
	city.warn(rainstorm(warning.Cancel, "b", 1, "a"))
	inForce := city.warn(rainstorm(warning.Alert, "c", 2))
	near.do(command.SitePlaceSet, state.SitePlace{Code: "331124", Parent: 1})
	far.do(command.SitePlaceSet, state.SitePlace{Code: "510181", Parent: 1})
	spreadEvidence(city, near)
	spreadEvidence(city, far)
	for s, want := range map[*site][]fusion.ID{near: {inForce}, far: nil} {
		if got := must[[]fusion.ID](t)(s.view().OpenNotices()); !slices.Equal(got, want) {
			t.Errorf("site %d has %v, want %v", s.number(), got, want)
		}
	}
}
