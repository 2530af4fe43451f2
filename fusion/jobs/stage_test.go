package jobs

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestStagesStopOneAfterTheOther(t *testing.T) {
	failure := errors.New("disk")
	for name, cause := range map[string]error{"asked to": nil, "because a part fails": failure} {
		t.Run(name, func(t *testing.T) {
			var mu sync.Mutex
			var order []string
			stopped := func(what string) {
				mu.Lock()
				defer mu.Unlock()
				order = append(order, what)
			}
			part := func(name string) map[string]func(context.Context) error {
				return map[string]func(context.Context) error{name: func(ctx context.Context) error {
					<-ctx.Done()
					stopped(name)
					return ctx.Err()
				}}
			}
			ctx, cancel := context.WithCancel(t.Context())
			last := part("record")
			last["watcher"] = func(ctx context.Context) error {
				if cause == nil {
					cancel()
				}
				return cause
			}
			err := RunStages(ctx, Stage{Parts: part("console"), After: func() { stopped("calls") }}, Stage{Parts: part("journal")}, Stage{Parts: last})
			cancel()
			if !errors.Is(err, cause) || (cause == nil && err != nil) {
				t.Errorf("%v", err)
			}
			if want := []string{"console", "calls", "journal", "record"}; !slices.Equal(order, want) {
				t.Errorf("stopped in the order %v", order)
			}
		})
	}
}

func TestAPartThatHangsDoesNotKeepTheOthersRunning(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		unblock, stopped, ended := make(chan struct{}), make(chan struct{}), make(chan error, 1)
		hangingRequest := func(context.Context) error { <-unblock; return nil }
		telephone := func(ctx context.Context) error { <-ctx.Done(); close(stopped); return nil }
		go func() {
			ended <- RunStages(ctx,
				Stage{Parts: map[string]func(context.Context) error{"console": hangingRequest}},
				Stage{Parts: map[string]func(context.Context) error{"telephone": telephone}})
		}()
		cancel()
		<-stopped
		time.Sleep(time.Hour)
		if len(ended) > 0 {
			t.Error("RunStages returned while a part was still running")
		}
		close(unblock)
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
