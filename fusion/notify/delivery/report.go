package delivery

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state"
)

// Report summarises one of this site's reports. A draft is waiting, and so is a report that goes on paper, until
// somebody notes that the office above has it.
func (r *Reader) Report(x state.Report) (Summary, error) {
	l := r.newList()
	switch {
	case x.State == state.ReportReceived:
		l.noteSite(x.To, progress{state: Confirmed})
	case x.State == state.ReportArrived:
		l.noteSite(x.To, progress{state: Delivered})
	case x.To == 0: // no site is addressed: a draft, or a report on paper
		l.noteSite(x.To, progress{state: Waiting})
	default:
		l.noteSite(x.To, r.inTransit(x.ID, x.To))
	}
	s, err := l.summary(x.ID, deliverySuffices)
	for i, site := range s.Unreached {
		s.Unreached[i].Name, s.Unreached[i].Advice = cmp.Or(x.ToName, site.Name), ReportByPhone
	}
	return s, err
}
