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

// codec2Header begins a Codec 2 file of 1300 bit/s.
const codec2Header = "\xc0\xde\xc2\x01\x00\x04\x00"

func (row *siteRow) burst(i int, id fusion.ID) (b state.Burst) {
	_ = row.records[i].View(func(v *state.View) (err error) { // it may not exist, and is empty then
		b, err = v.Burst(id)
		return err
	})
	return b
}

// TestSpeechGoesOverShortwaveCodedLow checks that eight seconds of speech arrive within a minute and a half,
// but after a flash message that is written meanwhile. The recording itself follows by the next fast link.
func TestSpeechGoesOverShortwaveCodedLow(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		a, b := newThinPipe(1, 2, shortwave, nil)
		row.relays[0].UpThin(a)
		row.relays[1].UpThin(b)
		time.Sleep(3 * time.Minute) // new sites first get the usual definitions
		recording := bytes.Repeat([]byte("speech "), 5000)
		name, err := row.disks[0].Put(recording)
		if err != nil {
			t.Fatal(err)
		}
		burst := state.Burst{Groups: []fusion.Number{10100}, Talker: 10001, Name: "张", Start: state.Millis(time.Now().UnixMilli()), Duration: 8000, Heard: 8000, Codec: "opus", File: name,
			Size: int64(len(recording)), Precedence: fusion.Routine, EndCause: "released"}
		burst.ID = row.records[0].do(t, command.BurstIndex, burst)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		coded := append([]byte(codec2Header), bytes.Repeat([]byte("1300bps"), 200)...)
		go func() {
			_ = sketch.Run(ctx, sketch.Config{Self: 1, View: row.records[0].View, Spare: row.relays[0].Spare, Now: time.Now, Log: slog.New(slog.DiscardHandler),
				Code: func(_ context.Context, _ state.Burst, octets int64) ([]byte, time.Duration, error) {
					if octets < int64(len(coded)) {
						t.Errorf("room for %d octets", octets)
					}
					return coded, 8 * time.Second, nil
				},
				Send: func(_ context.Context, x state.Sketch) error {
					row.records[0].do(t, command.BurstSketch, x)
					return nil
				},
			})
		}()
		time.Sleep(30 * time.Second)
		began := time.Now()
		flash := row.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
		for row.records[1].texts(t)[flash] == "" && time.Since(began) < time.Minute {
			time.Sleep(time.Second)
		}
		if took := time.Since(began); took > 15*time.Second || row.burst(1, burst.ID).Thin {
			t.Errorf("a flash message is there after %v, the speech before it: %v", took, row.burst(1, burst.ID).Thin)
		}
		time.Sleep(time.Minute)
		got := row.burst(1, burst.ID)
		if !got.Thin || got.Heard != 8000 {
			t.Fatalf("after 90 s: %+v", got)
		}
		f, err := row.disks[1].Open(t.Context(), got.File)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = f.Close() }()
		if data, err := io.ReadAll(f); err != nil || !bytes.Equal(data, coded) {
			t.Errorf("%d octets of %d: %v", len(data), len(coded), err)
		}
		row.connect(0)
		time.Sleep(time.Minute)
		if got := row.burst(1, burst.ID); got.Thin || got.File != name {
			t.Errorf("with a link: %+v", got)
		}
	})
}

// TestASketchOnADiskWithLittleRoomHoldsUpNothing checks that a nearly full disk still takes a sketch, which
// is small. A full disk refuses it, but takes letters that need no file.
func TestASketchOnADiskWithLittleRoomHoldsUpNothing(t *testing.T) {
	for _, full := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			row := startRow(t, 2)
			row.low.Store(true)
			row.full.Store(full)
			row.connect(0)
			time.Sleep(10 * time.Second)
			burst := state.Burst{Groups: []fusion.Number{10100}, Talker: 10001, Name: "张", Start: state.Millis(time.Now().UnixMilli()), Duration: 8000, Heard: 8000, Codec: "opus", File: "sha256:" + strings.Repeat("5", 64),
				Size: 50_000, Precedence: fusion.Routine, EndCause: "released"}
			burst.ID = row.records[0].do(t, command.BurstIndex, burst)
			row.records[0].do(t, command.BurstSketch,
				state.Sketch{Burst: burst.ID, Site: 2, Heard: 8000, Data: []byte(codec2Header + "speech")})
			time.Sleep(3 * time.Second)
			if got := row.burst(1, burst.ID); got.Thin == full {
				t.Errorf("full: %v, and the sketch is there: %v", full, got.Thin)
			}
			flash := row.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
			time.Sleep(3 * time.Second)
			if row.records[1].texts(t)[flash] == "" {
				t.Errorf("full: %v, and a flash message waits for a sketch", full)
			}
			row.full.Store(false)
			time.Sleep(time.Minute)
			if !row.burst(1, burst.ID).Thin {
				t.Error("there is room again, and the sketch does not come")
			}
		})
	}
}

// TestSketchesGoOnlyWhereNothingElseLeads checks that no sketch is sent where a recording can go.
func TestSketchesGoOnlyWhereNothingElseLeads(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		if n := row.relays[0].Spare(2, fusion.Routine, time.Minute); n != 0 {
			t.Errorf("without a link: %d octets", n)
		}
		for _, p := range []bearer.Profile{shortwave, beidou} {
			a, b := newThinPipe(1, 2, p, nil)
			row.relays[0].UpThin(a)
			row.relays[1].UpThin(b)
			time.Sleep(20 * time.Minute)
			if n := row.relays[0].Spare(2, fusion.Routine, time.Minute); n < 1900 || n > 2250 {
				t.Errorf("by %s: %d octets in a minute at 300 bit/s", p.Name, n)
			}
		}
		row.connect(0)
		time.Sleep(5 * time.Second)
		if n := row.relays[0].Spare(2, fusion.Routine, time.Minute); n != 0 {
			t.Errorf("with a fast link: %d spare octets, want 0", n)
		}
	})
}
