package intersite_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// fakeCodec2 replaces the program c2enc, which doesn't know virtual time. Its frames have the same length and
// timing. The tests of package codec2 check that real Codec2 speech can be understood.
type fakeCodec2 struct {
	codec.Builtin
	codec.Encoder
	last byte
}

func (c *fakeCodec2) NewEncoder(p codec.Params) (codec.Encoder, error) {
	if p.ID != codec.Codec2 {
		return codec.NewEncoder(p)
	}
	return &fakeCodec2{}, nil
}

// Encode lags by one frame: the first call returns nothing.
func (c *fakeCodec2) Encode(dst []byte, _ []int16) ([]byte, error) {
	if c.last++; c.last == 1 {
		return dst, nil
	}
	return append(dst, c.last, 0, 0, 0, 0, 0), nil
}

type silentDecoder struct{ heard func([]int16) }

func (h silentDecoder) Put([]byte) error { h.heard(make([]int16, codec.FrameSamples)); return nil }
func (silentDecoder) Close() error       { return nil }

// TestBelowOpusSpeechGoesOnInCodec2 checks that a link without room for Opus carries Codec2, if both sites
// have the programs. Listeners hear one burst, in Opus.
func TestBelowOpusSpeechGoesOnInCodec2(t *testing.T) {
	newDecoder := func(heard func([]int16)) (intersite.Decoder, error) { return silentDecoder{heard}, nil }
	for _, bothHaveCodec2 := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			a := newSiteWith(t, t.Context(), 1, voice.Deps{Coders: &fakeCodec2{}}, newDecoder)
			theirs := newDecoder
			if !bothHaveCodec2 {
				theirs = nil
			}
			b := newSiteWith(t, t.Context(), 2, voice.Deps{Coders: &fakeCodec2{}}, theirs)
			link := share(t, a, b, fastSatellite(), 0)
			talker, hearer := a.user(1), b.user(1)
			burst := talker.press(fusion.Routine, false)
			go talker.play(400, opusTone(t, 24_000))
			time.Sleep(2 * time.Second)
			link.setRate(14_000)
			time.Sleep(time.Second)
			before := len(hearer.heard(burst))
			_, octets := link.totalSent()
			time.Sleep(2 * time.Second)
			_, after := link.totalSent()
			heardInRain := len(hearer.heard(burst)) - before
			if rate := (after - octets) * 8 / 2; rate > 14_000*5/4 {
				t.Errorf("%d bit/s of 14000", rate)
			}
			if bothHaveCodec2 != (heardInRain >= 90) || !bothHaveCodec2 && heardInRain > 0 {
				t.Errorf("both have the programs: %v; %d packets of 100 are heard in the rain", bothHaveCodec2, heardInRain)
			}
			link.setRate(1_000_000)
			time.Sleep(5 * time.Second)
			talker.seat.Release()
			time.Sleep(2 * time.Second)
			got := hearer.heard(burst)
			if bothHaveCodec2 && (len(got) < 370 || !slices.IsSorted(got)) {
				t.Errorf("%d packets of 400 are heard, in order: %v", len(got), slices.IsSorted(got))
			}
			if c := b.endCauses(burst); bothHaveCodec2 && !slices.Equal(c, []string{"released"}) {
				t.Errorf("the burst ends there as %v", c)
			}
		})
	}
}
