package crowd

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	listRetry   = 10 * time.Second
	fixInterval = 5 * time.Minute // of a phone that stands still
	readingTime = 5 * time.Second // a person confirms a warning within this time
)

// settle does what the page does after each welcome.
func (l *link) settle() {
	p := l.phone
	var requests sync.WaitGroup
	if !p.isConsole() {
		requests.Go(l.loadNotices)
		battery := request{http.MethodPut, "/me/battery", fields{"battery": 80, "charging": false}, nil}
		requests.Go(func() { p.insist(l.ctx, 30*time.Second, battery) })
		if p.loaded.Load() {
			requests.Go(func() { p.loadPages(l.ctx, 2*time.Second, "/groups") })
		} else {
			l.loadLists()
		}
		if !p.hasKinds.Load() {
			requests.Go(func() { p.hasKinds.Store(p.get(l.ctx, "/report-kinds", nil)) })
			requests.Go(func() { p.get(l.ctx, "/field-reports?limit=20", nil) })
		}
	}
	joined := l.joinGroups()
	requests.Wait()
	l.settled.Store(joined && p.loaded.Load())
}

// loadLists loads what a page without stored state needs.
func (l *link) loadLists() {
	p := l.phone
	orders := fmt.Sprintf("/roll-calls?from=%d&limit=60", time.Now().Add(-24*time.Hour).UnixMilli())
	var lists sync.WaitGroup
	var failed atomic.Bool
	for _, path := range []string{orders, "/alerts?open=1", "/messages?limit=60&receipts=1"} {
		lists.Go(func() { failed.CompareAndSwap(false, !p.get(l.ctx, path, nil)) })
	}
	lists.Go(func() { failed.CompareAndSwap(false, !p.loadPages(l.ctx, listRetry, "/groups")) })
	lists.Go(func() { p.get(l.ctx, "/bursts?limit=60", nil) })
	lists.Go(func() { p.get(l.ctx, "/conferences?limit=100", nil) })
	lists.Go(func() { p.loadPages(l.ctx, listRetry, "/fixes") })
	if p.site.Released {
		lists.Go(func() { p.loadPages(l.ctx, listRetry, "/units") })
	}
	lists.Wait()
	p.loaded.Store(!failed.Load())
}

func (p *Phone) get(ctx context.Context, path string, reply any) bool {
	return p.insist(ctx, listRetry, request{http.MethodGet, path, nil, reply})
}

func (p *Phone) loadPages(ctx context.Context, retry time.Duration, path string) bool {
	for query := ""; ; {
		var page struct{ Next string }
		if ok := p.insist(ctx, retry, request{http.MethodGet, path + query, nil, &page}); !ok || page.Next == "" {
			return ok
		}
		query = "?cursor=" + url.QueryEscape(page.Next)
	}
}

func (l *link) loadNotices() {
	var list struct{ Items []struct{ ID string } }
	l.phone.get(l.ctx, "/me/notices", &list)
	for _, n := range list.Items {
		l.phone.confirm(n.ID)
	}
}

func (p *Phone) takeEvent(e *frame) {
	if p.site.Released && !p.sparse && e.Seq > p.seq+1 {
		p.sparse = true // the gap holds only what this user may not see, so the page asks once
		path := fmt.Sprintf("/events?after=%d&limit=500", p.seq)
		p.work.Go(func() { p.insist(p.life, time.Second, request{method: http.MethodGet, path: path}) })
	}
	p.seq = max(p.seq, e.Seq)
	if e.Type == "own_notice" && !p.isConsole() {
		p.confirm(e.Key)
	}
}

// confirm sends the three receipts for a new warning.
func (p *Phone) confirm(id string) {
	if _, known := p.notices.LoadOrStore(id, true); known {
		return
	}
	report := func(state string) bool {
		receipt := request{http.MethodPost, "/notices/" + id + "/receipts", fields{"state": state}, nil}
		return p.insist(p.life, time.Second, receipt)
	}
	p.work.Go(func() {
		if report("delivered") && report("read") && jobs.Pause(p.life, p.upTo(readingTime)) && report("confirmed") {
			p.Confirmed.Add(1)
		}
	})
}

// reportPlace sends the location now and then, out of step with other phones as if they had come hours apart.
func (p *Phone) reportPlace() {
	unit := p.enrolment.Unit
	for wait := p.upTo(fixInterval); p.life.Err() == nil; wait = fixInterval {
		fix := fields{"unit": unit, "lat": 28.45, "lon": 119.48, "accuracy_m": 10, "at": time.Now().UnixMilli()}
		p.insist(p.life, time.Second, request{http.MethodPut, fmt.Sprintf("/units/%d/fix", unit), fix, nil})
		jobs.Pause(p.life, wait)
	}
}
