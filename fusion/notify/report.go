package notify

import (
	"context"
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Evidence goes to the sites above in batches. The pause grows with a notice's age, to spare the links.
const (
	MinReportPause = 2 * time.Second
	maxReportPause = 15 * time.Second // township, county and city each wait, and the centre must know within a minute
)

// pace says when a notice's evidence was first and last reported.
type pace struct{ first, last time.Time }

func (p pace) due() bool { return time.Since(p.last) >= ReportPause(time.Since(p.first)) }

// ReportPause returns how long new evidence waits after a report. age is the time since the first report.
func ReportPause(age time.Duration) time.Duration { return min(age/20, maxReportPause) }

// report sends evidence to the sites above while this node leads.
func (s *Sender) report(ctx context.Context) {
	paces, lastFailure := make(map[fusion.ID]pace), ""
	for range jobs.Every(ctx, MinReportPause) {
		if s.deps.Leads() {
			s.logNewFailure(ctx, &lastFailure, "the evidence of a warning doesn't go to the site above", s.reportDue(ctx, paces))
		}
		// Forget the notices that have had no news for long.
		maps.DeleteFunc(paces, func(_ fusion.ID, p pace) bool { return time.Since(p.last) > 20*maxReportPause })
	}
}

func (s *Sender) reportDue(ctx context.Context, paces map[fusion.ID]pace) error {
	pending, err := state.Look(s.deps.Record, (*state.View).Unreported)
	named := false
	for id, changes := range pending {
		p, known := paces[id]
		if !known {
			p.first = time.Now()
		}
		if !known && !named {
			named = true
			if err := s.storeDivisionNames(ctx); err != nil { // the evidence must go nevertheless
				s.deps.Log.InfoContext(ctx, "the site above may see townships as codes", "error", err)
			}
		}
		if !p.due() || s.awaitsListing(id) {
			continue
		}
		p.last = time.Now()
		paces[id] = p
		// One command reports at most state.MaxReported people, so it is repeated while more are waiting.
		// changes is an upper bound on the people to report, since one person may have changed several times.
		more := true
		for left := int(changes); left > 0 && more && err == nil; left -= state.MaxReported {
			if err = s.write(ctx, command.NoticeReport, state.IDKey{ID: id}); err == nil {
				more, err = s.unreported(id)
			}
		}
	}
	return err
}

// awaitsListing reports whether the lister has yet to finish a notice's first list. An earlier tally would tell the
// site above that nobody is left to reach here, and after a cut or on a thin link it may be the last one for long.
func (s *Sender) awaitsListing(id fusion.ID) bool {
	n, _ := state.Find(s.deps.Record, (*state.View).Notice, id)
	if !n.Open() || listComplete(n) || distributedBelow(n) {
		return false
	}
	standing, _ := s.standingOf(n)
	return standing != lifeOver
}

func (s *Sender) unreported(id fusion.ID) (bool, error) {
	pending, err := state.Look(s.deps.Record, (*state.View).Unreported)
	return pending[id] > 0, err
}
