package smsgate

import "sync"

// maxReports is enough for the largest warning. The oldest are forgotten first.
const maxReports = 100_000

// reports brings texts and their delivery reports together. A report may come before the answer that names
// its ID.
type reports struct {
	mu    sync.Mutex
	byID  map[string]report
	order []string
}

type report struct {
	tell      func(delivered bool) // nil: the report came first
	delivered bool
}

func (r *reports) expect(id string, tell func(bool)) {
	if early, met := r.meet(id, report{tell: tell}); met {
		tell(early.delivered)
	}
}

func (r *reports) settle(id string, delivered bool) {
	if text, met := r.meet(id, report{delivered: delivered}); met {
		text.tell(delivered)
	}
}

func (r *reports) forget(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byID, id)
}

// meet returns the other half if it is there, and otherwise keeps this one.
func (r *reports) meet(id string, half report) (other report, met bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	other, there := r.byID[id]
	if there && (other.tell == nil) != (half.tell == nil) {
		delete(r.byID, id)
		return other, true
	}
	if r.byID[id] = half; !there {
		r.order = append(r.order, id)
	}
	if len(r.order) > maxReports {
		delete(r.byID, r.order[0])
		r.order = r.order[1:]
	}
	return report{}, false
}
