package jobs_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestPausesDoubleUntilASessionLasts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		b := jobs.Backoff{First: time.Second, Longest: 5 * time.Second}
		var pauses []float64
		ended := time.Now()
		b.Reconnect(ctx, time.Minute, func() {
			pauses = append(pauses, time.Since(ended).Seconds())
			switch len(pauses) {
			case 5:
				time.Sleep(2 * time.Minute)
			case 7:
				time.Sleep(2 * time.Minute)
				b.SkipToLongest()
			case 9:
				stop()
			}
			ended = time.Now()
		})
		if want := []float64{0, 1, 2, 4, 5, 1, 2, 5, 5}; !slices.Equal(pauses, want) || time.Since(ended) > 0 {
			t.Errorf("pauses of %v s, want %v; it returned %v after the stop", pauses, want, time.Since(ended))
		}
	})
}
