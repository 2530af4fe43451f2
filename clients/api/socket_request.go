package api

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// A phone sends its small requests over its WebSocket. Otherwise a warning to thousands would cost as many TLS
// handshakes, and a call for help would wait among them. HTTP/2 would still cost each phone a second
// connection.

const (
	maxSocketRequests = 16      // of one connection at a time
	maxSocketReply    = 4 << 10 // octets; more would delay floor messages on a thin link
)

var errUseHTTP = fusion.E(fusion.Conflict, "use_http", "send this request by HTTP")

// socketLogin is what a WebSocket's requests take from the request that opened it.
type socketLogin struct{ token, host, remote string }

// fitsSocket excludes files, cookies, long work, and the routes that take no session.
func (rt route) fitsSocket() bool {
	return rt.handler.onlyJSON && rt.guard <= loggedIn && rt.timeout == 0
}

// request serves an HTTP request with the same checks as any other. It goes on if the connection ends.
func (c *conn) request(ctx context.Context, f clientFrame) error {
	ctx = context.WithoutCancel(ctx)
	r, err := http.NewRequestWithContext(ctx, f.Method, apiRoot+f.Path, strings.NewReader(f.Body))
	if err != nil || f.ID == nil || !strings.HasPrefix(f.Path, "/") {
		return bad("bad_message", "a request has an id, a method, and a path below %s", apiRoot)
	}
	r.Host, r.RemoteAddr = c.login.host, c.login.remote
	r.Header.Set("Authorization", "Bearer "+c.login.token)
	r.Header.Set("Via", "websocket") // so it never counts as loopback
	if !f.Request.IsZero() {
		r.Header.Set("Idempotency-Key", f.Request.String())
	}
	id := f.ID
	serve := func() {
		defer c.hub.recoverSocket()
		w := &socketReply{header: make(http.Header), status: http.StatusOK}
		c.hub.socketMux.ServeHTTP(w, r)
		c.requests.Add(-1)
		c.respond(id, r, w)
	}
	if c.requests.Add(1) > maxSocketRequests || !c.hub.tasks.GoOn(&c.hub.workers, serve) {
		c.requests.Add(-1)
		return errUseHTTP
	}
	return nil
}

func (c *conn) respond(id *int64, r *http.Request, w *socketReply) {
	isJSON := w.status == http.StatusNoContent || w.header.Get("Content-Type") == "application/json"
	if !isJSON || (w.body.Len() > maxSocketReply && !isMutating(r.Method)) {
		c.reply(id, errUseHTTP)
		return
	}
	retryAfter, _ := strconv.Atoi(w.header.Get("Retry-After")) // 0 without the header
	c.send(responseFrame{"response", id, w.status, retryAfter, w.body.Bytes()})
}

type responseFrame struct {
	T          string          `json:"t"`
	Re         *int64          `json:"re"`
	Status     int             `json:"status"`
	RetryAfter int             `json:"retry_after,omitempty"` // seconds
	Body       json.RawMessage `json:"body,omitempty"`
}

// socketReply is the http.ResponseWriter of such a request.
type socketReply struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (w *socketReply) Header() http.Header         { return w.header }
func (w *socketReply) WriteHeader(status int)      { w.status = status }
func (w *socketReply) Write(p []byte) (int, error) { return w.body.Write(p) }

// muxForSockets has the routes that fit. For any other path it answers without JSON.
func (s *Server) muxForSockets() http.Handler {
	mux := http.NewServeMux()
	for _, rt := range s.routes {
		method, path := rt.address()
		if rt.fitsSocket() {
			mux.Handle(method+" "+path, s.routeHandler(rt))
		} else { // a wider pattern mustn't take its place
			mux.Handle(method+" "+path, http.NotFoundHandler())
		}
	}
	return s.rateLimit(s.recoverPanics(mux))
}
