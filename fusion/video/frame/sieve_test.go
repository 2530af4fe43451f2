package frame

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
)

// TestRandomPayloadsAreNoPictures sends ten minutes of them, with valid RTP headers, between real pictures.
func TestRandomPayloadsAreNoPictures(t *testing.T) {
	sets := [][]byte{[]byte("\x67\x42\xc0\x0a\xda\x79"), []byte("\x68\xce\x38\x80")}
	for seed := range byte(8) {
		r := &receiver{Fitter: NewFitter(video.H264, sets...), join: NewJoiner(video.H264)}
		var seq uint16
		var stamp uint32
		send := func(units ...[]byte) {
			stamp += 3600
			sendUnsplit(r.Fitter, units, &seq, stamp, r.take)
		}
		send(keySlice)
		for range 20 {
			send(topSlice)
		}
		random, before := rand.NewChaCha8([32]byte{seed}), len(r.pictures)
		for n := range 25 * 600 {
			units := [][]byte{make([]byte, 20+n%200), make([]byte, 40)}
			_, _ = random.Read(units[0])
			_, _ = random.Read(units[1])
			if send(units...); n < 100 { // until there is enough noise to tell
				before = len(r.pictures)
			}
		}
		if len(r.pictures) != before || !r.Garbled() || r.Keys() != 1 {
			t.Fatalf("seed %d: %d pictures of noise, %d key frames", seed, len(r.pictures)-before, r.Keys())
		}
		if setsAgain := seed%2 == 0; setsAgain {
			send(sets[0], sets[1], keySlice)
		} else {
			for range cleanPictures + 1 {
				send(topSlice)
			}
			send(keySlice)
		}
		send(topSlice)
		keys := slices.DeleteFunc(r.pictures, func(p Picture) bool { return !p.Key })
		want := AppendUnit(AppendUnit(AppendUnit(nil, sets[0]), sets[1]), keySlice)
		if last := keys[len(keys)-1]; r.Garbled() || r.Keys() != 2 || !bytes.Equal(last.Data, want) {
			t.Errorf("seed %d: the real key frame is %x", seed, last.Data)
		}
	}
}
