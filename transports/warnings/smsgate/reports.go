package smsgate

import (
	"math/bits"
	"slices"
	"sync"
)

const (
	maxReports = 100_000 // enough for the largest warning; the oldest are forgotten first
	maxParts   = 63      // of one text
	maxShared  = 50      // reports in one message to the other nodes
)

// Report is a delivery report on a text, or on one of its parts.
type Report struct {
	ID        string `json:"id"`
	Delivered bool   `json:"delivered,omitempty"`
	Words     string `json:"words,omitempty"`
	Part      uint8  `json:"part,omitempty"`
	Parts     uint8  `json:"parts,omitempty"`
	// Taken marks no report, but the news that the operator has taken a text from the sending node.
	Taken bool `json:"taken,omitempty"`
}

// settle applies reports, and passes on those whose texts another node may have sent.
func (g *Gateway) settle(list []Report) {
	list = slices.DeleteFunc(list, g.reports.settle)
	if g.deps.Share != nil {
		for chunk := range slices.Chunk(list, maxShared) {
			g.deps.Share(chunk)
		}
	}
}

// TakeShared takes the reports that another node's gateway has passed on.
func (g *Gateway) TakeShared(list []Report) {
	for _, r := range list {
		if r.Taken {
			g.recovery.takenElsewhere.Store(true)
		} else {
			g.reports.settle(r)
		}
	}
}

// reports brings texts and their delivery reports together. A report may come before the answer that names
// its ID.
type reports struct {
	mu    sync.Mutex
	byID  map[string]delivery
	order []string
}

// delivery is what is known under one ID.
type delivery struct {
	onReport func(Report) // nil: no text of this node has the ID yet
	final    *Report
	parts    uint64 // a bit for each part that was delivered
}

func (r *reports) expect(id string, delivered func(bool), undelivered func(words string)) {
	r.update(id, func(d *delivery) {
		d.onReport = func(x Report) {
			if !x.Delivered && undelivered != nil {
				undelivered(x.Words)
			} else {
				delivered(x.Delivered)
			}
		}
	})
}

// settle notes a report, and returns whether its text is known. A text is delivered when all its parts are.
func (r *reports) settle(x Report) (known bool) {
	return r.update(x.ID, func(d *delivery) {
		d.parts |= 1 << min(x.Part, maxParts)
		if d.final == nil && (!x.Delivered || bits.OnesCount64(d.parts) >= int(x.Parts)) {
			d.final = &x
		}
	})
}

func (r *reports) forget(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byID, id)
}

// update changes an entry. Once that has both a text and a final report, the text's sender is told.
func (r *reports) update(id string, change func(*delivery)) (hasText bool) {
	r.mu.Lock()
	d, found := r.byID[id]
	change(&d)
	if r.byID[id] = d; !found {
		r.order = append(r.order, id)
	}
	if len(r.order) > maxReports {
		delete(r.byID, r.order[0])
		r.order = r.order[1:]
	}
	complete := d.onReport != nil && d.final != nil
	if complete {
		delete(r.byID, id)
	}
	r.mu.Unlock()
	if complete {
		d.onReport(*d.final)
	}
	return d.onReport != nil
}
