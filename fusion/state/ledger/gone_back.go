package ledger

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A site has "gone back" if it has lost ops that it acknowledged, without starting a new incarnation. That happens
// when a node without a quorum acknowledges ops and then dies, and the other nodes return. This file detects the
// loss and sends the ops again.

// Missed returns the numbers that a destination has acknowledged before, but that this acknowledgement lacks. Either
// the acknowledgement was delayed, or the destination has gone back.
func Missed(r kv.Source, a *op.Ack) op.Ranges {
	s, _ := kv.Get[stream](r, slot{Dest: a.By, Incarnation: a.Incarnation}.streamKey())
	return a.Lacks(s.Acked)
}

// RecallMissed sends again what a destination has missed, unless the acknowledgement may just be delayed. A delay is
// ruled out if it lists an op that we wrote after the first missed op was acknowledged. RecallMissed returns the time
// of that earlier acknowledgement, or 0 if it sends nothing. Call Take afterwards.
func (l *Ledger) RecallMissed(a *op.Ack) (since int64) {
	missed := Missed(l, a)
	if len(missed) == 0 {
		return 0
	}
	p := slot{Dest: a.By, Incarnation: a.Incarnation, Seq: a.Numbers.Highest()}
	newest, waits := kv.Get[entry](l, p.entryKey())
	since = l.firstArrival(p, missed)
	if !waits || clock.Stamp(newest.HLC).Millis() < since {
		return 0
	}
	s, _ := kv.Get[stream](l, p.streamKey())
	l.markLost(p, s.Acked.Minus(missed), s.Heard)
	return since
}

// firstArrival returns when the first of some ops was acknowledged, or 0 if none of them would be sent again.
func (l *Ledger) firstArrival(p slot, numbers op.Ranges) int64 {
	for _, r := range numbers {
		p.Seq = r.Low
		if p.Seq = l.firstSent(p); p.Seq != 0 && p.Seq <= r.High {
			e, _ := kv.Get[sentEntry](l, p.sentKey())
			return e.At
		}
	}
	return 0
}
