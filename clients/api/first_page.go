package api

import (
	"context"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// FirstPage sets a fresh server up by a join code.
type FirstPage interface {
	IsOpen() bool
	// Join checks the request's password itself, since nobody has logged in yet.
	Join(ctx context.Context, q wire.JoinRequest) (wire.JoinReply, error)
}

// ErrHasSite refuses a join code at a server whose site is in use.
var ErrHasSite = fusion.E(fusion.Conflict, "server_in_use", "this server has a site that is in use")

// firstPageRoutes serves the first page of a fresh server.
type firstPageRoutes struct{ page FirstPage }

func (s *firstPageRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /first-page", handler: answer(s.get), guard: anybody,
			summary: "Whether this server is fresh, and takes a join code."},
		{pattern: "POST /first-page", handler: withReader(s.join).onlyByHTTP(), guard: anybody, limit: 4 << 20,
			timeout: 3 * time.Minute,
			summary: "Give a fresh server a join code. It deletes its trial site, and starts again with a new certificate."},
	}}
}

func (s *firstPageRoutes) isOpen() bool { return s.page != nil && s.page.IsOpen() }

func (s *firstPageRoutes) get(*http.Request) (wire.FirstPage, error) {
	return wire.FirstPage{Open: s.isOpen()}, nil
}

func (s *firstPageRoutes) join(r *http.Request, read bodyReader[wire.JoinRequest]) (wire.JoinReply, error) {
	if !s.isOpen() { // before a stranger's large body is read
		return wire.JoinReply{}, ErrHasSite
	}
	var q wire.JoinRequest
	if err := read(&q); err != nil {
		return wire.JoinReply{}, err
	}
	return s.page.Join(r.Context(), q)
}
