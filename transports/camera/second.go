package camera

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Layers of a camera with two streams. A camera with one stream uses layer 0.
const (
	SmallLayer = 0
	LargeLayer = 1
)

// startDelay is how long the smaller stream must be needed before we request it. When somebody begins to
// watch, all layers are needed for a moment.
const startDelay = 600 * time.Millisecond

// Second is the smaller stream (子码流) of a camera that sends two sizes. We request it while somebody needs it
// and the larger stream is running.
type Second struct {
	stream func(context.Context) error

	mu          sync.Mutex
	wanted      bool
	mainRunning bool // the larger stream is running
	changed     chan struct{}
}

// NewSecond makes a Second. The function stream receives its pictures until ctx ends or something fails.
// Run never calls it concurrently.
func NewSecond(stream func(ctx context.Context) error) *Second {
	return &Second{stream: stream, changed: newWake()}
}

// Rate takes the bit rate that viewers want from SmallLayer; 0 means that nobody needs it.
func (s *Second) Rate(bps uint64) { s.update(func() { s.wanted = bps > 0 }) }

// Beside tells s whether the larger stream is running.
func (s *Second) Beside(running bool) { s.update(func() { s.mainRunning = running }) }

func (s *Second) update(f func()) {
	s.mu.Lock()
	f()
	s.mu.Unlock()
	jobs.Poke(s.changed)
}

func (s *Second) needed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.wanted && s.mainRunning
}

// Run starts and stops the stream as needed until ctx ends. After failures the pauses grow like those of a
// Pull.
func (s *Second) Run(ctx context.Context) {
	var due <-chan time.Time // when to start the stream; nil: not needed, or running
	hangUp, done := func() {}, make(chan error, 1)
	running, backoff := false, jobs.Backoff{First: minBackoff, Longest: maxBackoff}
	for {
		select {
		case <-ctx.Done():
			hangUp()
			if running {
				<-done
			}
			return
		case <-s.changed:
		case <-due:
			var callCtx context.Context
			callCtx, hangUp = context.WithCancel(ctx)
			due, running = nil, true
			go func() { done <- s.stream(callCtx) }()
		case <-done:
			hangUp()
			running = false
			if s.needed() {
				due = time.After(backoff.Next())
			}
		}
		switch needed := s.needed(); {
		case !needed:
			hangUp()
			due = nil
			backoff.Reset()
		case !running && due == nil:
			due = time.After(startDelay)
		}
	}
}

// Double gives the camera a second, smaller stream. The main stream then is LargeLayer. Call it before Run.
func (p *Pull) Double(small Caller) {
	p.smallStream = NewSecond(func(ctx context.Context) error {
		err := small.Stream(ctx, func(f Found) error {
			p.mu.Lock()
			codec := p.found.Codec
			p.mu.Unlock()
			if f.Codec != codec {
				p.Count("second_coded_otherwise", 1)
				return errCodecChanged
			}
			return nil
		})
		if err != nil && ctx.Err() == nil {
			p.Count("second_failed", 1)
		}
		return err
	})
}
