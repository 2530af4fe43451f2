package serial

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// How long to wait before a missing or disconnected device is opened again.
const (
	firstWait = 500 * time.Millisecond
	maxWait   = 10 * time.Second
)

// Keep opens a port and calls use, until ctx ends. If use returns, because the device was disconnected or
// misbehaves, Keep closes the port, waits and starts again. The end of ctx closes the port and so ends use.
// onState gets nil once the port is open, or the reason why it isn't; a repeated reason is reported once.
func Keep(ctx context.Context, open func(context.Context) (Port, error), use func(context.Context, Port) error, onState func(error)) {
	lastErr := ""
	notify := func(err error) {
		if err == nil {
			lastErr = ""
			onState(nil)
		} else if lastErr != err.Error() && ctx.Err() == nil {
			lastErr = err.Error()
			onState(err)
		}
	}
	backoff := jobs.Backoff{First: firstWait, Longest: maxWait}
	backoff.Reconnect(ctx, maxWait, func() {
		p, err := open(ctx)
		if err == nil {
			notify(nil)
			err = run(ctx, p, use)
		}
		if err != nil {
			notify(err)
		}
	})
}

// run calls use, and closes the port when use returns or ctx ends.
func run(ctx context.Context, p Port, use func(context.Context, Port) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = p.Close() }) // ends use
	defer stop()
	defer func() { _ = p.Close() }()
	return use(ctx, p)
}
