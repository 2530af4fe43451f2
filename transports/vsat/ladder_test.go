package vsat_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const village = fusion.Number(10100) // a shared group of site 1

// town is a complete site behind a link, with speech and pictures.
type town struct {
	number fusion.Site
	talks  *talk.Exchange
	bridge *intersite.Bridge
	sw     *video.Switch
	far    *remote.Exchange
	mu     sync.Mutex
	ids    byte
}

func (t *town) id() fusion.ID {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ids++
	return fusion.ID{0: byte(t.number), 15: t.ids}
}

// Begin implements talk.Recorder.
func (t *town) Begin(talk.BurstInfo) talk.Recording { return noTape{} }

type noTape struct{}

func (noTape) Packet(*voice.Packet)  {}
func (noTape) End(string, time.Time) {}

// Up, Down and Hear implement intersite.Rider.
func (t *town) Up(s fusion.Site, l *intersite.Lane)   { t.far.Up(remote.Neighbour{Site: s}, l) }
func (t *town) Down(s fusion.Site, l *intersite.Lane) { t.far.Down(remote.Neighbour{Site: s}, l) }
func (t *town) Hear(s fusion.Site, datagram []byte)   { t.far.Hear(remote.Neighbour{Site: s}, datagram) }

// build returns a running town and the function that stops it.
func build(t *testing.T, number fusion.Site) (*town, func()) {
	x := &town{number: number, sw: video.New(video.Deps{})}
	speech := voice.New(voice.Config{}, voice.Deps{})
	x.talks = talk.New(talk.Deps{
		Switch: speech, Recorder: x, NewID: x.id, Log: slog.New(slog.DiscardHandler), Site: number,
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {},
	})
	shared := func(fusion.Site) []fusion.Number { return []fusion.Number{village} }
	x.far = remote.New(remote.Config{Self: number, Switch: x.sw, Shared: shared})
	x.bridge = intersite.New(intersite.Config{Self: number, Node: "n1", Talks: x.talks, Beside: x, Shared: shared, Name: func(s fusion.Site) string { return fmt.Sprint("site ", s) }})
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, run := range []func(context.Context) error{x.sw.Run, x.far.Run, x.bridge.Run} {
		running.Go(func() { _ = run(ctx) })
	}
	return x, func() {
		stop()
		running.Wait()
		x.talks.Close()
		speech.Close()
	}
}

// ear is a leg that records when speech arrives.
type ear struct {
	unit fusion.Number
	mu   sync.Mutex
	late []time.Duration
}

func (e *ear) Unit() fusion.Number          { return e.unit }
func (e *ear) Format() codec.Params         { return codec.Params{ID: codec.Opus} }
func (e *ear) SingleStream() bool           { return false }
func (e *ear) Outlet() voice.Outlet         { return e }
func (e *ear) Indicate(talk.Indication)     {}
func (e *ear) Begin(voice.Info) (int, bool) { return 1, true }
func (e *ear) End(voice.Info, int)          {}

// Deliver implements voice.Outlet. The timestamps start with the bubble.
func (e *ear) Deliver(p *voice.Packet, _ []voice.Target) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.late = append(e.late, time.Duration(time.Now().UnixNano())-time.Duration(p.Time)*time.Second/48000)
}

// p99 returns how much later than the fastest packet 99 % of them arrived since the last call.
func (e *ear) p99() (late time.Duration, n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	all := e.late
	e.late = nil
	if len(all) == 0 {
		return 0, 0
	}
	slices.Sort(all)
	return all[len(all)*99/100] - all[0], len(all)
}

// talks speaks for some time at 24 kbit/s.
func (e *ear) talks(t *testing.T, x *town, d time.Duration) {
	seat, err := x.talks.Join(t.Context(), fusion.GroupTalk(village), e, talk.JoinOptions{Name: "x", MayTalk: true, Via: "console"})
	if err != nil {
		t.Error(err)
		return
	}
	seat.Request(talk.Request{ID: x.id(), Precedence: fusion.Routine})
	for k := range int(d / voice.FrameTime) {
		seat.Push(&voice.Packet{Codec: codec.Opus, Seq: uint16(k), Time: uint32(k) * 960, Payload: append([]byte{0x48}, make([]byte, 59)...), Arrived: time.Now()})
		time.Sleep(voice.FrameTime)
	}
	seat.Leave()
}

// lens is a camera with layers, like a browser: 12 pictures a second, and on request a key frame, which is
// five times as large.
type lens struct {
	src  *video.Source
	mu   sync.Mutex
	on   bool
	rate [video.MaxLayers]uint64
	key  [video.MaxLayers]bool
}

func (c *lens) set(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}
func (c *lens) Start()               { c.set(func() { c.on = true }) }
func (c *lens) Stop()                { c.set(func() { c.on = false }) }
func (c *lens) KeyFrame(layer uint8) { c.set(func() { c.key[layer] = true }) }
func (c *lens) Rate(layer uint8, bps uint64) {
	c.set(func() { c.key[layer] = c.key[layer] || c.rate[layer] == 0; c.rate[layer] = bps })
}

func (c *lens) film(ctx context.Context) {
	var seq [video.MaxLayers]uint16
	for n := uint32(0); ctx.Err() == nil; n++ {
		time.Sleep(time.Second / 12)
		for layer, most := range [video.MaxLayers]uint64{80_000, 250_000, 700_000} {
			c.mu.Lock()
			on, key, rate := c.on && c.rate[layer] > 0, c.key[layer], c.rate[layer]
			c.key[layer] = key && !on
			c.mu.Unlock()
			size := int(min(most, max(rate, 60_000)) / 8 / 12)
			if key {
				size *= 5
			}
			for on && size > 0 {
				payload := make([]byte, min(max(size, 8), 1100))
				size -= len(payload)
				if payload[0] = 0x41; key {
					payload[0] = 0x65
				}
				c.src.Push(&video.Packet{Layer: uint8(layer), Seq: seq[layer], Time: n * video.ClockRate / 12, Marker: size <= 0, Payload: payload})
				seq[layer]++
			}
		}
	}
}

// viewer is somebody who watches the pictures.
type viewer struct {
	mu       sync.Mutex
	shown    video.Shown
	at       time.Time // when the step last changed
	pictures int
}

func (v *viewer) Outlet() video.Outlet         { return v }
func (v *viewer) Begin(video.Info) (int, bool) { return 1, true }
func (v *viewer) End(int, string)              {}
func (v *viewer) Show(_ int, s video.Shown) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if s.Step != v.shown.Step {
		v.at = time.Now()
	}
	v.shown = s
}
func (v *viewer) Deliver(p *video.Packet, _ []video.Target) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if p.Marker {
		v.pictures++
	}
}

// plateau is a period with a constant rate, and what a viewer at the other site must see then.
type plateau struct {
	rate     int64 // bit/s; 0: cut
	step     video.Step
	pictures int // at least, in ten seconds
}

// rains lowers the rate gradually, or raises it at once.
func (p *pair) rains(from, to int64) {
	p.air.block(to == 0)
	if to == 0 {
		return
	}
	for now := float64(from) * 0.87; now > float64(to); now *= 0.87 {
		p.is(int64(now))
		time.Sleep(time.Second)
	}
	p.is(to)
}

func (p *pair) is(rate int64) {
	for _, s := range p.seats {
		p.air.set(s, calm(rate, 0.002))
	}
}

// The test runs everything between a camera and a viewer at the other site, while somebody talks and rain
// changes the rate. The aim is to reach each step within 5 s, and to delay speech by 20 ms at most. One time
// in twenty rain shows only as a queue of 300 to 500 ms, so the test's limits are wider; the log has the
// measured values.
func TestTheLadderBesideSpeech(t *testing.T) {
	const clear = 2_000_000
	sky := []plateau{{clear, video.Moving, 100}, {512_000, video.Moving, 100}, {128_000, video.Stills, 1}, {0, video.Nothing, 0}, {clear, video.Moving, 100}}
	inBubble(t, 21, calm(clear, 0.002), calm(clear, 0.002), func(t *testing.T, p *pair) {
		a, stopA := build(t, 1)
		defer stopA()
		b, stopB := build(t, 2)
		defer stopB()
		time.Sleep(time.Second)
		a.bridge.Up(p.links[0].(intersite.Link))
		b.bridge.Up(p.links[1].(intersite.Link))
		c, filming := &lens{}, make(chan struct{})
		c.src, _ = a.sw.Add(video.Info{ID: fusion.ID{1}, Name: "坝顶", Codec: video.H264, Online: true, Groups: []fusion.Number{village}}, c)
		ctx, stop := context.WithCancel(t.Context())
		go func() {
			c.film(ctx)
			close(filming)
		}()
		defer func() {
			stop()
			<-filming
		}()
		mouth, listener := &ear{unit: 10141}, &ear{unit: 20141}
		if _, err := b.talks.Join(ctx, fusion.GroupTalk(village), listener, talk.JoinOptions{Name: "y", Via: "console"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(4 * time.Second)
		alone, was := make(map[int64]time.Duration), int64(clear)
		for _, s := range sky[:3] {
			alone[s.rate] = talking(t, a, mouth, listener, func() { p.rains(was, s.rate) })
			was = s.rate
		}
		p.is(clear)
		time.Sleep(20 * time.Second)
		near, v := &viewer{}, &viewer{}
		for sw, who := range map[*video.Switch]*viewer{a.sw: near, b.sw: v} {
			if _, err := sw.Watch(fusion.ID{1}, who); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(10 * time.Second)
		was = clear
		for _, s := range sky {
			look := func() {
				p.rains(was, s.rate)
				v.judge(t, s)
			}
			if s.rate == 0 {
				look()
			} else if late := talking(t, a, mouth, listener, look); was != 0 && late-alone[s.rate] > 600*time.Millisecond {
				t.Errorf("%d bit/s: p99 of speech is %v late beside pictures, and %v alone", s.rate, late, alone[s.rate])
			} else {
				t.Logf("%d bit/s: p99 of speech is %v late beside pictures, and %v alone; the link's rate is %d", s.rate, late, alone[s.rate], p.links[0].Profile().Rate)
			}
			was = s.rate
		}
	})
}

// talking lets somebody speak while happens runs. It returns how late the other site hears 99 % of the
// speech.
func talking(t *testing.T, x *town, mouth, listener *ear, happens func()) time.Duration {
	done := make(chan struct{})
	go func() {
		mouth.talks(t, x, 30*time.Second)
		close(done)
	}()
	happens()
	<-done
	time.Sleep(time.Second)
	late, n := listener.p99()
	if n < 1200 {
		t.Errorf("%d packets of speech of 1500 are heard", n)
	}
	return late
}

// judge checks the pictures 7 s after the rate has changed.
func (v *viewer) judge(t *testing.T, s plateau) {
	reached := time.Now()
	time.Sleep(7 * time.Second)
	v.mu.Lock()
	before, shown, at := v.pictures, v.shown, v.at
	v.mu.Unlock()
	if s.rate == 0 {
		time.Sleep(time.Second)
	} else {
		time.Sleep(max(10*time.Second, shown.Every+2*time.Second))
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	t.Logf("%d bit/s: %+v since %v, then %d pictures", s.rate, shown, at.Sub(reached), v.pictures-before)
	if shown.Step != s.step || v.pictures-before < s.pictures {
		t.Errorf("%d bit/s: %+v, and %d pictures", s.rate, shown, v.pictures-before)
	}
}
