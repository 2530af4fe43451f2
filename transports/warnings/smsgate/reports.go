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

// report is either a sent text that awaits its delivery report, or a delivery report that awaits its text.
type report struct {
	onReport  func(delivered bool) // nil: the report came first
	delivered bool
}

func (r report) isSentText() bool { return r.onReport != nil }

func (r *reports) expect(id string, onReport func(bool)) {
	if early, matched := r.match(id, report{onReport: onReport}); matched {
		onReport(early.delivered)
	}
}

func (r *reports) settle(id string, delivered bool) {
	if text, matched := r.match(id, report{delivered: delivered}); matched {
		text.onReport(delivered)
	}
}

func (r *reports) forget(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byID, id)
}

// match removes and returns the entry's counterpart. If there is none yet, it stores the entry.
func (r *reports) match(id string, entry report) (other report, matched bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	other, found := r.byID[id]
	if found && other.isSentText() != entry.isSentText() {
		delete(r.byID, id)
		return other, true
	}
	r.byID[id] = entry
	if !found {
		r.order = append(r.order, id)
	}
	if len(r.order) > maxReports {
		delete(r.byID, r.order[0])
		r.order = r.order[1:]
	}
	return report{}, false
}
