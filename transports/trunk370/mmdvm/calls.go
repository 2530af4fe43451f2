package mmdvm

import (
	"math/rand/v2"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// callTracker finds out who calls whom on one slot, and numbers the bursts.
type callTracker struct {
	heard  func(*dmr.Traffic)
	known  bool // a call is in progress, and its parties are known
	call   dmr.Call
	stream uint32
	seq    byte
	parts  dmr.Collector
	kept   []dmr.Traffic // speech of a call whose parties aren't known yet
	packet dmr.Address   // the parties of the last data packet
}

// maxKept limits the speech that is kept until the parties are known. Two superframes contain at least one
// complete link control.
const maxKept = 2 * dmr.Superframe

func (e *callTracker) begin(call dmr.Call) {
	e.known, e.call, e.stream, e.seq, e.parts = true, call, rand.Uint32(), 0, dmr.Collector{}
}

func (e *callTracker) pass(t dmr.Traffic) {
	t.Call, t.Stream, t.Seq = e.call, e.stream, e.seq
	e.seq++
	e.heard(&t)
}

// lost ends the call because the carrier is gone.
func (e *callTracker) lost(slot byte) {
	if e.known {
		e.pass(dmr.Traffic{Slot: slot, Data: true, Type: dmr.Terminator})
	}
	e.known, e.kept = false, e.kept[:0]
}

// handleBurst handles a burst.
func (e *callTracker) handleBurst(t dmr.Traffic) {
	switch {
	case !t.Data:
		e.speech(t)
	case t.Type == dmr.VoiceHeader:
		lc, ok := t.Burst.VoiceLC(t.Type)
		call, is := lc.Call()
		if !ok || !is {
			return // the header is repeated
		}
		if !e.known || e.call != call {
			e.lost(t.Slot)
			e.begin(call)
		}
		e.pass(t)
	case t.Type == dmr.Terminator:
		e.lost(t.Slot)
	case t.Type == dmr.Idle:
	default:
		e.data(t)
	}
}

func (e *callTracker) speech(t dmr.Traffic) {
	if e.known {
		e.pass(t)
		return
	}
	if len(e.kept) == maxKept {
		e.kept = append(e.kept[:0], e.kept[1:]...)
	}
	e.kept = append(e.kept, t)
	if t.Index == 0 {
		return
	}
	emb, fragment, ok := t.Burst.Embedded()
	if !ok {
		e.parts.Lose()
		return
	}
	lc, ok := e.parts.Add(emb, fragment)
	if call, is := lc.Call(); ok && is {
		e.begin(call)
		for _, k := range e.kept {
			e.pass(k)
		}
		e.kept = e.kept[:0]
	}
}

// data passes control blocks and data on. Each packet becomes a stream of its own.
func (e *callTracker) data(t dmr.Traffic) {
	if t.Type == dmr.Control || t.Type == dmr.DataHeader {
		block, ok := t.Burst.ControlBlock(t.Type)
		if !ok {
			return
		}
		to, from, group := dmr.Parties(t.Type, block)
		if address := (dmr.Address{Source: from, Destination: to, Group: group}); address != e.packet || e.known {
			e.packet = address
			e.begin(dmr.Call{Source: from, Destination: to, Unit: !group})
			e.known = false
		}
	}
	e.pass(t)
}
