package soundfile

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/program"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func ringing(seconds int) []int16 {
	pcm := make([]int16, seconds*codec.PCMRate)
	tone.NewGenerator(tone.RingBack()).Read(pcm)
	return pcm
}

func TestAWAVFileIsReadAsWrittenUpToTheLimit(t *testing.T) {
	sound := ringing(2)
	if pcm, err := Decode(t.Context(), WAV(sound), time.Second); err != nil || !slices.Equal(pcm, sound[:codec.PCMRate]) {
		t.Errorf("%d samples: %v", len(pcm), err)
	}
}

func TestABrowsersRecordingIsDecoded(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	webm, err := program.FFmpeg(t.Context(), WAV(ringing(1)), "wav", "", "-c:a libopus -f webm")
	if err != nil {
		t.Fatal(err)
	}
	if pcm, err := Decode(t.Context(), webm, time.Minute); len(pcm) < codec.PCMRate*9/10 || len(pcm) > codec.PCMRate*11/10 {
		t.Errorf("%d samples: %v", len(pcm), err)
	}
}

func FuzzWAVStaysInProportion(f *testing.F) {
	f.Add(WAV(make([]int16, 16)))
	f.Fuzz(func(t *testing.T, file []byte) {
		if pcm, _ := readWAV(file); len(pcm) > len(file) {
			t.Errorf("%d samples from %d octets", len(pcm), len(file))
		}
	})
}
