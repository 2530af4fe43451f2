package analogue

import (
	"math"
	"testing"
)

func TestASoundCardsOffsetIsNoSignal(t *testing.T) {
	const dcOffset = 330
	for _, kind := range []string{"level", "voice"} {
		s, _, err := newSquelch(Config{Level: -40, Hold: 5 * frameTime}, control{kind: kind}, nil)
		if err != nil {
			t.Fatal(err)
		}
		opens := func(amplitude float64) (open bool) {
			var pcm frame
			for i := range pcm {
				pcm[i] = dcOffset + int16(amplitude*math.Sin(float64(i)*math.Pi/8))
			}
			for range 25 {
				open, _ = s.detect(&pcm) // these squelches never fail
			}
			return open
		}
		if before, talker, after := opens(0), opens(600), opens(0); before || !talker || after {
			t.Errorf("%s: open in silence %v, for a quiet talker %v, afterwards %v", kind, before, talker, after)
		}
	}
}

func TestThePreRollKeepsASoftOnsetButNoSilenceBeforeIt(t *testing.T) {
	p, passed := newPreRoll(5, -40), ""
	for i, level := range []float64{-30, -90, -70, -50, -70, -20} {
		p.add(&[frameOctets]byte{'a' + byte(i)}, level)
	}
	for range 2 {
		p.flush(func(raw []byte) { passed += string(raw[:1]) })
	}
	if passed != "def" {
		t.Errorf("frames %q are passed on", passed)
	}
}
