package jobs

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestWaitReturnsWhenTheLastJobIsDone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var g Group
		var done atomic.Int32
		g.Go(func() {
			time.Sleep(time.Second)
			g.Go(func() { time.Sleep(time.Second); done.Add(1) }) // a job may begin another one
			done.Add(1)
		})
		if err := g.Wait(t.Context()); err != nil || done.Load() != 2 {
			t.Errorf("%v, %d jobs of 2 are done", err, done.Load())
		}
	})
}

func TestWaitEndsWithItsContext(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var g Group
		release := make(chan struct{})
		g.Go(func() { <-release })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := g.Wait(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a job is under way, and Wait says %v", err)
		}
		close(release)
		if err := g.Wait(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

func TestAClosedGroupBeginsNothing(t *testing.T) {
	var g Group
	g.Close()
	f := func() { t.Error("a job ran after Close") }
	if g.Go(f) || g.Do(f) {
		t.Error("a job was accepted after Close")
	}
}
