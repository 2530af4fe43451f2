package voice

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func TestSplicerContinuesTheStreamWithANewSource(t *testing.T) {
	type in struct {
		ms, ssrc int
		seq      uint16
		stamp    uint32
	}
	type out struct {
		seq          uint16
		stamp        uint32
		marker, drop bool
	}
	first, spliced, second := in{0, 1, 9000, 80000}, out{9001, 80160, true, false}, out{9002, 80320, false, false}
	for name, c := range map[string]struct {
		in   []in
		want []out
	}{
		"a new SSRC, lower numbers":   {[]in{{20, 2, 1000, 5}, {40, 2, 1001, 165}}, []out{spliced, second}},
		"a new SSRC, the same number": {[]in{{20, 2, 9000, 80000}, {40, 2, 9001, 80160}}, []out{spliced, second}},
		"a large step back":           {[]in{{20, 1, 8500, 0}, {40, 1, 8501, 160}}, []out{spliced, second}},
		"a small step back, later":    {[]in{{20, 1, 8990, 80160}, {40, 1, 8991, 80320}}, []out{spliced, second}},
		"a leap":                      {[]in{{20, 1, 20000, 7}, {40, 1, 20001, 167}}, []out{spliced, second}},
		"after a hold":                {[]in{{5000, 2, 3, 3}}, []out{{9001, 120000, true, false}}},
		"a loss stays a gap":          {[]in{{100, 1, 9005, 80800}}, []out{{9005, 80800, false, false}}},
		"a late packet stays late": {
			[]in{{40, 1, 9002, 80320}, {41, 1, 9001, 80160}, {42, 1, 9002, 80320}},
			[]out{second, {9001, 80160, false, false}, second},
		},
		"a straggler of the old source": {
			[]in{{20, 2, 10, 0}, {21, 1, 9001, 80160}, {40, 2, 11, 160}}, []out{spliced, {drop: true}, second},
		},
		"the old source returns": {
			[]in{{20, 2, 10, 0}, {1020, 1, 9001, 80160}}, []out{spliced, {9002, 88160, true, false}},
		},
	} {
		var s Splicer
		splice := func(x in) out {
			p := Packet{Codec: codec.PCMA, Seq: x.seq, Time: x.stamp, Payload: make([]byte, 160)}
			p.Arrived = time.UnixMilli(int64(x.ms))
			if !s.Splice(&p, uint32(x.ssrc)) {
				return out{drop: true}
			}
			return out{p.Seq, p.Time, p.Marker, false}
		}
		splice(first)
		for i, x := range c.in {
			if got := splice(x); got != c.want[i] {
				t.Errorf("%s: packet %d is %+v, want %+v", name, i, got, c.want[i])
			}
		}
	}
}
