package gb28181

import (
	"context"
	"encoding/binary"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

const (
	serverID = "34020000002000000001"
	deviceID = "34020000001320000001"
	password = "a-secret"
	group    = fusion.Number(10001)
)

// site is a gateway with a video switch, and a group with a listener.
type site struct {
	t       *testing.T
	server  *Server
	video   *video.Switch
	devices []*gbcamera.Device
	stop    func() // stops the gateway
	mu      sync.Mutex
	fixes   []fusion.Number
	alarms  []Alarm
	heard   int // packets of speech that the group received
}

type noRecording struct{}

func (noRecording) Begin(talk.BurstInfo) talk.Recording { return noRecording{} }
func (noRecording) Packet(*voice.Packet)                {}
func (noRecording) End(string, time.Time)               {}

// fastClock runs pace times as fast as the real clock, except while the machine stands still: a pause of 2 s would
// otherwise look like a device that is silent for 10 s.
func fastClock(t *testing.T, pace time.Duration) func() time.Time {
	const step = 10 * time.Millisecond
	var ahead atomic.Int64
	var running sync.WaitGroup
	running.Go(func() {
		for range jobs.Every(t.Context(), step) {
			ahead.Add(int64((pace - 1) * step))
		}
	})
	t.Cleanup(running.Wait)
	return func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
}

// newSite starts a gateway whose clock runs pace times as fast as the real one.
func newSite(t *testing.T, cfg Config, pace time.Duration) *site {
	t.Helper()
	began := time.Now()
	now := fastClock(t, pace)
	x := &site{t: t, video: video.New(video.Deps{Now: now})}
	var ids atomic.Uint64
	newID := func() (id fusion.ID) {
		binary.BigEndian.PutUint64(id[:], ids.Add(1))
		return id
	}
	sw := voice.New(voice.Config{}, voice.Deps{})
	talks := talk.New(talk.Deps{
		Switch: sw, Recorder: noRecording{}, Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, NewID: newID, Note: func(talk.FloorEvent) {}, Self: "n1", Site: 1, Log: slog.New(slog.DiscardHandler),
	})
	cfg.Name, cfg.ID, cfg.Low, cfg.High, cfg.Alarms = "gb", serverID, 41000, 42999, 4
	if cfg.Listen == "" {
		cfg.Listen = "127.0.0.1:0"
	}
	var err error
	gateway := leaks.New(t)
	x.server, err = New(cfg, Deps{
		Video: x.video, Radio: radio.Deps{Talks: talks, Nets: radio.NewNets("n1"), NewID: newID, Log: slog.New(slog.DiscardHandler)}, Now: now, Log: gateway.Log(),
		Located: func(u fusion.Number, _, _ float64, _ time.Time) {
			x.mu.Lock()
			defer x.mu.Unlock()
			x.fixes = append(x.fixes, u)
		},
		Where: func(fusion.Number) (lat, lon float64, at time.Time, ok bool) { return 28, 120.5, began, true },
		Alarm: func(a Alarm) {
			x.mu.Lock()
			defer x.mu.Unlock()
			x.alarms = append(x.alarms, a)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := talks.Join(t.Context(), fusion.GroupTalk(group), x, talk.JoinOptions{Name: "desk", MayTalk: true}); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = x.video.Run(ctx) })
	x.stop = gateway.Run(x.server.Run)
	t.Cleanup(func() {
		x.stop() // while its devices still answer
		stop()
		running.Wait()
		talks.Close()
		sw.Close()
		for _, d := range x.devices {
			d.Close()
			for _, f := range d.Faults() {
				t.Errorf("a device: %s", f)
			}
		}
	})
	x.waitFor("the gateway listens", func() bool { return x.server.Addr() != "" })
	return x
}

// The site itself is the listener in the group.
func (x *site) Unit() fusion.Number          { return 10101 }
func (x *site) Format() codec.Params         { return codec.Params{ID: codec.PCMA} }
func (x *site) SingleStream() bool           { return true }
func (x *site) Outlet() voice.Outlet         { return x }
func (x *site) Begin(voice.Info) (int, bool) { return 1, true }
func (x *site) End(voice.Info, int)          {}
func (x *site) Indicate(talk.Indication)     {}
func (x *site) Deliver(*voice.Packet, []voice.Target) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.heard++
}

// waitFor waits for an event, however busy the machine is.
func (x *site) waitFor(what string, cond func() bool) {
	x.t.Helper()
	for range 3000 {
		if cond() {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	x.t.Fatalf("timed out after 30 s waiting for: %s; %+v", what, x.server.State())
}

func (x *site) device(c gbcamera.Config) *gbcamera.Device {
	x.t.Helper()
	c.Server, c.Platform = x.server.Addr(), serverID
	if c.ID == "" {
		c.ID = deviceID
	}
	if c.Password == "" {
		c.Password = password
	}
	d, err := gbcamera.Start(c)
	if err != nil {
		x.t.Fatal(err)
	}
	x.devices = append(x.devices, d)
	return d
}

func (x *site) registered(c gbcamera.Config) *gbcamera.Device {
	x.t.Helper()
	d := x.device(c)
	if err := d.Register(x.t.Context(), time.Hour); err != nil {
		x.t.Fatal(err)
	}
	return d
}

// waitForSources waits for n online cameras.
func (x *site) waitForSources(n int) []video.Info {
	x.t.Helper()
	var list []video.Info
	x.waitFor("cameras", func() bool {
		list = slices.DeleteFunc(x.video.List(), func(i video.Info) bool { return !i.Online })
		return len(list) == n
	})
	return list
}

// viewer watches a source and joins its pictures.
type viewer struct {
	mu       sync.Mutex
	join     *frame.Joiner
	pictures int
	keys     int
	ended    string
}

func (e *viewer) Outlet() video.Outlet { return e }
func (e *viewer) Begin(i video.Info) (int, bool) {
	e.join = frame.NewJoiner(max(i.Codec, video.H264))
	return 0, true
}
func (e *viewer) Show(int, video.Shown) {}
func (e *viewer) End(_ int, why string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended = why
}
func (e *viewer) Deliver(p *video.Packet, to []video.Target) {
	e.mu.Lock()
	defer e.mu.Unlock()
	c := *p
	c.Seq, c.Time = to[0].Seq, to[0].Time
	if pic, ok := e.join.Push(&c); ok {
		e.pictures++
		if pic.Key {
			e.keys++
		}
	}
}

func (e *viewer) seen() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.pictures
}

func (e *viewer) endReason() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.ended
}

func (x *site) watch(id fusion.ID) (*viewer, *video.View) {
	x.t.Helper()
	e := &viewer{}
	v, err := x.video.Watch(id, e)
	if err != nil {
		x.t.Fatal(err)
	}
	return e, v
}

var testClip = sync.OnceValues(func() (*gbcamera.Clip, error) { return gbcamera.Film(context.Background(), 2, "320x180") })

func clipOf(t *testing.T) *gbcamera.Clip {
	t.Helper()
	needs.Programs(t, "ffmpeg")
	c, err := testClip()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// A camera is called when somebody watches, its pictures arrive, and the call ends when nobody watches any
// more.
func TestACameraIsCalledWhenSomebodyWatches(t *testing.T) {
	t.Parallel()
	for name, media := range map[string]Media{"udp": UDP, "tcp": TCPPassive, "tcp-active": TCPActive} {
		clip := clipOf(t)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x := newSite(t, Config{Secret: password, Media: media}, 5)
			d := x.registered(gbcamera.Config{Name: "坝顶", Clip: clip, TCP: media != UDP})
			i := x.waitForSources(1)[0]
			if !strings.HasPrefix(i.Name, "坝顶") || i.Powers&video.Steers == 0 || i.Folder == "" {
				t.Errorf("%+v", i)
			}
			e, v := x.watch(i.ID)
			x.waitFor("ten pictures", func() bool { return e.seen() >= 10 })
			x.waitFor("it is told how they come", func() bool { return d.Reports.Load() > 0 })
			v.Close()
			x.waitFor("it is hung up", func() bool { return d.Films() == 0 })
			if err := d.Register(t.Context(), 0); err != nil {
				t.Error(err)
			}
			x.waitForSources(0)
		})
	}
}

// Mistakes and tricks of a device cost at most its own pictures.
func TestQuirks(t *testing.T) {
	t.Parallel()
	clip := clipOf(t)
	for name, c := range map[string]struct {
		quirks     gbcamera.Quirks
		bad        func(*counters) uint64
		noPictures bool
	}{
		"no map":        {quirks: gbcamera.Quirks{NoMap: true}},
		"no marks":      {quirks: gbcamera.Quirks{NoMarks: true}},
		"wrong SSRC":    {quirks: gbcamera.Quirks{WrongSSRC: true}, bad: func(c *counters) uint64 { return c.ssrc.Load() }},
		"wrong charset": {quirks: gbcamera.Quirks{Charset: true}, bad: func(c *counters) uint64 { return c.charset.Load() }},
		"promises": {quirks: gbcamera.Quirks{Promises: true},
			bad: func(c *counters) uint64 { return c.noPictures.Load() }, noPictures: true},
		"endless catalogue": {quirks: gbcamera.Quirks{Claims: 1 << 20},
			bad: func(c *counters) uint64 { return c.catalogue.Load() }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x := newSite(t, Config{Secret: password, Cameras: 300}, 5)
			x.registered(gbcamera.Config{Name: "坝顶", Clip: clip, Quirks: c.quirks})
			x.waitFor("its camera", func() bool { return len(x.video.List()) > 0 })
			e, _ := x.watch(sourceID(deviceID, deviceID))
			if c.noPictures {
				x.waitFor("who watches is told", func() bool { return e.endReason() == "device_silent" })
			} else {
				x.waitFor("ten pictures", func() bool { return e.seen() >= 10 })
			}
			if c.bad != nil {
				x.waitFor("it is counted", func() bool { return c.bad(&x.server.bad) > 0 })
			}
			if n := len(x.video.List()); n > 300 {
				t.Errorf("%d cameras", n)
			}
			if c.quirks.Charset && !strings.HasPrefix(x.video.List()[0].Name, "坝顶") {
				t.Errorf("%+v", x.video.List())
			}
		})
	}
}

// Only devices that are listed or know the common password are heard, and only about themselves.
func TestStrangersAreNotHeard(t *testing.T) {
	const other, third = "34020000001320000002", "34020000001320000003"
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801}, {ID: other, Password: "another", Unit: 10802}}}, 1)
	ctx := t.Context()
	d := x.registered(gbcamera.Config{})
	for _, c := range []gbcamera.Config{
		// Not listed; another device's password; another device's user name; a wrong password.
		{ID: third}, {ID: other}, {ID: other, User: deviceID}, {ID: deviceID, Password: "guess"},
	} {
		if err := x.device(c).Register(ctx, time.Hour); err == nil {
			t.Errorf("%+v registers", c)
		}
	}
	if err := x.device(gbcamera.Config{ID: other, Password: "another"}).Alive(ctx); err == nil {
		t.Error("the keep-alive of an unregistered device was accepted")
	}
	for _, id := range []string{other, deviceID} {
		if err := d.Locate(ctx, id, 31.2, 121.4); err != nil {
			t.Error(err)
		}
	}
	// Messages are answered before they are processed.
	x.waitFor("its own position, and the other one refused", func() bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		return slices.Contains(x.fixes, 10801) && x.server.bad.wrongDevice.Load() == 1
	})
	if slices.Contains(x.fixes, 10802) {
		t.Error("a device changed the location of another device's unit")
	}
}

// A camera is steered, and its recordings are listed, played, paused and sped up.
func TestSteeringAndRecordings(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Secret: password}, 1)
	d := x.registered(gbcamera.Config{Name: "坝顶", Clip: clipOf(t)})
	id := x.waitForSources(1)[0].ID
	c := x.video.Origin(id).(*camera)
	for _, s := range []video.Steer{{Pan: 0.5}, {}, {Preset: 1}} {
		done := make(chan error, 1)
		c.Steer(s, func(err error) { done <- err })
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	}
	x.waitFor("three orders", func() bool { return len(d.Orders()) == 3 })
	if got := d.Orders(); !slices.Equal(got, []string{"A50F0101800000" + "36", "A50F010000000" + "0B5", "A50F018200010038"}) {
		t.Errorf("%q", got)
	}
	x.waitFor("its presets", func() bool { return len(c.Presets()) == 1 && c.Presets()[0].Name == "大门" })
	now := time.Now()
	clips := make(chan []video.Clip, 1)
	c.Recordings(now.Add(-time.Hour), now, func(list []video.Clip, err error) {
		if err != nil {
			t.Error(err)
		}
		clips <- list
	})
	list := <-clips
	if len(list) != 1 || list[0].Name != "录像" || list[0].To.Sub(list[0].From) != time.Hour {
		t.Fatalf("%+v", list)
	}
	replays := make(chan fusion.ID, 1)
	c.Replay(list[0], func(id fusion.ID, err error) { replays <- id })
	x.checkDownload(d, c, list[0])
	id = <-replays
	e, _ := x.watch(id)
	x.waitFor("the recording", func() bool { return e.seen() > 3 })
	p := x.video.Origin(id).(video.Player)
	if err := p.Play(0, noSeek); err != nil {
		t.Fatal(err)
	}
	x.waitFor("it stands still",
		func() bool { n := d.Sent.Load(); time.Sleep(100 * time.Millisecond); return d.Sent.Load() == n })
	if err := p.Play(4, noSeek); err != nil {
		t.Fatal(err)
	}
	x.waitFor("its end", func() bool { return e.endReason() != "" })
	if why := e.endReason(); why != "recording_over" {
		t.Errorf("a recording that is over ends as %s", why)
	}
	if x.video.Source(id) != nil {
		t.Error("a replay that is over is still there")
	}
}

// checkDownload downloads a whole recording at four times its speed (GB/T 28181 §9.9).
func (x *site) checkDownload(d *gbcamera.Device, c *camera, clip video.Clip) {
	x.t.Helper()
	clip.Fetch = true
	fetched := make(chan fusion.ID, 1)
	c.Replay(clip, func(id fusion.ID, _ error) { fetched <- id })
	id := <-fetched
	e, _ := x.watch(id)
	x.waitFor("the end of what is fetched", func() bool { return e.endReason() != "" })
	if e.seen() < 45 || !slices.Equal(d.Calls(), []string{"Download 4"}) {
		x.t.Errorf("%d pictures of two seconds, calls %q", e.seen(), d.Calls())
	}
}

// A carried device raises its unit's alert. It plays the group's speech, and the group hears it.
func TestABodyCamera(t *testing.T) {
	t.Parallel()
	for name, tcpSetup := range map[string]string{"udp": "", "tcp, it connects": "active", "tcp, we connect": "passive"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			talksInItsGroup(t, tcpSetup)
		})
	}
}

func talksInItsGroup(t *testing.T, tcpSetup string) {
	var heard atomic.Int32
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801, Groups: []fusion.Number{group}}}}, 1)
	d := x.registered(gbcamera.Config{Name: "张三", Quirks: gbcamera.Quirks{Speech: tcpSetup},
		Heard: func([]byte) { heard.Add(1) }})
	x.waitFor("it talks", d.Talks)
	x.waitFor("it is followed", func() bool { return d.Follows("MobilePosition") && d.Follows("Alarm") })
	if err := d.Alarm(t.Context(), "落水"); err != nil {
		t.Fatal(err)
	}
	x.waitFor("the alarm", func() bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		return len(x.alarms) == 1 && x.alarms[0].Unit == 10801 && x.alarms[0].Text == "落水" && x.alarms[0].Group == group && x.alarms[0].Lat != nil
	})
	loud, quiet := make([]byte, 160), make([]byte, 160)
	for i := range loud {
		loud[i], quiet[i] = []byte{0xaa, 0x2a}[i/4%2], 0xd5 // 1 kHz, near full scale
	}
	x.waitFor("it is up", func() bool { return x.server.State().Channels[0].Up })
	for i := range 100 {
		b := quiet
		if i > 20 {
			b = loud
		}
		if err := d.Speak(b); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Millisecond)
	}
	x.waitFor("it is heard in the group", func() bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		return x.heard > 10
	})
	x.waitFor("it is not listened to any more", func() bool { return x.server.State().Channels[0].Heard == "" })
	for i := range 50 { // The device plays the group's speech, in frames like those of the radio channel.
		x.server.talkbacks[0].Send(make([]byte, 2*codec.FrameSamples))
		if i%5 == 0 {
			time.Sleep(time.Millisecond)
		}
	}
	x.waitFor("the group at the device", func() bool { return heard.Load() >= 45 })
}

// A hundred devices that register at the same time are all accepted.
func TestManyRegisterAtOnce(t *testing.T) {
	x := newSite(t, Config{Secret: password}, 1)
	var all sync.WaitGroup
	for i := range 100 {
		d := x.device(gbcamera.Config{ID: deviceID[:16] + string([]byte{'1', '0' + byte(i/10), '0' + byte(i%10), '0'}), Name: "井口"})
		all.Go(func() {
			if err := d.Register(t.Context(), time.Hour); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	x.waitForSources(100)
}

// If somebody wants small pictures, the camera's smaller stream is called beside the main one. The call ends
// when nobody wants it any more.
func TestTheSmallerStreamIsAskedForByItsNumber(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Secret: password, Devices: []Device{{ID: deviceID, Second: "streamnumber:1"}}}, 1)
	d := x.registered(gbcamera.Config{Name: "坝顶", Clip: clipOf(t)})
	e, v := x.watch(x.waitForSources(1)[0].ID)
	x.waitFor("ten pictures", func() bool { return e.seen() >= 10 })
	if got := v.Shown(); got != (video.Shown{Layer: 1}) || d.Smaller.Load() != 0 {
		t.Errorf("%+v, and the smaller stream was asked for %d times", got, d.Smaller.Load())
	}
	v.Most(0)
	x.waitFor("small pictures", func() bool { return v.Shown() == video.Shown{} && d.Smaller.Load() == 1 && d.Films() == 2 })
	v.Most(1)
	x.waitFor("large ones", func() bool { return v.Shown() == video.Shown{Layer: 1} && d.Films() == 1 })
	v.Close()
	x.waitFor("it is hung up", func() bool { return d.Films() == 0 })
}
