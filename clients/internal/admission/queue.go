package admission

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	busyBacklog = 4
	turnEvery   = time.Millisecond
	longestTurn = 20 * time.Millisecond // so a node that is always busy still lets everybody in
)

// Queue holds clients back while the processors are busy.
type Queue struct {
	backlog func() int
	wake    chan struct{}

	mu      sync.Mutex
	waiting []ticket
	closed  bool
}

type ticket struct {
	unit fusion.Number
	turn chan struct{}
}

// NewQueue makes a Queue, whose Run must run once.
func NewQueue(backlog func() int) *Queue {
	return &Queue{backlog: backlog, wake: make(chan struct{}, 1)}
}

// Enter returns a channel that is closed at the client's turn, or nil if it needn't wait.
func (q *Queue) Enter(unit fusion.Number) <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || (len(q.waiting) == 0 && q.backlog() < busyBacklog) {
		return nil
	}
	t := ticket{unit, make(chan struct{})}
	q.waiting = append(q.waiting, t)
	jobs.Poke(q.wake)
	return t.turn
}

// Hurry lets a unit's clients in at once.
func (q *Queue) Hurry(unit fusion.Number) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = slices.DeleteFunc(q.waiting, func(t ticket) bool {
		if t.unit == unit {
			close(t.turn)
		}
		return t.unit == unit
	})
}

// Len counts the waiting clients.
func (q *Queue) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.waiting)
}

// Run lets clients in one by one. When ctx ends, nobody waits any longer.
func (q *Queue) Run(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-q.wake:
		case <-ctx.Done():
		}
		for last := time.Now(); q.Len() > 0 && ctx.Err() == nil; time.Sleep(turnEvery) {
			if q.backlog() < busyBacklog || time.Since(last) >= longestTurn {
				q.admitNext()
				last = time.Now()
			}
		}
	}
	q.mu.Lock()
	q.closed = true
	q.mu.Unlock()
	for q.Len() > 0 {
		q.admitNext()
	}
}

func (q *Queue) admitNext() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) > 0 {
		close(q.waiting[0].turn)
		q.waiting = q.waiting[1:]
	}
}
