package order

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// recordTimeout limits the wait for a disk that hangs. It is well above the 2 s for which a node waits for a leader
// before it holds a command in its outbox.
const recordTimeout = 5 * time.Second

// Backlog holds the orders that a Giver kept when it stopped. The record may lack them, or their latest changes.
type Backlog struct{ orders []*order }

// Backlog returns the orders for the Giver that follows this one in the same process. Run must have returned.
func (g *Giver) Backlog() Backlog {
	g.mu.Lock()
	defer g.mu.Unlock()
	return Backlog{g.backlog}
}

// Resume makes Run continue an earlier Giver's orders. Their signals don't sound again.
func (g *Giver) Resume(b Backlog) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.backlog = b.orders
}

// Recorded waits for the first attempt to store an order, and reports whether the record or the outbox has it.
func (g *Giver) Recorded(ctx context.Context, id fusion.ID) bool {
	g.mu.Lock()
	o := g.orders[id]
	g.mu.Unlock()
	if o == nil {
		_, found, _ := g.deps.Find(id)
		return found
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	select {
	case <-o.storeTried:
	case <-ctx.Done():
	}
	return o.isRecorded()
}

// Unrecorded lists this node's orders that the record lacks, or whose latest change it has refused, the newest first.
func (g *Giver) Unrecorded() (list []state.RollCall) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, o := range g.orders {
		if o.isBehind() {
			r := o.snapshot()
			r.Exercise = o.exercise // the record hasn't marked it
			list = append(list, r)
		}
	}
	slices.SortFunc(list, func(a, b state.RollCall) int { return int(b.Start - a.Start) })
	return list
}

// storeBeforeStop makes a last attempt for an order that no disk has yet, since its signal has sounded.
func (g *Giver) storeBeforeStop(ctx context.Context, o *order) {
	if o.isRecorded() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	if o.snapshot().Message.IsZero() {
		g.postMessage(ctx, o)
	}
	const isNew = true
	o.noteAttempt(g.deps.Record(ctx, o.snapshot(), isNew))
}

// noteAttempt notes the outcome of an attempt to store the list.
func (o *order) noteAttempt(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.recorded = o.recorded || err == nil
	o.storeFailed = err != nil
	select {
	case <-o.storeTried:
	default:
		close(o.storeTried)
	}
}

func (o *order) isRecorded() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.recorded
}

func (o *order) isBehind() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return !o.recorded || o.storeFailed
}
