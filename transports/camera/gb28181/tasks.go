package gb28181

import (
	"context"
	"sync"
)

// task is one job for a peer: a request and its answer.
type task func(ctx context.Context)

// maxTasks is how many tasks may wait for a slow peer. Further ones are dropped.
const maxTasks = 64

// taskQueue runs a peer's tasks one after the other while the gateway runs.
type taskQueue struct {
	server  *Server
	mu      sync.Mutex
	list    []task
	running bool
}

// add queues a task. It reports false if the queue is full or the gateway stops.
func (e *taskQueue) add(f task) bool {
	e.mu.Lock()
	if len(e.list) >= maxTasks {
		e.mu.Unlock()
		return false
	}
	e.list = append(e.list, f)
	alreadyRunning := e.running
	e.running = true
	e.mu.Unlock()
	if alreadyRunning || e.server.spawn(e.run) {
		return true
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.running, e.list = false, nil
	return false
}

func (e *taskQueue) run(ctx context.Context) {
	for {
		e.mu.Lock()
		if len(e.list) == 0 || ctx.Err() != nil {
			e.running, e.list = false, nil
			e.mu.Unlock()
			return
		}
		f := e.list[0]
		e.list = e.list[1:]
		e.mu.Unlock()
		f(ctx)
	}
}

// forget drops the tasks that haven't begun.
func (e *taskQueue) forget() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.list = nil
}
