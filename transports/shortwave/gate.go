package shortwave

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

// gate lets one sender at a time use the transmitter. The most urgent of the waiting ones is next.
type gate struct {
	mu      sync.Mutex
	taken   bool
	level   fusion.Precedence       // of the present user
	cancel  context.CancelCauseFunc // cancels what the present user does; nil if it can't be cancelled
	waiting []*waiter               // the most urgent first
}

// errPreempted means that something was cancelled in favour of a more urgent sender.
var errPreempted = errors.New("something more urgent is to be sent")

type waiter struct {
	level     fusion.Precedence
	noPreempt bool // goes next, but cancels nothing
	turn      chan struct{}
}

// enter waits for the transmitter. It returns ErrNotSent if ctx ends first.
func (g *gate) enter(ctx context.Context, level fusion.Precedence) error {
	return g.wait(ctx, &waiter{level: level, turn: make(chan struct{})})
}

// enterBetween waits for the end of the present packet and goes before the next one.
func (g *gate) enterBetween(ctx context.Context) error {
	return g.wait(ctx, &waiter{level: fusion.FlashOverride, noPreempt: true, turn: make(chan struct{})})
}

func (g *gate) wait(ctx context.Context, w *waiter) error {
	g.mu.Lock()
	if !g.taken && ctx.Err() == nil {
		g.taken, g.level = true, w.level
		g.mu.Unlock()
		return nil
	}
	at := len(g.waiting)
	for at > 0 && w.level.Above(g.waiting[at-1].level) {
		at--
	}
	g.waiting = slices.Insert(g.waiting, at, w)
	g.preempt()
	g.mu.Unlock()
	select {
	case <-w.turn:
		if ctx.Err() == nil {
			return nil
		}
		g.leave()
	case <-ctx.Done():
		g.mu.Lock()
		at := slices.Index(g.waiting, w)
		if at >= 0 {
			g.waiting = slices.Delete(g.waiting, at, at+1)
		}
		g.mu.Unlock()
		if at < 0 { // it became our turn just now
			g.leave()
		}
	}
	return transports.ErrNotSent
}

// preemptible starts an action that a more urgent sender may cancel, with errPreempted as the cause of the
// context. done ends the action.
func (g *gate) preemptible(ctx context.Context) (_ context.Context, done func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cancel = cancel
	g.preempt()
	return ctx, func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.cancel = nil
		cancel(nil)
	}
}

// preempt cancels the present action if somebody more urgent waits. The caller holds mu.
func (g *gate) preempt() {
	urgent := func(w *waiter) bool { return !w.noPreempt && w.level.Above(g.level) }
	if g.cancel != nil && slices.ContainsFunc(g.waiting, urgent) {
		g.cancel(errPreempted)
	}
}

// hasRival reports whether somebody waits who is at least as urgent as the present user.
func (g *gate) hasRival() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.waiting) > 0 && !g.level.Above(g.waiting[0].level)
}

// leave passes the transmitter to the next sender.
func (g *gate) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.waiting) == 0 {
		g.taken = false
		return
	}
	g.level = g.waiting[0].level
	close(g.waiting[0].turn)
	g.waiting = g.waiting[1:]
}
