package mmdvm

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// fakePort is a serial port from which the modem can be unplugged.
type fakePort struct {
	modem *trunked.Modem

	mu        sync.Mutex
	plug      net.Conn
	unplugged bool
	wg        sync.WaitGroup
	heard     []dmr.Traffic
}

func (b *fakePort) open(context.Context) (io.ReadWriteCloser, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.unplugged {
		return nil, errors.New("no such port")
	}
	ours, theirs := net.Pipe()
	b.plug = theirs
	b.wg.Go(func() { _ = b.modem.Serve(theirs) })
	return ours, nil
}

func (b *fakePort) setUnplugged(out bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unplugged = out
	if out {
		_ = b.plug.Close()
	}
}

func (b *fakePort) hear(t *dmr.Traffic) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.heard = append(b.heard, *t)
}

// calls lists the calls that were heard: who called whom, and the number of voice bursts between beginning
// and end.
func (b *fakePort) calls() (list []dmr.Call, voice []int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	last := uint32(0)
	for _, t := range b.heard {
		if t.Stream != last {
			last, list, voice = t.Stream, append(list, t.Call), append(voice, 0)
		}
		if !t.Data {
			voice[len(voice)-1]++
		}
	}
	return list, voice
}

// plugIn runs our driver with an emulated modem until the test ends.
func plugIn(t *testing.T, version trunked.ModemConfig, cfg Config, test func(*fakePort, *Modem)) {
	bubble.Test(t, func(t *testing.T) {
		b := &fakePort{modem: trunked.NewModem(version)}
		cfg.Open, cfg.Heard = b.open, b.hear
		m := New(cfg)
		stop := leaks.New(t).Run(m.Run)
		time.Sleep(5 * time.Second)
		if s := m.State(); !s.Up || !strings.Contains(version.Version, s.Device) || s.Device == "" {
			t.Fatalf("%+v", s)
		}
		test(b, m)
		if faults := b.modem.Faults(); len(faults) > 0 {
			t.Error(faults)
		}
		stop()
		b.wg.Wait()
	})
}

var (
	modemV1 = trunked.ModemConfig{Protocol: 1, Version: "MMDVM_HS_Hat-v1.4.17 14.7456MHz ADF7021 FW"}
	// Its version text needs a frame with an extended length.
	modemV2 = trunked.ModemConfig{Protocol: 2, Version: "MMDVM 20261217 " + strings.Repeat("TCXO ", 60)}
)

func frames(n int) (list []dmr.Frame) {
	for i := range n {
		list = append(list, dmr.Frame{0x55, byte(i >> 8), byte(i)})
	}
	return list
}

func TestRepeaterSendsOnWhatItHears(t *testing.T) {
	plugIn(t, modemV2, Config{Duplex: true, Colour: 1}, func(b *fakePort, m *Modem) {
		call := dmr.Call{Source: 2001, Destination: 1001}
		if err := b.modem.Talk(trunked.Speech{Slot: 1, Call: call, Frames: frames(36)}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		if calls, voice := b.calls(); !slices.Equal(calls, []dmr.Call{call}) || !slices.Equal(voice, []int{12}) {
			t.Errorf("%+v %v", calls, voice)
		}
		if onAir := b.modem.Calls(); len(onAir) != 1 || !slices.Equal(onAir[0].Frames, frames(36)) || onAir[0].Ended.IsZero() {
			t.Errorf("the radios around heard %d calls", len(onAir))
		}
		if !m.State().Sends {
			t.Error("the carrier went off before the hang time")
		}
		time.Sleep(2 * hangTime)
		if m.State().Sends {
			t.Error("the carrier stays on after the hang time")
		}
	})
}

func TestLateEntryLosesNoSpeech(t *testing.T) {
	for _, version := range []trunked.ModemConfig{modemV1, modemV2} {
		plugIn(t, version, Config{Colour: 1}, func(b *fakePort, _ *Modem) {
			call := dmr.Call{Source: 2001, Destination: 1001}
			for range 2 {
				if err := b.modem.Talk(trunked.Speech{Slot: 2, Call: call, Frames: frames(54), NoHeader: true, NoEnd: true}); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Second)
			if calls, voice := b.calls(); !slices.Equal(calls, []dmr.Call{call, call}) || !slices.Equal(voice, []int{18, 18}) {
				t.Errorf("%+v %v", calls, voice)
			}
		})
	}
}

// The emulated modem refuses a longer delay, and fails if it is configured before its frequencies are set.
func TestModemTakesItsSettings(t *testing.T) {
	for _, version := range []trunked.ModemConfig{modemV1, modemV2} {
		plugIn(t, version, Config{Delay: time.Second, Receives: 433e6, Transmits: 433e6}, func(*fakePort, *Modem) {})
	}
	for want, reason := range map[error][]byte{errFrequency: {setFreq, 4}, errDuplex: {setConfig, noReceiver}, errRefused: {setConfig, 4}} {
		if err := refusal(reason[0], reason[1:]); !errors.Is(err, want) {
			t.Errorf("%x: %v", reason, err)
		}
	}
}

func TestHotSpotSendsAsRadiosDo(t *testing.T) {
	plugIn(t, modemV1, Config{Colour: 3}, func(b *fakePort, m *Modem) {
		call := dmr.Call{Source: 2001, Destination: 1001}
		// All at once: the driver keeps bursts until the modem has room for them.
		for _, s := range (trunked.Speech{Slot: 2, Call: call, Frames: frames(90)}).Bursts(1) {
			if err := m.Send(&s); err != nil {
				t.Fatal(err)
			}
		}
		if err := m.Send(&dmr.Traffic{Slot: 1}); !errors.Is(err, ErrAway) {
			t.Error(err)
		}
		time.Sleep(5 * time.Second)
		if onAir := b.modem.Calls(); len(onAir) != 1 || !slices.Equal(onAir[0].Frames, frames(90)) || onAir[0].Call != call {
			t.Errorf("%d calls", len(onAir))
		}
	})
}

func TestModemThatIsPulledOutInMidCall(t *testing.T) {
	plugIn(t, modemV1, Config{Colour: 1}, func(b *fakePort, m *Modem) {
		go func() {
			_ = b.modem.Talk(trunked.Speech{Slot: 2, Call: dmr.Call{Source: 1, Destination: 2}, Frames: frames(180)})
		}()
		time.Sleep(time.Second)
		b.setUnplugged(true)
		time.Sleep(time.Second)
		if s := m.State(); s.Up || s.Open || s.Why == "" {
			t.Errorf("%+v", s)
		}
		b.mu.Lock()
		if last := b.heard[len(b.heard)-1]; last.Type != dmr.Terminator {
			t.Errorf("the call goes on: %+v", last.Type)
		}
		b.mu.Unlock()
		b.setUnplugged(false)
		time.Sleep(10 * time.Second)
		if !m.State().Up {
			t.Error("the modem isn't up after it was plugged in again")
		}
	})
}

func TestFramesOfEveryLength(t *testing.T) {
	var line []byte
	for n := range maxFrame - 4 {
		line = appendFrame(append(line, "noise"...), 0xF1, bytes.Repeat([]byte{start}, n)...)
	}
	r, buf := bufio.NewReader(bytes.NewReader(line)), make([]byte, maxFrame)
	for n := range maxFrame - 4 {
		if command, payload, err := readFrame(r, buf); err != nil || command != 0xF1 || len(payload) != n {
			t.Fatalf("%d octets: %x, %d octets, %v", n, command, len(payload), err)
		}
	}
}

func FuzzModem(f *testing.F) {
	f.Add(appendFrame(nil, getStatus, make([]byte, 12)...))
	f.Add(appendFrame(nil, getVersion, 2, 2))
	for _, s := range (trunked.Speech{Slot: 2, Frames: frames(18)}).Bursts(1) {
		f.Add(appendBurst(nil, &s))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		m := New(Config{Duplex: true, Heard: func(*dmr.Traffic) {}})
		for i := range m.trackers {
			m.trackers[i].onBurst = m.repeat
		}
		r, buf := bufio.NewReader(bytes.NewReader(line)), make([]byte, maxFrame)
		for {
			command, payload, err := readFrame(r, buf)
			if err != nil {
				return
			}
			m.handleFrame(frame{command, payload})
			_, _ = parseVersion(payload)
			_, _ = parseStatus(byte(len(payload)), payload)
		}
	})
}
