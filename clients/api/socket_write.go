package api

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// write sends answers and floor messages first, then live state, then events. The hub sends pings in between.
func (c *conn) write(ctx context.Context) {
	defer c.stop()
	retry := time.NewTimer(time.Hour) // putLive sets it when some live state has to wait
	defer retry.Stop()
	for ok := true; ok; {
		select { // the queue comes first
		case data := <-c.out:
			ok = c.putReady(data, retry)
			continue
		default:
		}
		select {
		case <-ctx.Done():
			c.flushAndBye()
			return
		case data := <-c.out:
			ok = c.putReady(data, retry)
		case <-c.live.wake:
			ok = c.corked(func() bool { return c.putLive(retry) })
		case <-retry.C:
			ok = c.corked(func() bool { return c.putLive(retry) })
		case <-c.events.wake:
			ok = c.onWorker(c.putEvents)
		}
	}
}

// putReady sends a queued message together with those behind it, and with the live state that has changed.
func (c *conn) putReady(first *[]byte, retry *time.Timer) bool {
	if len(c.out)+len(c.live.wake) == 0 {
		return c.put(*first)
	}
	return c.corked(func() bool {
		ok := c.put(*first) && c.putQueued()
		select {
		case <-c.live.wake:
			return ok && c.putLive(retry)
		default:
			return ok
		}
	})
}

// putQueued sends what waits in the queue. Events and live state call it first, or they could overtake the welcome.
func (c *conn) putQueued() bool {
	for range len(c.out) {
		if !c.put(*<-c.out) {
			return false
		}
	}
	return true
}

// corked makes one write of what put sends.
func (c *conn) corked(put func() bool) bool {
	below := corkOf(c.ws.NetConn())
	below.hold()
	ok := put()
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if below.release() != nil {
		c.socket.abort()
		return false
	}
	return ok
}

// onWorker keeps the record's deep calls off the writer's stack. Each garbage collection shrinks the stacks of a crowd's
// idle writers, and each event would grow them again.
func (c *conn) onWorker(put func() bool) (ok bool) {
	c.hub.workers.Do(func() { ok = put() })
	return ok
}

// put writes a message at once. Like the other put methods, it returns false only if the socket is broken.
func (c *conn) put(data []byte) bool {
	if c.masked.Load() {
		data = mask.JSON(data)
	}
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	now := time.Now()
	if err := c.ws.SetWriteDeadline(now.Add(writeWait)); err != nil {
		return false
	}
	c.lastSent.Store(now.UnixNano())
	if c.ws.WriteMessage(websocket.TextMessage, data) != nil {
		c.socket.abort()
		return false
	}
	return true
}

func (c *conn) putFrame(v any) bool {
	data, err := encodeFrame(v)
	if err != nil {
		c.hub.log.Error("message not sent", "error", err)
		return true
	}
	return c.put(data)
}

// putLive sends the changes that the client may see.
func (c *conn) putLive(retry *time.Timer) bool {
	if !c.events.begun() {
		return true // hello will send everything
	}
	if !c.putQueued() {
		return false
	}
	vis, err := c.currentVisibility()
	if err != nil {
		c.expel("revoked")
		return true
	}
	changes, err := c.trimForIdle(vis, c.live.take(time.Now()))
	if err != nil {
		c.hub.log.Warn("live state cannot be sent", "error", err)
		return true
	}
	if changes.retryIn > 0 {
		retry.Reset(changes.retryIn)
	}
	for _, x := range changes.talks {
		frame := x.full
		if c.pace.idle() {
			frame = x.seatless
		} else if c.paged {
			frame = x.firstPage
		}
		if c.mayHearOf(vis, x.talk) && !c.put(frame()) {
			return false
		}
	}
	for _, i := range changes.calls {
		if seesLiveCall(vis, i) && !c.putFrame(callFrame{"call", i}) {
			return false
		}
	}
	for _, f := range changes.held {
		if vis.SeesMessage(f.Message) && !c.putFrame(f) {
			return false
		}
	}
	if changes.sourcesChanged && !c.putFrame(bareFrame{"sources"}) {
		return false
	}
	if vis.Unit.SelfNamed && len(changes.units) > 0 {
		changes.units, _ = view(c.hub, func(v *state.View) ([]presence.Entry, error) {
			return dispatch.Filter(changes.units, func(e presence.Entry) bool { return seesPresenceOf(vis, v, e.Unit) }), nil
		})
	}
	inOneMessage := math.MaxInt32
	if c.paged {
		inOneMessage = livePage
	}
	for units := range slices.Chunk(changes.units, inOneMessage) {
		f := presenceFrame{T: "presence"}
		for _, e := range units {
			f.Presence = append(f.Presence, presenceOf(e))
		}
		if !c.putFrame(f) {
			return false
		}
	}
	return changes.status == nil || c.put(changes.status.frame(vis.Actor))
}

func (c *conn) mayHearOf(vis *visibility, t fusion.Talk) bool {
	return (t.Group != 0 && vis.MayJoin(t.Group)) || c.speech.In(t)
}

// putEvents sends the next events. If there are more, the queue and live state get their turn first.
func (c *conn) putEvents() bool {
	dispatched, awake := c.hub.subscriptions.progress(c)
	if !awake {
		return true
	}
	vis, err := c.currentVisibility()
	if err != nil {
		c.expel("revoked")
		return true
	}
	list, more, err := c.events.next(c.hub, vis, dispatched)
	if err != nil {
		c.hub.log.Warn("events cannot be sent", "error", err)
		c.close(reasonEventsLost)
		return true
	}
	if !c.putQueued() {
		return false
	}
	for _, frame := range list {
		if !c.put(frame) {
			return false
		}
	}
	if more {
		c.events.poke(false) // false: at once, without the delay for fixes
	} else {
		c.hub.subscriptions.sleep(c, vis, dispatched)
	}
	return c.probe() // after an urgent event, an idle client must show that it is alive
}

// flushAndBye sends what is queued, and the reason for the end.
func (c *conn) flushAndBye() {
	for {
		select {
		case data := <-c.out:
			if !c.put(*data) {
				return
			}
			continue
		default:
		}
		break
	}
	c.mu.Lock()
	why := c.closeReason
	c.mu.Unlock()
	if why != "" {
		c.bye(why)
	}
}

func (c *conn) bye(why string) {
	sent := c.putFrame(byeFrame{"bye", why})
	c.writeMu.Lock()
	c.ended = true
	c.writeMu.Unlock()
	if sent {
		_ = c.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, why), time.Now().Add(time.Second))
	}
}
