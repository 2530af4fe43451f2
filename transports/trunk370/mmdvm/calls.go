package mmdvm

import (
	"math/rand/v2"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// callTracker finds out who calls whom on one slot, and numbers the bursts.
type callTracker struct {
	onBurst func(*dmr.Traffic)
	known   bool // a call is in progress, and its parties are known
	call    dmr.Call
	stream  uint32
	seq     byte
	parts   dmr.Collector // joins the fragments of a link control
	kept    []dmr.Traffic // speech of a call whose parties aren't known yet
	packet  dmr.Address   // the parties of the last data packet
}

// maxKept limits the speech that is kept until the parties are known. Two superframes contain at least one
// complete link control.
const maxKept = 2 * dmr.Superframe

func (c *callTracker) begin(call dmr.Call) {
	c.known, c.call = true, call
	c.stream, c.seq = rand.Uint32(), 0
	c.parts = dmr.Collector{}
}

func (c *callTracker) pass(t dmr.Traffic) {
	t.Call, t.Stream, t.Seq = c.call, c.stream, c.seq
	c.seq++
	c.onBurst(&t)
}

// endCall ends the current call, if there is one, by passing on an empty terminator.
func (c *callTracker) endCall(slot byte) {
	if c.known {
		c.pass(dmr.Traffic{Slot: slot, Data: true, Type: dmr.Terminator})
	}
	c.known, c.kept = false, c.kept[:0]
}

// handleBurst handles a burst.
func (c *callTracker) handleBurst(t dmr.Traffic) {
	switch {
	case !t.Data:
		c.speech(t)
	case t.Type == dmr.VoiceHeader:
		lc, ok := t.Burst.VoiceLC(t.Type)
		call, isCall := lc.Call()
		if !ok || !isCall {
			return // unreadable, but radios repeat the header
		}
		if !c.known || c.call != call {
			c.endCall(t.Slot)
			c.begin(call)
		}
		c.pass(t)
	case t.Type == dmr.Terminator:
		c.endCall(t.Slot)
	case t.Type == dmr.Idle:
	default:
		c.data(t)
	}
}

// speech passes a speech burst on. If the header was lost, it keeps the bursts until their embedded fragments
// make up a link control, which names the parties.
func (c *callTracker) speech(t dmr.Traffic) {
	if c.known {
		c.pass(t)
		return
	}
	if len(c.kept) == maxKept {
		c.kept = append(c.kept[:0], c.kept[1:]...)
	}
	c.kept = append(c.kept, t)
	if t.Index == 0 { // the first burst of a superframe has no fragment
		return
	}
	emb, fragment, ok := t.Burst.Embedded()
	if !ok {
		c.parts.Lose()
		return
	}
	lc, ok := c.parts.Add(emb, fragment)
	if call, isCall := lc.Call(); ok && isCall {
		c.begin(call)
		for _, k := range c.kept {
			c.pass(k)
		}
		c.kept = c.kept[:0]
	}
}

// data passes control blocks and data on. Each packet becomes a stream of its own.
func (c *callTracker) data(t dmr.Traffic) {
	if t.Type == dmr.Control || t.Type == dmr.DataHeader {
		block, ok := t.Burst.ControlBlock(t.Type)
		if !ok {
			return
		}
		to, from, group := dmr.Parties(t.Type, block)
		if address := (dmr.Address{Source: from, Destination: to, Group: group}); address != c.packet || c.known {
			c.packet = address
			c.begin(dmr.Call{Source: from, Destination: to, Unit: !group})
			c.known = false // a new stream, but no voice call
		}
	}
	c.pass(t)
}
