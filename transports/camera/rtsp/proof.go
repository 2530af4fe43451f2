package rtsp

import (
	"crypto/md5" //nolint:gosec // RFC 2617 §3.2.1: players that know nothing better
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/headers"
	"github.com/bluenviron/gortsplib/v5/pkg/liberrors"

	"github.com/guantong-net/guantong/transports/camera"
)

// challengeState is a connection's challenge, and the user who has answered it.
type challengeState struct {
	from       string // the client's address, or its network for IPv6
	nonce      string // empty: the random source failed
	user       string // empty: nobody has logged in; guarded by Server.mu
	loginTimer *time.Timer
	leaveLobby func()
}

// OnConnOpen implements gortsplib.ServerHandlerOnConnOpen. It closes the connection if nobody logs in within
// loginTimeout.
func (s *Server) OnConnOpen(c *gortsplib.ServerHandlerOnConnOpenCtx) {
	var nonce [16]byte
	login := &challengeState{from: camera.Origin(c.Conn.NetConn().RemoteAddr())}
	if _, err := io.ReadFull(s.deps.Rand, nonce[:]); err == nil {
		login.nonce = hex.EncodeToString(nonce[:])
	}
	login.leaveLobby = s.lobby.Enter(c.Conn.NetConn().RemoteAddr(), func() {
		s.count("too_many", 1)
		c.Conn.Close()
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conns[c.Conn] = login
	login.loginTimer = time.AfterFunc(s.loginTimeout, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if login.user == "" {
			s.bad["refused"]++
			c.Conn.Close()
		}
	})
}

// OnConnClose implements gortsplib.ServerHandlerOnConnClose.
func (s *Server) OnConnClose(c *gortsplib.ServerHandlerOnConnCloseCtx) {
	s.mu.Lock()
	login := s.conns[c.Conn]
	delete(s.conns, c.Conn)
	s.mu.Unlock()
	if login != nil {
		login.loginTimer.Stop()
		login.leaveLobby()
	}
}

// logIn notes a connection's user. It reports false if too many connections have one.
func (s *Server) logIn(login *challengeState, user string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	others := 0
	for _, o := range s.conns {
		if o.user != "" && o != login {
			others++
		}
	}
	if others >= maxConns {
		s.bad["too_many"]++
		return false
	}
	login.user = user
	return true
}

// admit authenticates a request (RFC 2617, digest with MD5). On failure res is the response to send, and an
// error also ends the connection. Basic authentication, which sends the password in the clear, is never
// accepted.
func (s *Server) admit(c *gortsplib.ServerConn, req *base.Request) (acc Account, res *base.Response, err error) {
	s.mu.Lock()
	login := s.conns[c]
	s.mu.Unlock()
	if login == nil || login.nonce == "" {
		return acc, status(base.StatusInternalServerError), errors.New("rtsp: no randomness")
	}
	var auth headers.Authorization
	hasDigest := auth.Unmarshal(req.Header["Authorization"]) == nil && auth.Method == headers.AuthMethodDigest
	if !hasDigest || auth.Nonce != login.nonce {
		return acc, s.challenge(login), nil
	}
	loggedIn := login.user != "" && login.user == auth.Username
	// Allow returns how long the client must still wait after wrong passwords.
	if !loggedIn && s.deps.Allow(login.from, auth.Username) > 0 {
		s.count("guesses_slowed", 1)
		return acc, status(base.StatusForbidden), liberrors.ErrServerAuth{}
	}
	acc, found := s.deps.Account(auth.Username)
	usableAccount := found && acc.HA1 != "" && auth.Realm == s.cfg.Realm
	if !usableAccount || !sameSource(req.URL, auth.URI) || !digestMatches(acc.HA1, &auth, string(req.Method)) {
		s.count("wrong_password", 1)
		return Account{}, s.challenge(login), liberrors.ErrServerAuth{}
	}
	if !loggedIn {
		s.deps.Success(login.from, auth.Username)
		if !s.logIn(login, auth.Username) {
			return Account{}, status(base.StatusServiceUnavailable), errors.New("rtsp: too many connections")
		}
		login.leaveLobby()
	}
	return acc, nil, nil
}

func (s *Server) challenge(p *challengeState) *base.Response {
	res := status(base.StatusUnauthorized)
	res.Header = base.Header{"WWW-Authenticate": headers.Authenticate{Method: headers.AuthMethodDigest, Realm: s.cfg.Realm, Nonce: p.nonce}.Marshal()}
	return res
}

func digestMatches(ha1 string, a *headers.Authorization, method string) bool {
	if a.Algorithm != nil && *a.Algorithm != headers.AuthAlgorithmMD5 {
		return false
	}
	want := md5Hex(strings.ToLower(ha1) + ":" + a.Nonce + ":" + md5Hex(method+":"+a.URI))
	return subtle.ConstantTimeCompare([]byte(want), []byte(strings.ToLower(a.Response))) == 1
}

func md5Hex(s string) string {
	sum := md5.Sum([]byte(s)) //nolint:gosec // as above
	return hex.EncodeToString(sum[:])
}

// sameSource reports whether a digest is for the source of the request. Players sign the whole URL or only its
// path, with or without the track.
func sameSource(u *base.URL, uri string) bool {
	first := func(path string) string {
		path, _, _ = strings.Cut(strings.Trim(path, "/"), "/")
		return path
	}
	v, err := url.Parse(uri)
	return err == nil && first(v.Path) == first(u.Path)
}
