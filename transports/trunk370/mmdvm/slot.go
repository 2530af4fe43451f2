package mmdvm

import (
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// slotArbiter decides what a repeater sends in one slot: one call at a time. Our call goes before a radio's,
// since the floor has refused that radio. An emergency is an exception: it is sent on as soon as our call
// ends, since it may be the reason why that ended. A radio's call stops only at the end of a superframe.
type slotArbiter struct {
	radio   uint32        // the radio's stream that is being sent on
	last    dmr.Traffic   // the last burst of that stream
	radioAt time.Time     // when it came
	muted   uint32        // a radio's stream that isn't sent on, or no longer
	ours    uint32        // our stream in progress
	oursAt  time.Time     // when its last burst came
	held    []dmr.Traffic // our bursts that wait for the end of a radio's superframe
}

// makeBoundary makes the header or terminator for the call of a burst.
type makeBoundary func(t dmr.Traffic, of dmr.DataType) dmr.Traffic

// streamTimeout is how long a stream without an end counts as active.
const streamTimeout = time.Second

// send takes one of our bursts, and returns the bursts to send now.
func (l *slotArbiter) send(t dmr.Traffic, now time.Time, edge makeBoundary) (out []dmr.Traffic) {
	if now.Sub(l.oursAt) > streamTimeout {
		l.held = nil // these bursts are too old to send
	}
	if l.radio != 0 && now.Sub(l.radioAt) > streamTimeout {
		out = append(append(out, edge(l.last, dmr.Terminator)), l.held...)
		l.muted, l.radio, l.held = l.radio, 0, nil
	}
	if l.oursAt = now; !t.Data || t.Type == dmr.VoiceHeader {
		l.ours = t.Stream
	} else if t.Type == dmr.Terminator {
		l.ours = 0
	}
	if l.radio != 0 {
		l.held = append(l.held, t)
		return nil
	}
	return append(out, t)
}

// repeat takes a radio's burst, and returns the bursts to send now.
func (l *slotArbiter) repeat(t dmr.Traffic, now time.Time, edge makeBoundary) []dmr.Traffic {
	if l.ours != 0 && now.Sub(l.oursAt) > streamTimeout {
		l.ours = 0
	}
	if t.Stream == l.muted && l.ours == 0 && t.Call.Options&dmr.Emergency != 0 && !t.Data && t.Index == dmr.Superframe-1 {
		// Begin with the next superframe, since radios can't join before.
		l.muted, t = 0, edge(t, dmr.VoiceHeader)
	}
	speech := !t.Data || t.Type == dmr.VoiceHeader || t.Type == dmr.Terminator
	switch {
	case t.Stream == l.muted:
		return nil
	case t.Stream != l.radio && l.ours != 0:
		l.muted = t.Stream
		return nil
	case !speech:
		return []dmr.Traffic{t}
	}
	l.radio, l.last, l.radioAt = t.Stream, t, now
	out := []dmr.Traffic{t}
	over := t.Data && t.Type == dmr.Terminator
	if !over && len(l.held) > 0 && !t.Data && t.Index == dmr.Superframe-1 {
		over, l.muted = true, t.Stream
		out = append(out, edge(t, dmr.Terminator))
	}
	if over {
		out = append(out, l.held...)
		l.radio, l.held = 0, nil
	}
	return out
}
