package admission

import (
	"runtime"
	"runtime/metrics"
	"sync/atomic"
)

// Backlog returns how many goroutines wait for each processor. It also rises when other programs take the CPU.
func Backlog() int {
	sample := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64()) / runtime.GOMAXPROCS(0)
}

const (
	overloadBacklog = 100
	overloadSamples = 6 // a message to all wakes every connection for a moment, and that is no overload
)

// Overload says whether the backlog has been high for a while.
type Overload struct {
	level int
	on    atomic.Bool
}

// Note takes a sample. Only one goroutine may call it.
func (o *Overload) Note(backlog int) {
	if backlog >= overloadBacklog {
		o.level = min(o.level+1, overloadSamples)
	} else {
		o.level = max(o.level-1, 0)
	}
	if o.level == 0 || o.level == overloadSamples {
		o.on.Store(o.level > 0)
	}
}

// On reports whether the node is overloaded.
func (o *Overload) On() bool { return o.on.Load() }
