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

// Evidence gathers before it goes to the sites above. The pause grows with a notice's age, to spare the links.
const (
	shortestReport = 2 * time.Second
	longestReport  = 30 * time.Second
)

// pace says when a notice's evidence was first and last reported.
type pace struct{ first, last time.Time }

func (p pace) due() bool { return time.Since(p.last) >= min(time.Since(p.first)/20, longestReport) }

// report sends evidence to the sites above while this node leads.
func (s *Sender) report(ctx context.Context) {
	paces, failed := make(map[fusion.ID]pace), ""
	for range jobs.Every(ctx, shortestReport) {
		if s.deps.Leads() {
			s.complain(ctx, &failed, "the evidence of a warning doesn't go to the site above", s.reportDue(ctx, paces))
		}
		maps.DeleteFunc(paces, func(_ fusion.ID, p pace) bool { return time.Since(p.last) > 10*longestReport })
	}
}

func (s *Sender) reportDue(ctx context.Context, paces map[fusion.ID]pace) error {
	behind, err := state.Look(s.deps.Record, (*state.View).Unreported)
	for id, changes := range behind {
		p, known := paces[id]
		if !known {
			p.first = time.Now()
		}
		if !p.due() {
			continue
		}
		p.last = time.Now()
		paces[id] = p
		// Some changes are of the same person, so this many commands are enough.
		for left, more := int(changes), true; left > 0 && more && err == nil; left -= state.MaxReported {
			if err = s.write(ctx, command.NoticeReport, state.IDKey{ID: id}); err == nil {
				more, err = s.unreported(id)
			}
		}
	}
	return err
}

func (s *Sender) unreported(id fusion.ID) (bool, error) {
	behind, err := state.Look(s.deps.Record, (*state.View).Unreported)
	return behind[id] > 0, err
}
