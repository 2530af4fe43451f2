package jobs

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestEveryEndsWithItsContext(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ctx, stop := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer stop()
		began, n := time.Now(), 0
		for now := range Every(ctx, time.Second) {
			if n++; now.Sub(began) != time.Duration(n)*time.Second {
				t.Errorf("tick %d after %v", n, now.Sub(began))
			}
		}
		if n != 3 {
			t.Errorf("%d ticks, want 3", n)
		}
		// NowAndEvery yields at once, so two more ticks take only one second.
		for now := range NowAndEvery(t.Context(), time.Second) {
			if n++; !now.Equal(time.Now()) || n == 5 {
				break
			}
		}
		if n != 5 || time.Since(began) != 4500*time.Millisecond {
			t.Errorf("%d ticks after %v", n, time.Since(began))
		}
	})
}
