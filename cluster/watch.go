package cluster

import (
	"context"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// minCachedEvents is how many of the latest events stay in memory at least; up to twice as many do. Slower
// watchers read the store.
const minCachedEvents = 1024

// eventLog holds the latest events and wakes the watchers.
type eventLog struct {
	mu      sync.Mutex
	ring    []state.Event // the latest events without gaps, oldest first
	last    uint64
	changed chan struct{} // closed and replaced at each new event
}

func newEventLog(last uint64) *eventLog { return &eventLog{last: last, changed: make(chan struct{})} }

func (b *eventLog) post(events []state.Event) {
	if len(events) == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ring = append(b.ring, events...)
	if len(b.ring) > 2*minCachedEvents {
		kept := copy(b.ring, b.ring[len(b.ring)-minCachedEvents:])
		clear(b.ring[kept:])
		b.ring = b.ring[:kept]
	}
	b.last = events[len(events)-1].Seq
	b.wakeLocked()
}

// wake makes the watchers look again.
func (b *eventLog) wake() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.wakeLocked()
}

func (b *eventLog) wakeLocked() {
	close(b.changed)
	b.changed = make(chan struct{})
}

// reset forgets the events in memory after the state was replaced.
func (b *eventLog) reset(last uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ring, b.last = nil, last
	b.wakeLocked()
}

// since returns the events after a sequence number. behind means that they are only in the store. If none
// are returned, changed is closed at the next one. A watcher may be ahead of the log: the store gets events first.
func (b *eventLog) since(after uint64, limit int) (events []state.Event, behind bool, changed <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if after == b.last {
		return nil, false, b.changed
	}
	if len(b.ring) == 0 || after+1 < b.ring[0].Seq || after > b.last {
		return nil, true, b.changed
	}
	rest := b.ring[after+1-b.ring[0].Seq:]
	return append([]state.Event(nil), rest[:min(limit, len(rest))]...), false, nil
}

// Watch reads the site's events without gaps or repeats. Use it from one goroutine; it needn't be closed.
type Watch struct {
	node  *Node
	after uint64
}

// watchBatch is the most events that one Next returns.
const watchBatch = 256

// Watch starts after the event with this sequence number; 0 starts with the oldest that is kept.
func (n *Node) Watch(after uint64) *Watch { return &Watch{node: n, after: after} }

// Next returns the next events, at least one, and waits if there are none. The events are shared: don't
// change them. Errors: Conflict events_trimmed if some are no longer kept (start over from a View);
// events_ahead if the site has no such number, as after provisional events; that of ctx; ErrClosed.
func (w *Watch) Next(ctx context.Context) ([]state.Event, error) {
	for {
		events, behind, changed := w.node.events.since(w.after, watchBatch)
		if x := w.node.island.current.Load(); x != nil {
			behind, changed = true, x.record.Changed()
		}
		if behind {
			var err error
			if events, err = w.fromStore(); err != nil {
				return nil, err
			}
		}
		if len(events) > 0 {
			w.after = events[len(events)-1].Seq
			return events, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-w.node.done:
			return nil, ErrClosed
		}
	}
}

func (w *Watch) fromStore() (events []state.Event, err error) {
	err = w.node.View(func(v *state.View) error {
		events, err = v.Events(w.after, watchBatch)
		return err
	})
	return events, err
}

// After returns the sequence number of the last event that Next returned.
func (w *Watch) After() uint64 { return w.after }

// Next returns the next events after a sequence number, like a new Watch.
func (n *Node) Next(ctx context.Context, after uint64) ([]state.Event, error) {
	return n.Watch(after).Next(ctx)
}

// Wait waits until there is an event after a sequence number.
func (n *Node) Wait(ctx context.Context, after uint64) error {
	_, err := n.Next(ctx, after)
	return err
}

// Follow calls f with each event from now on, after it has called begin once. When a provisional record ends, it
// goes back to the site's events, which tell of the same things again. It returns the error that ends it: that of
// begin, or one of Next.
func (n *Node) Follow(ctx context.Context, begin func() error, f func(state.Event)) error {
	var last, committed uint64
	err := n.View(func(v *state.View) (err error) {
		if last, err = v.LastEvent(); err == nil {
			committed, err = v.LastCommittedEvent()
		}
		return err
	})
	if err == nil {
		err = begin()
	}
	for w := n.Watch(last); err == nil; {
		var events []state.Event
		events, err = w.Next(ctx)
		if state.IsProvisionalEvent(w.after) && fusion.ReasonOf(err) == "events_ahead" {
			w.after, err = committed, nil
		}
		for _, e := range events {
			if !state.IsProvisionalEvent(e.Seq) {
				committed = e.Seq
			}
			f(e)
		}
	}
	return err
}
