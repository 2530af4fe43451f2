package jobs

import (
	"context"
	"net/http"
	"sync"
)

// Group counts running jobs. Unlike a sync.WaitGroup, it allows new jobs while somebody waits, the wait can
// be limited, and the group can be closed. The zero Group is ready to use.
type Group struct {
	mu      sync.Mutex
	running int
	closed  bool
	idle    chan struct{} // closed when running becomes 0; nil: nobody waits
}

// Go runs f on a new goroutine. After Close it returns false and doesn't run f.
func (g *Group) Go(f func()) bool {
	if !g.begin() {
		return false
	}
	go func() {
		defer g.end()
		f()
	}()
	return true
}

// GoOn is Go with one of some Workers.
func (g *Group) GoOn(w *Workers, f func()) bool {
	if !g.begin() {
		return false
	}
	w.Go(func() {
		defer g.end()
		f()
	})
	return true
}

// Do runs f and returns when f is done. After Close it returns false and doesn't run f.
func (g *Group) Do(f func()) bool {
	if !g.begin() {
		return false
	}
	defer g.end()
	f()
	return true
}

// Handler counts the requests that next handles. After Close it answers 503.
func (g *Group) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !g.Do(func() { next.ServeHTTP(w, r) }) {
			http.Error(w, "shutting down", http.StatusServiceUnavailable)
		}
	})
}

func (g *Group) begin() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return false
	}
	g.running++
	return true
}

func (g *Group) end() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.running--; g.running == 0 && g.idle != nil {
		close(g.idle)
		g.idle = nil
	}
}

// Wait returns nil when no job is running, or the cause if ctx ends first.
func (g *Group) Wait(ctx context.Context) error {
	g.mu.Lock()
	if g.running == 0 {
		g.mu.Unlock()
		return nil
	}
	if g.idle == nil {
		g.idle = make(chan struct{})
	}
	idle := g.idle
	g.mu.Unlock()
	select {
	case <-idle:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Close prevents new jobs.
func (g *Group) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
}
