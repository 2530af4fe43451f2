package video

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// The first octet of an H.264 packet.
const (
	nalSlice = 0x41
	nalIDR   = 0x65
	nalSPS   = 0x67
	nalPPS   = 0x68
)

// fakeViewer is a viewer that keeps what it gets.
type fakeViewer struct {
	targets []Target
	packets []Packet
	shown   []Shown
	ended   string
}

func (v *fakeViewer) Outlet() Outlet         { return v }
func (v *fakeViewer) Begin(Info) (int, bool) { return 7, true }
func (v *fakeViewer) Show(_ int, s Shown)    { v.shown = append(v.shown, s) }
func (v *fakeViewer) End(_ int, why string)  { v.ended = why }
func (v *fakeViewer) Deliver(p *Packet, to []Target) {
	for _, t := range to {
		c := *p
		c.Payload = append([]byte(nil), p.Payload...)
		t.Sink.(*fakeViewer).targets = append(t.Sink.(*fakeViewer).targets, t)
		t.Sink.(*fakeViewer).packets = append(t.Sink.(*fakeViewer).packets, c)
	}
}

// camera is an origin with a clock of its own. It makes 10 pictures a second of four packets each, and a key
// frame on request.
type camera struct {
	t                  *testing.T
	now                time.Time
	sw                 *Switch
	src                *Source
	seq                [MaxLayers]uint16
	size               [MaxLayers]int  // octets in a packet; 0: no such layer
	key                [MaxLayers]bool // the next picture is a key frame
	rate               [MaxLayers]uint64
	log                []string
	keyRequests        int
	ignoresKeyRequests bool
	lost               func(layer int, seq uint16) bool
}

func (c *camera) Start() { c.log = append(c.log, "start") }
func (c *camera) Stop()  { c.log = append(c.log, "stop") }
func (c *camera) KeyFrame(layer uint8) {
	c.key[layer] = !c.ignoresKeyRequests
	c.keyRequests++
}
func (c *camera) Rate(layer uint8, bps uint64) { c.rate[layer] = bps }

var sourceID = fusion.ID{1}

func newCamera(t *testing.T, size ...int) *camera {
	c := &camera{t: t, now: time.Unix(1000, 0)}
	copy(c.size[:], size)
	c.sw = New(Deps{Now: func() time.Time { return c.now }})
	var err error
	if c.src, err = c.sw.Add(Info{ID: sourceID, Name: "坝顶", Codec: H264, Online: true}, c); err != nil {
		t.Fatal(err)
	}
	for i := range c.key {
		c.key[i] = true
	}
	return c
}

func (c *camera) watch(viewer *fakeViewer) *View {
	v, err := c.sw.Watch(sourceID, viewer)
	if err != nil {
		c.t.Fatal(err)
	}
	return v
}

// run films for a while.
func (c *camera) run(d time.Duration) {
	for end := c.now.Add(d); c.now.Before(end); c.now = c.now.Add(50 * time.Millisecond) {
		if c.now.UnixMilli()%100 == 0 {
			c.sendPicture()
		}
		if c.now.UnixMilli()%250 == 0 {
			c.sw.Tick()
		}
	}
}

func (c *camera) sendPicture() {
	for i, size := range c.size {
		if size == 0 || c.rate[i] == 0 {
			continue
		}
		if fits := int(c.rate[i] / 8 / 10 / 4); fits < size {
			size = max(fits, 8)
		}
		for n := range 4 {
			payload := make([]byte, size)
			payload[0], payload[4] = nalSlice, byte(c.seq[i])
			if c.key[i] {
				payload[0] = []byte{nalSPS, nalPPS, nalIDR, nalIDR}[n]
			}
			p := Packet{Layer: uint8(i), Seq: c.seq[i], Time: uint32(c.now.UnixMilli() * 90), Marker: n == 3, Payload: payload}
			c.seq[i]++
			if c.lost == nil || !c.lost(i, p.Seq) {
				c.src.Push(&p)
			}
		}
		c.key[i] = false
	}
}

// checkContinuous fails if the viewer's packets don't begin with a key frame or have a gap.
func (v *fakeViewer) checkContinuous(t *testing.T) {
	t.Helper()
	if len(v.targets) == 0 {
		t.Fatal("nothing was seen")
	}
	if v.packets[0].Payload[0] != nalSPS {
		t.Errorf("begins with %x", v.packets[0].Payload[0])
	}
	for i := 1; i < len(v.targets); i++ {
		if v.targets[i].Seq != v.targets[i-1].Seq+1 {
			t.Fatalf("after %d comes %d", v.targets[i-1].Seq, v.targets[i].Seq)
		}
		if v.targets[i].Time-v.targets[i-1].Time > 1<<31 {
			t.Fatalf("time goes back from %d to %d", v.targets[i-1].Time, v.targets[i].Time)
		}
	}
}

func TestAViewerBeginsWithAKeyFrame(t *testing.T) {
	c := newCamera(t, 100)
	first, second := &fakeViewer{}, &fakeViewer{}
	c.watch(first)
	c.run(2 * time.Second)
	c.watch(second)
	if len(second.targets) != 4 {
		t.Fatalf("the kept key frame has %d packets", len(second.targets))
	}
	c.run(time.Second)
	first.checkContinuous(t)
	second.checkContinuous(t)
	if len(first.targets) != 120 || len(second.targets) < 36 {
		t.Errorf("%d and %d packets", len(first.targets), len(second.targets))
	}
	if c.keyRequests > 2 {
		t.Errorf("asked for %d key frames", c.keyRequests)
	}
}

func TestASourceRestsWhenNobodyWatches(t *testing.T) {
	c := newCamera(t, 100)
	viewer := &fakeViewer{}
	v := c.watch(viewer)
	c.run(time.Second)
	v.Close()
	c.run(linger + time.Second)
	if fmt.Sprint(c.log) != "[start stop]" || viewer.ended != "closed" {
		t.Errorf("%v, %q", c.log, viewer.ended)
	}
	again := &fakeViewer{}
	c.key[0] = true
	c.watch(again)
	c.run(time.Second)
	again.checkContinuous(t)
}

// The link to one viewer gets slower and recovers. It gets smaller pictures, a lower rate, stills, nothing,
// and then everything again. Another viewer isn't affected.
func TestTheLadder(t *testing.T) {
	c := newCamera(t, 100, 400, 1200) // 32, 128 and 384 kbit/s
	near, far := &fakeViewer{}, &fakeViewer{}
	c.watch(near)
	v := c.watch(far)
	checkStep := func(limit uint64, d time.Duration, want Step, layer uint8) {
		t.Helper()
		v.Limit(limit)
		c.run(d)
		if s := v.Shown(); s.Step != want || want == Moving && s.Layer != layer {
			t.Errorf("at %d bit/s: %+v, want %v of layer %d", limit, s, want, layer)
		}
	}
	checkStep(2_000_000, 5*time.Second, Moving, 2)
	checkStep(200_000, 2*time.Second, Moving, 1)
	checkStep(50_000, 2*time.Second, Moving, 0)
	checkStep(1_000, 5*time.Second, Stills, 0)
	checkStep(0, 2*time.Second, Nothing, 0)
	checkStep(200_000, 7*time.Second, Moving, 1)
	checkStep(2_000_000, 9*time.Second, Moving, 2)
	for i, s := range far.shown {
		if s.Step == Stills && far.shown[i-1].Step == Moving && i+1 < len(far.shown) && far.shown[i+1].Step == Moving {
			t.Errorf("stills were shown for a moment while the source adapted its rate: %+v", far.shown)
		}
	}
	near.checkContinuous(t)
	far.checkContinuous(t)
	if len(near.targets) < 29*40 {
		t.Errorf("the other viewer got %d packets", len(near.targets))
	}
}

// A layer that nobody has wanted so far is started when somebody does.
func TestALargerLayerIsWoken(t *testing.T) {
	c := newCamera(t, 100, 400, 1200)
	viewer := &fakeViewer{}
	v, err := c.sw.WatchUpTo(sourceID, viewer, 0)
	if err != nil {
		t.Fatal(err)
	}
	c.run(2 * time.Second)
	if s := v.Shown(); s.Layer != 0 || c.rate[1]+c.rate[2] != 0 {
		t.Errorf("%+v at %d", s, c.rate)
	}
	c.key[2] = true
	v.Most(2)
	c.run(2 * time.Second)
	if s := v.Shown(); s.Layer != 2 || c.rate[0] != 0 {
		t.Errorf("%+v at %d", s, c.rate)
	}
	viewer.checkContinuous(t)
}

// If a single layer doesn't fit and nobody needs more, the source reduces its rate.
func TestASourceCodesThinner(t *testing.T) {
	c := newCamera(t, 1000) // 320 kbit/s
	viewer := &fakeViewer{}
	c.watch(viewer).Limit(128_000)
	c.run(10 * time.Second)
	if s := viewer.shown[len(viewer.shown)-1]; s.Step != Moving || c.rate[0] > 128_000 {
		t.Errorf("%+v at %d bit/s", viewer.shown, c.rate[0])
	}
}

func TestALostPacketCanBeAskedFor(t *testing.T) {
	c := newCamera(t, 100)
	viewer := &fakeViewer{}
	v := c.watch(viewer)
	c.run(time.Second)
	before := viewer.targets[len(viewer.targets)-3]
	v.Lost(before.Seq, before.Seq+1000)
	if last := viewer.targets[len(viewer.targets)-1]; last != before {
		t.Errorf("got %+v again, want %+v", last, before)
	}
}

// An encoder that restarts numbers its packets anew. Viewers continue with its next key frame, without a gap.
func TestASourceThatNumbersAnewIsSeen(t *testing.T) {
	c := newCamera(t, 100)
	viewer := &fakeViewer{}
	c.watch(viewer)
	for _, jump := range []uint16{40000, 20000, 5000, 1 << 15} {
		c.run(time.Second)
		c.seq[0] += jump
		c.run(time.Second)
	}
	viewer.checkContinuous(t)
	if len(viewer.targets) < 8*40-8*8 {
		t.Errorf("%d packets", len(viewer.targets))
	}
}

// Without a key frame nothing is shown, and viewers are told why.
func TestWithoutAKeyFrameTheViewerIsTold(t *testing.T) {
	c := newCamera(t, 100)
	viewer := &fakeViewer{}
	c.key[0], c.ignoresKeyRequests = false, true
	v := c.watch(viewer)
	c.run(time.Minute)
	if s := v.Shown(); len(viewer.targets) != 0 || s.Why != NoKeyFrame {
		t.Errorf("%+v with %d packets", s, len(viewer.targets))
	}
	c.key[0] = true
	c.run(time.Second)
	if s := v.Shown(); len(viewer.targets) == 0 || s.Why != AsAsked {
		t.Errorf("%+v with %d packets", s, len(viewer.targets))
	}
}

// A single packet with an unrelated number has no effect.
func TestAStrayPacketIsDropped(t *testing.T) {
	c := newCamera(t, 100)
	viewer := &fakeViewer{}
	c.watch(viewer)
	for range 5 {
		c.run(time.Second)
		c.src.Push(&Packet{Seq: c.seq[0] + 30000, Payload: []byte{nalSlice, 9}})
	}
	viewer.checkContinuous(t)
	if len(viewer.targets) != 5*40 || c.sw.Stats().Dropped != 5 {
		t.Errorf("%d packets, %+v", len(viewer.targets), c.sw.Stats())
	}
}

// A packet lost before the switch is a gap for viewers, too. If it comes late, it fills the gap.
func TestAGapStaysAndIsFilled(t *testing.T) {
	c := newCamera(t, 100)
	var held *Packet
	c.lost = func(_ int, seq uint16) bool { return seq == 21 }
	viewer := &fakeViewer{}
	c.watch(viewer)
	c.run(time.Second)
	late := Packet{Seq: 21, Time: 5, Payload: []byte{nalSlice, 9}}
	held = &late
	c.src.Push(held)
	seen := map[uint16]bool{}
	for _, g := range viewer.targets {
		seen[g.Seq] = true
	}
	first := viewer.targets[0].Seq
	for i := range uint16(40) {
		if !seen[first+i] {
			t.Errorf("%d is missing", i)
		}
	}
}

// GStreamer puts delimiter, parameter sets and messages into one packet. A viewer must begin with that
// packet.
func TestParametersAreFoundBehindADelimiter(t *testing.T) {
	// Aggregation packets: a delimiter, SPS and PPS for H.264, then a delimiter and SPS for H.265.
	packet := []byte{0x18, 0, 2, 0x09, 0x10, 0, 4, 0x67, 0x42, 0xc0, 0x0d, 0, 3, 0x68, 0xce, 0x3c}
	if flags := flagsOf(H264, packet); flags != startsKey {
		t.Errorf("H.264: %b", flags)
	}
	packet = []byte{48 << 1, 1, 0, 3, 35 << 1, 1, 0x10, 0, 3, 33 << 1, 1, 1}
	if flags := flagsOf(H265, packet); flags != startsKey {
		t.Errorf("H.265: %b", flags)
	}
}

// The headers of the units tell which pictures no other one needs (H.264 §7.4.1, H.265 table 7-1, RFC 7741
// §4.2).
func TestPicturesThatNobodyNeedsAreTold(t *testing.T) {
	for _, x := range []struct {
		name   string
		codec  Codec
		packet []byte
		want   payloadFlags
	}{
		{"H.264: a reference", H264, []byte{0x41, 1}, coded},
		{"H.264: a B picture", H264, []byte{0x01, 1}, coded | droppable},
		{"H.264: part of one", H264, []byte{0x1c, 0x41, 1}, coded | droppable},
		{"H.264: a message", H264, []byte{0x06, 1}, 0},
		{"H.265: TRAIL_R", H265, []byte{1 << 1, 1, 0}, coded},
		{"H.265: TRAIL_N", H265, []byte{0, 1, 0}, coded | droppable},
		{"H.265: TRAIL_R of the second sub-layer, part of it", H265, []byte{49 << 1, 2, 0x81}, coded | droppable},
		{"VP8: without layers", VP8, []byte{0x10, 1, 0}, coded},
		{"VP8: the lowest layer", VP8, []byte{0x90, 0xe0, 5, 7, 0x00, 1}, coded},
		{"VP8: the one above", VP8, []byte{0x90, 0xe0, 5, 7, 0x40, 1}, coded | droppable},
	} {
		if flags := flagsOf(x.codec, x.packet); flags != x.want {
			t.Errorf("%s: %b, want %b", x.name, flags, x.want)
		}
	}
}

func FuzzLook(f *testing.F) {
	f.Add([]byte{0x7c, 0x85, 0})
	f.Add([]byte{0x18, 0, 1, 0x67})
	f.Add([]byte{0x90, 0x80, 0x80, 1, 0})
	f.Fuzz(func(_ *testing.T, p []byte) {
		for c := range VP8 + 1 {
			flagsOf(c, p)
		}
	})
}

type alwaysOnCamera struct{ *camera }

func (alwaysOnCamera) Brought() {}

// TestWhatIsBroughtIsSeenAtOnce watches a source that sent before anybody watched, and again after it was
// offline.
func TestWhatIsBroughtIsSeenAtOnce(t *testing.T) {
	c := newCamera(t, 1000)
	src, err := c.sw.Add(Info{ID: fusion.ID{2}, Codec: H264, Online: true}, alwaysOnCamera{c})
	if err != nil {
		t.Fatal(err)
	}
	c.src, c.rate[0] = src, 1<<40
	c.run(2 * time.Second)
	viewer := &fakeViewer{}
	view, err := c.sw.Watch(fusion.ID{2}, viewer)
	if err != nil {
		t.Fatal(err)
	}
	if viewer.checkContinuous(t); len(viewer.targets) != 4 {
		t.Errorf("%d packets came at once, want a key frame of 4", len(viewer.targets))
	}
	view.Close()
	info := src.Info()
	info.Online = false
	src.Change(info)
	info.Online = true
	src.Change(info)
	late := &fakeViewer{}
	if _, err := c.sw.Watch(fusion.ID{2}, late); err != nil {
		t.Fatal(err)
	}
	if len(late.targets) != 0 {
		t.Error("an old picture is shown of a source that was away")
	}
}

// A viewer who keeps asking for key frames doesn't raise everybody's bit rate. A viewer of stills needs no
// key frames of its own.
func TestOneViewerHasFewKeyFrames(t *testing.T) {
	c := newCamera(t, 1000)
	v := c.watch(&fakeViewer{})
	c.run(10 * time.Second)
	spamKeyRequests := func() int {
		before := c.keyRequests
		for range 250 {
			v.KeyFrame()
			c.run(100 * time.Millisecond)
		}
		return c.keyRequests - before
	}
	if n := spamKeyRequests(); n < 9 || n > 13 {
		t.Errorf("%d key frames in 25 s", n)
	}
	v.Limit(20_000)
	c.run(10 * time.Second)
	stills := c.keyRequests
	c.run(25 * time.Second)
	stills = c.keyRequests - stills
	if n := spamKeyRequests(); v.Shown().Step != Stills || n > stills+1 {
		t.Errorf("%d key frames in 25 s for %v, %d without the viewer's requests", n, v.Shown(), stills)
	}
}

// A viewer of stills keeps only the last ones in memory, and can still ask for their packets.
func TestAViewerOfStillsKeepsTheLastOnes(t *testing.T) {
	c := newCamera(t, 1000)
	viewer := &fakeViewer{}
	v := c.watch(viewer)
	c.run(2 * time.Second)
	v.Limit(20_000)
	c.run(2 * time.Minute)
	held := 0
	for _, s := range v.numbers.shifts {
		if s.key != nil {
			held++
		}
	}
	if held != 2 || v.numbers.count < 10 {
		t.Errorf("%d pictures are held of %d", held, v.numbers.count)
	}
	sent := len(viewer.targets)
	for _, back := range []int{1, 6, 20} { // of the last still, the one before it, and an old one
		v.Lost(viewer.targets[sent-back].Seq)
	}
	if len(viewer.targets) != sent+2 || viewer.targets[sent] != viewer.targets[sent-1] ||
		viewer.targets[sent+1] != viewer.targets[sent-6] {
		t.Errorf("%d packets came again", len(viewer.targets)-sent)
	}
}

// browser is a viewer that can only show H.264.
type browser struct{ fakeViewer }

func (*browser) Takes(c Codec) bool { return c == H264 }
func (b *browser) Outlet() Outlet   { return &b.fakeViewer }

// Some cameras tell their codec only with the first picture. A viewer who can't show it is told then and at
// each further attempt. Other viewers aren't affected.
func TestWhoCannotShowACodecIsTold(t *testing.T) {
	c := newCamera(t, 100)
	info := c.src.Info()
	info.Codec = 0
	c.src.Change(info)
	b, viewer := &browser{}, &fakeViewer{}
	if _, err := c.sw.Watch(sourceID, b); err != nil {
		t.Fatal(err)
	}
	c.watch(viewer)
	info.Codec = H265
	c.src.Change(info)
	if b.ended != "codec_not_taken" || viewer.ended != "" {
		t.Errorf("%q, %q", b.ended, viewer.ended)
	}
	if _, err := c.sw.Watch(sourceID, &browser{}); fusion.ReasonOf(err) != "codec_not_taken" {
		t.Errorf("watched again: %v", err)
	}
	info.Codec = H264
	c.src.Change(info)
	if _, err := c.sw.Watch(sourceID, &browser{}); err != nil {
		t.Error(err)
	}
}

// versatile is the camera of a web page, which can change its codec once.
type versatile struct {
	Origin
	recodes int
}

func (v *versatile) Recode() bool { v.recodes++; return v.recodes == 1 }

func TestAPageIsAskedToFilmInWhatAllCanShow(t *testing.T) {
	c := newCamera(t, 100)
	page := &versatile{Origin: c.src.origin}
	c.src.origin = page
	info := c.src.Info()
	info.Codec = VP8 // this browser can only show H.264
	c.src.Change(info)
	for _, want := range []string{"codec_changed", "codec_not_taken"} {
		if _, err := c.sw.Watch(sourceID, &browser{}); fusion.ReasonOf(err) != want {
			t.Errorf("%v, not %s", err, want)
		}
	}
}

func TestASourceThatRestsKeepsNoPictures(t *testing.T) {
	c := newCamera(t, 500)
	v := c.watch(&fakeViewer{})
	c.run(2 * time.Second)
	if c.src.layers[0].recent == nil || c.src.layers[0].key == nil {
		t.Fatal("nothing was kept while it was watched")
	}
	v.Close()
	c.run(linger + time.Second)
	if l := &c.src.layers[0]; l.recent != nil || l.key != nil || l.partial != nil {
		t.Error("nobody watches, and its pictures are kept")
	}
}
