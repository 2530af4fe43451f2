package transports_test

import (
	"context"
	"errors"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
)

type device struct {
	transports.Gateway
	err error
}

func (d device) Run(ctx context.Context) error {
	if d.err == nil {
		<-ctx.Done()
	}
	return d.err
}

func TestAPartRunsAsLongAsItsGateway(t *testing.T) {
	began, ended := make(chan struct{}), make(chan struct{})
	part := func(ctx context.Context) {
		close(began)
		<-ctx.Done()
		close(ended)
	}
	stop := leaks.New(t).Run(transports.With(device{}, part).Run)
	<-began
	stop()
	<-ended
	began, ended = make(chan struct{}), make(chan struct{})
	unplugged := errors.New("unplugged")
	if err := transports.With(device{err: unplugged}, part).Run(t.Context()); !errors.Is(err, unplugged) {
		t.Errorf("%v", err)
	}
	<-ended
}
