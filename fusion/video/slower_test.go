package video

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"time"
)

// Offsets of what the camera writes into each payload, after the two octets of the fragment's header.
const (
	pictureNumberAt = 2
	packetIndexAt   = 6
	packetCountAt   = 7
)

// fixedRateCamera makes 25 pictures a second, by default with a key frame every 2 s. It ignores all requests.
type fixedRateCamera struct {
	t             *testing.T
	now           time.Time
	sw            *Switch
	src           *Source
	pictureNumber int
	seq           uint16
	gop           int  // pictures between two key frames; 0: 50
	bFrames       bool // every second picture is one that no other needs
	lost          func() bool
}

func (*fixedRateCamera) Timed()                   {}
func (*fixedRateCamera) Start()                   {}
func (*fixedRateCamera) Stop()                    {}
func (*fixedRateCamera) KeyFrame(uint8)           {}
func (*fixedRateCamera) Rate(uint8, uint64)       {}
func (c *fixedRateCamera) clock() time.Time       { return c.now }
func (c *fixedRateCamera) isDroppable(n int) bool { return c.bFrames && n%50%2 == 1 }
func (c *fixedRateCamera) watch(e *fakeViewer) *View {
	c.now, c.sw = time.Unix(1000, 0), New(Deps{Now: c.clock})
	var err error
	if c.src, err = c.sw.Add(Info{ID: sourceID, Codec: H264, Online: true}, c); err != nil {
		c.t.Fatal(err)
	}
	v, err := c.sw.Watch(sourceID, e)
	if err != nil {
		c.t.Fatal(err)
	}
	return v
}

// run films for a while at 704 kbit/s.
func (c *fixedRateCamera) run(d time.Duration) {
	for end := c.now.Add(d); c.now.Before(end); c.now = c.now.Add(40 * time.Millisecond) {
		packets, refIDC, kind := 3, byte(0x40), byte(1) // in fragments (RFC 6184 §5.8)
		if c.pictureNumber%cmp.Or(c.gop, 50) == 0 {
			packets, kind = 29, h264IDR
		} else if c.isDroppable(c.pictureNumber) {
			refIDC = 0
		}
		for i := range packets {
			b := make([]byte, 1000)
			b[0], b[1], b[packetIndexAt], b[packetCountAt] = refIDC|h264FUA, kind, byte(i), byte(packets)
			if i == 0 {
				b[1] |= fuStartBit
			}
			binary.BigEndian.PutUint32(b[pictureNumberAt:], uint32(c.pictureNumber))
			if c.lost == nil || !c.lost() {
				c.src.Push(&Packet{Seq: c.seq, Time: uint32(c.pictureNumber * 3600), Marker: i == packets-1, Payload: b})
			}
			c.seq++
		}
		if c.pictureNumber++; c.pictureNumber%6 == 0 {
			c.sw.Tick()
		}
	}
}

// checkDecodable fails if a picture lacks a reference picture while the viewer's sequence numbers show no
// gap. It returns how many complete pictures have arrived, starting at picture number from.
func (c *fixedRateCamera) checkDecodable(e *fakeViewer, from int) (complete int) {
	c.t.Helper()
	missing, gapless := make(map[int]int), false // packets of each picture
	for i, p := range e.packets {
		n, total := int(binary.BigEndian.Uint32(p.Payload[pictureNumberAt:])), int(p.Payload[packetCountAt])
		if i > 0 && e.targets[i].Seq != e.targets[i-1].Seq+1 {
			gapless = false // the viewer asks for the missing packets or for a key frame
		}
		if n%50 == 0 && p.Payload[packetIndexAt] == 0 { // a key frame begins
			gapless = true
		}
		if _, seen := missing[n]; !seen {
			missing[n] = total
		}
		if missing[n]--; missing[n] != 0 {
			continue
		}
		if n >= from {
			complete++
		}
		for k := n - 1; gapless && k >= n-n%50; k-- {
			if left, seen := missing[k]; !c.isDroppable(k) && (!seen || left > 0) {
				c.t.Fatalf("picture %d without %d, and its numbers have no gap", n, k)
			}
		}
	}
	return complete
}

func (e *fakeViewer) octets(from int) (sum int) {
	for _, p := range e.packets {
		if int(binary.BigEndian.Uint32(p.Payload[pictureNumberAt:])) >= from {
			sum += len(p.Payload)
		}
	}
	return sum
}

// A camera with one size and a fixed rate still moves on a link that carries half of it.
func TestPicturesBecomeSlowerBeforeTheyStandStill(t *testing.T) {
	for _, bFrames := range []bool{false, true} {
		c, e := &fixedRateCamera{t: t, bFrames: bFrames}, &fakeViewer{}
		v := c.watch(e)
		c.run(10 * time.Second)
		const limit = 450_000
		v.Limit(limit)
		c.run(4 * time.Second)
		from := c.pictureNumber
		c.run(20 * time.Second)
		if got := v.Shown(); got != (Shown{Slower: true, Why: LinkTooThin}) || got.Name() != "slower" {
			t.Errorf("B-frames %t: %+v, want slower pictures", bFrames, got)
		}
		n := c.checkDecodable(e, from)
		if n < 20*10 {
			t.Errorf("B-frames %t: %d pictures in 20 s", bFrames, n)
		}
		if bps := e.octets(from) * 8 / 20; bps > limit || bps < limit/2 {
			t.Errorf("B-frames %t: %d bit/s", bFrames, bps)
		}
		for i := 1; i < len(e.targets); i++ {
			if e.targets[i].Seq != e.targets[i-1].Seq+1 || int32(e.targets[i].Time-e.targets[i-1].Time) < 0 {
				t.Fatalf("%+v after %+v", e.targets[i], e.targets[i-1])
			}
		}
		v.Limit(60_000)
		c.run(2 * time.Second)
		if got := v.Shown(); got.Step != Stills {
			t.Errorf("B-frames %t, at 60 kbit/s: %+v", bFrames, got)
		}
		v.Limit(2_000_000)
		c.run(20 * time.Second)
		if got := v.Shown(); got != (Shown{}) {
			t.Errorf("B-frames %t, with room again: %+v", bFrames, got)
		}
		if steps := len(e.shown); steps > 6 {
			t.Errorf("B-frames %t: the step changes too often: %+v", bFrames, e.shown)
		}
	}
}

// A viewer on a slow link gets moving pictures instead of stills, even if key frames are rare and requested
// meanwhile.
func TestStillsBeginToMove(t *testing.T) {
	c, e := &fixedRateCamera{t: t, gop: 100}, &fakeViewer{}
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
		c, e := &fixedRateCamera{t: t, bFrames: round%2 == 0}, &fakeViewer{}
		v := c.watch(e)
		c.run(10 * time.Second)
		c.lost = func() bool { return random.IntN(200) == 0 }
		for range 20 {
			v.Limit([]uint64{450_000, 380_000, 2_000_000}[random.IntN(3)])
			c.run(time.Duration(random.IntN(5000)) * time.Millisecond)
		}
		c.checkDecodable(e, 0)
	}
}

// Key frames that were requested say nothing about the next ones. Pictures must not be stopped to wait for
// those.
func TestOnlyACameraWithKeyFramesOfItsOwnIsCutShort(t *testing.T) {
	c := newCamera(t, 1000)
	e := &fakeViewer{}
	v := c.watch(e)
	for range 20 {
		v.KeyFrame()
		c.run(time.Second)
	}
	if bps := c.src.layers[0].gop.minRate(320_000); bps != 0 {
		t.Errorf("minRate is %d bit/s, want 0: no pictures may be left out", bps)
	}
}
