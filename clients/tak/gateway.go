package tak

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/internal/admission"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// Gateway serves TAK devices at one port. It implements transports.Gateway.
type Gateway struct {
	settings   Settings
	deps       Deps
	tls        *tls.Config
	listener   net.Listener
	lobby      *admission.Lobby
	handshakes *admission.TLSHandshakes
	refusals   refusals
	feeds      feeds

	mu       sync.Mutex
	sessions map[fusion.ID]*session // by device
	devices  map[fusion.ID]*device
}

// New opens the gateway's port. Run or Close closes it.
func New(ctx context.Context, s Settings, d Deps) (_ *Gateway, err error) {
	g := &Gateway{settings: s, deps: d, lobby: admission.NewLobby(maxLoggingIn, maxLoggingInBySource),
		handshakes: &admission.TLSHandshakes{Log: d.Log},
		sessions:   make(map[fusion.ID]*session), devices: make(map[fusion.ID]*device)}
	if g.listener, err = transports.ListenTCP(ctx, s.Listen); err != nil {
		return nil, err
	}
	host, _, err := net.SplitHostPort(g.Address())
	if err == nil {
		g.tls, err = d.Authority.serverTLS(host, d.Now)
	}
	if err != nil {
		return nil, errors.Join(err, g.listener.Close())
	}
	return g, nil
}

// Address returns the host:port that packages name.
func (g *Gateway) Address() string { return cmp.Or(g.settings.Announce, g.listener.Addr().String()) }

// Close closes the port. It may be called more than once.
func (g *Gateway) Close() { _ = g.listener.Close() }

// Run serves until ctx ends.
func (g *Gateway) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	defer g.Close()
	for {
		err := jobs.Accept(ctx, g.listener, "TAK devices", func(conn net.Conn) {
			if crowded := g.lobby.Enter(conn); crowded {
				g.refusals.count(OverLimit)
			}
			running.Go(func() { g.serve(ctx, conn) })
		})
		if !jobs.Pause(ctx, time.Second) {
			return nil
		}
		g.deps.Log.WarnContext(ctx, "TAK devices can't connect", "error", err)
	}
}

// serve handles one connection until it ends.
func (g *Gateway) serve(ctx context.Context, raw net.Conn) {
	defer func() { _ = raw.Close() }()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	s, err := g.logIn(ctx, tls.Server(raw, g.tls))
	g.lobby.Leave(raw)
	if err != nil || !g.add(s) {
		g.refusals.count(loginRefused)
		return
	}
	defer g.remove(s)
	s.run(ctx)
}

// logIn finds out from the certificate alone whose connection this is.
func (g *Gateway) logIn(ctx context.Context, conn *tls.Conn) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTime)
	defer cancel()
	if err := g.handshakes.Do(ctx, conn); err != nil {
		return nil, err
	}
	id, err := deviceOf(conn.ConnectionState())
	if err != nil {
		return nil, err
	}
	account, err := g.deps.LogIn(ctx, id, conn.RemoteAddr().String())
	if err != nil {
		g.hearEnded(conn, id)
		return nil, err
	}
	first, err := account.Picture()
	if err != nil {
		return nil, err
	}
	return newSession(g, conn, id, account, first), nil
}

// add registers a session, unless the gateway is full. It replaces the device's last one, whose network may be gone.
func (g *Gateway) add(s *session) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if old := g.sessions[s.id]; old != nil {
		old.hangUp()
	} else if len(g.sessions) >= g.settings.MaxClients {
		return false
	}
	if g.devices[s.id] == nil {
		g.devices[s.id] = newDevice(s.isFeed)
	}
	g.sessions[s.id], s.device = s, g.devices[s.id]
	return true
}

func (g *Gateway) remove(s *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.sessions[s.id] == s {
		delete(g.sessions, s.id)
	}
}

// forget drops what is kept of a device that has ended.
func (g *Gateway) forget(id fusion.ID) {
	g.feeds.drop(id)
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.devices, id)
}
