package shortwave_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/shortwave"
)

func withPacket(octets int) func(int, *shortwave.Config) {
	return func(_ int, c *shortwave.Config) { c.Packet = octets }
}

func TestFullPacketsFitMercurysKISSPort(t *testing.T) {
	for name, packet := range map[string]int{"by default": 0, "as the manual of 0.4 advised": 110} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				n := startNet(t, hf.MercuryChannel(3), withPacket(packet))
				full := bytes.Repeat([]byte{7}, n.links[0][1].Profile().Frame)
				if err := n.links[0][1].SendPacket(t.Context(), fusion.Flash, full); err != nil {
					t.Fatal(err)
				}
				if got, _ := n.links[1][0].ReceivePacket(t.Context()); !bytes.Equal(got, full) || len(got) != 107 {
					t.Errorf("%d of %d octets came", len(got), len(full))
				}
				reportAndBroadcast(t, n)
				if st := n.radios[0].State(); st.Fault != "" {
					t.Errorf("%+v", st)
				}
			})
		})
	}
}

func TestCutFramesShowTheSizeThatFits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := startNet(t, hf.MercuryChannel(2), withPacket(132))
		n.send(t, 0, 1, false, strings.Repeat("x", n.links[0][1].NetPacket()))
		time.Sleep(time.Minute)
		if st := n.radios[1].State(); !st.Up || !strings.Contains(st.Why, "set packet to 107") || st.Bad["truncated"] == 0 {
			t.Errorf("%+v", st)
		}
		if time.Sleep(3 * time.Hour); n.radios[1].State().Fault != "" {
			t.Error("the fault stays")
		}
	})
}

func TestFramesOfAnOldMercuryAreShown(t *testing.T) {
	for _, kissType := range []byte{1, 2} {
		bubble.Test(t, func(t *testing.T) {
			cfg := hf.MercuryChannel(2)
			cfg.KISSType = kissType
			n := startNet(t, cfg)
			n.send(t, 0, 1, false, "x")
			time.Sleep(time.Minute)
			if st := n.radios[1].State(); !strings.Contains(st.Why, "Mercury 1.9.11") || st.Bad["other_kiss_type"] == 0 {
				t.Errorf("%+v", st)
			}
		})
	}
}

// mercuryPair is two stations with Mercury's ports for a link. People talk on the first one's frequency.
type mercuryPair struct {
	air    *hf.Air
	nets   *radio.Nets
	modems [2]*hf.Modem
	links  [2]transports.ThinLink
	radios [2]*shortwave.Radio
}

func startMercuryPair(t *testing.T) *mercuryPair {
	p := &mercuryPair{air: hf.New(hf.Config{Mercury: true}), nets: radio.NewNets("a")}
	t.Cleanup(p.air.Close)
	var configs [2]shortwave.Config
	for i := range configs {
		p.modems[i] = p.air.Modem()
		configs[i] = shortwave.Config{Rate: 300, Open: opener(p.modems[i].Data), Commands: opener(p.modems[i].Commands)}
		configs[i].Call, configs[i].Stations = stationOf(i)
	}
	configs[0].Nets, configs[0].Net = p.nets, "county"
	p.links, p.radios = start(t, configs)
	return p
}

func TestACallRunsUntilTheModemEndsIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startMercuryPair(t)
		p.air.Cut(true)
		began := time.Now()
		err := p.links[0].SendPacket(t.Context(), fusion.Flash, []byte("x"))
		if took := time.Since(began); !errors.Is(err, transports.ErrNotSent) || took < 300*time.Second || took > 340*time.Second {
			t.Errorf("a call without an answer: %v after %v", err, took)
		}
		time.AfterFunc(4*time.Minute, func() { p.air.Cut(false) })
		if err := p.links[0].SendPacket(t.Context(), fusion.Flash, []byte("x")); err != nil || p.air.Faults() != 0 {
			t.Errorf("a call with a late answer: %v, %d invalid commands", err, p.air.Faults())
		}
	})
}

func TestDataWaitsForSpeechThatMercuryHears(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startMercuryPair(t)
		p.modems[1].Speak(true)
		time.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_ = p.links[0].SendPacket(ctx, fusion.Routine, []byte("x"))
		if n := p.radios[0].Counters().Calls.Load(); n != 0 {
			t.Errorf("%d calls went over the speech", n)
		}
	})
}

func TestAHungModemIsShownAndOpenedAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startMercuryPair(t)
		p.modems[0].Hang(true)
		time.Sleep(2 * time.Minute)
		for range 60 {
			if time.Sleep(5 * time.Second); p.radios[0].State().Up || p.radios[0].State().Fault != transports.FaultNoAnswer {
				t.Fatalf("%+v", p.radios[0].State())
			}
		}
		select {
		case <-p.links[0].Done():
		default:
			t.Error("its link is still open")
		}
		p.modems[0].Hang(false)
		time.Sleep(time.Minute)
		if err := p.links[1].SendPacket(t.Context(), fusion.Flash, []byte("x")); err != nil || !p.radios[0].State().Up {
			t.Errorf("%v, %+v", err, p.radios[0].State())
		}
	})
}

// runScripted runs a radio with a scripted modem and two other stations until the test ends.
func runScripted(t *testing.T, answer func(words []string) string) (*shortwave.Radio, <-chan transports.ThinLink) {
	c, _, closeData := scripted(answer)
	c.Stations = append(c.Stations, shortwave.Station{Site: 3, Call: "BD4ABC"})
	r, up := shortwave.New(c), make(chan transports.ThinLink, 2)
	var running sync.WaitGroup
	t.Cleanup(func() { running.Wait(); closeData() })
	running.Go(func() { _ = r.Run(t.Context()) })
	running.Go(func() { _ = r.Bearer().Run(t.Context(), func(l transports.ThinLink) { up <- l }) })
	return r, up
}

func TestARefusedCallSignIsShown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var accepts atomic.Bool
		r, up := runScripted(t, func(words []string) string {
			if words[0] == "MYCALL" && !accepts.Load() {
				return "WRONG"
			}
			return "OK"
		})
		time.Sleep(time.Minute)
		if st := r.State(); st.Up || !strings.HasSuffix(st.Why, "refuses the call sign BA1AA") || len(up) > 0 {
			t.Errorf("%d links, %+v", len(up), st)
		}
		accepts.Store(true)
		// This modem sends no IAMALIVE, but answers when it is asked.
		if time.Sleep(time.Hour); r.State().Fault != "" || len(up) != 2 {
			t.Errorf("%d links, %+v", len(up), r.State())
		}
	})
}

func TestALongCallYieldsToAnEquallyUrgentPacket(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, up := runScripted(t, func(words []string) string {
			switch {
			case words[0] == "CONNECT" && words[2] == "BD4ABC":
				return "CONNECTED BA1AA BD4ABC 500"
			case words[0] == "ABORT" || words[0] == "DISCONNECT":
				return "OK\rDISCONNECTED"
			}
			return "OK"
		})
		absent, present := <-up, <-up
		if absent.Neighbour() == 3 {
			absent, present = present, absent
		}
		began := time.Now()
		go func() { _ = absent.SendPacket(t.Context(), fusion.Flash, []byte("x")) }()
		time.Sleep(time.Second)
		err := present.SendPacket(t.Context(), fusion.Flash, []byte("x"))
		if took := time.Since(began); err != nil || took.Round(10*time.Second) != 2*time.Minute {
			t.Errorf("%v after %v", err, took)
		}
	})
}
