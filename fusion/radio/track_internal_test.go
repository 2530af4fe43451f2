package radio

import (
	"bytes"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestSpeechThatWaitedForDataIsHeardLateAndWhole sends 20 s of speech, of which the first 12 wait.
func TestSpeechThatWaitedForDataIsHeardLateAndWhole(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		tr, err := newTrack(Config{Format: codec.L16, Wait: 30 * time.Second}.withDefaults())
		if err != nil {
			t.Fatal(err)
		}
		loud := make([]byte, 2*codec.FrameSamples)
		for i := range loud {
			loud[i] = 0x20
		}
		heard, late := 0, time.Duration(0)
		p := voice.Packet{Codec: codec.L16, Payload: loud}
		for began := time.Now(); !tr.done() && time.Since(began) < time.Minute; time.Sleep(20 * time.Millisecond) {
			switch n := time.Since(began) / (20 * time.Millisecond); {
			case n < 1000:
				p.Arrived = time.Now()
				tr.put(&p)
				p.Seq, p.Time = p.Seq+1, p.Time+codec.L16.Ticks(20*time.Millisecond)
			case n == 1000:
				tr.drain()
			}
			if time.Since(began) == 12*time.Second {
				tr.begin()
			}
			if time.Since(began) >= 12*time.Second {
				if out := tr.next(nil, time.Now()); out[100] != 0 {
					heard, late = heard+1, time.Since(began)-20*time.Second
				}
			}
		}
		t.Logf("%d of 1000 frames; the last came %v after it was said", heard, late)
		if heard < 940 || late < 9*time.Second || late > 12*time.Second { // one second is made up
			t.Error("frames are missing, or the delay isn't 9 to 12 s")
		}
	})
}

func TestTheLeadIsMadeUpInPausesAndTheFirstWordsStayWhole(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const frame, lead, word, frames = 20 * time.Millisecond, 5, 6, 48 // lead and word are in frames
		tr, err := newTrack(Config{Format: codec.L16, Lead: lead * frame}.withDefaults())
		if err != nil {
			t.Fatal(err)
		}
		loud, silent := bytes.Repeat([]byte{0x20}, 2*codec.FrameSamples), make([]byte, 2*codec.FrameSamples)
		var out []byte
		for n := range frames {
			tr.put(&voice.Packet{Codec: codec.L16, Seq: uint16(n), Time: uint32(n) * codec.L16.Ticks(frame),
				Payload: [][]byte{loud, silent}[n/word%2], Arrived: time.Now()})
			if n == lead {
				tr.begin()
			}
			if n >= lead {
				out = tr.next(out, time.Now())
			}
			time.Sleep(frame)
		}
		whole := bytes.Count(out, bytes.Repeat(loud, word))
		late := lead + (bytes.LastIndexByte(out, 0x20)+1)/len(loud) - (frames - word)
		if whole != 4 || late > 2 {
			t.Errorf("%d of 4 words are whole, and the last is %d frames late", whole, late)
		}
	})
}

func TestAFrameIsDueJustAfterTheLead(t *testing.T) {
	for _, lead := range []time.Duration{100 * time.Millisecond, 150 * time.Millisecond, 199 * time.Millisecond} {
		cfg := Config{Format: codec.L16, Lead: lead}.withDefaults()
		due := cfg.firstFrameAfter()
		for due <= lead {
			due += cfg.Frame
		}
		if due-lead > cfg.Frame/4 {
			t.Errorf("after a lead of %v, speech begins at %v", lead, due)
		}
	}
}
