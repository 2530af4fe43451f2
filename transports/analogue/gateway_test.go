package analogue

import (
	"bufio"
	"encoding/binary"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/serial/rig"
)

const group fusion.Number = 10001

// exchange is a real talk.Exchange, with a dispatcher in the group.
type exchange struct {
	talks *talk.Exchange
	deps  radio.Deps
	seat  talk.Seat

	mu          sync.Mutex
	heard       int // frames with the tone
	indications []talk.Kind
}

type nopRecorder struct{}

func (nopRecorder) Begin(talk.BurstInfo) talk.Recording { return nopRecorder{} }
func (nopRecorder) Packet(*voice.Packet)                {}
func (nopRecorder) End(string, time.Time)               {}

func newExchange(t *testing.T) *exchange {
	t.Helper()
	var ids atomic.Uint64
	newID := func() (id fusion.ID) {
		binary.BigEndian.PutUint64(id[:], ids.Add(1))
		return id
	}
	log := slog.New(slog.DiscardHandler)
	sw := voice.New(voice.Config{}, voice.Deps{})
	e := &exchange{talks: talk.New(talk.Deps{
		Switch: sw, Recorder: nopRecorder{}, Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, NewID: newID, Note: func(talk.FloorEvent) {}, Self: "n1", Site: 1, Log: log,
	})}
	e.deps = radio.Deps{Talks: e.talks, Nets: radio.NewNets("n1"), NewID: newID, Log: log}
	var err error
	if e.seat, err = e.talks.Join(t.Context(), fusion.GroupTalk(group), e, talk.JoinOptions{Name: "desk", MayTalk: true}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { e.talks.Close(); sw.Close() })
	return e
}

func (e *exchange) Unit() fusion.Number          { return 10101 }
func (e *exchange) Format() codec.Params         { return codec.Params{ID: codec.L16} }
func (e *exchange) SingleStream() bool           { return true }
func (e *exchange) Outlet() voice.Outlet         { return e }
func (e *exchange) Begin(voice.Info) (int, bool) { return 1, true }
func (e *exchange) End(voice.Info, int)          {}

func (e *exchange) Indicate(i talk.Indication) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.indications = append(e.indications, i.Kind)
}

func (e *exchange) Deliver(p *voice.Packet, _ []voice.Target) {
	var pcm frame
	for i := range min(len(pcm), len(p.Payload)/2) {
		pcm[i] = int16(binary.NativeEndian.Uint16(p.Payload[2*i:]))
	}
	if tonality(&pcm) > 0.5 {
		e.mu.Lock()
		e.heard++
		e.mu.Unlock()
	}
}

// beep returns one frame of the tone, little-endian.
func beep(n int) []byte {
	var b []byte
	for i := range codec.FrameSamples {
		b = binary.LittleEndian.AppendUint16(b, uint16(int16(8000*math.Sin(2*math.Pi*trialToneHz*float64(n*codec.FrameSamples+i)/codec.PCMRate))))
	}
	return b
}

// run runs a gateway, and waits until it works. Its record command never counts as hung, even on a busy
// machine.
func run(t *testing.T, c Config, e *exchange) *Gateway {
	t.Helper()
	g, err := New(c, e.deps)
	if err != nil {
		t.Fatal(err)
	}
	g.soundTimeout = time.Minute
	start(t, g)
	waitFor(t, "it is up", func() bool { return g.State().Up && g.State().Channels[0].Up })
	return g
}

func start(t *testing.T, g *Gateway) {
	t.Helper()
	leaks.New(t).Run(g.Run)
}

// waitFor waits for up to half a minute, because the machine may be busy.
func waitFor(t *testing.T, what string, cond func() bool) {
	t.Helper()
	for range 1500 {
		if cond() {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Fatalf("timed out after 30 s waiting until %s", what)
}

func fifo(t *testing.T, name string) (path string, f *os.File) {
	t.Helper()
	path = filepath.Join(t.TempDir(), name)
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return path, f
}

func TestRadioReceivesAndTransmits(t *testing.T) {
	needs.Programs(t, "rigctld")
	t.Parallel()
	e := newExchange(t)
	from, in := fifo(t, "in")
	to, out := fifo(t, "out")
	address := peer.Rigctld(t, "-P", "RIG")
	g := run(t, Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"cat", from}, Play: []string{"file:" + to}, Key: "rig:" + address, Hold: 100 * time.Millisecond}, e)
	r := rig.New(address)
	// From the radio to the desk.
	for n := range 50 {
		if _, err := in.Write(beep(n)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(frameTime)
	}
	waitFor(t, "the desk hears the radio", func() bool { e.mu.Lock(); defer e.mu.Unlock(); return e.heard >= 45 })
	if on, err := r.Transmits(t.Context()); err != nil || on {
		t.Errorf("transmits what it hears: %v, %v", on, err)
	}
	for range 10 {
		if _, err := in.Write(make([]byte, frameOctets)); err != nil {
			t.Fatal(err)
		}
	}
	waitFor(t, "they have let go", func() bool { return g.State().Channels[0].Heard == "" })

	// From the desk to the radio.
	var heard atomic.Int64
	go func() {
		var pcm frame
		for sound := bufio.NewReader(out); readFrame(sound, &pcm) == nil; {
			if tonality(&pcm) > 0.5 {
				heard.Add(1)
			}
		}
	}()
	e.seat.Request(talk.Request{ID: fusion.ID{9}, Ordinary: true})
	p := voice.Packet{Codec: codec.L16, Marker: true}
	keyed := false
	for n := range 60 {
		var pcm []byte
		for b := beep(n); len(b) > 0; b = b[2:] {
			pcm = binary.NativeEndian.AppendUint16(pcm, binary.LittleEndian.Uint16(b))
		}
		p.Payload, p.Arrived = pcm, time.Now()
		e.seat.Push(&p)
		p.Seq, p.Time, p.Marker = p.Seq+1, p.Time+codec.FrameSamples, false
		on, err := r.Transmits(t.Context())
		keyed = keyed || on && err == nil
		time.Sleep(frameTime)
	}
	e.seat.Release()
	waitFor(t, "the radio sends what the desk says", func() bool { return heard.Load() >= 45 })
	waitFor(t, "the transmitter is let go", func() bool { on, err := r.Transmits(t.Context()); return err == nil && !on })
	if s := g.State(); !keyed || s.Fault != "" || s.Channels[0].Sent != 1 {
		t.Errorf("keyed: %v, %+v", keyed, s)
	}
}

func TestTransmitterFaultIsReportedAtOnce(t *testing.T) {
	needs.Programs(t, "rigctld")
	t.Parallel()
	e := newExchange(t)
	from, _ := fifo(t, "in")
	to, _ := fifo(t, "out")
	g := run(t, Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"file:" + from}, Play: []string{"file:" + to}, Key: "rig:" + peer.Rigctld(t)}, e)
	if s := g.State(); s.Fault != transports.FaultTransmitter {
		t.Errorf("before anybody talks: %+v", s)
	}
	e.seat.Request(talk.Request{ID: fusion.ID{9}, Ordinary: true})
	e.seat.Push(&voice.Packet{Codec: codec.L16, Marker: true, Payload: make([]byte, frameOctets), Arrived: time.Now()})
	waitFor(t, "who talks sees that the radio does not hear", func() bool {
		s, _ := e.talks.State(fusion.GroupTalk(group))
		return slices.Equal(s.Deaf, []string{"vehicle"})
	})
	if s := g.State(); s.Fault != transports.FaultTransmitter || !s.Up || s.Channels[0].Failed == 0 {
		t.Errorf("%+v", s)
	}
}

// TestRestartReleasesTheTransmitter keys the transmitter first, as a process that died would have left
// it. It is released even without a sound card.
func TestRestartReleasesTheTransmitter(t *testing.T) {
	needs.Programs(t, "rigctld")
	t.Parallel()
	address := peer.Rigctld(t, "-P", "RIG")
	r := rig.New(address)
	if err := r.Transmit(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	g, err := New(Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"file:/nowhere"}, Play: []string{"file:/nowhere"}, Key: "rig:" + address}, newExchange(t).deps)
	if err != nil {
		t.Fatal(err)
	}
	start(t, g)
	waitFor(t, "the transmitter is let go", func() bool { on, err := r.Transmits(t.Context()); return err == nil && !on })
}

func TestSoundCardWorksAfterReconnecting(t *testing.T) {
	t.Parallel()
	e := newExchange(t)
	dir := t.TempDir()
	script := filepath.Join(dir, "record")
	if err := os.WriteFile(script, []byte("#!/bin/sh\ntest -e "+dir+"/card || exit 1\nwhile test -e "+dir+"/card; do head -c 640 /dev/zero; sleep 0.02; done\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	card := filepath.Join(dir, "card")
	if err := os.WriteFile(card, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	g := run(t, Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{script}}, e)
	if err := os.Remove(card); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "it is missed", func() bool { return g.State().Fault == transports.FaultUnplugged })
	if err := os.WriteFile(card, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "it works again", func() bool { return g.State().Up })
}

// TestMissingSoundEndsTheSignal stops the sound in the middle of a word, as when the writer of a
// FIFO dies.
func TestMissingSoundEndsTheSignal(t *testing.T) {
	t.Parallel()
	e := newExchange(t)
	from, in := fifo(t, "in")
	to, _ := fifo(t, "out")
	g, err := New(Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"file:" + from}, Play: []string{"file:" + to}, Key: "vox"}, e.deps)
	if err != nil {
		t.Fatal(err)
	}
	start(t, g)
	for n := range 20 {
		if _, err := in.Write(beep(n)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := in.Write(beep(20)[:99]); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "the desk hears the radio", func() bool { e.mu.Lock(); defer e.mu.Unlock(); return e.heard > 0 })
	waitFor(t, "nobody is heard any more", func() bool { return g.State().Channels[0].Heard == "" })
	e.seat.Request(talk.Request{ID: fusion.ID{9}, Ordinary: true})
	p := voice.Packet{Codec: codec.L16, Marker: true, Payload: make([]byte, frameOctets)}
	waitFor(t, "the radio sends what the desk says", func() bool {
		p.Arrived = time.Now()
		e.seat.Push(&p)
		p.Seq, p.Time, p.Marker = p.Seq+1, p.Time+codec.FrameSamples, false
		return g.State().Channels[0].Sends != ""
	})
}

func TestHungCommandIsRestarted(t *testing.T) {
	t.Parallel()
	startLog := filepath.Join(t.TempDir(), "begun")
	g, err := New(Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"sh", "-c", "echo >>" + startLog + "; exec sleep 600"}}, newExchange(t).deps)
	if err != nil {
		t.Fatal(err)
	}
	g.soundTimeout = 100 * time.Millisecond
	start(t, g)
	waitFor(t, "it is begun a second time", func() bool { b, _ := os.ReadFile(startLog); return len(b) > 1 })
}

// Outgoing sound comes back as incoming sound, as through a cable.
func TestTrialMeasuresLeadAndTail(t *testing.T) {
	t.Parallel()
	e := newExchange(t)
	cable, _ := fifo(t, "cable")
	g := run(t, Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"file:" + cable}, Play: []string{"file:" + cable}, Key: "vox", Lead: time.Second, Tail: time.Second}, e)
	var lines []string
	found, err := g.Test(t.Context(), transports.Trial{Listen: time.Second, Transmit: true}, func(l string) { lines = append(lines, l) })
	if err != nil || len(lines) < 3 {
		t.Fatalf("%v, %q", err, lines)
	}
	if last := found[len(found)-1]; last.Name != "way round" || !strings.Contains(last.Value, "heard") || !last.Good {
		t.Errorf("%+v", found)
	}
	waitFor(t, "it is in service again", func() bool { return g.State().Channels[0].Up })
}

func TestADeadInputFailsTheTrial(t *testing.T) {
	g := &Gateway{cfg: Config{}.withDefaults()}
	if f := g.judgeLevel(-96, -96, 0); f.Good || !strings.Contains(f.Advice, "no speech was heard") {
		t.Errorf("silence: %+v", f)
	}
	if f := g.judgeLevel(-96, wantLevel, 0); !f.Good {
		t.Errorf("speech at the right level: %+v", f)
	}
}

func TestInvertedSquelchIsReported(t *testing.T) {
	g := &Gateway{cfg: Config{Squelch: "dcd:/dev/ttyUSB0"}.withDefaults()}
	if f := g.judgeSquelch(-70, -65, 1); f.Good || !strings.Contains(f.Advice, `"!dcd:/dev/ttyUSB0"`) {
		t.Errorf("%+v", f)
	}
	g.cfg.Squelch = "!dcd:/dev/ttyUSB0"
	if f := g.judgeSquelch(-70, -12, 0); f.Good || !strings.Contains(f.Advice, `"dcd:/dev/ttyUSB0"`) {
		t.Errorf("%+v", f)
	}
}

func TestInvalidConfigurationsAreReported(t *testing.T) {
	good := Config{Name: "a", Groups: []fusion.Number{group}, Record: []string{"arecord"}, Play: []string{"aplay"}, Key: "rts:/dev/ttyUSB0", Squelch: "voice"}
	if err := good.Check(); err != nil {
		t.Error(err)
	}
	for name, spoil := range map[string]func(*Config){
		"no name": func(c *Config) { c.Name = "" }, "no group": func(c *Config) { c.Groups = nil }, "no sound": func(c *Config) { c.Record = nil },
		"no sound out": func(c *Config) { c.Play = nil }, "key": func(c *Config) { c.Key = "rts" }, "another key": func(c *Config) { c.Key = "dcd:/dev/x" },
		"a key that is pressed while there is no server": func(c *Config) { c.Key = "!rts:/dev/ttyUSB0" },
		"rig": func(c *Config) { c.Key = "rig:somewhere" }, "squelch": func(c *Config) { c.Squelch = "!level" }, "gain": func(c *Config) { c.TransmitGain = 60 },
		"lead": func(c *Config) { c.Lead = time.Minute }, "level": func(c *Config) { c.Level = 3 },
	} {
		c := good
		spoil(&c)
		if c.Check() == nil {
			t.Errorf("%s: Check accepts the invalid configuration", name)
		}
	}
}
