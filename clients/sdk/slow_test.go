package sdk

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A satellite telephone needs more than a second for each of the four round trips before the welcome. On a
// good link, an attempt still ends after 3 s.
func TestASlowLinkIsWaitedForLongerRoundAfterRound(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := New("https://a.test", Options{}).Roam(RoamConfig{After: -1})
		var timeouts []time.Duration
		r.open = func(ctx context.Context, _ *endpoint, _ int64, _ Handler, _ bool) (*Session, error) {
			begun := time.Now()
			select {
			case <-time.After(4 * 1200 * time.Millisecond):
				return nil, fusion.E(fusion.NotAllowed, "reached", "the node has answered")
			case <-ctx.Done():
				timeouts = append(timeouts, time.Since(begun))
				return nil, fusion.E(fusion.CutOff, "unreachable", "too late")
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := r.Run(ctx); fusion.ReasonOf(err) != "reached" {
			t.Errorf("the node wasn't reached within a minute: %v", err)
		}
		if len(timeouts) != 1 || timeouts[0] != 3*time.Second {
			t.Errorf("attempts timed out after %v, want one after 3s", timeouts)
		}
	})
}

// The node has taken the WebSocket, but is too busy to answer the hello in time.
func TestAWelcomeThatComesTooLateIsNoReasonToGiveUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := New("https://a.test", Options{}).Roam(RoamConfig{After: -1})
		attempts := 0
		r.open = func(ctx context.Context, _ *endpoint, _ int64, _ Handler, _ bool) (*Session, error) {
			if attempts++; attempts == 3 {
				return nil, fusion.E(fusion.NotAllowed, "reached", "the node has answered")
			}
			<-ctx.Done()
			return nil, ctx.Err()
		}
		if err := r.Run(t.Context()); fusion.ReasonOf(err) != "reached" {
			t.Errorf("after %d attempts: %v", attempts, err)
		}
	})
}
