package recorder

import (
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

const (
	drainEvery = 250 * time.Millisecond
	maxPending = 8 << 20 // octets of one source that may wait for a slow disk: half a minute at 2 Mbit/s
	// The same for all sources together, so that a disk that hangs doesn't use up the node's memory.
	maxPendingTotal  = 256 << 20
	maxReusedBuffer  = 1 << 20               // a larger buffer isn't reused
	packetHeaderSize = 8 + 4 + 2 + 1 + 1 + 2 // arrival time, RTP timestamp, sequence number, marker, codec, length
	soundCodec       = 0xff                  // marks sound in place of a packet's codec
)

// capture is the recording of one source: a viewer that copies packets, and a goroutine that writes them.
type capture struct {
	recorder *Recorder
	id       fusion.ID
	info     video.Info
	view     *video.View
	fetch    *fetch // set if the source replays a device's recording; nil if it is live
	wake     chan struct{}

	mu      sync.Mutex
	pending []byte // packets for the writer, each after its header
	ended   bool

	// Only for the writer.
	spare  []byte        // a drained buffer, which becomes the next pending
	joiner *frame.Joiner // joins packets into pictures
	cutter cutter        // writes pictures and sound into films (MP4 files)
}

func newCapture(r *Recorder, id fusion.ID) *capture {
	return &capture{recorder: r, id: id, wake: make(chan struct{}, 1)}
}

// Outlet implements video.Sink.
func (c *capture) Outlet() video.Outlet { return c }

// Begin implements video.Sink.
func (c *capture) Begin(info video.Info) (handle int, ok bool) {
	c.info = info
	return 0, true
}

// Show implements video.Sink.
func (c *capture) Show(int, video.Shown) {}

// End implements video.Sink.
func (c *capture) End(int, string) {
	c.mu.Lock()
	c.ended = true
	c.mu.Unlock()
	jobs.Poke(c.wake)
}

// Deliver implements video.Outlet.
func (c *capture) Deliver(p *video.Packet, to []video.Target) {
	now := uint64(c.recorder.steady())
	c.mu.Lock()
	defer c.mu.Unlock()
	marker := byte(0)
	if p.Marker {
		marker = 1
	}
	for _, target := range to {
		c.enqueue(now, target.Time, target.Seq, marker, byte(p.Codec), p.Payload)
	}
}

// Hear implements video.Listener.
func (c *capture) Hear(_ int, s *video.Sound) {
	now := uint64(c.recorder.steady())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.enqueue(now, s.Time, s.Seq, 0, soundCodec, s.Payload)
}

// enqueue copies a packet for the writer. mu is held.
func (c *capture) enqueue(now uint64, timestamp uint32, seq uint16, marker, codec byte, payload []byte) {
	size := packetHeaderSize + len(payload)
	if c.ended || len(c.pending)+size > maxPending || c.recorder.pendingOctets.Load() >= maxPendingTotal {
		c.recorder.stats.dropped.Add(1)
		return
	}
	b := binary.BigEndian.AppendUint64(c.pending, now)
	b = binary.BigEndian.AppendUint32(b, timestamp)
	b = binary.BigEndian.AppendUint16(b, seq)
	b = binary.BigEndian.AppendUint16(append(b, marker, codec), uint16(len(payload)))
	c.pending = append(b, payload...)
	c.recorder.pendingOctets.Add(int64(size))
}

func (c *capture) close() { c.view.Close() }

// run writes until the source ends.
func (c *capture) run() {
	defer c.recorder.removeCapture(c)
	tick := time.NewTicker(drainEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-c.wake:
		}
		c.mu.Lock()
		b, ended := c.pending, c.ended
		now := c.recorder.steady() // b contains everything that came before now
		c.pending, c.spare = c.spare[:0], nil
		c.mu.Unlock()
		c.drain(b)
		c.recorder.pendingOctets.Add(-int64(len(b)))
		if cap(b) <= maxReusedBuffer {
			c.spare = b
		}
		c.followCall()
		if ended {
			c.cutter.endFilm()
			return
		}
		if c.fetch == nil { // the times of a replay aren't comparable with now
			c.cutter.flushIdle(now)
		}
	}
}

// followCall notes where a video call goes. A group that it leaves may no longer see the recording, which goes on with
// what was shown to the dispatcher alone.
func (c *capture) followCall() {
	if c.info.Kind != video.Call || c.joiner == nil {
		return
	}
	src := c.recorder.cfg.Switch.Source(c.id)
	if src == nil {
		return
	}
	now := src.Info()
	hasLeft := len(c.info.Groups) > 0 && !slices.Equal(now.Groups, c.info.Groups)
	if hasLeft {
		c.info.Groups = nil
	}
	if hasLeft || len(now.Talks) != len(c.info.Talks) {
		c.info.Talks = now.Talks
		c.recorder.catalogue.describe(c.info)
	}
}

// drain parses what enqueue wrote, and passes the pictures and sound to the cutter.
func (c *capture) drain(b []byte) {
	for len(b) > 0 {
		arrival := int64(binary.BigEndian.Uint64(b))
		p := video.Packet{
			Time:   binary.BigEndian.Uint32(b[8:]),
			Seq:    binary.BigEndian.Uint16(b[12:]),
			Marker: b[14] != 0,
			Codec:  video.Codec(b[15]),
		}
		n := int(binary.BigEndian.Uint16(b[16:]))
		p.Payload, b = b[packetHeaderSize:packetHeaderSize+n], b[packetHeaderSize+n:]
		if p.Codec == soundCodec {
			if c.fetch != nil {
				arrival = c.fetch.now()
			}
			c.cutter.addSound(p.Payload, p.Time, arrival)
			continue
		}
		if c.joiner == nil || p.Codec != c.info.Codec {
			c.begin(p.Codec)
		}
		pic, ok := c.joiner.Push(&p)
		if ok && c.fetch != nil {
			if arrival, ok = c.fetch.filmedAt(pic.Time); !ok {
				continue // filmed after the requested period
			}
		}
		if ok {
			c.cutter.add(pic, arrival)
		} else if p.Marker {
			c.recorder.stats.holes.Add(1) // the picture's last packet has come, but the picture is incomplete
		}
	}
}

// begin makes a new joiner and cutter. It is called for the first packet, and whenever the codec changes.
func (c *capture) begin(codec video.Codec) {
	c.cutter.endFilm()
	if src := c.recorder.cfg.Switch.Source(c.id); src != nil {
		c.info = src.Info()
	}
	if c.fetch != nil {
		c.info = c.fetch.camera
	}
	c.info.Codec = codec
	c.joiner = frame.NewJoiner(codec)
	hasSound := c.cutter.hasMicrophone || c.info.Powers&video.Sounds != 0
	c.cutter = cutter{recorder: c.recorder, lastFilmEnd: c.cutter.lastFilmEnd, info: c.info, requestKeyFrame: c.view.KeyFrame,
		hasMicrophone: hasSound, fetched: c.fetch != nil}
	c.recorder.catalogue.describe(c.info)
}
