package shortwave_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// Each frame is modulated, faded and demodulated for each receiver, while virtual time stands still.
func TestNetWorksOverDATAC3OnAPoorChannel(t *testing.T) {
	needs.Programs(t, "python3", "c2enc") // the package of c2enc brings the library
	modem, err := hf.StartDATAC3(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = modem.Close() }()
	rnd := rand.New(rand.NewPCG(1, 1))
	throughTheSky := func(frame []byte) (heard []byte) {
		sound, err := modem.Modulate(frame)
		if err == nil {
			heard, err = modem.Demodulate(hf.Poor(5).Pass(rnd, sound))
		}
		if err != nil {
			t.Error(err)
		}
		return heard
	}
	bubble.Test(t, func(t *testing.T) {
		reportAndBroadcast(t, startNet(t, hf.ChannelConfig{Stations: 4, Rate: 1_000_000,
			Keying: 3600 * time.Millisecond, Room: hf.MercuryRoom, Waveform: throughTheSky}))
	})
}
