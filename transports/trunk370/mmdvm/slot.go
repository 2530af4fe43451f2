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
type makeBoundary func(t dmr.Traffic, kind dmr.DataType) dmr.Traffic

// streamTimeout is how long a stream without an end counts as active.
const streamTimeout = time.Second

// send takes one of our bursts, and returns the bursts to send now.
func (a *slotArbiter) send(t dmr.Traffic, now time.Time, boundary makeBoundary) (out []dmr.Traffic) {
	if now.Sub(a.oursAt) > streamTimeout {
		a.held = nil // these bursts are too old to send
	}
	if a.radio != 0 && now.Sub(a.radioAt) > streamTimeout {
		out = append(append(out, boundary(a.last, dmr.Terminator)), a.held...)
		a.muted, a.radio, a.held = a.radio, 0, nil
	}
	if a.oursAt = now; !t.Data || t.Type == dmr.VoiceHeader {
		a.ours = t.Stream
	} else if t.Type == dmr.Terminator {
		a.ours = 0
	}
	if a.radio != 0 {
		a.held = append(a.held, t)
		return nil
	}
	return append(out, t)
}

// repeat takes a radio's burst, and returns the bursts to send now.
func (a *slotArbiter) repeat(t dmr.Traffic, now time.Time, boundary makeBoundary) []dmr.Traffic {
	if a.ours != 0 && now.Sub(a.oursAt) > streamTimeout {
		a.ours = 0
	}
	// A muted emergency call is let through once our call is over.
	if t.Stream == a.muted && a.ours == 0 && t.Call.Options&dmr.Emergency != 0 && !t.Data && t.Index == dmr.Superframe-1 {
		// Begin with the next superframe, since radios can't join before.
		a.muted, t = 0, boundary(t, dmr.VoiceHeader)
	}
	speech := !t.Data || t.Type == dmr.VoiceHeader || t.Type == dmr.Terminator
	switch {
	case t.Stream == a.muted:
		return nil
	case t.Stream != a.radio && a.ours != 0:
		a.muted = t.Stream
		return nil
	case !speech:
		return []dmr.Traffic{t}
	}
	a.radio, a.last, a.radioAt = t.Stream, t, now
	out := []dmr.Traffic{t}
	ended := t.Data && t.Type == dmr.Terminator
	// Our bursts are waiting, so cut the radio off at the end of its superframe.
	if !ended && len(a.held) > 0 && !t.Data && t.Index == dmr.Superframe-1 {
		ended, a.muted = true, t.Stream
		out = append(out, boundary(t, dmr.Terminator))
	}
	if ended {
		out = append(out, a.held...)
		a.radio, a.held = 0, nil
	}
	return out
}
