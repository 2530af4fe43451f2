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
	mu    sync.Mutex
	came  bool
	last  time.Time
	lines lines
}

// lines queues speech of one format.
type lines interface {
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
		return &track{lines: newFrames(f, cfg)}, nil
	}
	p, err := jitter.New(cfg.Format, jitter.Config{Lag: caughtUp + cfg.Lead})
	if err != nil {
		return nil, err
	}
	return &track{lines: &samples{player: p, wait: cfg.Wait + cfg.Lead}}, nil
}

// put takes a packet and reports whether it is the first one, or the first since forget.
func (t *track) put(p *voice.Packet) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	first, t.came, t.last = !t.came, true, time.Now()
	t.lines.put(p)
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
	t.came = false
}

func (t *track) begin() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lines.begin()
}

func (t *track) next(dst []byte, now time.Time) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lines.next(dst, now)
}

func (t *track) drain() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lines.drain()
}

func (t *track) done() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lines.done()
}

// samples queues PCM. A delay below caughtUp is made up by playing slightly faster. A longer one stays until
// the burst ends.
type samples struct {
	player *jitter.Player
	frame  [codec.FrameSamples]int16
	wait   time.Duration // older speech is left out

	kept  []voice.Packet // not given to the player yet
	begun bool
	late  time.Duration
	over  bool
}

const caughtUp = time.Second

func (s *samples) put(p *voice.Packet) {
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

func (s *samples) begin() {
	if s.begun = true; len(s.kept) > 0 {
		s.late = max(time.Since(s.kept[0].Arrived)-caughtUp, 0)
	}
}

func (s *samples) drain()     { s.over = true }
func (s *samples) done() bool { return s.over && len(s.kept) == 0 && s.player.Done() }

func (s *samples) next(dst []byte, now time.Time) []byte {
	given := 0
	for ; given < len(s.kept) && !s.kept[given].Arrived.Add(s.late).After(now); given++ {
		p := &s.kept[given]
		s.player.Put(p.Seq, p.Time, p.Payload, p.Arrived.Add(s.late))
	}
	s.kept = slices.Delete(s.kept, 0, given)
	if s.over && len(s.kept) == 0 {
		s.player.Drain()
	}
	s.player.Frame(now, &s.frame)
	for _, v := range s.frame {
		dst = binary.NativeEndian.AppendUint16(dst, uint16(v))
	}
	return dst
}

// frames queues a vocoder's speech, which can't be played faster. Its delay stays until the burst ends.
type frames struct {
	cut     codec.Frames
	piece   int // frames given out at a time
	cushion time.Duration
	wait    int // frames that may wait

	ring  []byte
	first int // index of the first frame in the ring
	n     int
	since time.Time // when the first packet came
	seq   uint16
	run   int // frames in the last packet
	over  bool
}

func newFrames(cut codec.Frames, cfg Config) *frames {
	room := int((cfg.Wait+cfg.Lead+time.Second)/cut.Time) + 1
	return &frames{cut: cut, piece: int(cfg.Frame / cut.Time), cushion: cfg.Frame, wait: int((cfg.Wait + cfg.Lead) / cut.Time), ring: make([]byte, room*cut.Octets)}
}

// lostMost is how many missing packets in a row count as lost. After a larger gap the talker has begun anew.
const lostMost = 10

func (f *frames) put(p *voice.Packet) {
	if f.since.IsZero() {
		f.since = p.Arrived
	} else if lost := p.Seq - f.seq - 1; !p.Marker && voice.Late(p.Seq, f.seq) {
		return // late, or a duplicate
	} else if !p.Marker && lost <= lostMost {
		for range int(lost) * f.run {
			f.add([]byte(f.cut.Silence))
		}
	}
	f.seq, f.run = p.Seq, len(p.Payload)/f.cut.Octets
	for b := p.Payload; len(b) >= f.cut.Octets; b = b[f.cut.Octets:] {
		f.add(b[:f.cut.Octets])
	}
}

// add appends one frame. If the ring is full, the oldest one is dropped.
func (f *frames) add(b []byte) {
	room := len(f.ring) / f.cut.Octets
	if f.n == room {
		f.first, f.n = (f.first+1)%room, f.n-1
	}
	copy(f.ring[(f.first+f.n)%room*f.cut.Octets:], b)
	f.n++
}

func (f *frames) begin() {
	if newest := 2 * f.piece; f.n > f.wait && f.n > newest {
		f.first, f.n = (f.first+f.n-newest)%(len(f.ring)/f.cut.Octets), newest
	}
}

func (f *frames) next(dst []byte, now time.Time) []byte {
	room := len(f.ring) / f.cut.Octets
	// A small cushion, so that the next packet may come slightly later than this one did.
	waits := now.Sub(f.since) < f.cushion && !f.over
	for range f.piece {
		if f.n == 0 || waits {
			dst = append(dst, f.cut.Silence...)
			continue
		}
		at := f.first * f.cut.Octets
		dst = append(dst, f.ring[at:at+f.cut.Octets]...)
		f.first, f.n = (f.first+1)%room, f.n-1
	}
	return dst
}

func (f *frames) drain()     { f.over = true }
func (f *frames) done() bool { return f.over && f.n == 0 }
