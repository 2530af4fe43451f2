package telephone

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

const (
	askQuietAfter = 3 * time.Second // without any packet for this long, the far end of a conversation is asked
	quietPatience = 3 * time.Second // without an answer for this long, the dispatcher is told
)

// quietWatch notices within seconds that the far end of a conversation has gone. It never ends the call: ping does.
type quietWatch struct {
	asking atomic.Bool

	// Only for tick.
	askedAt time.Time // zero while the far end is heard
	told    bool
	away    switchboard.Away
}

// watchQuiet tells the switchboard whether the far end is there. A telephone that suppresses silence or is muted
// sends no sound either, but it answers.
func (c *call) watchQuiet(now time.Time, converses bool) {
	w := &c.quiet
	var away switchboard.Away
	if !converses || c.silentFor() < askQuietAfter || c.sendsVideo(now) {
		w.askedAt = time.Time{}
	} else {
		if w.askedAt.IsZero() {
			w.askedAt = now
		}
		if now.Sub(w.askedAt) >= quietPatience {
			away = switchboard.AwaySilent
		}
		if w.asking.CompareAndSwap(false, true) {
			c.server.background.Go(c.askQuiet)
		}
	}
	inherited := c.adopted && !w.told // the node that had the call may have left another verdict
	if (away != w.away || inherited) && c.server.deps.SetAway != nil {
		w.away, w.told = away, true
		c.server.deps.SetAway(c, away)
	}
}

func (c *call) sendsVideo(now time.Time) bool {
	s := c.video.opened()
	if s == nil {
		return false
	}
	_, lastPacket := s.intake.progress()
	return now.Sub(lastPacket) < askQuietAfter
}

func (c *call) askQuiet() {
	defer c.quiet.asking.Store(false)
	c.mu.Lock()
	d := c.dialog
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), quietPatience)
	defer cancel()
	res, err := c.server.ask(ctx, d, func() *sip.Request { return c.server.inDialog(d, sip.OPTIONS, nextCSeq) })
	if err == nil && hasDialog(res) {
		c.noteAlive()
	}
}

// hasDialog reports whether an answer shows that the far end still has the call.
func hasDialog(res *sip.Response) bool { return res.StatusCode != 481 && res.StatusCode != 408 }

func (c *call) noteAlive() {
	c.missedPings.Store(0)
	c.lastSIP.Store(c.media.at(c.server.now()))
}
