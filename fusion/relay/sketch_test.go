package relay_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/sketch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func (w *row) burst(i int, id fusion.ID) (b state.Burst) {
	_ = w.r[i].View(func(v *state.View) (err error) { // it may not exist, and is empty then
		b, err = v.Burst(id)
		return err
	})
	return b
}

// TestSpeechGoesOverShortwaveCodedLow checks that eight seconds of speech arrive within a minute and a half,
// but after a flash message that is written meanwhile. The recording itself follows by the next fast link.
func TestSpeechGoesOverShortwaveCodedLow(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		a, b := newPackets(1, 2, shortwave, nil)
		w.d[0].UpThin(a)
		w.d[1].UpThin(b)
		time.Sleep(3 * time.Minute) // new sites first get the usual definitions
		recording := bytes.Repeat([]byte("speech "), 5000)
		name, err := w.f[0].Put(recording)
		if err != nil {
			t.Fatal(err)
		}
		said := state.Burst{Groups: []fusion.Number{10100}, Talker: 10001, Name: "张", Start: state.Millis(time.Now().UnixMilli()), Duration: 8000, Heard: 8000, Codec: "opus", File: name,
			Size: int64(len(recording)), Precedence: fusion.Routine, EndCause: "released"}
		said.ID = w.r[0].do(t, command.BurstIndex, said)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		coded := append([]byte("\xc0\xde\xc2\x01\x00\x04\x00"), bytes.Repeat([]byte("1300bps"), 200)...)
		go func() {
			_ = sketch.Run(ctx, sketch.Config{Self: 1, View: w.r[0].View, Spare: w.d[0].Spare, Now: time.Now, Log: slog.New(slog.DiscardHandler),
				Code: func(_ context.Context, _ state.Burst, octets int64) ([]byte, time.Duration, error) {
					if octets < int64(len(coded)) {
						t.Errorf("room for %d octets", octets)
					}
					return coded, 8 * time.Second, nil
				},
				Send: func(_ context.Context, x state.Sketch) error { w.r[0].do(t, command.BurstSketch, x); return nil },
			})
		}()
		time.Sleep(30 * time.Second)
		began := time.Now()
		flash := w.r[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
		for w.r[1].texts(t)[flash] == "" && time.Since(began) < time.Minute {
			time.Sleep(time.Second)
		}
		if took := time.Since(began); took > 15*time.Second || w.burst(1, said.ID).Thin {
			t.Errorf("a flash message is there after %v, the speech before it: %v", took, w.burst(1, said.ID).Thin)
		}
		time.Sleep(time.Minute)
		got := w.burst(1, said.ID)
		if !got.Thin || got.Heard != 8000 {
			t.Fatalf("after 90 s: %+v", got)
		}
		f, err := w.f[1].Open(t.Context(), got.File)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = f.Close() }()
		if data, err := io.ReadAll(f); err != nil || !bytes.Equal(data, coded) {
			t.Errorf("%d octets of %d: %v", len(data), len(coded), err)
		}
		w.connect(0)
		time.Sleep(time.Minute)
		if got := w.burst(1, said.ID); got.Thin || got.File != name {
			t.Errorf("with a link: %+v", got)
		}
	})
}

// TestASketchOnADiskWithLittleRoomHoldsUpNothing checks that a nearly full disk still takes a sketch, which
// is small. A full disk refuses it, but takes letters that need no file.
func TestASketchOnADiskWithLittleRoomHoldsUpNothing(t *testing.T) {
	for _, full := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			w := startRow(t, 2)
			w.low.Store(true)
			w.full.Store(full)
			w.connect(0)
			time.Sleep(10 * time.Second)
			said := state.Burst{Groups: []fusion.Number{10100}, Talker: 10001, Name: "张", Start: state.Millis(time.Now().UnixMilli()), Duration: 8000, Heard: 8000, Codec: "opus", File: "sha256:" + strings.Repeat("5", 64),
				Size: 50_000, Precedence: fusion.Routine, EndCause: "released"}
			said.ID = w.r[0].do(t, command.BurstIndex, said)
			w.r[0].do(t, command.BurstSketch, state.Sketch{Burst: said.ID, Site: 2, Heard: 8000, Data: []byte("\xc0\xde\xc2\x01\x00\x04\x00speech")})
			time.Sleep(3 * time.Second)
			if got := w.burst(1, said.ID); got.Thin == full {
				t.Errorf("full: %v, and the sketch is there: %v", full, got.Thin)
			}
			flash := w.r[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
			time.Sleep(3 * time.Second)
			if w.r[1].texts(t)[flash] == "" {
				t.Errorf("full: %v, and a flash message waits for a sketch", full)
			}
			w.full.Store(false)
			time.Sleep(time.Minute)
			if !w.burst(1, said.ID).Thin {
				t.Error("there is room again, and the sketch does not come")
			}
		})
	}
}

// TestSketchesGoOnlyWhereNothingElseLeads checks that no sketch is sent where a recording can go.
func TestSketchesGoOnlyWhereNothingElseLeads(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		if n := w.d[0].Spare(2, fusion.Routine, time.Minute); n != 0 {
			t.Errorf("without a link: %d octets", n)
		}
		for _, p := range []bearer.Profile{shortwave, beidou} {
			a, b := newPackets(1, 2, p, nil)
			w.d[0].UpThin(a)
			w.d[1].UpThin(b)
			time.Sleep(20 * time.Minute)
			if n := w.d[0].Spare(2, fusion.Routine, time.Minute); n < 1900 || n > 2250 {
				t.Errorf("by %s: %d octets in a minute at 300 bit/s", p.Name, n)
			}
		}
		w.connect(0)
		time.Sleep(5 * time.Second)
		if n := w.d[0].Spare(2, fusion.Routine, time.Minute); n != 0 {
			t.Errorf("beside a real link: %d octets", n)
		}
	})
}
