package jobs_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A bubble fails a test whose goroutines don't end, so this also shows that idle workers do.
func TestNoJobWaitsForABusyWorker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var w jobs.Workers
		var all sync.WaitGroup
		for range 2 {
			all.Add(100)
			for range 100 {
				w.Go(func() { all.Done(); all.Wait() })
			}
			synctest.Wait()
		}
		time.Sleep(time.Second)
	})
}

func TestAJobsPanicReachesItsCaller(t *testing.T) {
	defer func() {
		if p := recover(); p != "broken" {
			t.Errorf("recovered %v", p)
		}
	}()
	new(jobs.Workers).Do(func() { panic("broken") })
}
