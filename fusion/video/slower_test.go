package video

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"time"
)

// boxCamera makes 25 pictures a second as configured, with a key frame every 2 s. It ignores all requests.
type boxCamera struct {
	t       *testing.T
	now     time.Time
	sw      *Switch
	src     *Source
	n       int
	seq     uint16
	gop     int  // pictures between two key frames; 0: 50
	between bool // every second picture is one that no other needs
	lost    func() bool
}

func (*boxCamera) Timed()             {}
func (*boxCamera) Start()             {}
func (*boxCamera) Stop()              {}
func (*boxCamera) KeyFrame(uint8)     {}
func (*boxCamera) Rate(uint8, uint64) {}
func (c *boxCamera) clock() time.Time { return c.now }
func (c *boxCamera) spare(n int) bool { return c.between && n%50%2 == 1 }
func (c *boxCamera) watch(e *eye) *View {
	c.now, c.sw = time.Unix(1000, 0), New(Deps{Now: c.clock})
	var err error
	if c.src, err = c.sw.Add(Info{ID: id, Codec: H264, Online: true}, c); err != nil {
		c.t.Fatal(err)
	}
	v, err := c.sw.Watch(id, e)
	if err != nil {
		c.t.Fatal(err)
	}
	return v
}

// run films for a while at 704 kbit/s.
func (c *boxCamera) run(d time.Duration) {
	for end := c.now.Add(d); c.now.Before(end); c.now = c.now.Add(40 * time.Millisecond) {
		packets, need, kind := 3, byte(0x40), byte(1) // in fragments (RFC 6184 §5.8)
		if c.n%cmp.Or(c.gop, 50) == 0 {
			packets, kind = 29, h264IDR
		} else if c.spare(c.n) {
			need = 0
		}
		for i := range packets {
			b := make([]byte, 1000)
			b[0], b[1], b[6], b[7] = need|h264FUA, kind, byte(i), byte(packets)
			if i == 0 {
				b[1] |= 0x80
			}
			binary.BigEndian.PutUint32(b[2:], uint32(c.n))
			if c.lost == nil || !c.lost() {
				c.src.Push(&Packet{Seq: c.seq, Time: uint32(c.n * 3600), Marker: i == packets-1, Payload: b})
			}
			c.seq++
		}
		if c.n++; c.n%6 == 0 {
			c.sw.Tick()
		}
	}
}

// sound fails if the viewer is shown a picture without one that it needs and can't notice, because its
// numbers have no gap. It returns how many complete pictures have come since an index.
func (c *boxCamera) sound(e *eye, from int) (whole int) {
	c.t.Helper()
	lacks, good := make(map[int]int), false // packets of each picture
	for i, p := range e.what {
		n, of := int(binary.BigEndian.Uint32(p.Payload[2:])), int(p.Payload[7])
		if i > 0 && e.got[i].Seq != e.got[i-1].Seq+1 {
			good = false // the viewer asks for the missing packets or for a key frame
		}
		if n%50 == 0 && p.Payload[6] == 0 {
			good = true
		}
		if _, seen := lacks[n]; !seen {
			lacks[n] = of
		}
		if lacks[n]--; lacks[n] != 0 {
			continue
		}
		if n >= from {
			whole++
		}
		for k := n - 1; good && k >= n-n%50; k-- {
			if left, seen := lacks[k]; !c.spare(k) && (!seen || left > 0) {
				c.t.Fatalf("picture %d without %d, and its numbers have no gap", n, k)
			}
		}
	}
	return whole
}

func (e *eye) octets(from int) (sum int) {
	for _, p := range e.what {
		if int(binary.BigEndian.Uint32(p.Payload[2:])) >= from {
			sum += len(p.Payload)
		}
	}
	return sum
}

// A camera with one size and a fixed rate still moves on a link that carries half of it.
func TestPicturesBecomeSlowerBeforeTheyStandStill(t *testing.T) {
	for _, between := range []bool{false, true} {
		c, e := &boxCamera{t: t, between: between}, &eye{}
		v := c.watch(e)
		c.run(10 * time.Second)
		const limit = 450_000
		v.Limit(limit)
		c.run(4 * time.Second)
		from := c.n
		c.run(20 * time.Second)
		if got := v.Shown(); got != (Shown{Slower: true, Why: LinkTooThin}) || got.Name() != "slower" {
			t.Errorf("between %t: %+v", between, got)
		}
		n := c.sound(e, from)
		if n < 20*10 {
			t.Errorf("between %t: %d pictures in 20 s", between, n)
		}
		if bps := e.octets(from) * 8 / 20; bps > limit || bps < limit/2 {
			t.Errorf("between %t: %d bit/s", between, bps)
		}
		for i := 1; i < len(e.got); i++ {
			if e.got[i].Seq != e.got[i-1].Seq+1 || int32(e.got[i].Time-e.got[i-1].Time) < 0 {
				t.Fatalf("%+v after %+v", e.got[i], e.got[i-1])
			}
		}
		v.Limit(60_000)
		c.run(2 * time.Second)
		if got := v.Shown(); got.Step != Stills {
			t.Errorf("between %t, at 60 kbit/s: %+v", between, got)
		}
		v.Limit(2_000_000)
		c.run(20 * time.Second)
		if got := v.Shown(); got != (Shown{}) {
			t.Errorf("between %t, with room again: %+v", between, got)
		}
		if steps := len(e.shown); steps > 6 {
			t.Errorf("between %t: it flaps: %+v", between, e.shown)
		}
	}
}

// A viewer on a slow link gets moving pictures instead of stills, even if key frames are rare and requested
// meanwhile.
func TestStillsBeginToMove(t *testing.T) {
	c, e := &boxCamera{t: t, gop: 100}, &eye{}
	v := c.watch(e)
	v.Limit(450_000)
	c.run(30 * time.Second)
	if got := v.Shown(); got != (Shown{Slower: true, Why: LinkTooThin}) {
		t.Errorf("%+v", e.shown)
	}
}

// Whatever is lost before pictures are left out, no picture is shown without those that it needs.
func TestSlowerPicturesAreNeverBroken(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	for round := range 40 {
		c, e := &boxCamera{t: t, between: round%2 == 0}, &eye{}
		v := c.watch(e)
		c.run(10 * time.Second)
		c.lost = func() bool { return random.IntN(200) == 0 }
		for range 20 {
			v.Limit([]uint64{450_000, 380_000, 2_000_000}[random.IntN(3)])
			c.run(time.Duration(random.IntN(5000)) * time.Millisecond)
		}
		c.sound(e, 0)
	}
}

// Key frames that were requested say nothing about the next ones. Pictures must not be stopped to wait for
// those.
func TestOnlyACameraWithKeyFramesOfItsOwnIsCutShort(t *testing.T) {
	c := newCamera(t, 1000)
	e := &eye{}
	v := c.watch(e)
	for range 20 {
		v.KeyFrame()
		c.run(time.Second)
	}
	if bps := c.src.layers[0].gop.minRate(320_000); bps != 0 {
		t.Errorf("it could go by %d bit/s", bps)
	}
}
