package county

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// On a busy machine the servers elect anew and shed load while they start. So the start waits, and asks again.

const (
	patience      = 15 * time.Minute // for each wait of the start
	progressEvery = 15 * time.Second
)

// until repeats a check until it passes.
func until(ctx context.Context, check func() error) error {
	return repeatWhile(ctx, func(error) bool { return true }, check)
}

// insist repeats a request while the server says that it may succeed later.
func insist(ctx context.Context, request func() error) error {
	return repeatWhile(ctx, isTemporary, request)
}

func repeatWhile(ctx context.Context, mayPass func(error) bool, try func() error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for range jobs.NowAndEvery(ctx, 100*time.Millisecond) {
		if err = try(); err == nil || !mayPass(err) {
			return err
		}
	}
	return errors.Join(err, ctx.Err())
}

// temporaryFault finds such a refusal in what an operator's command prints.
var temporaryFault = regexp.MustCompile(`\b(busy|cut_off): |i/o timeout|deadline exceeded`)

func isTemporary(err error) bool {
	if refusal, is := errors.AsType[*peer.Refusal](err); is {
		return refusal.Status == http.StatusTooManyRequests || refusal.Status == http.StatusServiceUnavailable
	}
	failure, is := errors.AsType[net.Error](err)
	return (is && failure.Timeout()) || temporaryFault.MatchString(err.Error())
}

// withProgress announces a step of the start, and again while it lasts.
func withProgress(ctx context.Context, show func(Text), what Text, step func() error) error {
	show(what)
	began, done := time.Now(), make(chan error, 1)
	go func() { done <- step() }()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(progressEvery):
			if seconds := int(time.Since(began).Seconds()); ctx.Err() == nil {
				show(Text{fmt.Sprintf("%s（已用 %d 秒）", what.ZH, seconds), fmt.Sprintf("%s (%d s so far)", what.EN, seconds)})
			}
		}
	}
}
