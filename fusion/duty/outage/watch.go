package outage

import (
	"context"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// checkInterval is the interval between two checks.
	checkInterval = 5 * time.Second
	// settleTime is how long a change must last before it is recorded. Otherwise unstable links would fill the
	// log.
	settleTime = 20 * time.Second
)

// Thing is a node or a link to another site.
type Thing struct {
	Link    bool
	Name    string
	Partner bool // the link leads to a partner
}

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	Leads() bool
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// deps are the functions that a Watch needs.
type deps struct {
	leads  func() bool
	things func() (map[Thing]bool, error)
	logged func() ([]state.Entry, error) // returns the last outages in the log, the newest first
	write  func(context.Context, state.Entry) error
	now    func() time.Time
	log    *slog.Logger
}

// Watch compares the state of nodes and links with the log.
type Watch struct {
	deps  deps
	down  map[Thing]bool      // the state according to the log; nil: not read yet
	since map[Thing]time.Time // since when something differs from the log
}

// New makes a Watch. It does nothing before Run. things returns each node and link that is in use, with true
// if it has failed.
func New(r Record, things func() (map[Thing]bool, error), log *slog.Logger) *Watch {
	return newWatch(deps{
		leads: r.Leads, things: things, now: time.Now, log: log,
		logged: func() ([]state.Entry, error) { return state.Look(r, logged) },
		write: func(ctx context.Context, e state.Entry) error {
			return r.Write(ctx, command.EntryAdd, fusion.ID{}, e)
		},
	})
}

func newWatch(d deps) *Watch { return &Watch{deps: d, since: make(map[Thing]time.Time)} }

// logged reads the outages from the log, the newest first.
func logged(v *state.View) (out []state.Entry, _ error) {
	for e, err := range v.EntriesIn(0, 0) {
		if err != nil {
			return nil, err
		}
		if e.Outage() {
			out = append(out, e)
		}
	}
	return out, nil
}

// Run watches until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	for range jobs.Every(ctx, checkInterval) {
		if err := w.check(ctx); err != nil && ctx.Err() == nil {
			w.deps.log.WarnContext(ctx, "outage not written into the duty log yet", "error", err)
		}
	}
	return nil
}

func (w *Watch) check(ctx context.Context) error {
	if !w.deps.leads() {
		w.down = nil
		clear(w.since)
		return nil
	}
	if err := w.loadLog(); err != nil {
		return err
	}
	things, err := w.deps.things()
	if err != nil {
		return err
	}
	return w.compare(ctx, things)
}

// loadLog reads the log. The last entry about each thing counts.
func (w *Watch) loadLog() error {
	if w.down != nil {
		return nil
	}
	entries, err := w.deps.logged()
	if err != nil {
		return err
	}
	known := make(map[Thing]bool)
	for _, e := range entries {
		link := e.Kind == state.LinkDownEntry || e.Kind == state.LinkUpEntry
		t := Thing{Link: link, Name: e.Text, Partner: link && e.OfPartner()}
		if _, hasNewerEntry := known[t]; !hasNewerEntry {
			known[t] = e.Kind == state.NodeDownEntry || e.Kind == state.LinkDownEntry
		}
	}
	w.down = known
	return nil
}

// compare logs each thing whose state has differed from the log for settleTime.
func (w *Watch) compare(ctx context.Context, failed map[Thing]bool) error {
	now := w.deps.now()
	for t := range failed {
		if _, seen := w.since[t]; !seen && failed[t] != w.down[t] {
			w.since[t] = now
		}
	}
	for t, since := range w.since {
		if down, listed := failed[t]; !listed || down == w.down[t] { // the last entry stands
			delete(w.since, t)
			continue
		}
		if now.Sub(since) < settleTime {
			continue
		}
		e := state.Entry{Kind: kindOf(t, failed[t]), Text: t.Name}
		if t.Link {
			e.Partner = &t.Partner
		}
		if err := w.deps.write(ctx, e); err != nil {
			return err
		}
		w.down[t] = failed[t]
		delete(w.since, t)
	}
	return nil
}

func kindOf(t Thing, down bool) state.EntryKind {
	switch {
	case t.Link && down:
		return state.LinkDownEntry
	case t.Link:
		return state.LinkUpEntry
	case down:
		return state.NodeDownEntry
	}
	return state.NodeUpEntry
}
