package radio_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// discardAir is a transmitter whose speech goes nowhere.
type discardAir struct{}

func (discardAir) Key(radio.Transmission) error { return nil }
func (discardAir) Send([]byte)                  {}
func (discardAir) Unkey()                       {}

// BenchmarkPacketFromARadio carries one packet from a radio gateway to another participant's leg. It must
// allocate nothing.
func BenchmarkPacketFromARadio(b *testing.B) {
	node := newTestNode(&testing.T{}, newEther(0))
	c, err := radio.NewChannel(radio.Config{Name: "a", Format: codec.AMBE2, Frame: 60 * time.Millisecond, Routes: []radio.Route{{Group: groupA, Net: "a"}}},
		radio.Deps{Talks: node.exchange, Nets: node.nets, NewID: node.newID, Log: slog.New(slog.DiscardHandler)}, discardAir{})
	if err != nil {
		b.Fatal(err)
	}
	ctx, stop := context.WithCancel(b.Context())
	done := make(chan struct{})
	go func() { defer close(done); _ = c.Run(ctx) }()
	heard := make(chan struct{}, 1)
	listener := node.console(10101, groupA)
	listener.seat.Leave()
	if _, err := node.exchange.Join(ctx, fusion.GroupTalk(groupA), &packetSignaller{console: listener, heard: heard}, talk.JoinOptions{}); err != nil {
		b.Fatal(err)
	}
	c.Up(true)
	c.Carrier(radio.Call{})
	payload := make([]byte, 3*frameOctets)
	b.ReportAllocs()
	for b.Loop() {
		c.Speech(payload, 0)
		<-heard
	}
	b.StopTimer()
	stop()
	<-done
	node.exchange.Close()
	node.voiceSwitch.Close()
}

// packetSignaller signals each packet that it gets.
type packetSignaller struct {
	*console
	heard chan struct{}
}

func (c *packetSignaller) Outlet() voice.Outlet { return c }

func (c *packetSignaller) Deliver(*voice.Packet, []voice.Target) { c.heard <- struct{}{} }
