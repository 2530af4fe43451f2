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
	p, err := jitter.New(cfg.Format, jitter.Config{Lag: maxCatchUp + cfg.Lead, Onset: wholeOnset})
	if err != nil {
		return nil, err
	}
	return &track{queue: &pcmQueue{player: p, wait: cfg.Wait + cfg.Lead}}, nil
}

// put takes a packet and reports whether it is the first one, or the first since resetHasSpeech.
func (t *track) put(p *voice.Packet) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	first = !t.hasSpeech
	t.hasSpeech, t.last = true, time.Now()
	t.queue.put(p)
	return first
}

// lastPacketAt returns when the last packet came.
func (t *track) lastPacketAt() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

func (t *track) resetHasSpeech() {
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

	pending  []voice.Packet // not given to the player yet
	begun    bool
	delay    time.Duration // the part of the delay that isn't made up
	draining bool
}

const (
	maxCatchUp = time.Second
	// wholeOnset is the beginning of a burst, in which only pauses make up the lead. It usually has the call sign.
	wholeOnset = time.Second
)

func (s *pcmQueue) put(p *voice.Packet) {
	if s.begun && s.delay == 0 {
		s.player.Put(p.Seq, p.Time, p.Payload, p.Arrived)
		return
	}
	q := *p
	q.Payload = slices.Clone(p.Payload)
	s.pending = append(s.pending, q)
	// Until the output begins, speech that has waited too long is dropped.
	old := 0
	for !s.begun && p.Arrived.Sub(s.pending[old].Arrived) > s.wait {
		old++
	}
	s.pending = slices.Delete(s.pending, 0, old)
}

func (s *pcmQueue) begin() {
	s.begun = true
	if len(s.pending) > 0 {
		s.delay = max(time.Since(s.pending[0].Arrived)-maxCatchUp, 0)
	}
}

func (s *pcmQueue) drain()     { s.draining = true }
func (s *pcmQueue) done() bool { return s.draining && len(s.pending) == 0 && s.player.Done() }

func (s *pcmQueue) next(dst []byte, now time.Time) []byte {
	given := 0
	for ; given < len(s.pending) && !s.pending[given].Arrived.Add(s.delay).After(now); given++ {
		p := &s.pending[given]
		s.player.Put(p.Seq, p.Time, p.Payload, p.Arrived.Add(s.delay))
	}
	s.pending = slices.Delete(s.pending, 0, given)
	if s.draining && len(s.pending) == 0 {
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
	format    codec.Frames
	perSend   int // frames given out at a time
	prebuffer time.Duration
	wait      int // frames that may wait

	ring             []byte
	first            int // index of the first frame in the ring
	count            int
	since            time.Time // when the first packet came
	seq              uint16
	lastPacketFrames int // frames in the last packet
	draining         bool
}

func newVocoderQueue(format codec.Frames, cfg Config) *vocoderQueue {
	capacity := int((cfg.Wait+cfg.Lead+time.Second)/format.Time) + 1
	return &vocoderQueue{format: format, perSend: int(cfg.Frame / format.Time), prebuffer: cfg.Frame,
		wait: int((cfg.Wait + cfg.Lead) / format.Time), ring: make([]byte, capacity*format.Octets)}
}

// maxLostRun is how many missing packets in a row count as lost. After a larger gap the talker has begun
// anew.
const maxLostRun = 10

func (f *vocoderQueue) put(p *voice.Packet) {
	if f.since.IsZero() {
		f.since = p.Arrived
	} else if lost := p.Seq - f.seq - 1; !p.Marker && voice.Late(p.Seq, f.seq) {
		return // late, or a duplicate
	} else if !p.Marker && lost <= maxLostRun { // fill the gap with silence; Marker means a new beginning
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
	capacity := len(f.ring) / f.format.Octets
	if f.count == capacity {
		f.first, f.count = (f.first+1)%capacity, f.count-1
	}
	copy(f.ring[(f.first+f.count)%capacity*f.format.Octets:], b)
	f.count++
}

// begin skips to the newest frames, enough for two sends, if more than f.wait have piled up.
func (f *vocoderQueue) begin() {
	if keep := 2 * f.perSend; f.count > f.wait && f.count > keep {
		capacity := len(f.ring) / f.format.Octets
		f.first = (f.first + f.count - keep) % capacity
		f.count = keep
	}
}

func (f *vocoderQueue) next(dst []byte, now time.Time) []byte {
	capacity := len(f.ring) / f.format.Octets
	// Buffer a little at first, so that the next packet may come slightly later than this one did.
	buffering := now.Sub(f.since) < f.prebuffer && !f.draining
	for range f.perSend {
		if f.count == 0 || buffering {
			dst = append(dst, f.format.Silence...)
			continue
		}
		at := f.first * f.format.Octets
		dst = append(dst, f.ring[at:at+f.format.Octets]...)
		f.first, f.count = (f.first+1)%capacity, f.count-1
	}
	return dst
}

func (f *vocoderQueue) drain()     { f.draining = true }
func (f *vocoderQueue) done() bool { return f.draining && f.count == 0 }
