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

const sharedGroup = fusion.Number(10100) // a shared group of site 1

// mediaSite is a complete site behind a link, with speech and pictures.
type mediaSite struct {
	number      fusion.Site
	talks       *talk.Exchange
	bridge      *intersite.Bridge
	videoSwitch *video.Switch
	remoteVideo *remote.Exchange
	mu          sync.Mutex
	lastID      byte
}

func (t *mediaSite) id() fusion.ID {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastID++
	return fusion.ID{0: byte(t.number), 15: t.lastID}
}

// Begin implements talk.Recorder.
func (t *mediaSite) Begin(talk.BurstInfo) talk.Recording { return noRecording{} }

type noRecording struct{}

func (noRecording) Packet(*voice.Packet)  {}
func (noRecording) End(string, time.Time) {}

// Up, Down and Hear implement intersite.Rider.
func (t *mediaSite) Up(s fusion.Site, l *intersite.Lane) {
	t.remoteVideo.Up(remote.Neighbour{Site: s}, l)
}
func (t *mediaSite) Down(s fusion.Site, l *intersite.Lane) {
	t.remoteVideo.Down(remote.Neighbour{Site: s}, l)
}
func (t *mediaSite) Hear(s fusion.Site, datagram []byte) {
	t.remoteVideo.Hear(remote.Neighbour{Site: s}, datagram)
}

// startMediaSite returns a running site and the function that stops it.
func startMediaSite(t *testing.T, number fusion.Site) (*mediaSite, func()) {
	x := &mediaSite{number: number, videoSwitch: video.New(video.Deps{})}
	speech := voice.New(voice.Config{}, voice.Deps{})
	x.talks = talk.New(talk.Deps{
		Switch: speech, Recorder: x, NewID: x.id, Log: slog.New(slog.DiscardHandler), Site: number,
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {},
	})
	shared := func(fusion.Site) []fusion.Number { return []fusion.Number{sharedGroup} }
	x.remoteVideo = remote.New(remote.Config{Self: number, Switch: x.videoSwitch, Shared: shared})
	x.bridge = intersite.New(intersite.Config{Self: number, Node: "n1", Talks: x.talks, Beside: x, Shared: shared,
		Name: func(s fusion.Site) string { return fmt.Sprint("site ", s) }})
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, run := range []func(context.Context) error{x.videoSwitch.Run, x.remoteVideo.Run, x.bridge.Run} {
		running.Go(func() { _ = run(ctx) })
	}
	return x, func() {
		stop()
		running.Wait()
		x.talks.Close()
		speech.Close()
	}
}

// timingLeg is a leg that records when speech arrives.
type timingLeg struct {
	unit fusion.Number
	mu   sync.Mutex
	late []time.Duration
}

func (e *timingLeg) Unit() fusion.Number          { return e.unit }
func (e *timingLeg) Format() codec.Params         { return codec.Params{ID: codec.Opus} }
func (e *timingLeg) SingleStream() bool           { return false }
func (e *timingLeg) Outlet() voice.Outlet         { return e }
func (e *timingLeg) Indicate(talk.Indication)     {}
func (e *timingLeg) Begin(voice.Info) (int, bool) { return 1, true }
func (e *timingLeg) End(voice.Info, int)          {}

// Deliver implements voice.Outlet. The timestamps start with the bubble.
func (e *timingLeg) Deliver(p *voice.Packet, _ []voice.Target) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.late = append(e.late, time.Duration(time.Now().UnixNano())-time.Duration(p.Time)*time.Second/48000)
}

// p99 returns how much later than the fastest packet 99 % of them arrived since the last call.
func (e *timingLeg) p99() (late time.Duration, n int) {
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

// talk speaks for some time at 24 kbit/s.
func (e *timingLeg) talk(t *testing.T, x *mediaSite, d time.Duration) {
	seat, err := x.talks.Join(t.Context(), fusion.GroupTalk(sharedGroup), e,
		talk.JoinOptions{Name: "x", MayTalk: true, Via: "console"})
	if err != nil {
		t.Error(err)
		return
	}
	seat.Request(talk.Request{ID: x.id(), Precedence: fusion.Routine})
	const opusTOC = 0x48 // one 20 ms frame of wideband speech
	for k := range int(d / voice.FrameTime) {
		seat.Push(&voice.Packet{Codec: codec.Opus, Seq: uint16(k), Time: uint32(k) * 960,
			Payload: append([]byte{opusTOC}, make([]byte, 59)...), Arrived: time.Now()})
		time.Sleep(voice.FrameTime)
	}
	seat.Leave()
}

// fakeCamera is a camera with layers, like a browser: 12 pictures a second, and on request a key frame, which is
// five times as large.
type fakeCamera struct {
	src  *video.Source
	mu   sync.Mutex
	on   bool
	rate [video.MaxLayers]uint64
	key  [video.MaxLayers]bool
}

func (c *fakeCamera) set(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}
func (c *fakeCamera) Start()               { c.set(func() { c.on = true }) }
func (c *fakeCamera) Stop()                { c.set(func() { c.on = false }) }
func (c *fakeCamera) KeyFrame(layer uint8) { c.set(func() { c.key[layer] = true }) }
func (c *fakeCamera) Rate(layer uint8, bps uint64) {
	c.set(func() { c.key[layer] = c.key[layer] || c.rate[layer] == 0; c.rate[layer] = bps })
}

func (c *fakeCamera) film(ctx context.Context) {
	var seq [video.MaxLayers]uint16
	for n := uint32(0); ctx.Err() == nil; n++ {
		time.Sleep(time.Second / 12)
		for layer, maxRate := range [video.MaxLayers]uint64{80_000, 250_000, 700_000} {
			c.mu.Lock()
			on, key, rate := c.on && c.rate[layer] > 0, c.key[layer], c.rate[layer]
			c.key[layer] = key && !on
			c.mu.Unlock()
			size := int(min(maxRate, max(rate, 60_000)) / 8 / 12)
			if key {
				size *= 5
			}
			for on && size > 0 {
				payload := make([]byte, min(max(size, 8), 1100))
				size -= len(payload)
				const nalSlice, nalIDR = 0x41, 0x65 // H.264 NAL headers
				if payload[0] = nalSlice; key {
					payload[0] = nalIDR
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

// changeRate lowers the rate gradually, or raises it at once.
func (p *pair) changeRate(from, to int64) {
	p.network.block(to == 0)
	if to == 0 {
		return
	}
	for now := float64(from) * 0.87; now > float64(to); now *= 0.87 {
		p.setRate(int64(now))
		time.Sleep(time.Second)
	}
	p.setRate(to)
}

func (p *pair) setRate(rate int64) {
	for _, s := range p.sockets {
		p.network.set(s, steadyGeo(rate, 0.002))
	}
}

// The test runs everything between a camera and a viewer at the other site, while somebody talks and rain
// changes the rate. The aim is to reach each step within 5 s, and to delay speech by 20 ms at most. One time
// in a hundred rain shows only as a queue of 300 to 500 ms, so the test's limits are wider; the log has the
// measured values.
func TestTheLadderBesideSpeech(t *testing.T) {
	const fullRate = 2_000_000
	plateaus := []plateau{{fullRate, video.Moving, 100}, {512_000, video.Moving, 100}, {128_000, video.Stills, 1}, {0, video.Nothing, 0}, {fullRate, video.Moving, 100}}
	inBubble(t, 21, steadyGeo(fullRate, 0.002), steadyGeo(fullRate, 0.002), func(t *testing.T, p *pair) {
		a, stopA := startMediaSite(t, 1)
		defer stopA()
		b, stopB := startMediaSite(t, 2)
		defer stopB()
		time.Sleep(time.Second)
		a.bridge.Up(p.links[0].(intersite.Link))
		b.bridge.Up(p.links[1].(intersite.Link))
		c, filming := &fakeCamera{}, make(chan struct{})
		c.src, _ = a.videoSwitch.Add(video.Info{ID: fusion.ID{1}, Name: "坝顶", Codec: video.H264, Online: true, Groups: []fusion.Number{sharedGroup}}, c)
		ctx, stop := context.WithCancel(t.Context())
		go func() {
			c.film(ctx)
			close(filming)
		}()
		defer func() {
			stop()
			<-filming
		}()
		talker, listener := &timingLeg{unit: 10141}, &timingLeg{unit: 20141}
		if _, err := b.talks.Join(ctx, fusion.GroupTalk(sharedGroup), listener,
			talk.JoinOptions{Name: "y", Via: "console"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(4 * time.Second)
		// First measure the delay of speech without pictures.
		alone, previousRate := make(map[int64]time.Duration), int64(fullRate)
		for _, s := range plateaus[:3] {
			alone[s.rate] = speechDelayDuring(t, a, talker, listener, func() { p.changeRate(previousRate, s.rate) })
			previousRate = s.rate
		}
		p.setRate(fullRate)
		time.Sleep(20 * time.Second)
		// Then go through the rates again while both sites watch the camera.
		localViewer, v := &viewer{}, &viewer{}
		for videoSwitch, who := range map[*video.Switch]*viewer{a.videoSwitch: localViewer, b.videoSwitch: v} {
			if _, err := videoSwitch.Watch(fusion.ID{1}, who); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(10 * time.Second)
		previousRate = fullRate
		for _, s := range plateaus {
			changeAndCheck := func() {
				p.changeRate(previousRate, s.rate)
				v.check(t, s)
			}
			if s.rate == 0 {
				changeAndCheck()
			} else if late := speechDelayDuring(t, a, talker, listener, changeAndCheck); previousRate != 0 &&
				late-alone[s.rate] > 600*time.Millisecond {
				t.Errorf("%d bit/s: p99 of speech is %v late beside pictures, and %v alone", s.rate, late, alone[s.rate])
			} else {
				t.Logf("%d bit/s: p99 of speech is %v late beside pictures, and %v alone; the link's rate is %d", s.rate, late, alone[s.rate], p.links[0].Profile().Rate)
			}
			previousRate = s.rate
		}
	})
}

// speechDelayDuring runs the action during 30 s of speech. It returns the speech's p99 delay at the listener.
func speechDelayDuring(t *testing.T, x *mediaSite, talker, listener *timingLeg, action func()) time.Duration {
	done := make(chan struct{})
	go func() {
		talker.talk(t, x, 30*time.Second)
		close(done)
	}()
	action()
	<-done
	time.Sleep(time.Second)
	late, n := listener.p99()
	if n < 1200 {
		t.Errorf("%d packets of speech of 1500 are heard", n)
	}
	return late
}

// check checks the pictures 7 s after the rate has changed.
func (v *viewer) check(t *testing.T, s plateau) {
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
