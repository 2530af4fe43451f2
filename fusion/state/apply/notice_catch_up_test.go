package apply_test

import (
	"fmt"
	"slices"
	"strings"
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

// cutOut is a city whose county has the warning "a", and was then cut out.
func cutOut(t *testing.T) (city, county *site, warned fusion.ID) {
	city, county = federated(t, 1, 2), federated(t, 2, 1)
	county.do(command.SitePlaceSet, state.SitePlace{Code: "331124", Parent: 1})
	spreadEvidence(city, county)
	warned = city.warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(city, county)
	city.do(command.PeerCut, state.PeerKey{Site: 2})
	return city, county, warned
}

func (s *site) enrolAgain(other *site) {
	s.do(command.PeerSet, must[state.Peer](s.t)(s.view().Peer(other.number())))
	spreadEvidence(s, other)
}

func TestASiteThatIsEnrolledAgainGetsTheCancellationThatItMissed(t *testing.T) {
	city, county, warned := cutOut(t)
	city.warn(rainstorm(warning.Update, "b", 1, "a"))
	lifted := city.warn(rainstorm(warning.Cancel, "c", 2, "b"))
	city.warn(rainstorm(warning.Alert, "d", 3))
	city.warn(rainstorm(warning.Cancel, "e", 4, "d"))
	city.enrolAgain(county)
	if open := must[[]fusion.ID](t)(county.view().OpenNotices()); !slices.Equal(open, []fusion.ID{lifted}) {
		t.Errorf("open are %v, want only %v; the warning is %+v", open, lifted, county.notice(warned))
	}
	if silent := must[[]state.SentSite](t)(city.view().SilentSites(city.notice(lifted))); len(silent) != 0 {
		t.Errorf("the city waits for %+v", silent)
	}
}

func TestASiteThatIsEnrolledAgainGetsNoCancellationOfAWarningThatHasExpired(t *testing.T) {
	city, county, warned := cutOut(t)
	city.warn(rainstorm(warning.Cancel, "b", 1, "a"))
	city.now += 2 * 3600_000
	city.enrolAgain(county)
	if all := must[[]state.Notice](t)(county.view().Notices(0, 0, fusion.ID{}, 0)); len(all) != 1 || all[0].ID != warned {
		t.Errorf("the county has %+v", all)
	}
}

func TestANewSiteIsNamedForEachWarningThatItsEnrolmentHasNoRoomFor(t *testing.T) {
	city, county := federated(t, 1), federated(t, 2, 1)
	var ids []fusion.ID
	for i := range 100 {
		n := rainstorm(warning.Alert, fmt.Sprint("a", i), 0)
		n.Warning.Parts[0].Texts[0].Description = strings.Repeat("雨", 1500)
		if i%10 != 0 {
			n.Warning.Parts[0].Colour = warning.Blue
		}
		ids = append(ids, city.warn(n))
	}
	p := peer(2)
	p.Code, p.Parent = "331124", 1
	county.do(command.SitePlaceSet, state.SitePlace{Code: p.Code, Parent: 1})
	city.do(command.PeerSet, p)
	county.take(1, city.owed(2)...)
	got := must[[]fusion.ID](t)(county.view().OpenNotices())
	if len(got) == len(ids) {
		t.Fatal("setup: one command had room for all warnings, so this test needs more")
	}
	for i, id := range ids {
		if silent := must[[]state.SentSite](t)(city.view().SilentSites(city.notice(id))); len(silent) != 1 {
			t.Errorf("warning %d waits for %+v", i, silent)
		}
		if i%10 == 0 && !slices.Contains(got, id) {
			t.Errorf("the red warning %d wasn't sent", i)
		}
	}
}

func TestASiteThatIsEnrolledAgainGetsTheWarningInForceHoweverMuchItMissed(t *testing.T) {
	city, county, _ := cutOut(t)
	last := "a"
	for i := range 59 {
		n := rainstorm(warning.Update, fmt.Sprint("b", i), i+1, last)
		n.Warning.Parts[0].Texts[0].Description = strings.Repeat("雨", 2500)
		city.warn(n)
		last = n.Warning.ID.Identifier
	}
	inForce := city.warn(rainstorm(warning.Alert, "c", 59))
	city.enrolAgain(county)
	if open := must[[]fusion.ID](t)(county.view().OpenNotices()); !slices.Contains(open, inForce) {
		t.Errorf("open are %v, without %v", open, inForce)
	}
}

func TestASiteThatIsEnrolledAgainKeepsOnlyTheLastUpdateOpen(t *testing.T) {
	city, county, _ := cutOut(t)
	city.warn(rainstorm(warning.Update, "b", 1, "a"))
	last := city.warn(rainstorm(warning.Update, "c", 2, "b"))
	city.enrolAgain(county)
	if open := must[[]fusion.ID](t)(county.view().OpenNotices()); !slices.Equal(open, []fusion.ID{last}) {
		t.Errorf("open are %v, want only %v", open, last)
	}
}

func TestASiteThatIsEnrolledAgainGetsNoUpdateThatWasReplaced(t *testing.T) {
	city, county, warned := cutOut(t)
	last := "a"
	for i := range 2 * state.MaxReferences {
		city.warn(rainstorm(warning.Update, fmt.Sprint("b", i), i+1, last))
		last = fmt.Sprint("b", i)
	}
	lifted := city.warn(rainstorm(warning.Cancel, "c", 50, last))
	city.enrolAgain(county)
	all := must[[]state.Notice](t)(county.view().Notices(0, 0, fusion.ID{}, 0))
	if by := county.notice(warned).ReplacedBy; len(all) != 2 || by != lifted {
		t.Errorf("the county has %d notices, and its warning was ended by %v", len(all), by)
	}
}

func TestMissedCancellationsLeaveTheRoomToRedWarnings(t *testing.T) {
	sent := func(lift bool) (red int) {
		city, county, _ := cutOut(t)
		cancel := rainstorm(warning.Cancel, "b", 1, "a")
		cancel.Warning.Note = strings.Repeat("停", 12_000)
		if lift {
			city.warn(cancel)
		}
		for i := range 60 {
			n := rainstorm(warning.Alert, fmt.Sprint("c", i), 2)
			n.Warning.Parts[0].Texts[0].Description = strings.Repeat("雨", 2500)
			city.warn(n)
		}
		city.enrolAgain(county)
		for _, id := range must[[]fusion.ID](t)(county.view().OpenNotices()) {
			if strings.HasPrefix(county.notice(id).Warning.ID.Identifier, "c") {
				red++
			}
		}
		return red
	}
	if with, without := sent(true), sent(false); with < without {
		t.Errorf("%d red warnings went beside a cancellation, and %d without it", with, without)
	}
}

func TestARestoredSiteEndsAWarningThatWasChangedSinceItsBackup(t *testing.T) {
	for kind, title := range map[warning.Kind]string{warning.Cancel: "预警解除：暴雨红色预警", warning.Update: "暴雨红色预警"} {
		for _, lostLast := range []bool{true, false} {
			all := warningTree(t)
			city, county := all[1], all[2]
			city.warn(rainstorm(warning.Alert, "a", 0))
			exchange(city, county)
			old := county.backup()
			city.warn(rainstorm(warning.Update, "b", 1, "a"))
			city.warn(rainstorm(warning.Update, "c", 2, "b"))
			exchange(city, county)
			last := city.warn(rainstorm(kind, "d", 3, "c"))
			if lostLast {
				exchange(city, county)
			}
			county = old.restored(county.now)
			exchange(city, county)
			exchange(city, county)
			open, n := must[[]fusion.ID](t)(county.view().OpenNotices()), county.notice(last)
			if len(open) != 1 || !n.Open() || n.Orphan || n.Title != title || n.Colour != warning.Red {
				t.Errorf("%s, lost %t: %d are open; the last is %q, orphan %t",
					kind, lostLast, len(open), n.Title, n.Orphan)
			}
		}
	}
}

func TestACancellationOfAnUnknownWarningIsNotTitledWithOurOwnID(t *testing.T) {
	s, n := federated(t, 2), rainstorm(warning.Cancel, "b", 1)
	n.Warning.Refers = []warning.ID{state.OwnWarningID(1, fusion.ID{1})}
	if title := s.notice(s.warn(n)).Title; title != "预警解除：原预警不详，本站现有预警不变" {
		t.Error(title)
	}
}
