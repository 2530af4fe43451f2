package shortwave

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A call is cancelled in favour of something more urgent, but not because the radio has to change its
// frequency.
func TestTuningDoesNotCancelACall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var g gate
		if err := g.enter(t.Context(), fusion.Routine); err != nil {
			t.Fatal(err)
		}
		calling, done := g.preemptible(t.Context())
		order := make(chan string, 2)
		go func() {
			if g.enterBetween(t.Context()) == nil {
				order <- "tuned"
				g.leave()
			}
		}()
		synctest.Wait()
		if calling.Err() != nil {
			t.Error("the call is given up for the tuner")
		}
		go func() {
			if g.enter(t.Context(), fusion.Flash) == nil {
				order <- "flash"
				g.leave()
			}
		}()
		synctest.Wait()
		if !errors.Is(context.Cause(calling), errPreempted) {
			t.Error("the call goes on though flash waits")
		}
		done()
		g.leave()
		if first, second := <-order, <-order; first != "tuned" || second != "flash" {
			t.Errorf("first %s, then %s", first, second)
		}
	})
}
