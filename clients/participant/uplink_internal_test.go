package participant

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/voice"
)

func TestOnlyLongGapsAreMissingFromTheUplinkCount(t *testing.T) {
	for name, c := range map[string]struct {
		ms      int
		arrived []int
		want    int64
	}{
		"the numbers wrap":     {20, []int{65534, 65535, 65536, 65537}, 4},
		"a short gap":          {20, []int{1, 10}, 10},
		"a second is lost":     {20, []int{1, 2, 53, 54}, 4},
		"late and repeated":    {20, []int{1, 3, 2, 3, 4}, 4},
		"one long packet lost": {120, []int{1, 3}, 3},
		"five of them lost":    {120, []int{1, 7}, 2},
	} {
		var u uplinkCount
		for _, n := range c.arrived {
			u.add(&voice.Packet{Seq: uint16(n), Time: uint32(n * c.ms * 48)})
		}
		if got := u.packets.Load(); got != c.want {
			t.Errorf("%s: %d packets, want %d", name, got, c.want)
		}
	}
}
