package apply_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestASilentSiteIsNamedTwoLevelsUp(t *testing.T) {
	province, city, county := federated(t, 1, 2), federated(t, 2, 1, 3), federated(t, 3, 2)
	province.do(command.SitePlaceSet, state.SitePlace{Code: "330000"})
	city.do(command.SitePlaceSet, state.SitePlace{Code: "331100", Parent: 1})
	county.do(command.SitePlaceSet, state.SitePlace{Code: "331124", Parent: 2})
	spreadEvidence(city, county)
	spreadEvidence(province, city)
	id := province.warn(rainstorm(warning.Alert, "a", 0))
	wantSilent := func(want ...state.SentSite) {
		t.Helper()
		if got := must[[]state.SentSite](t)(province.view().SilentSites(province.notice(id))); !slices.Equal(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
	wantSilent(state.SentSite{Site: 2, Name: "站2"})
	spreadEvidence(province, city)
	wantSilent(state.SentSite{Site: 3, Name: "站3"})
	n := province.notice(id)
	for after, want := range map[state.Millis]int{1000: 0, 50_000: 1} { // as the large screen and plans read it
		got := must[delivery.Summary](t)(delivery.NewReader(province.view(), delivery.Live{Now: n.At + after}).Notice(n))
		if got.Sites.Unreachable != want || want == 1 && got.Unreached[0].Name != "站3" {
			t.Errorf("after %d ms: %+v", after, got)
		}
	}
	spreadEvidence(city, county)
	spreadEvidence(province, city)
	wantSilent()
}

func TestASiteThatWasCutOutIsNamedForAMonthAndGetsNothing(t *testing.T) {
	province, city := federated(t, 1, 2), federated(t, 2, 1)
	province.do(command.SitePlaceSet, state.SitePlace{Code: "330000"})
	city.do(command.SitePlaceSet, state.SitePlace{Code: "331100", Parent: 1})
	spreadEvidence(province, city)
	province.do(command.PeerCut, state.PeerKey{Site: 2})
	for i, want := range [][]state.SentSite{{{Site: 2, Name: "站2"}}, nil} {
		w := rainstorm(warning.Alert, fmt.Sprint(i), int(province.now-startTime)/60_000)
		n := province.notice(province.warn(w))
		got := must[[]state.SentSite](t)(province.view().SilentSites(n))
		if !n.Open() || !slices.Equal(got, want) || len(must[[]state.Carriage](t)(province.view().Carriages(n.ID))) != 0 {
			t.Errorf("warning %d (open: %t) names %+v, want %+v", i, n.Open(), got, want)
		}
		province.now += (31 * 24 * time.Hour).Milliseconds()
	}
}

func TestASiteWhoseClockIsPastAWarningsEndIsNamedAbove(t *testing.T) {
	all := warningTree(t)
	province, county := all[0], all[2]
	county.now += (24 * time.Hour).Milliseconds()
	id := province.warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(all...)
	got := must[[]state.SentSite](t)(province.view().LateSites(province.notice(id)))
	if want := []state.SentSite{{Site: 3, Name: "站3"}}; !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestASiteIsNamedWhileOnlyItsCountsHaveArrived(t *testing.T) {
	all := warningTree(t)
	city, county := all[1], all[2]
	id := all[0].warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(all...)
	county.listPeople(id, 2)
	county.reportEvidence()
	unlisted := func() []state.SiteTally { return must[[]state.SiteTally](t)(city.view().UnlistedSites(id)) }
	var got []state.SiteTally
	for _, o := range county.owed(city.number()) { // the counts go ahead
		city.take(county.number(), o)
		got = append(got, unlisted()...)
	}
	if len(got) != 1 || got[0].Site != county.number() || got[0].Listed != 2 {
		t.Errorf("between the counts and the names: %+v", got)
	}
	if got := unlisted(); len(got) != 0 {
		t.Errorf("after the names: %+v", got)
	}
}

func TestASiteIsNamedWhileOnlySomeOfItsNamesHaveArrived(t *testing.T) {
	all := warningTree(t)
	city, county := all[1], all[2]
	id := all[0].warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(all...)
	county.listPeople(id, state.MaxReported+1)
	county.do(command.NoticeReport, state.IDKey{ID: id})
	city.take(county.number(), county.owed(city.number())...)
	unlisted := func() []state.SiteTally { return must[[]state.SiteTally](t)(city.view().UnlistedSites(id)) }
	if names, got := len(city.evidence(id)), unlisted(); names != state.MaxReported || len(got) != 1 {
		t.Errorf("with %d names: %+v", names, got)
	}
	if spreadEvidence(all...); len(unlisted()) != 0 {
		t.Errorf("with all names: %+v", unlisted())
	}
}

func TestTheSitesAboveSeeWhoIsUnreachable(t *testing.T) {
	all := warningTree(t)
	province, county := all[0], all[2]
	id := province.warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(all...)
	county.listPeople(id, 2)
	for _, step := range []struct {
		what state.FindingKind
		want state.Obstacle
	}{{state.FoundObstacle, state.NoGateway}, {state.FoundDelivered, ""}} {
		county.addFindings(state.Finding{Notice: id, Unit: fusion.FirstInBook, What: step.what, Reason: string(step.want)})
		spreadEvidence(all...)
		above, below := must[state.Tally](t)(province.view().NoticeTally(id)), must[state.Tally](t)(county.view().NoticeTally(id))
		if r := province.evidence(id)[0]; r.Unreachable != step.want || above != below || above.Unreachable+above.Delivered != 1 {
			t.Errorf("%+v: %+v at the province, %+v at the county", r, above, below)
		}
	}
}

func TestTheSiteAboveGetsTheUpdateAndTheLiftingOfWhatWasOverdue(t *testing.T) {
	all := warningTree(t)
	city, county := all[1], all[2]
	issue := func(kind warning.Kind, name string, minute int, earlier string) fusion.ID {
		n := rainstorm(kind, name, minute, earlier)
		n.Warning.Refers[0].Sent = n.Warning.ID.Sent.Add(-time.Minute)
		return county.warn(n)
	}
	first := county.warn(rainstorm(warning.Alert, "a", 0))
	county.listPeople(first, 1)
	county.addFindings(state.Finding{Notice: first, Unit: fusion.FirstInBook, What: state.FoundOverdue})
	spreadEvidence(all...)

	second := issue(warning.Update, "b", 1, "a")
	county.do(command.NoticeList, state.NoticeListing{Notice: second, Rules: county.notice(first).Rules,
		Recipients: county.evidence(first)})
	spreadEvidence(all...)
	if tally := must[state.Tally](t)(city.view().NoticeTally(second)); city.notice(first).ReplacedBy != second || tally.Overdue != 1 {
		t.Errorf("%+v, %+v", city.notice(first), tally)
	}
	third := issue(warning.Cancel, "c", 2, "b")
	spreadEvidence(all...)
	if n := city.notice(third); n.Watched != 3 || n.Title != "预警解除：暴雨红色预警" ||
		city.notice(second).Cause != state.NoticeCancelled {
		t.Errorf("%+v, %+v", n, city.notice(second))
	}
}
