package mumble

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// serve handles one connection until it ends.
func (g *Gateway) serve(ctx context.Context, raw net.Conn) {
	defer func() { _ = raw.Close() }()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	if tcp, ok := raw.(*net.TCPConn); ok {
		_ = tcp.SetWriteBuffer(maxSpeechBacklog) // or the kernel would keep minutes of old speech
	}
	s := newSession(ctx, g, tls.Server(raw, g.tls))
	defer s.stop()
	_ = raw.SetDeadline(time.Now().Add(loginTime)) // on a closed connection the handshake fails too
	err := g.handshakes.Do(ctx, s.conn)
	if err == nil {
		err = s.logIn()
	}
	g.lobby.Leave(raw)
	if err != nil {
		g.countBadInput(err)
		return
	}
	defer g.remove(s)
	s.run()
}

// logIn authenticates the app, and registers its session. The user name doesn't matter: the secret names the device.
func (s *session) logIn() error {
	auth, err := s.greet()
	if err != nil {
		return err
	}
	var p Profile
	secret := string(auth.Bytes(protocol.AuthPassword))
	if s.account, err = s.gateway.deps.LogIn(s.ctx, secret, s.conn.RemoteAddr().String()); err == nil {
		p, err = s.account.Profile()
	}
	s.profile.Store(&p)
	switch {
	case hasEnded(err) && s.account != nil:
		return s.hearEnded(auth)
	case hasEnded(err):
		return s.reject(protocol.WrongPassword, textRevoked)
	case err != nil:
		return s.putOff()
	case auth.Number(protocol.AuthOpus) == 0:
		return s.reject(protocol.WrongVersion, textNeedsOpus)
	case s.sendKey() != nil || !s.gateway.add(s):
		return s.putOff()
	}
	s.inbox = s.account.Inbox(inbox.Device{Proof: inbox.ByArrival, Means: state.ByApp, Backlog: backlog,
		Keep: s.gateway.deps.Keep})
	return nil
}

func hasEnded(err error) bool { return err != nil && fusion.FaultOf(err) == fusion.NotAllowed }

// greet exchanges versions, and returns the app's Authenticate message.
func (s *session) greet() (protocol.Message, error) {
	version := protocol.With(protocol.VersionShort, protocol.Short15).With(protocol.VersionLong, protocol.Long15).
		WithText(protocol.VersionRelease, "Guantong")
	if _, err := s.conn.Write(protocol.Append(nil, protocol.Version, version)); err != nil {
		return nil, err
	}
	for range maxLoginMessages {
		t, m, err := protocol.Read(s.conn, nil, maxLoginMessage)
		if err != nil || t == protocol.Authenticate {
			return m, err
		}
		if t == protocol.Version {
			s.out.format = protocol.FormatOf(m)
			s.release = string(m.Bytes(protocol.VersionRelease))
		}
	}
	return nil, protocol.ErrMalformed
}

var errRejected = errors.New("mumble: the log-in was refused")

// putOff ends a log-in for a passing fault. It sends no Reject, since apps try again only after a broken connection.
func (s *session) putOff() error {
	s.gateway.counters.refusedLogins.Add(1)
	return errRejected
}

func (s *session) reject(kind uint64, reason string) error {
	s.gateway.counters.refusedLogins.Add(1)
	m := protocol.With(protocol.RejectType, kind).WithText(protocol.RejectReason, reason)
	_, err := s.conn.Write(protocol.Append(nil, protocol.Reject, m))
	return errors.Join(errRejected, err)
}

// sendKey makes the key for datagrams. Without one Mumble sends no speech, even through TLS.
func (s *session) sendKey() error {
	var key, ours, theirs [protocol.KeySize]byte
	for _, b := range [][]byte{key[:], ours[:], theirs[:]} {
		if _, err := io.ReadFull(s.gateway.deps.Rand, b); err != nil {
			return err
		}
	}
	s.out.sealer, s.in.opener = protocol.NewCipher(key, ours, theirs)
	s.send(protocol.CryptSetup, protocol.Message{}.WithBytes(protocol.CryptKey, key[:]).
		WithBytes(protocol.CryptClientNonce, theirs[:]).WithBytes(protocol.CryptServerNonce, ours[:]))
	return nil
}
