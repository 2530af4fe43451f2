package transports

import (
	"context"
	"sync"
)

// With returns a gateway that runs task in the background for as long as gw.Run runs.
func With(gw Gateway, task func(context.Context)) Gateway { return gatewayWithTask{gw, task} }

type gatewayWithTask struct {
	Gateway
	task func(context.Context)
}

// Run implements Gateway.
func (w gatewayWithTask) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { w.task(ctx) })
	return w.Gateway.Run(ctx)
}
