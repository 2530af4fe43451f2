package field

import (
	"bytes"
	"context"
	"encoding/binary"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestACommandIsTheMicrophone(t *testing.T) {
	frames := 0
	// 6500 octets are ten frames and an incomplete one.
	err := capture(t.Context(), []string{"sh", "-c", "head -c 6500 /dev/zero"}, func(pcm []int16) error { frames++; return nil })
	if err != nil || frames != 10 {
		t.Fatalf("%d frames, %v", frames, err)
	}
	if err := capture(t.Context(), []string{"sh", "-c", "exit 3"}, func([]int16) error { return nil }); err == nil {
		t.Error("no error from a command that fails")
	}
	if err := capture(t.Context(), []string{"/nonexistent/arecord"}, func([]int16) error { return nil }); err == nil {
		t.Error("no error from a command that doesn't exist")
	}
	ctx, cancel := context.WithCancel(t.Context())
	if err := capture(ctx, []string{"cat", "/dev/zero"}, func([]int16) error { cancel(); return nil }); err != nil {
		t.Errorf("a cancelled capture: %v, want no error", err)
	}
}

// toneInto returns a function that gives the speaker the next 20 ms of a tone.
func toneInto(t *testing.T, s *speaker) (next func()) {
	t.Helper()
	encoder, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: 16000})
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	return func() {
		var pcm [codec.FrameSamples]int16
		for i := range pcm {
			pcm[i] = int16(8000 * math.Sin(2*math.Pi*440*float64(n*len(pcm)+i)/16000))
		}
		packet, err := encoder.Encode(nil, pcm[:])
		if err != nil {
			t.Fatal(err)
		}
		s.put(media.Packet{Slot: 1, Seq: uint16(n), Time: uint32(n * 960), Payload: packet})
		n++
	}
}

func loudFrames(raw []byte) (n int) {
	for ; len(raw) >= frameOctets; raw = raw[frameOctets:] {
		power := 0.0
		for i := range codec.FrameSamples {
			v := float64(int16(binary.LittleEndian.Uint16(raw[2*i:])))
			power += v * v
		}
		if power > codec.FrameSamples*2000*2000 {
			n++
		}
	}
	return n
}

func TestEveryFrameThatComesIsPlayed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSpeaker(nil, slog.New(slog.DiscardHandler))
		next := toneInto(t, s)
		next()
		var heard bytes.Buffer
		fed := make(chan error)
		go func() { fed <- s.feed(t.Context(), &heard) }()
		for range 39 {
			time.Sleep(20 * time.Millisecond)
			next()
		}
		if err := <-fed; err != nil {
			t.Fatal(err)
		}
		if n := loudFrames(heard.Bytes()); n != 40 {
			t.Errorf("%d of 40 frames were played", n)
		}
	})
}

func TestWhatComesIsPlayedByACommand(t *testing.T) {
	file := filepath.Join(t.TempDir(), "heard.raw")
	s := newSpeaker([]string{"sh", "-c", "cat >> " + file}, slog.New(slog.NewTextHandler(t.Output(), nil)))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); s.run(ctx) }()
	defer func() { cancel(); <-done }()
	played := func() int {
		raw, _ := os.ReadFile(file) // a missing file counts as silence
		return loudFrames(raw)
	}
	// Keep sending the tone, because the speaker drops packets that grew old while its command was starting.
	next := toneInto(t, s)
	for tick, limit := time.Tick(20*time.Millisecond), time.After(time.Minute); played() < 30; next() {
		select {
		case <-tick:
		case <-limit:
			t.Fatalf("%d frames were played", played())
		}
	}
}
