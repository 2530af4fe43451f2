package onesite

import (
	"testing"

	"github.com/guantong-net/guantong/testbed/rig/load"
)

func TestABenchThatFilmsTooLittleFails(t *testing.T) {
	if got := filmedShare(load.Seen{Filmed: 4 * 20 * 25 * 9 / 10}, 4, 20); got >= filmedLeast {
		t.Errorf("%g of the pictures are enough", got)
	}
	if got := filmedShare(load.Seen{Filmed: 4 * 20 * 25}, 4, 20); got != 1 {
		t.Errorf("%g", got)
	}
}
