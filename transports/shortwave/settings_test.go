package shortwave_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/shortwave"
)

func TestRoutineGoesUnlessLowestIsSet(t *testing.T) {
	call, stations := stationOf(0)
	for lowest, want := range map[string]fusion.Precedence{"": fusion.Routine, "priority": fusion.Priority} {
		s := shortwave.Settings{Port: "/dev/ttyUSB0", Call: call, Rate: 300, Lowest: lowest}
		if c, err := s.Config(stations, time.UTC); err != nil || c.Lowest != want {
			t.Errorf("%q gives %v, %v", lowest, c.Lowest, err)
		}
	}
}

func TestUnencryptedReachesTheLink(t *testing.T) {
	call, stations := stationOf(0)
	for _, want := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s := shortwave.Settings{Port: "/dev/ttyUSB0", Call: call, Rate: 300, Unencrypted: want}
			file, err := s.Config(stations, time.UTC)
			n := startNet(t, hf.MercuryChannel(2), func(_ int, c *shortwave.Config) { c.Clear = file.Clear })
			if got := n.links[0][1].Profile().Clear; got != want || err != nil {
				t.Errorf("%v gives %v, %v", want, got, err)
			}
		})
	}
}
