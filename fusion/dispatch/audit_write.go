package dispatch

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Run writes the entries until ctx ends.
func (a *Auditor) Run(ctx context.Context) {
	tick := jobs.NewTicker(ctx, refusalPeriod)
	retry := jobs.NewTicker(ctx, time.Second)
	for {
		select {
		case <-ctx.Done():
			a.drain(ctx)
			return
		case <-tick.Next():
			a.flush()
		case <-retry.Next():
		case <-a.wake:
		}
		a.write(ctx)
	}
}

// drain writes the waiting entries when the node stops, or has them held on this node's disk.
func (a *Auditor) drain(ctx context.Context) {
	a.flush()
	tryCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
	defer cancel()
	a.write(tryCtx)
	holdCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), holdTimeout)
	defer cancel()
	a.mu.Lock()
	left := a.queue
	a.queue = nil
	a.mu.Unlock()
	if n, err := a.hold(holdCtx, left); err != nil {
		a.lost(len(left) - n)
		a.log.Error("audit entries lost", "number", len(left)-n, "error", err)
	}
}

// hold proposes entries one by one, or has them held on this node's disk, until one fails. It returns how
// many are safe.
func (a *Auditor) hold(ctx context.Context, list []command.Command) (safe int, err error) {
	for i, cmd := range list {
		if _, _, err := a.record.ProposeOrHold(ctx, cmd); err != nil {
			return i, err
		}
	}
	return len(list), nil
}

// write proposes the waiting entries in order, until one fails. Without a quorum it has them held, since a
// power cut would lose what is only in memory. Commands keep their IDs, so none is written twice.
func (a *Auditor) write(ctx context.Context) {
	for {
		a.mu.Lock()
		batch := append([]command.Command(nil), a.queue[:min(len(a.queue), maxAuditBatch)]...)
		a.mu.Unlock()
		if len(batch) == 0 {
			return
		}
		safe := len(batch) // entries that may leave the queue
		err := a.propose(ctx, batch)
		if err != nil && ctx.Err() == nil {
			tryCtx, cancel := context.WithTimeout(ctx, holdTimeout)
			safe, err = a.hold(tryCtx, batch)
			cancel()
		} else if err != nil {
			return
		}
		a.mu.Lock()
		a.queue = a.queue[safe:]
		a.mu.Unlock()
		if err != nil {
			if ctx.Err() == nil {
				a.log.Warn("audit entries wait", "number", len(batch)-safe, "error", err)
			}
			return
		}
	}
}

func (a *Auditor) propose(ctx context.Context, batch []command.Command) error {
	cmd := batch[0]
	if len(batch) > 1 {
		hlc, at := a.stamp()
		var err error
		if cmd, err = command.New(command.Batch, a.newID(), hlc, at, "system",
			state.BatchChange{Commands: batch}); err != nil {
			return err
		}
	}
	tryCtx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	res, err := a.record.Propose(tryCtx, cmd)
	if err != nil {
		return err
	}
	if err := res.Err(); err != nil {
		a.lost(len(batch))
		a.log.Error("audit entries refused", "number", len(batch), "error", err)
	}
	return nil
}
