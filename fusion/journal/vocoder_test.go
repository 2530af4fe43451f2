package journal

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

const ambeFrameOctets = 9 // 20 ms of speech

// fakeVocoder decodes a radio's frames, like the coders of package vocoder, and counts them.
type fakeVocoder struct {
	codec.Builtin
	codec.Decoder
	frames int
}

func (c *fakeVocoder) NewDecoder(codec.ID) (codec.Decoder, error) { return c, nil }

func (c *fakeVocoder) Decode(dst []int16, payload []byte) ([]int16, error) {
	c.frames += len(payload) / ambeFrameOctets
	return append(dst, make([]int16, len(payload)/ambeFrameOctets*codec.FrameSamples)...), nil
}

func (c *fakeVocoder) Conceal(dst []int16, n int) []int16 { return append(dst, make([]int16, n)...) }

// TestSpeechOfARadiosVocoderIsIndexedWithoutOneAndReplayedWithOne checks that the entry contains everything
// that is known without a vocoder.
func TestSpeechOfARadiosVocoderIsIndexedWithoutOneAndReplayedWithOne(t *testing.T) {
	f := openFixture(t, t.TempDir())
	rec := f.Begin(burstInfo(codec.AMBE2))
	for i := range 30 { // packets of 60 ms, one of which is lost
		if i != 10 {
			rec.Packet(&voice.Packet{Codec: codec.AMBE2, Seq: uint16(i), Time: uint32(i * 480),
				Payload: make([]byte, 3*ambeFrameOctets), Arrived: time.Now()})
		}
	}
	rec.End("released", time.Now())
	b := f.run(t, 1)[0]
	if b.Duration != 1800 || b.Heard != 1740 || b.Codec != "AMBE+2" {
		t.Errorf("%+v", b)
	}
	if _, _, err := f.Audio(t.Context(), b, false); fusion.ReasonOf(err) != "needs_vocoder" {
		t.Errorf("without a vocoder: %v", err)
	}
	c := &fakeVocoder{}
	f.cfg.Coders = c
	for range 2 { // a player requests it more than once
		audio, kind, err := f.Audio(t.Context(), b, false)
		if err != nil || kind != OggType {
			t.Fatal(kind, err)
		}
		if d := ffmpegSeconds(t, audio); d < 1.75 || d > 1.85 {
			t.Errorf("ffmpeg decodes %.3f s of 1.8", d)
		}
	}
	if c.frames != 87 {
		t.Errorf("the vocoder got %d frames of 87", c.frames)
	}
}

// TestARecordingThatCameByAThinBearerIsReplayed uses c2dec.
func TestARecordingThatCameByAThinBearerIsReplayed(t *testing.T) {
	needs.Programs(t, "c2enc", "c2dec")
	f := openFixture(t, t.TempDir())
	programs, err := codec2.Find()
	if err != nil {
		t.Fatal(err)
	}
	data, err := programs.Encode(t.Context(), make([]int16, 2*codec.PCMRate))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "x")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	b := state.Burst{ID: fusion.ID{9}, Name: "张三", Codec: codec.Codec2.String(), Late: true}
	if b.File, b.Size, err = f.cfg.Files.Adopt(path); err != nil {
		t.Fatal(err)
	}
	if _, _, err := f.Audio(t.Context(), b, false); fusion.ReasonOf(err) != "needs_codec2" {
		t.Errorf("without the programs: %v", err)
	}
	f.cfg.Codec2 = programs
	audio, _, err := f.Audio(t.Context(), b, false)
	if err != nil {
		t.Fatal(err)
	}
	if d := ffmpegSeconds(t, audio); d < 1.95 || d > 2.05 {
		t.Errorf("ffmpeg decodes %.3f s of 2", d)
	}
	if pcm, err := f.Speech(t.Context(), b, time.Second); err != nil || len(pcm) != codec.PCMRate {
		t.Errorf("%d samples of the first second: %v", len(pcm), err)
	}
}
