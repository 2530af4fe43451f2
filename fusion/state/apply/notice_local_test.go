package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// localChange is a message that a site's dispatcher writes about an earlier one.
func localChange(s fusion.Site, kind warning.Kind, minute int, earlier state.Notice) state.Notice {
	n := rainstorm(kind, "", minute)
	id := state.OwnWarningID(s, fusion.ID{0xee, byte(s), byte(minute)})
	id.Sent = n.Warning.ID.Sent
	n.Warning.ID, n.Warning.Refers = id, []warning.ID{earlier.Warning.ID}
	return n
}

func TestOnlyTheIssuersCancellationEndsLocalChanges(t *testing.T) {
	alert, update := rainstorm(warning.Alert, "a", 0), rainstorm(warning.Update, "b", 4, "a")
	first := localChange(2, warning.Update, 2, alert)
	second := localChange(3, warning.Update, 3, first)
	cancel, drill := rainstorm(warning.Cancel, "c", 5, "a"), rainstorm(warning.Cancel, "c", 5, "a")
	drill.Warning.Status = warning.Exercise
	for name, c := range map[string]struct {
		arrive []state.Notice
		ends   bool
	}{
		"in order":                  {[]state.Notice{first, second, cancel}, true},
		"sent before the changes":   {[]state.Notice{first, second, rainstorm(warning.Cancel, "c", 1, "a")}, true},
		"ahead of the changes":      {[]state.Notice{cancel, first, second}, true},
		"between the changes":       {[]state.Notice{first, cancel, second}, true},
		"naming only a later one":   {[]state.Notice{first, second, update, rainstorm(warning.Cancel, "c", 5, "b")}, true},
		"an exercise":               {[]state.Notice{first, second, drill}, false},
		"by another site":           {[]state.Notice{first, second, localChange(4, warning.Cancel, 5, alert)}, false},
		"by another site, and soon": {[]state.Notice{localChange(4, warning.Cancel, 1, alert), first, second}, false},
	} {
		s := federated(t, 1)
		s.warn(alert)
		for _, n := range c.arrive {
			s.warn(n)
		}
		if n := s.notice(state.NoticeID(second.Warning.Warning)); n.Open() == c.ends || c.ends && n.Cause != state.NoticeCancelled {
			t.Errorf("%s: the last change has the cause %q", name, n.Cause)
		}
	}
}

func TestACancellationFollowsALocalChangeToTheSitesBelow(t *testing.T) {
	all := warningTree(t)
	city, elsewhere := all[1], all[3]
	alert := rainstorm(warning.Alert, "a", 0)
	wider := localChange(2, warning.Update, 1, alert)
	wider.Warning.Parts[0].Area = warning.Area{{Divisions: []warning.Division{"331100000000"}}}
	city.warn(alert)
	id := city.warn(wider)
	spreadEvidence(all...)
	cancel := city.warn(rainstorm(warning.Cancel, "c", 2, "a"))
	spreadEvidence(all...)
	if n := elsewhere.notice(cancel); elsewhere.notice(id).Cause != state.NoticeCancelled || !slices.Contains(n.Replaces, id) || n.Orphan {
		t.Errorf("%+v, %+v", elsewhere.notice(id), n)
	}
}
