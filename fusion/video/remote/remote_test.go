package remote_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const shared = fusion.Number(10100)

// place is a node with its switch.
type place struct {
	t  *testing.T
	me remote.Neighbour
	sw *video.Switch
	x  *remote.Exchange
}

func newPlace(t *testing.T, me remote.Neighbour) *place {
	p := &place{t: t, me: me}
	self := me.Site
	p.sw = video.New(video.Deps{})
	p.x = remote.New(remote.Config{Self: self, Switch: p.sw, Shared: func(fusion.Site) []fusion.Number { return []fusion.Number{shared} }})
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = p.sw.Run(ctx) })
	running.Go(func() { _ = p.x.Run(ctx) })
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
	return p
}

// road is one direction of a link between two places. It carries no more than its rate.
type road struct {
	from, to remote.Neighbour
	hears    *remote.Exchange
	mu       sync.Mutex
	live     bearer.Live
	delay    time.Duration
	loss     float64
	rng      *rand.Rand
	free     time.Time
	octets   int
	sent     int
	cut      bool
}

func (r *road) Room() bearer.Live {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.live
}

func (r *road) Delay() time.Duration { return r.delay }

func (r *road) Send(d []byte, words bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	if !words && (r.live.Rate == 0 || r.free.After(now)) {
		return false
	}
	if !words && int64(len(d)+r.live.Overhead)*8 > r.live.Rate {
		return false // even a whole second has no room for it
	}
	if r.free.Before(now.Add(-5 * time.Millisecond)) {
		r.free = now.Add(-5 * time.Millisecond)
	}
	size := len(d) + r.live.Overhead
	r.free = r.free.Add(time.Duration(float64(size*8) / float64(max(r.live.Rate, 10_000)) * 1e9))
	r.octets += size
	r.sent++
	if r.cut || r.rng.Float64() < r.loss {
		return true
	}
	d = bytes.Clone(d)
	time.AfterFunc(r.delay, func() { r.hears.Hear(r.from, d) })
	return true
}

// gives changes the road's rate. On a slow road datagrams must be short, as beside speech.
func (r *road) gives(rate int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.live.Rate, r.live.Size = rate, min(max(int(rate)/8/4-satellite.Overhead, 200), satellite.Size)
}

func (r *road) loses(part float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.loss = part
}

func (r *road) took() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.octets
}

var (
	wire      = bearer.Live{Rate: 1 << 40, Size: 1000}
	satellite = bearer.Live{Rate: 900_000, Size: 900, Overhead: 70}
)

// join connects two places with a road in each direction.
func join(a, b *place, live bearer.Live, delay time.Duration, loss float64) (there, back *road) {
	there = &road{from: a.me, to: b.me, hears: b.x, live: live, delay: delay, loss: loss, rng: rand.New(rand.NewPCG(1, 1))}
	back = &road{from: b.me, to: a.me, hears: a.x, live: live, delay: delay, loss: loss, rng: rand.New(rand.NewPCG(2, 2))}
	a.x.Up(b.me, there)
	b.x.Up(a.me, back)
	return there, back
}

func (r *road) part(a, b *place, back *road) {
	a.x.Down(b.me, r)
	b.x.Down(a.me, back)
}

// camera is an origin that follows the requested rate. It makes 20 pictures a second, and a key frame of five
// times their size on request.
type camera struct {
	src  *video.Source
	stop context.CancelFunc

	mu    sync.Mutex
	on    bool
	key   bool
	keys  int
	rate  [video.MaxLayers]uint64
	most  []uint64 // highest rate of each layer in bit/s
	least uint64
	told  []video.Steer
}

func (p *place) camera(id fusion.ID, info video.Info, most ...uint64) *camera {
	c := &camera{most: most, least: 100_000}
	info.ID, info.Name, info.Codec, info.Online = id, "坝顶", video.H264, true
	var err error
	if c.src, err = p.sw.Add(info, c); err != nil {
		p.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(p.t.Context())
	c.stop = stop
	done := make(chan struct{})
	go func() {
		c.film(ctx)
		close(done)
	}()
	p.t.Cleanup(func() {
		stop()
		<-done
	})
	return c
}

func (c *camera) set(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}
func (c *camera) Start()         { c.set(func() { c.on, c.key = true, true }) }
func (c *camera) Stop()          { c.set(func() { c.on = false }) }
func (c *camera) KeyFrame(uint8) { c.set(func() { c.key, c.keys = true, c.keys+1 }) }
func (c *camera) Rate(layer uint8, bps uint64) {
	c.set(func() { c.rate[layer] = bps })
}

const fps = 20

// millis is the clock that a camera writes into its pictures.
func millis() uint32 { return uint32(time.Now().UnixMilli()) }

func (c *camera) film(ctx context.Context) {
	t := time.NewTicker(time.Second / fps)
	defer t.Stop()
	var seq [video.MaxLayers]uint16
	for n := uint32(0); ; n++ {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		c.mu.Lock()
		on, key, rates := c.on, c.key, c.rate
		c.key = false
		c.mu.Unlock()
		for layer, most := range c.most {
			if !on || rates[layer] == 0 {
				continue
			}
			size := int(max(min(most, rates[layer]), c.least) / 8 / fps)
			if key {
				size *= 5
			}
			for size > 0 {
				payload := make([]byte, min(max(size, 8), 1200))
				size -= len(payload)
				payload[0] = 0x41
				if key {
					payload[0] = 0x65
				}
				payload[1] = byte(n)
				binary.BigEndian.PutUint32(payload[2:], millis())
				p := video.Packet{Layer: uint8(layer), Seq: seq[layer], Time: n * video.ClockRate / fps, Marker: size <= 0, Payload: payload}
				seq[layer]++
				c.src.Push(&p)
			}
		}
	}
}

// eye is a viewer.
type eye struct {
	mu    sync.Mutex
	got   []seen
	shown []video.Shown
	ended string
	gaps  int
}

type seen struct {
	video.Target
	at     time.Time
	filmed uint32 // by millis
	marker bool
	key    bool
	size   int
}

func (e *eye) Outlet() video.Outlet         { return e }
func (e *eye) Begin(video.Info) (int, bool) { return 1, true }
func (e *eye) Show(_ int, s video.Shown) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.shown = append(e.shown, s)
}
func (e *eye) End(_ int, why string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended = why
}
func (e *eye) Deliver(p *video.Packet, to []video.Target) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, t := range to {
		if n := len(e.got); n > 0 && t.Seq != e.got[n-1].Seq+1 {
			e.gaps++
		}
		e.got = append(e.got, seen{t, time.Now(), binary.BigEndian.Uint32(p.Payload[2:]), p.Marker, p.Payload[0] == 0x65, len(p.Payload)})
	}
}

func (e *eye) now() video.Shown {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.shown) == 0 {
		return video.Shown{Step: 99}
	}
	return e.shown[len(e.shown)-1]
}

// since counts the whole pictures and their octets since a time.
func (e *eye) since(at time.Time) (pictures, octets int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, s := range e.got {
		if s.at.After(at) {
			octets += s.size
			if s.marker {
				pictures++
			}
		}
	}
	return pictures, octets
}

// catchUp is how late a picture may come: the way over a satellite, and two retransmissions.
const catchUp = 2 * time.Second

// follow waits for the pictures that are filmed in the next seconds, and returns their number and bit rate.
// It doesn't count by arrival, since a retransmission holds pictures back and may do so in the last second.
func (e *eye) follow(seconds int) (pictures, bps int) {
	from := millis()
	time.Sleep(time.Duration(seconds)*time.Second + catchUp)
	e.mu.Lock()
	defer e.mu.Unlock()
	octets := 0
	for _, s := range e.got {
		if s.filmed-from < uint32(seconds)*1000 {
			octets += s.size
			if s.marker {
				pictures++
			}
		}
	}
	return pictures, octets * 8 / seconds
}

func (e *eye) missing() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.gaps
}

func (p *place) watch(id fusion.ID) (*eye, *video.View) {
	p.t.Helper()
	e := &eye{}
	v, err := p.sw.Watch(id, e)
	if err != nil {
		p.t.Fatal(err)
	}
	return e, v
}

var dam = fusion.ID{1}

// TestASourceIsWatchedAtEveryNode checks that one stream goes to each node, however many watch there, and
// none if nobody does.
func TestASourceIsWatchedAtEveryNode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b := newPlace(t, remote.Neighbour{Node: "a"}), newPlace(t, remote.Neighbour{Node: "b"})
		there, _ := join(a, b, wire, time.Millisecond, 0.01)
		c := a.camera(dam, video.Info{}, 300_000, 2_000_000)
		time.Sleep(2 * time.Second)
		e1, v1 := b.watch(dam)
		e2, v2 := b.watch(dam)
		time.Sleep(300 * time.Millisecond)
		if n, _ := e1.since(time.Time{}); n < 3 {
			t.Errorf("%d pictures within 300 ms", n)
		}
		time.Sleep(10 * time.Second)
		for _, e := range []*eye{e1, e2} {
			if n, _ := e.since(time.Now().Add(-5 * time.Second)); n < 5*fps-2 || e.missing() > 0 {
				t.Errorf("%d pictures of %d, %d gaps", n, 5*fps, e.missing())
			}
		}
		if rate := there.took() * 8 / 10; rate > 2_400_000 {
			t.Errorf("%d bit/s between the nodes", rate)
		}
		if s := a.x.Status(); len(s) != 1 || s[0].Goes != 1 || s[0].Offered != 1 {
			t.Errorf("%+v", s)
		}
		v1.Close()
		v2.Close()
		time.Sleep(15 * time.Second)
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.on {
			t.Error("the camera still films")
		}
	})
}
