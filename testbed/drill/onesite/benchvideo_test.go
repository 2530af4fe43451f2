package onesite

import (
	"testing"

	"github.com/guantong-net/guantong/testbed/rig/load"
)

func TestABenchThatFilmsTooLittleFails(t *testing.T) {
	if got := filmedShare(load.Seen{Filmed: 4 * 20 * 25 * 9 / 10}, 4, 20); got >= minFilmedShare {
		t.Errorf("a share of %g of the pictures passes, but must fail", got)
	}
	if got := filmedShare(load.Seen{Filmed: 4 * 20 * 25}, 4, 20); got != 1 {
		t.Errorf("the share with all pictures is %g, want 1", got)
	}
}
