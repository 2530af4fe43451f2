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
func (c *camera) Steer(s video.Steer, callback func(error)) {
	cmd, err := ptzOf(s)
	if err == nil && !c.deviceOnline() {
		err = fusion.E(fusion.CutOff, "source_offline", "")
	}
	if err != nil {
		callback(err)
		return
	}
	send := func(ctx context.Context) error {
		return c.device.control(ctx, message{DeviceID: c.id, PTZCmd: cmd.String(), Info: &messageInfo{Priority: "5"}})
	}
	started := false
	editsPresets := s.Preset != 0 && s.Do != video.GoTo // stores or deletes a preset; the camera doesn't move
	if editsPresets {
		c.mu.Lock()
		c.presetsAskedAt = time.Time{} // makes Presets ask the camera for its list again
		c.mu.Unlock()
		started = c.device.server.spawn(func(ctx context.Context) { callback(c.commandResult(send(ctx))) })
	} else {
		started = c.move(send, callback)
	}
	if !started {
		callback(errNotRunning)
	}
}

// move gives a camera a command that replaces the previous one. It stops SIP's retransmissions of the
// previous command, since one of them could arrive after the new command.
func (c *camera) move(send func(context.Context) error, callback func(error)) bool {
	ctx, stop := context.WithCancel(context.Background())
	m := &movement{stop: stop, done: make(chan struct{})}
	c.mu.Lock()
	defer c.mu.Unlock()
	previous := c.moving
	started := c.device.server.spawn(func(serverCtx context.Context) {
		defer close(m.done)
		defer stop()
		defer context.AfterFunc(serverCtx, stop)()
		if previous != nil {
			previous.stop()
			<-previous.done
		}
		var err error
		if ctx.Err() == nil {
			err = send(ctx)
		}
		if ctx.Err() != nil {
			err = nil // a later command has replaced it
		}
		callback(c.commandResult(err))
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
