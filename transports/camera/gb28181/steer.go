package gb28181

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// movement is the last command that a camera was given.
type movement struct {
	stop context.CancelFunc
	done chan struct{}
}

// Steer implements video.Steerer. Commands don't queue behind other tasks, nor wait for the answer to the
// previous command.
func (c *camera) Steer(s video.Steer, then func(error)) {
	cmd, err := ptzOf(s)
	if err == nil && !c.there() {
		err = fusion.E(fusion.CutOff, "source_offline", "")
	}
	if err != nil {
		then(err)
		return
	}
	order := func(ctx context.Context) error {
		return c.device.control(ctx, message{DeviceID: c.id, PTZCmd: cmd.String(), Info: &messageInfo{Priority: "5"}})
	}
	started := false
	if s.Preset != 0 && s.Do != video.GoTo {
		c.mu.Lock()
		c.presetsAskedAt = time.Time{}
		c.mu.Unlock()
		started = c.device.server.spawn(func(ctx context.Context) { then(c.commandResult(order(ctx))) })
	} else {
		started = c.move(order, then)
	}
	if !started {
		then(errNotRunning)
	}
}

// move gives a camera a command that replaces the previous one. The previous one is no longer repeated, even
// without an answer, since it could arrive after this one.
func (c *camera) move(order func(context.Context) error, then func(error)) bool {
	ctx, stop := context.WithCancel(context.Background())
	m := &movement{stop: stop, done: make(chan struct{})}
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.moving
	started := c.device.server.spawn(func(life context.Context) {
		defer close(m.done)
		defer stop()
		defer context.AfterFunc(life, stop)()
		if before != nil {
			before.stop()
			<-before.done
		}
		var err error
		if ctx.Err() == nil {
			err = order(ctx)
		}
		if ctx.Err() != nil {
			err = nil // a later command has replaced it
		}
		then(c.commandResult(err))
	})
	if started {
		c.moving = m
	} else {
		stop()
	}
	return started
}

// commandResult logs a failed command and returns the error for its sender.
func (c *camera) commandResult(err error) error {
	if err == nil {
		return nil
	}
	c.device.server.deps.Log.Warn("GB/T 28181: a camera does not obey", "id", c.id, "error", err)
	if r, ok := errors.AsType[refusal](err); ok {
		return fusion.E(fusion.BadRequest, "camera_cannot", "%v", r)
	}
	return fusion.E(fusion.CutOff, "camera_silent", "%v", err)
}
