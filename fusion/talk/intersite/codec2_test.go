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

// numbered replaces c2enc and c2dec, which don't know virtual time. Its frames have the same length and
// timing. The tests of package hearing check that the real ones can be understood.
type numbered struct {
	codec.Builtin
	codec.Encoder
	last byte
}

func (c *numbered) NewEncoder(p codec.Params) (codec.Encoder, error) {
	if p.ID != codec.Codec2 {
		return codec.NewEncoder(p)
	}
	return &numbered{}, nil
}

// Encode returns each frame with the next one.
func (c *numbered) Encode(dst []byte, _ []int16) ([]byte, error) {
	if c.last++; c.last == 1 {
		return dst, nil
	}
	return append(dst, c.last, 0, 0, 0, 0, 0), nil
}

type hum struct{ heard func([]int16) }

func (h hum) Put([]byte) error { h.heard(make([]int16, codec.FrameSamples)); return nil }
func (hum) Close() error       { return nil }

// TestBelowOpusSpeechGoesOnInCodec2 checks this for a link without room for Opus, if both sites have the
// programs. Listeners hear one burst, in Opus.
func TestBelowOpusSpeechGoesOnInCodec2(t *testing.T) {
	hums := func(heard func([]int16)) (intersite.Decoder, error) { return hum{heard}, nil }
	for _, both := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			a := newSiteWith(t, t.Context(), 1, voice.Deps{Coders: &numbered{}}, hums)
			theirs := hums
			if !both {
				theirs = nil
			}
			b := newSiteWith(t, t.Context(), 2, voice.Deps{Coders: &numbered{}}, theirs)
			link := share(t, a, b, rainy(), 0)
			x, y := a.user(1), b.user(1)
			burst := x.press(fusion.Routine, false)
			go x.sings(400, song(t, 24_000))
			time.Sleep(2 * time.Second)
			link.gives(14_000)
			time.Sleep(time.Second)
			before := len(y.heard(burst))
			_, octets := link.took()
			time.Sleep(2 * time.Second)
			_, after := link.took()
			in := len(y.heard(burst)) - before
			if took := (after - octets) * 8 / 2; took > 14_000*5/4 {
				t.Errorf("%d bit/s of 14000", took)
			}
			if both != (in >= 90) || !both && in > 0 {
				t.Errorf("both have the programs: %v; %d packets of 100 are heard in the rain", both, in)
			}
			link.gives(1_000_000)
			time.Sleep(5 * time.Second)
			x.seat.Release()
			time.Sleep(2 * time.Second)
			got := y.heard(burst)
			if both && (len(got) < 370 || !slices.IsSorted(got)) {
				t.Errorf("%d packets of 400 are heard, in order: %v", len(got), slices.IsSorted(got))
			}
			if c := b.causes(burst); both && !slices.Equal(c, []string{"released"}) {
				t.Errorf("the burst ends there as %v", c)
			}
		})
	}
}
