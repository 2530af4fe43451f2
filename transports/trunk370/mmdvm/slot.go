package mmdvm

import (
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// slotArbiter decides what a repeater sends in one slot: one call at a time. Our call goes before a radio's,
// since the floor has refused that radio. The radio is cut off at the end of a superframe (six bursts), and
// stays muted for the rest of its call. Only an emergency call is repeated again once our call has ended.
type slotArbiter struct {
	radio   uint32        // the radio's stream that is being sent on
	last    dmr.Traffic   // the last burst of that stream
	radioAt time.Time     // when it came
	muted   uint32        // a radio's stream that isn't sent on, or no longer
	ours    uint32        // our stream in progress
	oursAt  time.Time     // when its last burst came
	held    []dmr.Traffic // our bursts that wait for the end of a radio's superframe
}

// noStream is the value of radio, muted and ours if there is no such stream.
const noStream = 0

// endsSuperframe reports whether t is the last speech burst of a superframe.
func endsSuperframe(t dmr.Traffic) bool { return !t.Data && t.Index == dmr.Superframe-1 }

// makeBoundary makes the header or terminator for the call of a burst.
type makeBoundary func(t dmr.Traffic, kind dmr.DataType) dmr.Traffic

// streamTimeout is how long a stream without an end counts as active.
const streamTimeout = time.Second

// send takes one of our bursts, and returns the bursts to send now.
func (a *slotArbiter) send(t dmr.Traffic, now time.Time, boundary makeBoundary) (out []dmr.Traffic) {
	if now.Sub(a.oursAt) > streamTimeout {
		a.held = nil // these bursts are too old to send
	}
	if a.radio != noStream && now.Sub(a.radioAt) > streamTimeout { // the radio stopped without a terminator
		out = append(append(out, boundary(a.last, dmr.Terminator)), a.held...)
		a.muted = a.radio
		a.radio, a.held = noStream, nil
	}
	a.oursAt = now
	if !t.Data || t.Type == dmr.VoiceHeader {
		a.ours = t.Stream
	} else if t.Type == dmr.Terminator {
		a.ours = noStream
	}
	if a.radio != noStream {
		a.held = append(a.held, t)
		return nil
	}
	return append(out, t)
}

// repeat takes a radio's burst, and returns the bursts to send now.
func (a *slotArbiter) repeat(t dmr.Traffic, now time.Time, boundary makeBoundary) []dmr.Traffic {
	if a.ours != noStream && now.Sub(a.oursAt) > streamTimeout {
		a.ours = noStream
	}
	// A muted emergency call is let through once our call is over: it may be the reason why ours ended.
	mutedEmergency := t.Stream == a.muted && t.Call.Options&dmr.Emergency != 0
	if mutedEmergency && a.ours == noStream && endsSuperframe(t) {
		// Radios can join only at the start of a superframe, so send a header in place of this burst.
		a.muted = noStream
		t = boundary(t, dmr.VoiceHeader)
	}
	speech := !t.Data || t.Type == dmr.VoiceHeader || t.Type == dmr.Terminator
	switch {
	case t.Stream == a.muted:
		return nil
	case t.Stream != a.radio && a.ours != noStream: // a radio begins during our call
		a.muted = t.Stream
		return nil
	case !speech:
		return []dmr.Traffic{t}
	}
	a.radio, a.last, a.radioAt = t.Stream, t, now
	out := []dmr.Traffic{t}
	ended := t.Data && t.Type == dmr.Terminator
	// Our bursts are waiting, so cut the radio off at the end of its superframe.
	if !ended && len(a.held) > 0 && endsSuperframe(t) {
		ended, a.muted = true, t.Stream
		out = append(out, boundary(t, dmr.Terminator))
	}
	if ended {
		out = append(out, a.held...)
		a.radio, a.held = noStream, nil
	}
	return out
}
