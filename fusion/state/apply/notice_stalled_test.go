package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// warnedCounty is a province's warning for which a county has listed some people.
type warnedCounty struct {
	all []*site
	id  fusion.ID
}

func newWarnedCounty(t *testing.T, people int) warnedCounty {
	w := warnedCounty{all: warningTree(t)}
	w.id = w.all[0].warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(w.all...)
	w.all[2].listPeople(w.id, people)
	spreadEvidence(w.all...)
	return w
}

// findAfter lets some seconds pass, and then tells the province a finding about the county's i-th person.
func (w warnedCounty) findAfter(seconds int64, i fusion.Number, f state.Finding) {
	for _, s := range w.all {
		s.now += seconds * 1000
	}
	f.Notice, f.Unit = w.id, fusion.FirstInBook+i
	w.all[2].addFindings(f)
	spreadEvidence(w.all...)
}

// wantStalled checks how many of the county's people count as stalled at a site, so many seconds from now.
func (w warnedCounty) wantStalled(s *site, seconds int64, people int) {
	s.t.Helper()
	var want []state.StalledSite
	if people > 0 {
		want = append(want, state.StalledSite{Site: 3, Name: "站3", People: people})
	}
	got, err := s.view().StalledSites(s.notice(w.id), state.Millis(s.now+seconds*1000))
	if !slices.Equal(got, want) || err != nil {
		s.t.Errorf("in %d s: %+v, %v; want %+v", seconds, got, err, want)
	}
}

func TestASiteBelowIsNotStalledWhileItsLongListMoves(t *testing.T) {
	w := newWarnedCounty(t, 100)
	province := w.all[0]
	for i := range fusion.Number(5) {
		w.findAfter(30, i, state.Finding{What: state.FoundDelivered})
		w.wantStalled(province, 30, 0)
	}
	w.findAfter(30, 0, state.Finding{What: state.FoundConfirmed}) // sends nothing more
	w.wantStalled(province, 20, 95)
	w.findAfter(60, 5, state.Finding{What: state.FoundDelivered})
	w.wantStalled(province, 0, 0)
}

func TestASiteBelowIsStalledWithinAMinuteIfNothingLeaves(t *testing.T) {
	w := newWarnedCounty(t, 100)
	w.wantStalled(w.all[0], 30, 0)
	w.wantStalled(w.all[0], 50, 100)
	w.wantStalled(w.all[2], 50, 0) // it knows its own reasons
}

func TestAShortListIsStalledWithinAMinuteOfItsNotice(t *testing.T) {
	w := newWarnedCounty(t, 3)
	w.findAfter(15, 0, state.Finding{What: state.FoundDelivered})
	w.wantStalled(w.all[0], 0, 0)
	w.wantStalled(w.all[0], 31, 2)
}

func TestPeopleWithAKnownObstacleDoNotStallTheirSite(t *testing.T) {
	w := newWarnedCounty(t, 2)
	noGateway := state.Finding{What: state.FoundObstacle, Reason: string(state.NoGateway)}
	w.findAfter(60, 0, noGateway)
	w.wantStalled(w.all[0], 0, 1)
	w.findAfter(0, 1, noGateway)
	w.wantStalled(w.all[0], 0, 0)
	w.findAfter(0, 1, state.Finding{What: state.FoundObstacle})
	w.wantStalled(w.all[0], 0, 1)
}
