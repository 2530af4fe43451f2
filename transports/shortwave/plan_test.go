package shortwave_test

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/serial/rig"
	"github.com/guantong-net/guantong/transports/shortwave"
)

// The test uses hamlib's rigctld with its dummy radio.
func TestRadioIsTunedByThePlan(t *testing.T) {
	needs.Programs(t, "rigctld")
	address := peer.Rigctld(t, "-P", "RIG")
	a, _ := wire(false)
	c := shortwave.Config{Rate: 300, Open: opener(func() net.Conn { return a }), Tuner: &shortwave.Tuner{Rig: rig.New(address), Plan: []shortwave.Slot{{Frequency: 7_050_000, Mode: "PKTUSB"}}}}
	c.Call, c.Stations = stationOf(0)
	radio := shortwave.New(c)
	leaks.New(t).Run(radio.Run)
	probe := rig.New(address)
	defer func() { _ = probe.Close() }()
	for {
		if hz, err := probe.Frequency(t.Context()); err == nil && hz == 7_050_000 {
			return
		}
		select {
		case <-t.Context().Done():
			t.Fatal("the radio isn't tuned to the planned frequency")
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// A modem that dies never sends PTT OFF, but the transmitter must be released.
func TestDeadModemReleasesTheTransmitter(t *testing.T) {
	needs.Programs(t, "rigctld")
	address := peer.Rigctld(t, "-P", "RIG")
	data, _ := net.Pipe()
	commands, modem := net.Pipe()
	c := shortwave.Config{Rate: 300, Open: opener(func() net.Conn { return data }), Commands: opener(func() net.Conn { return commands }), Tuner: &shortwave.Tuner{Rig: rig.New(address), Keys: true}}
	c.Call, c.Stations = stationOf(0)
	radio := shortwave.New(c)
	leaks.New(t).Run(radio.Run)
	go func() { _, _ = io.Copy(io.Discard, modem) }()
	if _, err := modem.Write([]byte("PTT ON\r")); err != nil {
		t.Fatal(err)
	}
	probe := rig.New(address)
	defer func() { _ = probe.Close() }()
	awaitTransmitting := func(failure string, want bool) {
		t.Helper()
		for on, err := probe.Transmits(t.Context()); err != nil || on != want; on, err = probe.Transmits(t.Context()) {
			select {
			case <-t.Context().Done():
				t.Fatal(failure, err)
			case <-time.After(20 * time.Millisecond):
			}
		}
	}
	awaitTransmitting("it is not keyed", true)
	_ = modem.Close()
	awaitTransmitting("it stays on the air", false)
}
