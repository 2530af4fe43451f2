package api

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// stallPatiences is how many times Config.Patience a desk's page may stand still while its browser answers.
const stallPatiences = 6

// stall tells a desk's page that stands still from one that is gone. See "Heartbeats" in DESIGN.md.
type stall struct {
	excused atomic.Bool  // the client is our own page at a desk
	heard   atomic.Int64 // when the page itself last sent something, in Unix ns
	talks   func() bool  // the page holds the talk key
}

func (s *stall) hear(now time.Time)                  { s.heard.Store(now.UnixNano()) }
func (s *stall) silence(now time.Time) time.Duration { return now.Sub(time.Unix(0, s.heard.Load())) }

// pingBrowser sends a control frame to a silent desk. A browser answers it without the page's help.
func (c *conn) pingBrowser(now time.Time) error {
	if !c.stall.excused.Load() || c.stall.silence(now) < c.hub.patience/3 {
		return nil
	}
	return c.ws.WriteControl(websocket.PingMessage, nil, now.Add(writeWait))
}

// browserAnswered gives a stalled page more time. A talker gets none, since its page can't release the key.
func (c *conn) browserAnswered(ctx context.Context) error {
	now := time.Now()
	left := stallPatiences*c.hub.patience - c.stall.silence(now)
	if !c.stall.excused.Load() || left <= 0 || c.stall.talks() {
		return nil
	}
	if err := c.ws.SetReadDeadline(now.Add(min(left, c.readTimeout()))); err != nil {
		return err
	}
	return ctx.Err() // the new deadline may have replaced the one that ends the connection
}
