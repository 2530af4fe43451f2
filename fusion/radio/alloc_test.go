package radio_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAPacketFromARadioAllocatesNothing(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		node := newTestNode(t, newEther(0))
		defer node.close()
		c := node.radio("a", "a", radio.Config{}, groupA).channel
		heard := make(chan struct{}, 1)
		listener := node.console(10101, groupA)
		listener.seat.Leave()
		signaller := &packetSignaller{console: listener, heard: heard}
		if _, err := node.exchange.Join(t.Context(), fusion.GroupTalk(groupA), signaller, talk.JoinOptions{}); err != nil {
			t.Fatal(err)
		}
		c.Carrier(radio.Call{})
		payload := make([]byte, 3*frameOctets)
		if n := testing.AllocsPerRun(500, func() { c.Speech(payload, 0); <-heard }); n > 0 {
			t.Errorf("%v allocations for each packet", n)
		}
	})
}

// packetSignaller signals each packet that it gets.
type packetSignaller struct {
	*console
	heard chan struct{}
}

func (c *packetSignaller) Outlet() voice.Outlet { return c }

func (c *packetSignaller) Deliver(*voice.Packet, []voice.Target) { c.heard <- struct{}{} }
