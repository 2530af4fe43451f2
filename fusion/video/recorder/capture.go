package recorder

import (
	"encoding/binary"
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
	maxWaiting      = 256 << 20
	maxReusedBuffer = 1 << 20 // a larger buffer isn't reused
	packetHead      = 8 + 4 + 2 + 1 + 1 + 2
	soundCodec      = 0xff // marks sound in place of a packet's codec
)

// capture is the recording of one source: a viewer that copies packets, and a goroutine that writes them.
type capture struct {
	recorder *Recorder
	id       fusion.ID
	info     video.Info
	view     *video.View
	fetch    *fetch // the fetch that the source is played for; nil: it shows the present
	wake     chan struct{}

	mu      sync.Mutex
	pending []byte
	ended   bool

	// Only for the writer.
	spare  []byte
	joiner *frame.Joiner
	cutter cutter
}

func newTake(r *Recorder, id fusion.ID) *capture {
	return &capture{recorder: r, id: id, wake: make(chan struct{}, 1)}
}

// Outlet implements video.Sink.
func (t *capture) Outlet() video.Outlet { return t }

// Begin implements video.Sink.
func (t *capture) Begin(info video.Info) (int, bool) {
	t.info = info
	return 0, true
}

// Show implements video.Sink.
func (t *capture) Show(int, video.Shown) {}

// End implements video.Sink.
func (t *capture) End(int, string) {
	t.mu.Lock()
	t.ended = true
	t.mu.Unlock()
	jobs.Poke(t.wake)
}

// Deliver implements video.Outlet.
func (t *capture) Deliver(p *video.Packet, to []video.Target) {
	now := uint64(t.recorder.steady())
	t.mu.Lock()
	defer t.mu.Unlock()
	marker := byte(0)
	if p.Marker {
		marker = 1
	}
	for _, at := range to {
		t.keep(now, at.Time, at.Seq, marker, byte(p.Codec), p.Payload)
	}
}

// Hear implements video.Listener.
func (t *capture) Hear(_ int, s *video.Sound) {
	now := uint64(t.recorder.steady())
	t.mu.Lock()
	defer t.mu.Unlock()
	t.keep(now, s.Time, s.Seq, 0, soundCodec, s.Payload)
}

// keep copies a packet for the writer. mu is held.
func (t *capture) keep(now uint64, at uint32, seq uint16, marker, codec byte, payload []byte) {
	size := packetHead + len(payload)
	if t.ended || len(t.pending)+size > maxPending || t.recorder.pendingOctets.Load() >= maxWaiting {
		t.recorder.stats.dropped.Add(1)
		return
	}
	b := binary.BigEndian.AppendUint64(t.pending, now)
	b = binary.BigEndian.AppendUint32(b, at)
	b = binary.BigEndian.AppendUint16(b, seq)
	b = binary.BigEndian.AppendUint16(append(b, marker, codec), uint16(len(payload)))
	t.pending = append(b, payload...)
	t.recorder.pendingOctets.Add(int64(size))
}

func (t *capture) close() { t.view.Close() }

// run writes until the source ends.
func (t *capture) run() {
	defer t.recorder.over(t)
	tick := time.NewTicker(drainEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-t.wake:
		}
		t.mu.Lock()
		b, ended, now := t.pending, t.ended, t.recorder.steady() // b contains everything that came before now
		t.pending, t.spare = t.spare[:0], nil
		t.mu.Unlock()
		t.drain(b)
		t.recorder.pendingOctets.Add(-int64(len(b)))
		if cap(b) <= maxReusedBuffer {
			t.spare = b
		}
		if ended {
			t.cutter.end()
			return
		}
		if t.fetch == nil {
			t.cutter.flushIdle(now)
		}
	}
}

func (t *capture) drain(b []byte) {
	for len(b) > 0 {
		at := int64(binary.BigEndian.Uint64(b))
		p := video.Packet{Time: binary.BigEndian.Uint32(b[8:]), Seq: binary.BigEndian.Uint16(b[12:]), Marker: b[14] != 0, Codec: video.Codec(b[15])}
		n := int(binary.BigEndian.Uint16(b[16:]))
		p.Payload, b = b[packetHead:packetHead+n], b[packetHead+n:]
		if p.Codec == soundCodec {
			if t.fetch != nil {
				at = t.fetch.now()
			}
			t.cutter.addSound(p.Payload, p.Time, at)
			continue
		}
		if t.joiner == nil || p.Codec != t.info.Codec {
			t.begin(p.Codec)
		}
		pic, ok := t.joiner.Push(&p)
		if ok && t.fetch != nil {
			if at, ok = t.fetch.when(pic.Time); !ok {
				continue
			}
		}
		if ok {
			t.cutter.add(pic, at)
		} else if p.Marker {
			t.recorder.stats.holes.Add(1)
		}
	}
}

// begin starts with the first packet of a codec.
func (t *capture) begin(c video.Codec) {
	t.cutter.end()
	if src := t.recorder.cfg.Switch.Source(t.id); src != nil {
		t.info = src.Info()
	}
	if t.fetch != nil {
		t.info = t.fetch.of
	}
	t.info.Codec = c
	t.joiner = frame.NewJoiner(c)
	t.cutter = cutter{recorder: t.recorder, last: t.cutter.last, info: t.info, keyFrame: t.view.KeyFrame,
		sound: t.cutter.sound || t.info.Powers&video.Sounds != 0, past: t.fetch != nil}
	t.recorder.catalogue.describe(t.info)
}
