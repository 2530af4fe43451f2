package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// route is one address of the API. openapi.yaml and the console's types are generated from the routes.
type route struct {
	pattern string // the method, and the path below apiRoot
	handler handler
	summary string // for the API's users
	query   string // the names of its query parameters, separated by blanks

	guard   guard
	right   identity.Right // "" for none
	limit   int64          // octets of the body; 0: maxBody; -1: the handler limits it
	timeout time.Duration  // 0: requestTimeout; or noTimeout
	canWait bool           // an overloaded node may refuse it
	root    bool           // the path isn't below apiRoot

	tooLarge error // replaces the usual refusal of a body above the limit
}

const apiRoot = "/api/v1"

// address gives the route's method and its whole path.
func (rt route) address() (method, path string) {
	method, path, _ = strings.Cut(rt.pattern, " ")
	if !rt.root {
		path = apiRoot + path
	}
	return method, path
}

// requestTimeout is how long a request may take, including its commit.
const requestTimeout = 15 * time.Second

// noTimeout lets a route run for as long as it needs.
const noTimeout = -1

// isMutating reports whether a request may change something.
func isMutating(method string) bool { return method != http.MethodGet && method != http.MethodHead }

// routeHandler checks who may use a route, serves it, and answers errors.
func (s *Server) routeHandler(rt route) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.serve(rt, w, r); err != nil {
			s.refuse(w, r, err)
		}
	})
}

func (s *Server) serve(rt route, w http.ResponseWriter, r *http.Request) error {
	limit, timeout := cmp.Or(rt.limit, maxBody), cmp.Or(rt.timeout, requestTimeout)
	if limit > 0 {
		r.Body = http.MaxBytesReader(w, r.Body, limit)
	}
	rc := http.NewResponseController(w)
	if timeout > 0 {
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		r = r.WithContext(ctx)
		deadline := time.Now().Add(timeout)
		_ = rc.SetReadDeadline(deadline) // an httptest.ResponseRecorder doesn't support it
		_ = rc.SetWriteDeadline(deadline.Add(5 * time.Second))
	}
	masked := rt.guard == screenLink // visitors see a screen
	if rt.guard == screenLink {
		if err := s.guards.admitScreen(r); err != nil {
			return err
		}
	} else if rt.guard == mapViewer {
		if err := s.guards.admitMapViewer(r); err != nil {
			return err
		}
	} else if rt.guard == partnerSecret {
		p, err := s.guards.admitPartner(r)
		if err != nil {
			return err
		}
		r = r.WithContext(context.WithValue(r.Context(), partnerKey{}, p))
	} else if rt.guard != anybody {
		c, err := s.callers.identify(r)
		if err != nil {
			s.guards.notePartnerAstray(r)
			return err
		}
		if err := s.guards.admit(rt, r, c); err != nil {
			return err
		}
		r = r.WithContext(withCaller(r.Context(), c))
		masked = c.Masked
	}
	if limit > 0 && r.ContentLength > limit {
		return cmp.Or(rt.tooLarge, readError(&http.MaxBytesError{Limit: limit}))
	}
	serve := rt.handler.serve
	if masked {
		serve = rt.handler.serveMasked
	}
	err := serve(w, r)
	if c := callerOf(r); c != nil && err != nil && isMutating(r.Method) && fusion.FaultOf(err) == fusion.NotAllowed {
		s.audit.Refusal(refusalOf(c, r, err))
	}
	return err
}

// mux makes the handler of all routes.
func (s *Server) mux() http.Handler {
	mux := http.NewServeMux()
	for _, rt := range s.routes {
		method, path := rt.address()
		mux.Handle(method+" "+path, s.routeHandler(rt))
	}
	mux.HandleFunc("/api/", func(w http.ResponseWriter, r *http.Request) { s.refuse(w, r, errNotFound) })
	s.apiMux = mux
	mux.HandleFunc("GET "+reachPage, s.nodes.serveReachPage)
	if s.deps.Console != nil {
		mux.Handle("/", s.deps.Console)
	} else {
		mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { s.refuse(w, r, errNotFound) })
	}
	return s.tasks.Handler(s.behindProxy(s.rateLimit(s.securityHeaders(s.nodes.cors(s.recoverPanics(mux))))))
}

// recoverPanics answers a panic with an error, so that it ends one request and not the server.
func (s *Server) recoverPanics(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			p := recover()
			if p == nil {
				return
			}
			if p == http.ErrAbortHandler {
				panic(p)
			}
			s.counters.panics.Inc()
			s.refuse(w, r, fmt.Errorf("panic: %v", p))
		}()
		next.ServeHTTP(w, r)
	})
}

func (s *Server) securityHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Content-Security-Policy", s.nodes.policy(r))
		h.Set("Permissions-Policy", "microphone=(self), hid=(self), speaker-selection=(self), geolocation=(self), camera=(self), display-capture=(self)")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		if r.TLS != nil && s.cfg.HSTS {
			h.Set("Strict-Transport-Security", "max-age=31536000")
		}
		if len(r.URL.Path) >= 5 && r.URL.Path[:5] == "/api/" {
			h.Set("Cache-Control", "no-store")
		}
		next.ServeHTTP(w, r)
	})
}
