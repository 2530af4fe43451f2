package api

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// siteNodes knows the site's nodes, and the origins at which their pages are opened.
type siteNodes struct {
	announced func() []wire.NodeState
	origins   func() []string
	sockets   func() int
	node      string
	extraURLs []string

	nodeList atomic.Pointer[nodeList]
}

// states gives the state of the site's nodes, this one first.
func (s *siteNodes) states() []wire.NodeState {
	list := s.announced()
	if !slices.ContainsFunc(list, func(n wire.NodeState) bool { return n.Here }) {
		list = append(list, wire.NodeState{Node: s.node, Here: true, Reachable: true, State: "serving"})
	}
	slices.SortStableFunc(list, func(a, b wire.NodeState) int {
		switch {
		case a.Here && !b.Here:
			return -1
		case b.Here && !a.Here:
			return 1
		}
		return strings.Compare(a.Node, b.Node)
	})
	return list
}

// list lists the nodes that a client may use, this one first. It includes nodes that this one can't reach,
// since the client may reach them.
func (s *siteNodes) list() []wire.NodeInfo {
	out := []wire.NodeInfo{}
	for _, n := range s.states() {
		if n.URL != "" && n.Role != string(state.NodeRemoved) && n.Role != string(state.NodeJoining) {
			out = append(out, wire.NodeInfo{Node: n.Node, URL: n.URL, Media: n.Media, Down: !n.Here && !n.Reachable})
		}
	}
	for _, url := range s.extraURLs {
		url = strings.TrimSuffix(url, "/")
		if !slices.ContainsFunc(out, func(n wire.NodeInfo) bool { return n.URL == url }) {
			out = append(out, wire.NodeInfo{URL: url})
		}
	}
	return out
}

// pageOrigins lists the origins of the site's pages: the announced addresses of its nodes, and all names by
// which people open the console.
func (s *siteNodes) pageOrigins() (list []string) {
	for _, n := range s.list() {
		list = append(list, n.URL)
	}
	list = append(list, s.origins()...)
	slices.Sort(list)
	return slices.Compact(list)
}

// isSiteOrigin reports whether an Origin belongs to this site's pages.
func (s *siteNodes) isSiteOrigin(origin string) bool {
	return origin != "" && slices.Contains(s.pageOrigins(), origin)
}

type nodeList struct {
	nodes []wire.NodeInfo
	at    time.Time
}

// recent lets the welcomes of a crowd share the list for a second.
func (s *siteNodes) recent() []wire.NodeInfo {
	list := s.nodeList.Load()
	if list == nil || s.sockets() <= crowdSize || time.Since(list.at) > time.Second {
		list = &nodeList{s.list(), time.Now()}
		s.nodeList.Store(list)
	}
	return list.nodes
}

// checkPage refuses a log-in by a page of another site. Programs other than browsers send neither header.
func (s *siteNodes) checkPage(r *http.Request) error {
	origin := r.Header.Get("Origin")
	noBrowser := origin == "" && r.Header.Get("Sec-Fetch-Site") == ""
	if noBrowser || s.isSiteOrigin(origin) {
		return nil
	}
	return checkOrigin(r)
}

// checkOrigin refuses requests that a foreign page makes a browser send (CSRF). Browsers always name the
// Origin when they open a WebSocket or change something.
func checkOrigin(r *http.Request) error {
	foreign := fusion.E(fusion.NotAllowed, "foreign_origin", "this request comes from another page")
	origin := r.Header.Get("Origin")
	if origin == "" {
		if r.Header.Get("Sec-Fetch-Site") == "same-origin" {
			return nil
		}
		return foreign
	}
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return foreign
	}
	secure := u.Scheme == "https" || isLoopback(r)
	if !secure || !strings.EqualFold(u.Host, r.Host) {
		return foreign
	}
	return nil
}

// cors lets pages of the site's other nodes call here. They send a token, so their browsers need no cookie.
func (s *siteNodes) cors(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		origin := r.Header.Get("Origin")
		if origin == "" || !strings.HasPrefix(r.URL.Path, "/api/") {
			next.ServeHTTP(w, r)
			return
		}
		h := w.Header()
		h.Add("Vary", "Origin")
		if s.isSiteOrigin(origin) {
			h.Set("Access-Control-Allow-Origin", origin)
			h.Set("Access-Control-Expose-Headers", "Retry-After, Upload-Offset, Content-Range, Content-Disposition")
			if r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != "" {
				h.Set("Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE")
				h.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, Idempotency-Key, Upload-Offset, Range")
				h.Set("Access-Control-Max-Age", "600")
				w.WriteHeader(http.StatusNoContent)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// reachPage is an empty page. A console loads it in a frame to reach nodes that joined after the console was
// opened: the frame's policy names them, so the frame makes those requests.
const reachPage = "/reach.html"

// serveReachPage serves the empty page. Browsers must not cache it, since the policy changes with the nodes.
func (s *siteNodes) serveReachPage(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; connect-src 'self'"+s.otherOrigins(r)+"; frame-ancestors 'self'")
	h.Set("X-Frame-Options", "SAMEORIGIN")
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", "text/html; charset=utf-8")
	_, _ = io.WriteString(w, "<!doctype html><title>贯通</title>\n") // it fails only if the browser is gone
}

// contentPolicy lets the page load only what this node serves, and connect only to this node and (%s) the
// site's other nodes.
const contentPolicy = "default-src 'self'; connect-src 'self'%s; img-src 'self' data: blob:; media-src 'self' blob:; " +
	"style-src 'self' 'unsafe-inline'; worker-src 'self' blob:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// policy gives a page's Content-Security-Policy.
func (s *siteNodes) policy(r *http.Request) string {
	if strings.HasPrefix(r.URL.Path, "/api/") {
		return fmt.Sprintf(contentPolicy, "")
	}
	return fmt.Sprintf(contentPolicy, s.otherOrigins(r))
}

// otherOrigins lists the site's other origins for a policy's connect-src.
func (s *siteNodes) otherOrigins(r *http.Request) string {
	var list strings.Builder
	for _, page := range s.pageOrigins() {
		host, secure := strings.CutPrefix(page, "https://")
		if secure && host != r.Host && !strings.ContainsAny(host, " ;,'\"[") { // a policy can't name an IPv6 address
			list.WriteString(" " + page + " wss://" + host)
		}
	}
	return list.String()
}
