package scenario

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/drill/report"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// Drawing shows the links during a run, and how much waited for other sites.
type Drawing struct {
	Began time.Time // start of the timeline; zero if the run didn't get there
	Bands []report.Band
	Lines []report.Line
}

// chartData collects the data for a Drawing during a run. It is safe for concurrent use.
type chartData struct {
	mu    sync.Mutex
	began time.Time
	bands []report.Band
	lines []report.Line
}

func (t *chartData) begin(at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.began = at
}

// now returns the time since the timeline started, or 0 before that. The caller holds mu.
func (t *chartData) now() time.Duration {
	if t.began.IsZero() {
		return 0
	}
	return time.Since(t.began)
}

// state records a new state of a link.
func (t *chartData) state(linkName, state, text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	i := slices.IndexFunc(t.bands, func(b report.Band) bool { return b.Name == linkName })
	if i < 0 {
		t.bands = append(t.bands, report.Band{Name: linkName, Spans: []report.Span{{State: state, Text: text}}})
		return
	}
	b := &t.bands[i]
	b.Spans[len(b.Spans)-1].To = now
	b.Spans = append(b.Spans, report.Span{From: now, State: state, Text: text})
}

func (t *chartData) addPoint(line string, v float64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	x := report.Point{At: t.now(), Value: v}
	i := slices.IndexFunc(t.lines, func(l report.Line) bool { return l.Name == line })
	if i < 0 {
		t.lines = append(t.lines, report.Line{Name: line, Points: []report.Point{x}})
		return
	}
	l := &t.lines[i]
	if n := len(l.Points); n > 1 && l.Points[n-1].Value == v && l.Points[n-2].Value == v {
		l.Points[n-1] = x // nothing has changed, so the line gets longer
		return
	}
	l.Points = append(l.Points, x)
}

func (t *chartData) drawing() Drawing {
	t.mu.Lock()
	defer t.mu.Unlock()
	return Drawing{Began: t.began, Bands: slices.Clone(t.bands), Lines: slices.Clone(t.lines)}
}

// watch records each second how much every site has that others haven't acknowledged.
func (p *player) watch(ctx context.Context) {
	for range jobs.NowAndEvery(ctx, time.Second) {
		for _, s := range p.Sites {
			if waiting, ok := p.waiting(ctx, s.Name); ok {
				p.chart.addPoint(s.Name, float64(waiting))
			}
		}
	}
}

// direction is one direction of a link.
type direction struct {
	link string
	up   bool
	rate int64
}

// octets returns how much each direction of each link has carried so far.
func (p *player) octets() map[direction]uint64 {
	out := make(map[direction]uint64)
	for _, l := range p.Links {
		up, down := p.fed.Links[l.Name].Stats()
		out[direction{link: l.Name, up: true, rate: l.Up.Rate}] = up.Octets
		out[direction{link: l.Name, up: false, rate: l.Down.Rate}] = down.Octets
	}
	return out
}

// waiting returns how much a site has that others haven't acknowledged, or false if the site doesn't answer.
func (p *player) waiting(ctx context.Context, site string) (n int, ok bool) {
	list, err := federation.States(ctx, p.firstNode(site))
	for _, x := range list {
		n += x.Waiting
	}
	return n, err == nil
}
