package mmdvm

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// say makes burst n of a call: a header, speech, a terminator.
func say(stream uint32, n, last int) dmr.Traffic {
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
	edge := func(t dmr.Traffic, of dmr.DataType) dmr.Traffic {
		t.Data, t.Type, t.Index = true, of, 0
		return t
	}
	now := time.Now()
	for _, x := range []struct {
		name               string
		ours, radio        int // when each begins, in bursts
		wantOurs, wantThem int // bursts sent
		lost, emergency    bool
	}{
		{name: "a radio that is refused", ours: 0, radio: 5, wantOurs: 20},
		{name: "a call that takes the floor", ours: 9, radio: 0, wantOurs: 20, wantThem: 14},
		{name: "one after the other", ours: 25, radio: 0, wantOurs: 20, wantThem: 20},
		{name: "a radio that is lost", ours: 25, radio: 0, wantOurs: 20, wantThem: 4, lost: true},
		// A header, a superframe, a terminator.
		{name: "a radio in need that ends our call", ours: 0, radio: 12, wantOurs: 20, wantThem: 8, emergency: true},
	} {
		var l slotArbiter
		var out []dmr.Traffic
		for i := range 60 {
			at := now.Add(time.Duration(i) * 60 * time.Millisecond)
			if n := i - x.radio; n >= 0 && n < 20 && (!x.lost || n < 3) {
				b := say(7, n, 19)
				if x.emergency {
					b.Call.Options = dmr.Emergency
				}
				out = append(out, l.repeat(b, at, edge)...)
			}
			if n := i - x.ours; n >= 0 && n < 20 {
				out = append(out, l.send(say(8, n, 19), at, edge)...)
			}
		}
		count, on, index := map[uint32]int{}, uint32(0), 0
		for _, b := range out {
			count[b.Stream]++
			if on != 0 && b.Stream != on {
				t.Errorf("%s: stream %d in the middle of %d", x.name, b.Stream, on)
			}
			if on == 0 && (!b.Data || b.Type != dmr.VoiceHeader) {
				t.Errorf("%s: stream %d begins without a header", x.name, b.Stream)
			}
			if on = b.Stream; b.Data && b.Type == dmr.Terminator {
				if on = 0; index%dmr.Superframe != 0 && !x.lost {
					t.Errorf("%s: ends after %d bursts", x.name, index)
				}
				index = 0
			} else if !b.Data {
				index++
			}
		}
		if count[8] != x.wantOurs || count[7] != x.wantThem {
			t.Errorf("%s: %d of ours and %d of the radio's go out", x.name, count[8], count[7])
		}
	}
}

func TestSpeechThatWaitedTooLongIsNotSent(t *testing.T) {
	edge := func(t dmr.Traffic, _ dmr.DataType) dmr.Traffic { return t }
	var l slotArbiter
	now := time.Now()
	l.repeat(say(7, 0, 19), now, edge)
	l.send(say(8, 0, 19), now, edge) // then the radio gets lost, and no more of our bursts come
	for _, b := range l.send(say(9, 0, 19), now.Add(time.Minute), edge) {
		if b.Stream == 8 {
			t.Error("speech of a minute ago goes out")
		}
	}
}
