package servers

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// messageWriters write messages through all nodes of a site. Each message is repeated under its ID, at one
// node after the other, until it is acknowledged.
type messageWriters struct {
	site   *site.Site
	ledger *delivery.Ledger

	mu     sync.Mutex
	last   time.Time // when the last message was replicated
	maxGap time.Duration
	stop   context.CancelFunc
	done   sync.WaitGroup
}

const writePace = 40 * time.Millisecond

// startWriters starts n writers.
func startWriters(ctx context.Context, d *harness.Drill, s *site.Site, n int) *messageWriters {
	ctx, stop := context.WithCancel(ctx)
	w := &messageWriters{site: s, ledger: delivery.New(), last: time.Now(), stop: stop}
	for i := range n {
		w.done.Go(func() {
			for turn := i; ctx.Err() == nil; turn++ {
				var places []delivery.Place
				for k := range s.Nodes {
					places = append(places, s.Nodes[(turn+k)%len(s.Nodes)].Admin)
				}
				if m, err := w.ledger.Send(ctx,
					wire.MessageRequest{To: []fusion.Number{harness.Local(1)}, Precedence: fusion.Routine},
					places...); err == nil {
					w.acknowledged(m)
				}
				harness.Sleep(ctx, writePace)
			}
		})
	}
	return w
}

// replicated reports whether an accepted message has a sequence number. A node without a leader accepts it
// only on its own disk, and gives it none.
func replicated(m state.Message) bool { return m.Seq > 0 }

// acknowledged notes the time of an answer. A message that a node only holds doesn't end the gap in
// replication.
func (w *messageWriters) acknowledged(m state.Message) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !replicated(m) {
		return
	}
	w.maxGap = max(w.maxGap, time.Since(w.last))
	w.last = time.Now()
}

// resetMaxGap returns the longest time without replication since its last call.
func (w *messageWriters) resetMaxGap() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := max(w.maxGap, time.Since(w.last))
	w.maxGap = 0
	return out
}

// sinceReplicated returns how long ago a message was replicated.
func (w *messageWriters) sinceReplicated() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.last)
}

// stopAndWait stops the writers.
func (w *messageWriters) stopAndWait() {
	w.stop()
	w.done.Wait()
}

// audit looks for every acknowledged message on every node, after held messages are replicated and all nodes
// have the same state.
func (w *messageWriters) audit(ctx context.Context) (lost, twice []string, err error) {
	if err := w.site.Even(ctx, maxLag); err != nil { // restarts dead nodes, and waits until all catch up
		return nil, nil, err
	}
	drained, cancel := context.WithTimeout(ctx, rejoinLimit)
	defer cancel()
	if err := w.site.Await(drained, "what nodes have held to be in the record", w.site.Drained); err != nil {
		return nil, nil, err
	}
	if err := w.site.Even(ctx, 0); err != nil {
		return nil, nil, err
	}
	for _, n := range w.site.Nodes {
		found, err := w.ledger.Audit(ctx, n.Admin(), delivery.Scope{To: harness.Local(1)})
		if err != nil {
			return lost, twice, fmt.Errorf("audit %s: %w", n.ID, err)
		}
		for _, x := range found.Twice {
			twice = append(twice, n.ID+": "+x)
		}
		for _, x := range found.Lost {
			lost = append(lost, n.ID+": "+x.ID)
		}
	}
	return lost, twice, nil
}

// reportAudit reports the result of the audit.
func reportAudit(ctx context.Context, d *harness.Drill, w *messageWriters) error {
	lost, twice, err := w.audit(ctx)
	if err != nil {
		return err
	}
	if len(lost)+len(twice) > 0 {
		d.Say("lost %.400q, twice %.400q", lost, twice)
	}
	d.AtLeast("messages", float64(w.ledger.Count(delivery.Message)), 1) // the limits below mean nothing without messages
	d.AtMost("acknowledged_lost", float64(len(lost)), 0)
	d.AtMost("applied_twice", float64(len(twice)), 0)
	return nil
}
