package rtmp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// Deps are what a Server needs from the site.
type Deps struct {
	Switch *video.Switch
	// Source describes the source that a key belongs to. It reports false for an unknown or revoked key.
	Source      func(key string) (video.Info, bool)
	Certificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)
	Ears        *sound.Helper // decodes AAC; nil: microphones with AAC can't be heard
	Log         *slog.Logger
}

// Server listens for senders. It is a transports.Gateway.
type Server struct {
	cfg   Settings
	deps  Deps
	lobby camera.Lobby

	mu      sync.Mutex
	ports   []string
	since   time.Time
	err     error
	senders map[fusion.ID]*sender
	bad     map[string]uint64
}

// NewServer makes a Server. Run listens.
func NewServer(c Settings, d Deps) *Server {
	return &Server{cfg: c, deps: d, senders: make(map[fusion.ID]*sender), bad: make(map[string]uint64)}
}

// Run implements transports.Gateway.
func (s *Server) Run(ctx context.Context) error {
	listeners, err := s.listen(ctx)
	s.setState(listeners, err)
	if err != nil {
		return err
	}
	var all sync.WaitGroup
	for _, l := range listeners {
		all.Go(func() { s.accept(ctx, l, &all) })
	}
	<-ctx.Done()
	closeAll(listeners)
	all.Wait()
	s.setState(nil, nil)
	return nil
}

func (s *Server) listen(ctx context.Context) (list []net.Listener, _ error) {
	secure := &tls.Config{GetCertificate: s.deps.Certificate, MinVersion: tls.VersionTLS12}
	for _, port := range []struct {
		address string
		tls     *tls.Config
	}{{s.cfg.Listen, nil}, {s.cfg.ListenTLS, secure}} {
		if port.address == "" {
			continue
		}
		l, err := transports.ListenTCP(ctx, port.address)
		if err != nil {
			closeAll(list)
			return nil, err
		}
		if port.tls != nil {
			l = tls.NewListener(l, port.tls)
		}
		list = append(list, l)
	}
	return list, nil
}

func closeAll(listeners []net.Listener) {
	for _, l := range listeners {
		_ = l.Close()
	}
}

func (s *Server) accept(ctx context.Context, l net.Listener, all *sync.WaitGroup) {
	for {
		conn, err := l.Accept()
		if err == nil {
			all.Go(func() { s.serve(ctx, conn) })
		} else if !jobs.Pause(ctx, time.Second) { // such as too many open files
			return
		}
	}
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	x := newSender(s, conn)
	leave := s.lobby.Enter(conn.RemoteAddr(), x.evict)
	err := guarded(x.admit)
	leave()
	if err == nil { // strangers can't fill the log
		s.takeOver(x)
		err = guarded(x.receive)
		s.noteEnd(ctx, x, err)
	} else if x.evicted.Load() {
		err = errCrowded
	}
	if why, ok := errors.AsType[*refusal](err); ok {
		s.count(why.counter)
		x.tell(why)
	}
}

// guarded turns the library's panic over a malformed message into a refusal.
func guarded(f func() error) (err error) {
	defer func() {
		if recover() != nil {
			err = errUnreadable
		}
	}()
	return f()
}

// takeOver ends the earlier stream of a key. A drone on 4G returns long before its old connection times out.
func (s *Server) takeOver(x *sender) {
	s.mu.Lock()
	old := s.senders[x.info.ID]
	s.senders[x.info.ID] = x
	s.mu.Unlock()
	if old != nil {
		old.replace()
	}
}

// noteEnd forgets a sender, and keeps why its stream has ended.
func (s *Server) noteEnd(ctx context.Context, x *sender, why error) {
	if ctx.Err() != nil {
		why = errors.New("the server is stopping")
	}
	last := x.info
	last.Flaw = x.flaw
	_ = camera.NoteEnd(s.deps.Switch, s.deps.Log, last, x.conn.RemoteAddr(), why)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.senders[x.info.ID] == x {
		delete(s.senders, x.info.ID)
	}
}

func (s *Server) count(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bad[reason]++
}

func (s *Server) setState(listeners []net.Listener, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ports, s.err, s.since = nil, err, time.Now()
	for _, l := range listeners {
		s.ports = append(s.ports, l.Addr().String())
	}
}

// Name implements transports.Gateway.
func (s *Server) Name() string { return "rtmp" }

// State implements transports.Gateway.
func (s *Server) State() transports.GatewayState {
	s.mu.Lock()
	defer s.mu.Unlock()
	const unknownBars = -1
	st := transports.GatewayState{Name: s.Name(), Kind: "rtmp_door", Port: strings.Join(s.ports, " "), Up: len(s.ports) > 0,
		Since: s.since, Bars: unknownBars, Bad: maps.Clone(s.bad)}
	if s.err != nil {
		st.Fault, st.Why = transports.FaultUnplugged, s.err.Error()
	}
	st.Facts = []transports.Fact{{Name: "cameras", Value: fmt.Sprint(len(s.senders))}}
	return st
}
