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

func (c *call) newRingingProbe(b branch) *ringingProbe {
	p := &ringingProbe{call: c, began: c.server.now()}
	if b.noRingLimit {
		p.ticker = time.NewTicker(c.server.cfg.Timers.PeerSilence)
		p.tick = p.ticker.C
	}
	return p
}

func (p *ringingProbe) stop() {
	if p.ticker != nil {
		p.ticker.Stop()
	}
}

// resend sends the INVITE again. It reports false if the far end is gone, or doesn't ring after Timers.Setup.
func (p *ringingProbe) resend(invite *sip.Request) bool {
	if p.call.server.now().Sub(p.began) > p.call.server.cfg.Timers.Setup && !p.call.rang() {
		return false
	}
	m := p.call.media
	// Media is arriving, such as an announcement, so the far end is there.
	sinceMedia := time.Duration(m.at(p.call.server.now()) - m.lastReceived.Load())
	if sinceMedia < p.call.server.cfg.Timers.PeerSilence {
		p.unanswered = 0
		return true
	}
	p.unanswered++
	if p.unanswered > maxUnanswered {
		p.call.server.deps.Log.Warn("telephone: a far end that rang is gone", "call", p.call.id,
			"addr", p.call.caller.Addr)
		return false
	}
	if err := p.call.server.client.WriteRequest(invite, sipstack.AsBuilt); err != nil {
		p.call.server.deps.Log.Debug("telephone: INVITE again", "error", err)
	}
	return true
}
