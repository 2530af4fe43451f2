package carrier

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/warnings/carrier/pdu"
)

// The oldest entries are forgotten first.
const (
	maxAwaitedReports = 250_000 // the largest warning, in five parts
	maxEarlyReports   = 10_000
)

// Report is a delivery report as the operator has given it to one node.
type Report struct {
	pdu.Report
	From string // set if it came unmarked, like a reply
}

// takeReport applies a report, and passes it on if another node may have sent its text.
func (g *Gateway) takeReport(r Report) {
	if r.Pending() || r.ID == "" {
		return
	}
	if !g.reports.awaits(r.ID) && g.deps.Share != nil {
		g.deps.Share([]Report{r})
	}
	if g.reports.mayReport(r) {
		g.applyReport(r.Report)
	}
}

// TakeShared takes the reports that another node's gateway has passed on.
func (g *Gateway) TakeShared(list []Report) {
	for _, r := range list {
		if g.reports.mayReport(r) {
			g.reports.settle(r.Report)
		}
	}
}

func (g *Gateway) applyReport(r pdu.Report) {
	if !r.Delivered() {
		g.health.Refused("a message",
			fusion.E(fusion.NotFound, "sms_undelivered", "%s answered: %s", g.Name(), fusion.Label(r.State, 16)))
	}
	if g.reports.awaitsInOtherBase(r.ID) {
		g.health.Refused("a report", fusion.E(fusion.NotFound, "sms_report_unknown",
			"its ID fits a text only in another base; set decimal_reports: %v", !g.cfg.DecimalReports))
	}
	g.reports.settle(r)
}

func (r *reports) awaits(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.awaited.Contains(id)
}

// mayReport reports whether to believe a report. An unmarked one could be forged by any mobile, so it counts only from
// the number to which its text was sent. If it comes before the text's ID is known, it is ignored.
func (r *reports) mayReport(x Report) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	text, ok := r.awaited.Peek(x.ID)
	national := func(number string) string { return chineseMobile.ReplaceAllString(number, "$1") }
	return x.From == "" || (ok && national(text.to) == national(x.From))
}

// awaitsInOtherBase reports whether an unknown ID is that of a text, in decimal instead of hexadecimal or the
// reverse.
func (r *reports) awaitsInOtherBase(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	awaits := func(from, to int) bool {
		n, err := strconv.ParseUint(id, from, 64)
		return err == nil && r.awaited.Contains(strconv.FormatUint(n, to))
	}
	return !r.awaited.Contains(id) && (awaits(10, 16) || awaits(16, 10))
}

// withoutText counts the reports that have fitted no text.
func (r *reports) withoutText() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.early.Len()
}

// reports brings texts and the reports on their parts together. A report may come before the response that
// names its ID, and more than once.
type reports struct {
	mu      sync.Mutex
	awaited *simplelru.LRU[string, *sentText]   // by the ID of each part
	early   *simplelru.LRU[string, earlyReport] // by ID
}

type sentText struct {
	to       string
	open     int // parts without a report; 0 after a failure
	onReport func(pdu.Report)
}

type earlyReport struct {
	pdu.Report
	at time.Time
}

func newReports() *reports {
	awaited, _ := simplelru.NewLRU[string, *sentText](maxAwaitedReports, nil) // only a size of 0 is an error
	early, _ := simplelru.NewLRU[string, earlyReport](maxEarlyReports, nil)
	return &reports{awaited: awaited, early: early}
}

// expect calls onReport once: when all parts are delivered, or when one has failed.
func (r *reports) expect(ids []string, to string, began time.Time, onReport func(pdu.Report)) {
	ids = slices.Compact(ids) // some operators give all parts one ID
	text := &sentText{to, len(ids), onReport}
	for _, id := range ids {
		r.mu.Lock()
		r.awaited.Add(id, text)
		report, came := r.early.Peek(id)
		r.early.Remove(id)
		r.mu.Unlock()
		// An older report is about another text: operators use IDs again after a restart.
		if came && !report.at.Before(began) {
			r.settle(report.Report)
		}
	}
}

func (r *reports) settle(report pdu.Report) {
	if text := r.note(report); text != nil {
		text.onReport(report)
	}
}

// note stores a report, and returns the text that it settles, if any.
func (r *reports) note(report pdu.Report) *sentText {
	r.mu.Lock()
	defer r.mu.Unlock()
	text, ok := r.awaited.Peek(report.ID)
	if !ok {
		r.early.Add(report.ID, earlyReport{report, time.Now()})
		return nil
	}
	r.awaited.Remove(report.ID)
	if text.open == 0 {
		return nil
	}
	if text.open--; report.Delivered() && text.open > 0 {
		return nil
	}
	text.open = 0
	return text
}
