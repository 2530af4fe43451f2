package transports_test

import (
	"context"
	"errors"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
)

type fakeGateway struct {
	transports.Gateway
	err error
}

func (d fakeGateway) Run(ctx context.Context) error {
	if d.err == nil {
		<-ctx.Done()
	}
	return d.err
}

func TestAPartRunsAsLongAsItsGateway(t *testing.T) {
	began, ended := make(chan struct{}), make(chan struct{})
	task := func(ctx context.Context) {
		close(began)
		<-ctx.Done()
		close(ended)
	}
	stop := leaks.New(t).Run(transports.With(fakeGateway{}, task).Run)
	<-began
	stop()
	<-ended

	// The task also ends when the gateway fails.
	began, ended = make(chan struct{}), make(chan struct{})
	unplugged := errors.New("unplugged")
	if err := transports.With(fakeGateway{err: unplugged}, task).Run(t.Context()); !errors.Is(err, unplugged) {
		t.Errorf("Run returned %v, want the gateway's error", err)
	}
	<-ended
}
