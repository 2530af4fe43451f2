package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// wantEnded checks that only the county is named as having ended a notice. Without a cause, no site may be.
func (s *site) wantEnded(id fusion.ID, cause state.NoticeEnd) {
	s.t.Helper()
	got := must[[]state.SiteTally](s.t)(s.view().EndedSites(s.notice(id)))
	if cause == "" && len(got) > 0 || cause != "" && (len(got) != 1 || got[0].Site != 3 || got[0].Cause != cause) {
		s.t.Errorf("site %d names %+v, want %q", s.number(), got, cause)
	}
}

func TestTheSitesAboveNameASiteThatEndsTheirWarning(t *testing.T) {
	for cause, kind := range map[state.NoticeEnd]warning.Kind{
		state.NoticeStopped: "", state.NoticeCancelled: warning.Cancel, state.NoticeReplaced: warning.Update,
	} {
		w := newWarnedCounty(t, 2)
		province, city, county := w.all[0], w.all[1], w.all[2]
		province.do(command.ReleaseSet, state.ReleaseName{Name: "new"})
		if kind == "" {
			county.do(command.NoticeEnd, state.NoticeEnding{ID: w.id, Cause: cause})
		} else {
			own := rainstorm(kind, "own", 1, "a")
			own.Warning.ID.Sender = "guantong.3"
			county.warn(own)
		}
		spreadEvidence(province, city)
		spreadEvidence(city, county)
		spreadEvidence(province, city) // the province hears of it only through the city
		city.wantEnded(w.id, cause)
		province.wantEnded(w.id, cause)

		update := province.warn(rainstorm(warning.Update, "b", 2, "a"))
		spreadEvidence(w.all...)
		province.wantEnded(w.id, "")
		province.wantEnded(update, "")
		if !county.notice(update).Open() {
			t.Errorf("%s: the update isn't in force at the county", cause)
		}
	}
}
