package mmdvm

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

const (
	radioStream, ourStream, ourNextStream = 7, 8, 9
	lastBurst                             = 19 // a call has a header, three superframes and a terminator
)

// burstOf makes burst n of a call: a header, speech, a terminator.
func burstOf(stream uint32, n, last int) dmr.Traffic {
	t := dmr.Traffic{Slot: 1, Stream: stream, Index: byte((n + dmr.Superframe - 1) % dmr.Superframe)}
	if n == 0 || n == last {
		t.Data, t.Type, t.Index = true, dmr.VoiceHeader, 0
	}
	if n == last {
		t.Type = dmr.Terminator
	}
	return t
}

func TestOneCallAtATimeGoesOutInASlot(t *testing.T) {
	boundary := func(t dmr.Traffic, kind dmr.DataType) dmr.Traffic {
		t.Data, t.Type, t.Index = true, kind, 0
		return t
	}
	now := time.Now()
	for _, x := range []struct {
		name                string
		ours, radio         int // when each begins, in bursts
		wantOurs, wantRadio int // bursts sent
		lost, emergency     bool
	}{
		{name: "a radio that is refused", ours: 0, radio: 5, wantOurs: 20},
		{name: "a call that takes the floor", ours: 9, radio: 0, wantOurs: 20, wantRadio: 14},
		{name: "one after the other", ours: 25, radio: 0, wantOurs: 20, wantRadio: 20},
		{name: "a radio that is lost", ours: 25, radio: 0, wantOurs: 20, wantRadio: 4, lost: true},
		// A header, a superframe, a terminator.
		{name: "a radio in need that ends our call", ours: 0, radio: 12, wantOurs: 20, wantRadio: 8, emergency: true},
	} {
		var l slotArbiter
		var out []dmr.Traffic
		for i := range 60 {
			at := now.Add(time.Duration(i) * 60 * time.Millisecond)
			if n := i - x.radio; n >= 0 && n < 20 && (!x.lost || n < 3) {
				b := burstOf(radioStream, n, lastBurst)
				if x.emergency {
					b.Call.Options = dmr.Emergency
				}
				out = append(out, l.repeat(b, at, boundary)...)
			}
			if n := i - x.ours; n >= 0 && n < 20 {
				out = append(out, l.send(burstOf(ourStream, n, lastBurst), at, boundary)...)
			}
		}
		count, current, voiceBursts := map[uint32]int{}, uint32(0), 0
		for _, b := range out {
			count[b.Stream]++
			if current != 0 && b.Stream != current {
				t.Errorf("%s: stream %d in the middle of %d", x.name, b.Stream, current)
			}
			if current == 0 && (!b.Data || b.Type != dmr.VoiceHeader) {
				t.Errorf("%s: stream %d begins without a header", x.name, b.Stream)
			}
			if current = b.Stream; b.Data && b.Type == dmr.Terminator {
				if current = 0; voiceBursts%dmr.Superframe != 0 && !x.lost {
					t.Errorf("%s: ends after %d bursts", x.name, voiceBursts)
				}
				voiceBursts = 0
			} else if !b.Data {
				voiceBursts++
			}
		}
		if count[ourStream] != x.wantOurs || count[radioStream] != x.wantRadio {
			t.Errorf("%s: %d of our bursts and %d of the radio's go out", x.name, count[ourStream], count[radioStream])
		}
	}
}

func TestSpeechThatWaitedTooLongIsNotSent(t *testing.T) {
	boundary := func(t dmr.Traffic, _ dmr.DataType) dmr.Traffic { return t }
	var l slotArbiter
	now := time.Now()
	l.repeat(burstOf(radioStream, 0, lastBurst), now, boundary)
	l.send(burstOf(ourStream, 0, lastBurst), now, boundary) // then the radio gets lost, and no more of our bursts come
	for _, b := range l.send(burstOf(ourNextStream, 0, lastBurst), now.Add(time.Minute), boundary) {
		if b.Stream == ourStream {
			t.Error("speech of a minute ago goes out")
		}
	}
}
