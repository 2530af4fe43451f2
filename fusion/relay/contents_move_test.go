package relay_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

type satellitePipe struct{ *slowPipe }

func (satellitePipe) Profile() bearer.Profile {
	return bearer.Profile{Name: "satellite", Rate: 100_000, Frame: 1000, Lowest: fusion.Routine}
}

func TestAnAttachmentMovesToAFastLinkThatComesBack(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const size = 2_000_000 // 160 s, or 16 s
		row := startRow(t, 2)
		a, b := newPipe(1, 2)
		thin := &slowPipe{pipe: a, slowdown: 10}
		row.relays[0].Up(satellitePipe{thin})
		row.relays[1].Up(satellitePipe{&slowPipe{pipe: b}})
		_, name := row.sendPhoto(size, fusion.Priority)
		time.Sleep(30 * time.Second)
		fast := row.connect(0)
		time.Sleep(30 * time.Second)
		if !row.referenced(1, name) || thin.carried() < size/10 || thin.carried()+fast.carried() > size*11/10 {
			t.Errorf("here: %v, after %d and %d octets", row.referenced(1, name), thin.carried(), fast.carried())
		}
	})
}
