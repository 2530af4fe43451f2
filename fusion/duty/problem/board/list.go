package board

import (
	"cmp"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
)

const (
	// MaxListed limits a list. The urgent problems come first.
	MaxListed = 500
	// startTime is how long after a start a problem may take to show again, and keep its saved date.
	startTime = 2 * time.Minute
)

// Store keeps a value over a restart.
type Store[T any] interface {
	Load() (T, error)
	Save(T) error
}

// List makes one list of the problems that all nodes find. Only one goroutine may update it.
type List struct {
	others  *gossip.Table[problem.Problem]
	shared  map[string]problem.Problem
	store   Store[map[string]int64]
	dates   map[string]int64 // when each problem was first found
	toSave  atomic.Pointer[map[string]int64]
	saved   map[string]int64
	unseen  map[string]int64 // the saved problems that weren't found since the start
	mild    map[string]bool  // the problems that weren't urgent in the last round
	started time.Time
}

// NewList starts sharing problems with the other nodes.
func NewList(open gossip.Open, store Store[map[string]int64]) *List {
	l := &List{store: store, dates: make(map[string]int64),
		others: gossip.NewTable[problem.Problem](gossip.TableConfig{Open: open, Name: "problems", Limit: MaxListed})}
	l.saved, _ = store.Load() // without the file, problems are dated anew
	maps.Copy(l.dates, l.saved)
	l.unseen = maps.Clone(l.saved)
	return l
}

// Update returns the site's list. own are the problems that only this node can find, and common those that every
// node finds by itself.
func (l *List) Update(now time.Time, own, common []problem.Problem) []problem.Problem {
	all := slices.Concat(own, common)
	l.date(now, all)
	l.share(all[:min(len(own), MaxListed)])
	l.others.All(func(_, _ string, p problem.Problem, up bool) {
		if up {
			all = append(all, p)
		}
	})
	slices.SortStableFunc(all, byUrgency)
	listed, list := make(map[string]bool), []problem.Problem{}
	for _, p := range all {
		if !listed[p.Key()] && len(list) < MaxListed {
			listed[p.Key()], list = true, append(list, p)
		}
	}
	return list
}

func byUrgency(a, b problem.Problem) int {
	switch {
	case a.Urgent == b.Urgent:
		return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.Key(), b.Key()))
	case a.Urgent:
		return -1
	}
	return 1
}

// date gives each problem the earliest date known: a device's own date begins anew with each restart. An outage
// with a date of its own doesn't inherit that of a milder fault.
func (l *List) date(now time.Time, all []problem.Problem) {
	found, wasMild := make(map[string]bool), l.mild
	l.mild = make(map[string]bool)
	for i, p := range all {
		key, ms := p.Key(), now.UnixMilli()
		if l.mild[key] = !p.Urgent; p.Urgent && p.Since != 0 && wasMild[key] {
			delete(l.dates, key)
		}
		all[i].Since = min(ms, cmp.Or(p.Since, ms), cmp.Or(l.dates[key], ms))
		l.dates[key], found[key] = all[i].Since, true
		delete(l.unseen, key)
	}
	if l.started = cmp.Or(l.started, now); now.Sub(l.started) > startTime {
		clear(l.unseen)
	}
	maps.DeleteFunc(l.dates, func(key string, _ int64) bool { return !found[key] && l.unseen[key] == 0 })
	dates := maps.Clone(l.dates)
	l.toSave.Store(&dates)
}

// Save stores the dates if they have changed. It may run beside Update, so that a disk that hangs doesn't stop
// the list.
func (l *List) Save() {
	dates := l.toSave.Load()
	if dates != nil && !maps.Equal(*dates, l.saved) && l.store.Save(*dates) == nil { // a full disk is listed itself
		l.saved = *dates
	}
}

func (l *List) share(own []problem.Problem) {
	before := l.shared
	l.shared = make(map[string]problem.Problem)
	for _, p := range own {
		if l.shared[p.Key()] = p; before[p.Key()] != p {
			l.others.Set(p.Key(), p)
		}
	}
	for key := range before {
		if _, lasts := l.shared[key]; !lasts {
			l.others.Drop(key)
		}
	}
}
