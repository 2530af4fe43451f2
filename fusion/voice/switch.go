package voice

import (
	"cmp"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/jitter"
)

// FrameTime is the length of a PCM frame and the period of the switch's clock.
const FrameTime = 20 * time.Millisecond

// Config has the switch's limits. Zero values mean the defaults in brackets.
type Config struct {
	Burst   time.Duration // how much of a burst is kept for late listeners [3 s]
	PreRoll time.Duration // how much of it a multi-stream leg gets at once [200 ms, also the maximum]
	Jitter  jitter.Config // for streams that are decoded here
}

func (c Config) withDefaults() Config {
	if c.Burst <= 0 {
		c.Burst = 3 * time.Second
	}
	if c.PreRoll <= 0 || c.PreRoll > 200*time.Millisecond {
		c.PreRoll = 200 * time.Millisecond
	}
	return c
}

// Deps are what the switch needs from outside. For nil the system's are used.
type Deps struct {
	Log    *slog.Logger
	Now    func() time.Time
	Coders codec.Coders // including those of an external vocoder, if there is one
	// Ticker starts a clock that ticks every d until stop is called.
	Ticker func(d time.Duration) (c <-chan time.Time, stop func())
}

func (d Deps) withDefaults() Deps {
	d.Log = cmp.Or(d.Log, slog.New(slog.DiscardHandler))
	if d.Now == nil {
		d.Now = time.Now
	}
	if d.Coders == nil {
		d.Coders = codec.Builtin{}
	}
	if d.Ticker == nil {
		d.Ticker = func(d time.Duration) (<-chan time.Time, func()) {
			t := time.NewTicker(d)
			return t.C, t.Stop
		}
	}
	return d
}

// Switch connects talkers to listeners. Its methods may be called from any goroutine.
type Switch struct {
	cfg  Config
	deps Deps

	bursts sync.Pool
	wg     sync.WaitGroup
	quit   chan struct{}

	mu            sync.Mutex // membership; never held while a sink or an outlet is called
	closed        bool
	serial        uint64
	streams       map[*Stream]struct{}
	singleStreams map[Sink]*singleStream
	feeds         []*feed   // the decoders of streams; the slice is replaced, never changed
	mixes         []*mix    // the slice is replaced, never changed
	running       bool      // the clock's goroutine runs
	ticking       bool      // a tick is being delivered
	parked        []*member // listeners whose End waits until the tick is over
	dismissed     []*member // listeners whose End waits until mu is released

	stats counters
}

type counters struct {
	packets, bytes, dropped, refused, frames, encoded, mixed, lateTicks, failed, opaque atomic.Uint64
}

// Stats are totals since the switch was made, and what is live now.
type Stats struct {
	Packets uint64 // pushed by talkers
	Bytes   uint64 // in their payloads
	Dropped uint64 // wrong codec, malformed, or after the end
	Refused uint64 // streams that a sink refused (Begin returned false)
	Frames  uint64 // 20 ms frames decoded
	Encoded uint64 // frames encoded
	Mixed   uint64 // frames mixed
	Late    uint64 // ticks that came more than a frame late
	Failed  uint64 // encoders or decoders that could not be made
	Opaque  uint64 // not in Failed: conversions that would need an external vocoder

	Streams      int // open now
	Transcodings int // streams that are decoded now
	Mixes        int
}

// New makes a switch. Its goroutine runs only while a stream is being decoded.
func New(cfg Config, deps Deps) *Switch {
	deps = deps.withDefaults()
	cfg = cfg.withDefaults()
	cfg.Jitter.Coders = deps.Coders
	return &Switch{
		cfg: cfg, deps: deps,
		bursts:        sync.Pool{New: func() any { return new(burst) }},
		quit:          make(chan struct{}),
		streams:       make(map[*Stream]struct{}),
		singleStreams: make(map[Sink]*singleStream),
	}
}

// Stats gives the counters.
func (sw *Switch) Stats() Stats {
	c := &sw.stats
	s := Stats{
		Packets: c.packets.Load(), Bytes: c.bytes.Load(), Dropped: c.dropped.Load(), Refused: c.refused.Load(),
		Frames: c.frames.Load(), Encoded: c.encoded.Load(), Mixed: c.mixed.Load(), Late: c.lateTicks.Load(),
		Failed: c.failed.Load(), Opaque: c.opaque.Load(),
	}
	sw.mu.Lock()
	defer sw.mu.Unlock()
	s.Streams, s.Transcodings, s.Mixes = len(sw.streams), len(sw.feeds), len(sw.mixes)
	return s
}

// Close ends every stream at once, without its last frames, and returns when the clock's goroutine has ended.
// It must not be called from a Sink or an Outlet.
func (sw *Switch) Close() {
	sw.mu.Lock()
	if sw.closed {
		sw.mu.Unlock()
		return
	}
	sw.closed = true
	close(sw.quit)
	sw.mu.Unlock()
	sw.wg.Wait()
	sw.mu.Lock()
	var all []*member
	for s := range sw.streams {
		s.shut()
		all = s.dismissAll(all)
		sw.retire(s)
	}
	sw.mu.Unlock()
	sw.settleAll(all)
}

// settleAll calls Begin or End of each member's sink, where that is due. Switch.mu must not be held.
func (sw *Switch) settleAll(members []*member) {
	for _, m := range members {
		sw.settle(m)
	}
}
