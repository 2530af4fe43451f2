package rtsp

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// Account is the SIP account of an extension. RTSP clients log in with the same accounts.
type Account struct {
	User string
	HA1  string        // hexadecimal MD5 of user:realm:password (RFC 2617 §3.2.2.2)
	Unit fusion.Number // the account's owner
}

// Deps are what a Server needs from the site.
type Deps struct {
	Switch  *video.Switch
	Account func(user string) (Account, bool)
	// Allow returns how long an address must wait before it may try a user's password again. Success tells it
	// that a password was right.
	Allow   func(address, user string) time.Duration
	Success func(address, user string)
	// May reports whether a unit may watch a source.
	May func(fusion.Number, video.Info) bool
	// Describe returns the source for the pictures that a unit publishes under a path. Its ID is the same each
	// time.
	Describe func(unit fusion.Number, path string) (video.Info, error)
	Ears     *sound.Helper // decodes AAC; nil: microphones with AAC can't be heard
	Rand     io.Reader     // cryptographic randomness
	Log      *slog.Logger
}

// ServerConfig says where a Server listens.
type ServerConfig struct {
	Listen string `yaml:"listen" address:"host:port"` // host:port for TCP
	// Host:port for RTP over UDP, with an even port; RTCP uses the next one. Empty: media uses only the TCP
	// connection.
	Media string `yaml:"media" address:"host:port"`
	Realm string `yaml:"-"`
}

// Limits of a Server.
const (
	maxConns            = 256  // that have logged in
	maxSessions         = 200  // players and cameras
	writeQueue          = 2048 // packets; a key frame is sent all at once
	idleAfter           = 30 * time.Second
	loginTimeout        = 10 * time.Second // time to log in
	rightsCheckInterval = 5 * time.Second  // how often the rights of all sessions are checked
)

const unknownBars = -1 // see transports.GatewayState.Bars

// Server lets clients publish pictures (ANNOUNCE, RECORD) and play ours (DESCRIBE, PLAY; the path is the
// source's ID). It is a transports.Gateway.
type Server struct {
	cfg          ServerConfig
	deps         Deps
	loginTimeout time.Duration
	lobby        camera.Lobby

	mu       sync.Mutex
	up       bool
	since    time.Time
	err      error
	sessions map[*gortsplib.ServerSession]sessionState
	conns    map[*gortsplib.ServerConn]*challengeState
	bad      map[string]uint64
	lib      *gortsplib.Server
}

// sessionState is a publisher or a player.
type sessionState interface {
	close()
	isPlayer() bool
	authorised(*Server) bool // reports whether the session still has the right
}

// NewServer makes a Server. Run listens.
func NewServer(c ServerConfig, d Deps) *Server {
	return &Server{cfg: c, deps: d, loginTimeout: loginTimeout,
		sessions: make(map[*gortsplib.ServerSession]sessionState),
		conns:    make(map[*gortsplib.ServerConn]*challengeState), bad: make(map[string]uint64)}
}

// Run implements transports.Gateway.
func (s *Server) Run(ctx context.Context) error {
	lib := &gortsplib.Server{
		Handler: s, RTSPAddress: s.cfg.Listen, ReadTimeout: ioTimeout, WriteTimeout: ioTimeout,
		IdleTimeout: idleAfter, WriteQueueSize: writeQueue, UDPReadBufferSize: udpBuffer,
		Listen: func(_, address string) (net.Listener, error) { return transports.ListenTCP(ctx, address) },
	}
	if s.cfg.Media != "" {
		var err error
		if lib.UDPRTPAddress, lib.UDPRTCPAddress, err = mediaAddresses(s.cfg.Media); err != nil {
			return err
		}
	}
	err := lib.Start()
	s.setState(lib, err)
	if err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, lib.Close)
	defer stop()
	stopped, checkerDone := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(checkerDone)
		s.checkRightsLoop(stopped)
	}()
	err = lib.Wait()
	close(stopped)
	<-checkerDone
	s.setState(nil, err)
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (s *Server) setState(lib *gortsplib.Server, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lib, s.err, s.since = lib, err, time.Now()
	s.up = err == nil && lib != nil
}

// Addr returns the address that it listens at, or nil.
func (s *Server) Addr() net.Addr {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lib == nil {
		return nil
	}
	return s.lib.NetListener().Addr()
}

// Name implements transports.Gateway.
func (s *Server) Name() string { return "rtsp" }

// State implements transports.Gateway.
func (s *Server) State() transports.GatewayState {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := transports.GatewayState{Name: s.Name(), Kind: "rtsp_door", Port: s.cfg.Listen, Up: s.up, Since: s.since,
		Bars: unknownBars, Bad: make(map[string]uint64, len(s.bad))}
	maps.Copy(st.Bad, s.bad)
	cameras, players := 0, 0
	for _, g := range s.sessions {
		if g.isPlayer() {
			players++
		} else {
			cameras++
		}
	}
	st.Facts = []transports.Fact{{Name: "cameras", Value: strconv.Itoa(cameras)}, {Name: "players", Value: strconv.Itoa(players)}}
	if s.err != nil && !s.up {
		st.Fault, st.Why = transports.FaultUnplugged, s.err.Error()
	}
	return st
}

func (s *Server) count(reason string, n uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bad[reason] += n
}

// addSession records a session's state. It reports false if the session has one already, or there is no room.
func (s *Server) addSession(ss *gortsplib.ServerSession, g sessionState) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, has := s.sessions[ss]; has || len(s.sessions) >= maxSessions {
		return false
	}
	s.sessions[ss] = g
	return true
}

func (s *Server) stateOf(ss *gortsplib.ServerSession) sessionState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sessions[ss]
}

// OnSessionClose implements gortsplib.ServerHandlerOnSessionClose.
func (s *Server) OnSessionClose(c *gortsplib.ServerHandlerOnSessionCloseCtx) {
	s.mu.Lock()
	g := s.sessions[c.Session]
	delete(s.sessions, c.Session)
	s.mu.Unlock()
	if b, ok := g.(*publisher); ok {
		b.feed.Flush()
		s.noteEnd(b.source.Info(), b.from, c.Error)
	}
	if g != nil {
		g.close()
	}
}

// OnPacketsLost implements gortsplib.ServerHandlerOnPacketsLost.
func (s *Server) OnPacketsLost(c *gortsplib.ServerHandlerOnPacketsLostCtx) { s.count("lost", c.Lost) }

// OnDecodeError implements gortsplib.ServerHandlerOnDecodeError.
func (s *Server) OnDecodeError(c *gortsplib.ServerHandlerOnDecodeErrorCtx) {
	s.count("undecodable", 1)
	if b, ok := s.stateOf(c.Session).(*publisher); ok {
		b.feed.Arrived()
	}
}

// OnStreamWriteError implements gortsplib.ServerHandlerOnStreamWriteError.
func (s *Server) OnStreamWriteError(*gortsplib.ServerHandlerOnStreamWriteErrorCtx) {
	s.count("player_too_slow", 1)
}

func status(c base.StatusCode) *base.Response { return &base.Response{StatusCode: c} }

// refusal translates an error into an RTSP status.
func refusal(err error) *base.Response {
	switch fusion.FaultOf(err) {
	case fusion.NotFound:
		return status(base.StatusNotFound)
	case fusion.NotAllowed:
		return status(base.StatusForbidden)
	case fusion.BadRequest, fusion.Conflict:
		return status(base.StatusBadRequest)
	case fusion.Busy, fusion.CutOff, fusion.Full:
		return status(base.StatusServiceUnavailable)
	}
	return status(base.StatusInternalServerError)
}

// checkRightsLoop ends the sessions that have lost their right, until the server has stopped.
func (s *Server) checkRightsLoop(stopped <-chan struct{}) {
	tick := time.NewTicker(rightsCheckInterval)
	defer tick.Stop()
	var denied map[*gortsplib.ServerSession]bool
	for {
		select {
		case <-stopped:
			return
		case <-tick.C:
			denied = s.checkRights(denied)
		}
	}
}

// checkRights ends the sessions that have no right now and had none at the last check. Two checks are needed,
// so that a brief failure to read the site's record doesn't take cameras off the screens.
func (s *Server) checkRights(deniedBefore map[*gortsplib.ServerSession]bool) (denied map[*gortsplib.ServerSession]bool) {
	s.mu.Lock()
	all := maps.Clone(s.sessions)
	s.mu.Unlock()
	denied = make(map[*gortsplib.ServerSession]bool)
	for session, g := range all {
		switch {
		case g.authorised(s):
		case deniedBefore[session]:
			s.count("refused", 1)
			session.Close()
		default:
			denied[session] = true
		}
	}
	return denied
}

// accountValid reports whether an account still exists with the same password.
func (s *Server) accountValid(a Account) bool {
	current, found := s.deps.Account(a.User)
	return found && current == a
}

// sourceAt returns the source that a path names, if the unit may watch it.
func (s *Server) sourceAt(unit fusion.Number, path string) (*video.Source, error) {
	id, err := fusion.ParseID(strings.Trim(path, "/"))
	if err != nil {
		return nil, errNoSource
	}
	src := s.deps.Switch.Source(id)
	if src == nil || !s.deps.May(unit, src.Info()) {
		return nil, errNoSource
	}
	return src, nil
}

var errNoSource = fusion.E(fusion.NotFound, "source_unknown", "")

// mediaAddresses returns the addresses for RTP and RTCP.
func mediaAddresses(address string) (rtp, rtcp string, err error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", "", err
	}
	n, err := net.LookupPort("udp", port)
	if err != nil {
		return "", "", err
	}
	if n%2 != 0 || n == 0 {
		return "", "", errors.New("rtsp: media has an even port, and the next one for RTCP")
	}
	return address, net.JoinHostPort(host, strconv.Itoa(n+1)), nil
}
