package gb28181

import (
	"cmp"
	"context"
	"strings"

	cameras "github.com/guantong-net/guantong/transports/camera"
)

// validSecond reports whether a text can be the value of an a= line, such as streamnumber:1 (GB/T 28181-2022
// annex G) or an older maker's own attribute.
func validSecond(s string) bool {
	return len(s) <= 64 && !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' })
}

// secondAttribute returns the attribute that requests a camera's smaller stream (子码流), or "" if none is
// configured.
func (c *camera) secondAttribute() string {
	return cmp.Or(c.device.server.configured[c.id].Second, c.device.cfg.Second)
}

// prepareSecond prepares the smaller stream of a camera that is being called. It lasts as long as the call.
// c.mu is held.
func (c *camera) prepareSecond() {
	attribute, src := c.secondAttribute(), c.source
	if attribute == "" {
		return
	}
	second := cameras.NewSecond(func(ctx context.Context) error {
		n := &session{device: c.device, cameraID: c.id, source: src, purpose: callPurpose{kind: "Play", smallStreamAttribute: attribute},
			done: make(chan struct{})}
		ctx, n.stop = context.WithCancel(ctx)
		defer n.stop()
		return n.serve(ctx)
	})
	ctx, stop := context.WithCancel(context.Background())
	started := c.device.server.spawn(func(serverCtx context.Context) {
		defer context.AfterFunc(serverCtx, stop)() // it also ends when the gateway stops
		second.Run(ctx)
	})
	if !started {
		stop()
		return
	}
	c.second, c.stopSecond = second, stop
}

// noteMainStream notes that the larger stream has arrived. Only then is it known who needs the smaller one.
func (c *camera) noteMainStream() {
	c.mu.Lock()
	second := c.second
	c.mu.Unlock()
	if second != nil {
		second.Beside(true) // the larger stream runs, so the smaller one may be requested
	}
}

// endSecond ends the smaller stream. c.mu is held.
func (c *camera) endSecond() {
	if c.second != nil {
		c.stopSecond()
		c.second, c.stopSecond = nil, nil
	}
}

// Rate implements video.Origin. A GB/T 28181 camera codes as it is configured, so this only decides whether
// its smaller stream is called.
func (c *camera) Rate(layer uint8, bps uint64) {
	if layer != cameras.SmallLayer {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.second != nil {
		c.second.Rate(bps)
	}
}
