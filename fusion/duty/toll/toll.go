package toll

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
)

// The keys of the people who were moved to safety, and of those who must be. The other keys are a form's counts.
const (
	Moved  = "moved"
	ToMove = report.ToMove
)

// Figure is a number of people, and when it was stated.
type Figure struct {
	Count int
	At    state.Millis
}

// Dated takes each figure from the latest of an incident's reports that states it. It adds nothing up,
// since they count the same people. unsigned says that nobody here has signed for one of the figures.
func Dated(reports []state.Report) (figures map[string]Figure, unsigned bool) {
	slices.SortStableFunc(reports, func(a, b state.Report) int {
		return cmp.Or(cmp.Compare(writtenAt(a), writtenAt(b)), cmp.Compare(a.Revision, b.Revision))
	})
	figures = make(map[string]Figure)
	for _, key := range []string{Moved, ToMove, "trapped", "injured", "missing", "dead"} {
		var latest state.Report
		for _, r := range reports {
			if n, stated := countIn(r.Form, key); stated && !overtakenBy(r, latest) {
				figures[key], latest = Figure{n, writtenAt(r)}, r
			}
		}
		notTakenOver := latest.Incoming && latest.Receipt == nil && latest.BriefReceipt == nil
		unsigned = unsigned || notTakenOver || latest.State == state.ReportDrafted
	}
	return figures, unsigned
}

// Of is Dated, but returns only Counts.
func Of(reports []state.Report) (counts map[string]int, unsigned bool) {
	figures, unsigned := Dated(reports)
	return Counts(figures), unsigned
}

// Counts returns the people who were killed, hurt or moved.
func Counts(figures map[string]Figure) map[string]int {
	counts := make(map[string]int)
	for key, f := range figures {
		counts[key] = f.Count
	}
	delete(counts, ToMove)
	return counts
}

func countIn(f state.ReportForm, key string) (n int, stated bool) {
	if key == ToMove {
		return f.ToMove()
	}
	n, stated = f.Counts[key]
	return n, stated
}

// writtenAt is when a report was signed, or else begun or received. A sender's clock may be ahead.
func writtenAt(r state.Report) state.Millis {
	at := cmp.Or(r.Signed, r.At)
	if r.Incoming {
		return min(at, r.At)
	}
	return at
}

// overtakenBy reports whether r comes before another report of the same thread, whatever their times say.
func overtakenBy(r, other state.Report) bool {
	if !r.Incoming || !other.Incoming || r.Thread != other.Thread {
		return false
	}
	if r.Stage == state.FirstReport {
		return other.Stage != state.FirstReport
	}
	return r.Stage == state.FollowUpReport && r.Number < other.Number
}
