package board

import (
	"context"
	"hash/crc32"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
)

const (
	remindEvery = 7 * 24 * time.Hour
	retryAfter  = time.Minute
	resendAfter = 6 * time.Hour // a text that didn't arrive: each try costs money
	sendTimeout = time.Minute
	// A device that comes and goes mustn't use up the account for texts.
	reportBurst, reportEvery = 10, 30 * time.Minute
)

var unsent = problem.Kind{Name: "report_unsent",
	What: problem.Say("问题清单发不到 {0}（{1}）", "The list of problems can't be sent to {0} ({1})"),
	Why:  problem.Say("不看页面的管理员不会知道出了问题。", "An administrator who doesn't look won't learn of a problem."),
	Do: problem.Say("检查短信网关，或配置中的 problems。每分钟自动重试。",
		"Check the text gateway, or problems in the configuration. It is tried again every minute.")}

var undelivered = problem.Kind{Name: unsent.Name, Why: unsent.Why,
	What: problem.Say("问题清单的短信没有送达 {0}", "The text with the list of problems didn't reach {0}"),
	Do: problem.Say("核对号码，确认手机已开机。6 小时后自动重发。",
		"Check the number, and that the mobile is on. It is sent again after 6 hours.")}

// Recipient is a mobile or a webhook that gets reports.
type Recipient struct {
	Address string // the same at all nodes
	Name    string // for people
	Send    func(context.Context, Report) error
}

// Sent is the last report that a recipient has got.
type Sent struct {
	Number   int       `json:"number"`
	At       time.Time `json:"at"`
	Problems []uint32  `json:"problems"`          // checksums of their keys
	Failing  bool      `json:"failing,omitempty"` // the node can't send the next one, so another should
}

// ReporterConfig configures a Reporter.
type ReporterConfig struct {
	Node, SiteName string
	After          time.Duration // how long a change must last
	Recipients     []Recipient
	Open           gossip.Open
	Store          Store[map[string]Sent]
}

// Reporter sends the list when it has changed. Of the nodes that have a recipient, the one with the first name
// sends, and the next one if that fails. It needs no leader, since the lack of one must be reported too.
type Reporter struct {
	cfg      ReporterConfig
	others   *gossip.Table[Sent]
	mu       sync.Mutex // is held to change sent, and to read it outside Step
	sent     map[string]Sent
	routes   []*route
	settler  settler
	failures atomic.Pointer[[]problem.Problem]
}

type route struct {
	Recipient
	limit    *rate.Limiter
	failure  error
	failedAt time.Time
	bounced  atomic.Int64 // the number of the last report that the network couldn't deliver
}

func (to *route) missed(s Sent) bool { return s.Number > 0 && to.bounced.Load() == int64(s.Number) }

// NewReporter starts sharing with the other nodes what was sent.
func NewReporter(c ReporterConfig) *Reporter {
	r := &Reporter{cfg: c, sent: make(map[string]Sent), settler: settler{after: c.After},
		others: gossip.NewTable[Sent](gossip.TableConfig{Open: c.Open, Name: "problem reports"})}
	saved, _ := c.Store.Load() // without the file, a report is repeated
	maps.Copy(r.sent, saved)
	for _, to := range c.Recipients {
		r.routes = append(r.routes, &route{Recipient: to, limit: rate.NewLimiter(rate.Every(reportEvery), reportBurst)})
		r.others.Set(to.Address, r.sent[to.Address])
	}
	r.failures.Store(new([]problem.Problem))
	return r
}

// Problems is a Check for the recipients that can't be reached.
func (r *Reporter) Problems() []problem.Problem { return *r.failures.Load() }

// Step sends the reports that are due. Only one goroutine may call it.
func (r *Reporter) Step(ctx context.Context, now time.Time, list []problem.Problem) {
	list = slices.DeleteFunc(slices.Clone(list), func(p problem.Problem) bool { return p.Kind == unsent.Name })
	list, known := r.settler.settle(now, list)
	var failures []problem.Problem
	for _, to := range r.routes {
		if !r.isSenderFor(to) || !known {
			continue
		}
		if r.report(ctx, now, to, list); to.failure != nil {
			failures = append(failures, unsent.Of(to.Name, fusion.DetailOf(to.failure)))
		} else if to.missed(r.sent[to.Address]) {
			failures = append(failures, undelivered.Of(to.Name))
		}
	}
	r.failures.Store(&failures)
}

// isSenderFor also takes over what other nodes have sent.
func (r *Reporter) isSenderFor(to *route) bool {
	address := to.Address
	first, last := true, r.sent[address]
	r.others.Each(address, func(node string, s Sent, up bool) {
		first = first && (!up || s.Failing || r.cfg.Node < node)
		if s.Number > last.Number {
			last = s
		}
	})
	if last.Number > r.sent[address].Number {
		last.Failing, to.failure, to.failedAt = false, nil, time.Time{}
		r.remember(address, last)
	}
	return first
}

func (r *Reporter) report(ctx context.Context, now time.Time, to *route, list []problem.Problem) {
	last := r.sent[to.Address]
	report, next := Report{Number: last.Number + 1, SiteName: r.cfg.SiteName}, Sent{Number: last.Number + 1, At: now}
	for _, p := range list {
		sum := crc32.ChecksumIEEE([]byte(p.Key()))
		switch {
		case slices.Contains(last.Problems, sum):
			report.Lasting = append(report.Lasting, p)
		case r.settler.seen[p.Key()].last.Equal(now):
			report.New = append(report.New, p)
		default: // it has gone before anybody was told
			continue
		}
		next.Problems = append(next.Problems, sum)
	}
	report.Mended = len(last.Problems) - len(report.Lasting)
	reminds := len(list) > 0 && now.Sub(last.At).Abs() >= remindEvery
	unproved := last.Number == 0 || to.failure != nil || (to.missed(last) && now.Sub(last.At).Abs() >= resendAfter)
	due := len(report.New) > 0 || report.Mended > 0 || reminds || unproved
	if !due || now.Sub(to.failedAt) < retryAfter || (to.failure == nil && !to.limit.AllowN(now, 1)) {
		return
	}
	report.Undelivered = func() { to.bounced.Store(int64(next.Number)) }
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	if to.failure = to.Send(ctx, report); to.failure != nil {
		to.failedAt, last.Failing = now, true
		r.others.Set(to.Address, last)
		return
	}
	r.remember(to.Address, next)
}

func (r *Reporter) remember(address string, s Sent) {
	r.mu.Lock()
	r.sent[address] = s
	r.mu.Unlock()
	r.others.Set(address, s)
	_ = r.cfg.Store.Save(r.sent) // on a full disk, a restart repeats the report
}

// LastSent returns when any node last sent a recipient a report. A reply may be about that, and not about a warning.
func (r *Reporter) LastSent(address string) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sent[address].At
}
