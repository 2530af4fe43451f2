package relay

import (
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/state"
)

// NodeReport is a foreign node's statement about a bundle. Nothing proves that it is true.
type NodeReport struct {
	Node   string       `json:"node"`             // its node ID
	What   string       `json:"what"`             // received, forwarded, delivered, deleted
	Reason string       `json:"reason,omitempty"` // RFC 9171 9.5
	At     state.Millis `json:"at"`               // when it happened, or else when we learned of it
}

const (
	maxReported        = 4096     // our bundles whose reports are kept
	maxReports         = 16       // reports for one bundle
	maxPendingRequests = 1024     // bundles on one link that may still need a report
	maxReportBudget    = 64 << 10 // octets that a link may save up for reports

	reportEvery    = 100 * time.Millisecond // shortest time between two reports on a link
	reportLifetime = 24 * time.Hour
	reportMark     = 1 << 62 // marks the transfer numbers of reports: nobody waits for their answers
)

// reports keeps the latest status reports on our bundles.
type reports struct {
	mu       sync.Mutex
	byBundle map[bundle.ID][]NodeReport
	order    []bundle.ID
}

// add keeps the status report in b if it is about a bundle of ours.
func (r *reports) add(b *bundle.Bundle, self bundle.EID, now time.Time) {
	s, known, err := bundle.ParseStatusReport(b.Payload())
	if err != nil || !known || s.Source != self {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	id := bundle.ID{Source: s.Source, Created: s.Created}
	if r.byBundle == nil {
		r.byBundle = make(map[bundle.ID][]NodeReport)
	}
	if _, ok := r.byBundle[id]; !ok {
		r.order = append(r.order, id)
		if len(r.order) > maxReported {
			delete(r.byBundle, r.order[0])
			r.order = r.order[1:]
		}
	}
	for _, x := range []struct {
		what      string
		assertion bundle.Assertion
	}{{"received", s.Received}, {"forwarded", s.Forwarded}, {"delivered", s.Delivered}, {"deleted", s.Deleted}} {
		if !x.assertion.Yes {
			continue
		}
		report := NodeReport{Node: b.Primary.Source.String(), What: x.what, At: state.MillisOf(now)}
		if x.assertion.At != 0 {
			report.At = state.MillisOf(x.assertion.At.Time())
		}
		if s.Reason != bundle.ReasonNone {
			report.Reason = s.Reason.String()
		}
		same := func(o NodeReport) bool { return o.Node == report.Node && o.What == report.What }
		if list := r.byBundle[id]; len(list) < maxReports && !slices.ContainsFunc(list, same) {
			r.byBundle[id] = append(list, report)
		}
	}
}

func (r *reports) get(id bundle.ID) []NodeReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.byBundle[id])
}

// reporter answers requests for status reports on one link: one for each bundle, at most ten a second, and
// never with more octets than came.
type reporter struct {
	mu         sync.Mutex
	requests   map[uint64]*bundle.Bundle // by the transfer's number
	budget     int                       // octets that reports may still use
	lastSentAt time.Time
	number     uint64
}

const asksForReport = bundle.ReportReception | bundle.ReportForwarding | bundle.ReportDelivery | bundle.ReportDeletion

// noteRequest notes a bundle that requests a report.
func (r *reporter) noteRequest(p bearer.Bundle, b *bundle.Bundle) {
	if b.Primary.Flags&asksForReport == 0 || b.Primary.Offset > 0 { // only the first fragment gets a report
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.budget = min(r.budget+len(p.Data), maxReportBudget)
	if r.requests == nil {
		r.requests = make(map[uint64]*bundle.Bundle)
	}
	if len(r.requests) < maxPendingRequests {
		r.requests[p.Transfer] = b
	}
}

// answered returns the report that is due when a bundle is answered, if any.
func (r *reporter) answered(p bearer.Bundle, self bundle.EID, now time.Time) (out bearer.Bundle, due bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.requests[p.Transfer]
	delete(r.requests, p.Transfer)
	if b == nil || p.Answer == bearer.Later || now.Sub(r.lastSentAt) < reportEvery {
		return out, false
	}
	what, why := bundle.BundleFlags(bundle.WasReceived), bundle.ReasonNone
	switch {
	case p.Answer == bearer.Refused:
		what, why = bundle.WasDeleted, bundle.ReasonNoEndpoint
	case b.Primary.Destination.NodeID() == self && b.Primary.Is(bundle.ReportDelivery) && !b.Primary.Is(bundle.IsFragment):
		what = bundle.WasDelivered
	}
	r.number++
	at := bundle.DTNTimeOf(now)
	report := b.Report(what, why, self, bundle.Timestamp{Time: at, Seq: r.number}, at, uint64(reportLifetime.Milliseconds()))
	if report == nil {
		return out, false
	}
	data, err := report.Append(nil)
	if err != nil || len(data) > r.budget {
		return out, false
	}
	r.budget, r.lastSentAt = r.budget-len(data), now
	return bearer.Bundle{Transfer: reportMark | r.number, Data: data}, true
}
