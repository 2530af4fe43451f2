package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

// process counts the bubbles of parallel tests, since the number of processors belongs to the whole process.
var process struct {
	sync.Mutex
	bubbles    int
	processors int // before the first of these bubbles
}

// Test is like synctest.Test, but on one processor. A bubble is a test in virtual time.
func Test(t *testing.T, f func(*testing.T)) {
	t.Helper()
	enter()
	defer leave()
	synctest.Test(t, f)
}

func enter() {
	process.Lock()
	defer process.Unlock()
	process.bubbles++
	if process.bubbles == 1 {
		process.processors = runtime.GOMAXPROCS(1)
	}
}

func leave() {
	process.Lock()
	defer process.Unlock()
	process.bubbles--
	if process.bubbles == 0 {
		runtime.GOMAXPROCS(process.processors)
	}
}
