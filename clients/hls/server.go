package hls

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

const (
	maxSources   = 32               // simultaneous sources
	idleAfter    = 30 * time.Second // how long a source is packed without a request
	startTimeout = 10 * time.Second // for a source to show its first key frame
)

// Server packs video sources into HLS segments for players. Any goroutine may call its methods.
type Server struct {
	sw  *video.Switch
	log *slog.Logger

	mu        sync.Mutex
	packagers map[fusion.ID]*packager
	stopped   bool
	running   sync.WaitGroup
}

// New makes a Server for the sources of a switch.
func New(sw *video.Switch, log *slog.Logger) *Server {
	return &Server{sw: sw, log: log, packagers: make(map[fusion.ID]*packager)}
}

var (
	errSilent = fusion.E(fusion.CutOff, "camera_silent", "the source has shown nothing yet that can be played")
	errFull   = fusion.E(fusion.Busy, "too_many_players", "%d sources are shown by HLS already", maxSources)
)

// Serve answers a player's request for a source's playlist index.m3u8, or for a file that it names. It waits
// for the source to begin.
func (s *Server) Serve(w http.ResponseWriter, r *http.Request, source fusion.ID) error {
	p, err := s.packagerFor(source)
	if err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(r.Context(), startTimeout)
	defer cancel()
	select {
	case <-p.watchDecided: // the switch has accepted or refused the packager as a viewer
	case <-wait.Done():
		return errSilent
	}
	if p.watchErr != nil {
		return p.watchErr
	}
	select {
	case <-p.ready: // the first key frame has come
	case <-p.done:
		return errSilent
	case <-wait.Done():
		return errSilent
	}
	select {
	case <-p.segmented: // until then the library has no playlist
	case <-p.done:
		return errSilent
	case <-r.Context().Done():
		return errSilent
	case <-time.After(video.KeyFrameTimeout):
		return errSilent
	}
	p.mux.Handle(w, r)
	return nil
}

// packagerFor finds a source's packager, or starts one. It doesn't wait for the source, since it holds the
// lock that all players need.
func (s *Server) packagerFor(source fusion.ID) (*packager, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.packagers[source]; p != nil {
		p.lastRequest.Store(time.Now().UnixNano())
		return p, nil
	}
	if s.stopped || len(s.packagers) >= maxSources {
		return nil, errFull
	}
	p := newPackager(s.log)
	p.lastRequest.Store(time.Now().UnixNano())
	s.packagers[source] = p
	s.running.Go(func() {
		p.watch(s.sw, source)
		s.mu.Lock()
		delete(s.packagers, source)
		s.mu.Unlock()
	})
	return p, nil
}

// Run waits until ctx ends, and then stops all sources.
func (s *Server) Run(ctx context.Context) error {
	<-ctx.Done()
	s.mu.Lock()
	s.stopped = true
	for _, p := range s.packagers {
		p.end()
	}
	s.mu.Unlock()
	s.running.Wait()
	return nil
}
