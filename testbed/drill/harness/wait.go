package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/testbed/check/delivery"
)

// Pause waits for a time. It returns an error if ctx ends first.
func Pause(ctx context.Context, wait time.Duration) error { return delivery.Pause(ctx, wait) }

// Sleep is Pause without the error. Use it where a later step notices that ctx has ended.
func Sleep(ctx context.Context, wait time.Duration) { _ = Pause(ctx, wait) }

// InTurn runs steps until one fails.
func InTurn(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// InTurnWith is InTurn for steps that take an argument.
func InTurnWith[T any](ctx context.Context, arg T, steps ...func(context.Context, T) error) error {
	for _, step := range steps {
		if err := step(ctx, arg); err != nil {
			return err
		}
	}
	return nil
}

// Poll tests a condition until it holds or fails, or ctx ends.
func Poll(ctx context.Context, every time.Duration, cond func() (bool, error)) error {
	for {
		if ok, err := cond(); ok || err != nil {
			return err
		}
		if err := Pause(ctx, every); err != nil {
			return err
		}
	}
}

// PollFor is Poll with a time limit. Reaching the limit is no error: ok is then false.
func PollFor(ctx context.Context, limit, every time.Duration,
	cond func() (bool, error)) (took time.Duration, ok bool, err error) {
	began := time.Now()
	err = Poll(ctx, every, func() (_ bool, err error) {
		ok, err = cond()
		return ok || time.Since(began) > limit, err
	})
	return time.Since(began), ok, err
}

// Await waits up to half a minute for a condition, and returns how long that took.
func Await(ctx context.Context, cond func() bool) (time.Duration, bool) {
	took, ok, _ := PollFor(ctx, 30*time.Second, 5*time.Millisecond, func() (bool, error) { return cond(), nil })
	return took, ok
}

// Eventually waits up to 5 s for a condition, since changes reach consoles a moment later.
func Eventually(ctx context.Context, cond func() (bool, error)) (bool, error) {
	_, ok, err := PollFor(ctx, 5*time.Second, 50*time.Millisecond, cond)
	return ok, err
}

// Soon checks that a condition becomes true within a limit.
func (d *Drill) Soon(ctx context.Context, what string, limit time.Duration, cond func() (bool, error)) error {
	took, ok, err := PollFor(ctx, limit, 100*time.Millisecond, cond)
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	d.Check(what, fmt.Sprintf("within %v", limit), fmt.Sprintf("%t after %.1f s", ok, took.Seconds()), ok)
	return nil
}
