package jobs

import (
	"sync"
	"time"
)

// workerPatience is how long a worker waits for its next job.
const workerPatience = 200 * time.Millisecond

// Workers runs jobs on goroutines that have just run others. Their stacks have grown already, and growing one copies it
// each time. There is no limit to their number, so no job waits for another. The zero Workers is ready to use.
type Workers struct {
	once sync.Once
	next chan func()
}

// Go runs f on another goroutine.
func (w *Workers) Go(f func()) {
	w.once.Do(func() { w.next = make(chan func()) })
	select {
	case w.next <- f:
	default:
		go w.work(f)
	}
}

// Do runs f on another goroutine and waits for it, so that the caller's own stack stays small. A panic is the caller's.
func (w *Workers) Do(f func()) {
	done := make(chan any, 1)
	w.Go(func() {
		defer func() { done <- recover() }()
		f()
	})
	if p := <-done; p != nil {
		panic(p)
	}
}

func (w *Workers) work(f func()) {
	idle := time.NewTimer(workerPatience)
	for {
		f()
		idle.Reset(workerPatience)
		select {
		case f = <-w.next:
		case <-idle.C:
			return
		}
	}
}
