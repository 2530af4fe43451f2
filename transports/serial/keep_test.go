package serial_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/serial"
)

func TestKeepWaitsLongerEachTime(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		var waits []time.Duration
		last := time.Now()
		serial.Keep(ctx, func(context.Context) (serial.Port, error) {
			waits, last = append(waits, time.Since(last)), time.Now()
			if len(waits) == 8 {
				stop()
			}
			return nil, errors.New("no such device")
		}, nil, func(error) {})
		want := []time.Duration{0, 500 * time.Millisecond, time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second, 10 * time.Second, 10 * time.Second}
		if !slices.Equal(waits, want) {
			t.Errorf("%v, want %v", waits, want)
		}
	})
}
