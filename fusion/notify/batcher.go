package notify

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// Batcher commits findings (news about recipients, such as receipts) together. While one command is under way, the next
// one fills, so a single finding doesn't wait and thousands take few commands.
type Batcher struct {
	// Rest is a pause after a batch of several findings: more are likely to come, and each command syncs the disks.
	Rest time.Duration

	write     func(context.Context, state.Findings) error
	writing   chan struct{} // holds a value while a batch is written
	restUntil time.Time     // guarded by writing

	mu   sync.Mutex
	open *batch // nil: the next finding begins a batch
}

type batch struct {
	items []state.Finding
	done  chan struct{}
	err   error
}

// writeTimeout limits how long the record may take for one command.
const writeTimeout = 30 * time.Second

// NewBatcher makes a Batcher. write commits a command.NoticeFind.
func NewBatcher(write func(context.Context, state.Findings) error) *Batcher {
	return &Batcher{write: write, writing: make(chan struct{}, 1)}
}

// Add returns when a finding is committed, or can't be.
func (b *Batcher) Add(ctx context.Context, f state.Finding) error {
	if err := f.Check(); err != nil {
		return err // an invalid finding must not fail the whole batch
	}
	b.mu.Lock()
	if b.open == nil || len(b.open.items) == state.MaxFindings {
		b.open = &batch{done: make(chan struct{})}
	}
	mine := b.open
	mine.items = append(mine.items, f)
	b.mu.Unlock()
	select {
	case <-mine.done:
	case b.writing <- struct{}{}:
		b.flush(ctx, mine)
		<-b.writing
	case <-ctx.Done():
		return ctx.Err()
	}
	return mine.err
}

// flush writes a batch, unless it is written already. It ignores the cancellation of ctx, because other
// callers wait for the same batch.
func (b *Batcher) flush(ctx context.Context, pending *batch) {
	select {
	case <-pending.done:
		return
	default:
	}
	time.Sleep(time.Until(b.restUntil))
	b.mu.Lock()
	if b.open == pending {
		b.open = nil
	}
	b.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	pending.err = b.write(ctx, state.Findings{Items: pending.items})
	if n := len(pending.items); n > 1 && n < state.MaxFindings {
		b.restUntil = time.Now().Add(b.Rest)
	}
	close(pending.done)
}
