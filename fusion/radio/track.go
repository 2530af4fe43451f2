package radio

import (
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/jitter"
)

// track is the speech of one burst on its way to the transmitter. It keeps speech while the transmitter comes
// on, and then gives it out evenly.
type track struct {
	mu        sync.Mutex
	hasSpeech bool
	last      time.Time
	queue     speechQueue
}

// speechQueue queues speech of one format.
type speechQueue interface {
	put(p *voice.Packet)
	// begin starts the output, perhaps again. If more waits than Config.Wait allows, old speech is dropped.
	begin()
	// next appends the next piece to dst, or silence if there is none.
	next(dst []byte, now time.Time) []byte
	// drain says that no more speech comes; done reports whether all of it is out.
	drain()
	done() bool
}

func newTrack(cfg Config) (*track, error) {
	if f, ok := cfg.Format.Frames(); ok {
		return &track{queue: newVocoderQueue(f, cfg)}, nil
	}
	p, err := jitter.New(cfg.Format, jitter.Config{Lag: maxCatchUp + cfg.Lead})
	if err != nil {
		return nil, err
	}
	return &track{queue: &pcmQueue{player: p, wait: cfg.Wait + cfg.Lead}}, nil
}

// put takes a packet and reports whether it is the first one, or the first since forget.
func (t *track) put(p *voice.Packet) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	first, t.hasSpeech, t.last = !t.hasSpeech, true, time.Now()
	t.queue.put(p)
	return first
}

// newest returns when the last packet came.
func (t *track) newest() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

func (t *track) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.hasSpeech = false
}

func (t *track) begin() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queue.begin()
}

func (t *track) next(dst []byte, now time.Time) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.queue.next(dst, now)
}

func (t *track) drain() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queue.drain()
}

func (t *track) done() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.queue.done()
}

// pcmQueue queues PCM. A delay below maxCatchUp is made up by playing slightly faster. A longer one stays
// until the burst ends.
type pcmQueue struct {
	player *jitter.Player
	frame  [codec.FrameSamples]int16
	wait   time.Duration // older speech is left out

	kept     []voice.Packet // not given to the player yet
	begun    bool
	late     time.Duration
	draining bool
}

const maxCatchUp = time.Second

func (s *pcmQueue) put(p *voice.Packet) {
	if s.begun && s.late == 0 {
		s.player.Put(p.Seq, p.Time, p.Payload, p.Arrived)
		return
	}
	q := *p
	q.Payload = slices.Clone(p.Payload)
	s.kept = append(s.kept, q)
	old := 0
	for !s.begun && p.Arrived.Sub(s.kept[old].Arrived) > s.wait {
		old++
	}
	s.kept = slices.Delete(s.kept, 0, old)
}

func (s *pcmQueue) begin() {
	if s.begun = true; len(s.kept) > 0 {
		s.late = max(time.Since(s.kept[0].Arrived)-maxCatchUp, 0)
	}
}

func (s *pcmQueue) drain()     { s.draining = true }
func (s *pcmQueue) done() bool { return s.draining && len(s.kept) == 0 && s.player.Done() }

func (s *pcmQueue) next(dst []byte, now time.Time) []byte {
	given := 0
	for ; given < len(s.kept) && !s.kept[given].Arrived.Add(s.late).After(now); given++ {
		p := &s.kept[given]
		s.player.Put(p.Seq, p.Time, p.Payload, p.Arrived.Add(s.late))
	}
	s.kept = slices.Delete(s.kept, 0, given)
	if s.draining && len(s.kept) == 0 {
		s.player.Drain()
	}
	s.player.Frame(now, &s.frame)
	for _, v := range s.frame {
		dst = binary.NativeEndian.AppendUint16(dst, uint16(v))
	}
	return dst
}

// vocoderQueue queues a vocoder's speech, which can't be played faster. Its delay stays until the burst ends.
type vocoderQueue struct {
	format  codec.Frames
	perSend int // frames given out at a time
	cushion time.Duration
	wait    int // frames that may wait

	ring             []byte
	first            int // index of the first frame in the ring
	count            int
	since            time.Time // when the first packet came
	seq              uint16
	lastPacketFrames int // frames in the last packet
	draining         bool
}

func newVocoderQueue(cut codec.Frames, cfg Config) *vocoderQueue {
	room := int((cfg.Wait+cfg.Lead+time.Second)/cut.Time) + 1
	return &vocoderQueue{format: cut, perSend: int(cfg.Frame / cut.Time), cushion: cfg.Frame,
		wait: int((cfg.Wait + cfg.Lead) / cut.Time), ring: make([]byte, room*cut.Octets)}
}

// maxLostRun is how many missing packets in a row count as lost. After a larger gap the talker has begun
// anew.
const maxLostRun = 10

func (f *vocoderQueue) put(p *voice.Packet) {
	if f.since.IsZero() {
		f.since = p.Arrived
	} else if lost := p.Seq - f.seq - 1; !p.Marker && voice.Late(p.Seq, f.seq) {
		return // late, or a duplicate
	} else if !p.Marker && lost <= maxLostRun {
		for range int(lost) * f.lastPacketFrames {
			f.add([]byte(f.format.Silence))
		}
	}
	f.seq, f.lastPacketFrames = p.Seq, len(p.Payload)/f.format.Octets
	for b := p.Payload; len(b) >= f.format.Octets; b = b[f.format.Octets:] {
		f.add(b[:f.format.Octets])
	}
}

// add appends one frame. If the ring is full, the oldest one is dropped.
func (f *vocoderQueue) add(b []byte) {
	room := len(f.ring) / f.format.Octets
	if f.count == room {
		f.first, f.count = (f.first+1)%room, f.count-1
	}
	copy(f.ring[(f.first+f.count)%room*f.format.Octets:], b)
	f.count++
}

func (f *vocoderQueue) begin() {
	if newest := 2 * f.perSend; f.count > f.wait && f.count > newest {
		f.first, f.count = (f.first+f.count-newest)%(len(f.ring)/f.format.Octets), newest
	}
}

func (f *vocoderQueue) next(dst []byte, now time.Time) []byte {
	room := len(f.ring) / f.format.Octets
	// A small cushion, so that the next packet may come slightly later than this one did.
	waits := now.Sub(f.since) < f.cushion && !f.draining
	for range f.perSend {
		if f.count == 0 || waits {
			dst = append(dst, f.format.Silence...)
			continue
		}
		at := f.first * f.format.Octets
		dst = append(dst, f.ring[at:at+f.format.Octets]...)
		f.first, f.count = (f.first+1)%room, f.count-1
	}
	return dst
}

func (f *vocoderQueue) drain()     { f.draining = true }
func (f *vocoderQueue) done() bool { return f.draining && f.count == 0 }
