package telephone

import (
	"strconv"
	"time"

	"github.com/emiago/sipgo/sip"
)

// ringReliably sends a 180 to a telephone that demands reliable ringing (RFC 3262 §3). It repeats the 180
// until the acknowledgement comes or the call is answered.
func (c *call) ringReliably(res *sip.Response) {
	res.AppendHeader(sip.NewHeader("Require", "100rel"))
	res.AppendHeader(sip.NewHeader("RSeq", strconv.Itoa(ringSequence)))
	total := time.Duration(0)
	for interval := sip.T1; total < 64*sip.T1; interval *= 2 {
		c.mu.Lock()
		over := c.state != ringing || c.heardRinging
		c.mu.Unlock()
		if over {
			return
		}
		c.server.respond(c.tx, res)
		t := time.NewTimer(interval)
		select {
		case <-c.finished:
			t.Stop()
			return
		case <-t.C:
		}
		total += interval
	}
}

// ringSequence is the RSeq of a call's only reliable answer.
const ringSequence = 1

// onPrack takes the PRACK, which acknowledges our 180.
func (s *Server) onPrack(req *sip.Request, tx sip.ServerTransaction) {
	c, _ := s.inCall(req, tx)
	if c == nil {
		return
	}
	c.mu.Lock()
	c.heardRinging = true
	c.mu.Unlock()
	s.respond(tx, sip.NewResponseFromRequest(req, 200, "OK", nil))
}
