package telephone

import (
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// ringingProbe checks whether a far end that may ring without a limit is still there, by sending it the INVITE again
// at intervals. If it has the call, it repeats its last answer (RFC 3261 §17.2.1); if it has restarted, it
// rings again.
type ringingProbe struct {
	call       *call
	ticker     *time.Ticker
	tick       <-chan time.Time // nil: no checks
	unanswered int              // checks in a row without an answer
	began      time.Time
}

// rang reports whether the far end has said that it rings.
func (c *call) rang() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.early
}

// maxUnanswered is how many checks without an answer show that the far end is gone.
const maxUnanswered = 3

func (c *call) newLife(b branch) *ringingProbe {
	l := &ringingProbe{call: c, began: c.server.now()}
	if b.patient {
		l.ticker = time.NewTicker(c.server.cfg.Timers.PeerSilence)
		l.tick = l.ticker.C
	}
	return l
}

func (l *ringingProbe) stop() {
	if l.ticker != nil {
		l.ticker.Stop()
	}
}

// ask sends the INVITE again. It reports false if the far end is gone, or doesn't ring after Timers.Setup.
func (l *ringingProbe) ask(invite *sip.Request) bool {
	if l.call.server.now().Sub(l.began) > l.call.server.cfg.Timers.Setup && !l.call.rang() {
		return false
	}
	m := l.call.media
	// an announcement is playing
	if m.at(l.call.server.now())-m.heard.Load() < int64(l.call.server.cfg.Timers.PeerSilence) {
		l.unanswered = 0
		return true
	}
	if l.unanswered++; l.unanswered > maxUnanswered {
		l.call.server.deps.Log.Warn("telephone: a far end that rang is gone", "call", l.call.id,
			"addr", l.call.caller.Addr)
		return false
	}
	if err := l.call.server.client.WriteRequest(invite, sipstack.AsBuilt); err != nil {
		l.call.server.deps.Log.Debug("telephone: INVITE again", "error", err)
	}
	return true
}
