package api

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// Some data are at one node only: its recordings of pictures, and what a connected camera says. A client can
// ask any node: that one passes the request on with the client's token. The other node checks the same rights
// and audits the same user.

// Others reaches the site's other nodes.
type Others interface {
	// Names lists them, reachable or not.
	Names() []string
	// Has returns the other node that has a source. It is empty if none has it, or this node does.
	Has(source fusion.ID) string
	// Ask sends a request to one of them, where ForNodes handles it. The URL has only a path and a query.
	Ask(node string, r *http.Request) (*http.Response, error)
}

const (
	fromHeader      = "Guantong-From"  // the client's address, as the asking node sees it
	sessionHeader   = "Guantong-As"    // the client's session (identity.Saved), which may be new to the other node
	forwardedPrefix = "/api/v1/video/" // only these paths are passed on, and those of devices, partners, radios and TAK feeds
	nodeListTimeout = 3 * time.Second  // for other nodes to list their recordings
	maxNodeList     = 16 << 20         // octets of such a list
)

type forwardedKey struct{}

// ForNodes handles requests that other nodes pass on for their clients. Use it only for connections that are
// proved to come from a node of this site.
func (s *Server) ForNodes() http.Handler {
	return s.recoverPanics(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path := r.URL.Path; !strings.HasPrefix(path, forwardedPrefix) && path != apiRoot+reloadPath &&
			!strings.HasPrefix(path, apiRoot+partnersPath) && path != apiRoot+screenPartnersPath &&
			path != apiRoot+takTargetsPath && !strings.HasPrefix(path, apiRoot+radiosPath) &&
			!strings.HasPrefix(path, apiRoot+equipmentPath+"/") {
			s.refuse(w, r, errNotFound)
			return
		}
		if from := r.Header.Get(fromHeader); from != "" {
			if a, err := netip.ParseAddrPort(from); err == nil {
				r.RemoteAddr = a.String()
			}
		}
		var session identity.Saved
		if v := r.Header.Get(sessionHeader); v != "" && json.Unmarshal([]byte(v), &session) == nil {
			s.deps.Sessions.Merge([]identity.Saved{session})
		}
		s.apiMux.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), forwardedKey{}, true)))
	}))
}

// isForwarded reports whether another node has passed the request on. Then it must be answered here.
func isForwarded(r *http.Request) bool { return r.Context().Value(forwardedKey{}) != nil }

// forwarder passes a request on to the node that can answer it.
type forwarder struct {
	base
	others   Others
	sessions *identity.Sessions
	node     string
}

// targetNode gives the other node that must answer a request: the one that it names, else the one that has
// the source. It is empty if that is this node.
func (f *forwarder) targetNode(r *http.Request, source fusion.ID) (string, error) {
	if f.others == nil || isForwarded(r) {
		return "", nil
	}
	node := r.URL.Query().Get("node")
	switch {
	case node == "" && !source.IsZero():
		return f.others.Has(source), nil
	case node == f.node || node == "":
		return "", nil
	case !slices.Contains(f.others.Names(), node):
		return "", fusion.E(fusion.NotFound, "node_unknown", "there is no node %q", input.Excerpt(node))
	}
	return node, nil
}

// atSource serves a route at the node that has the source in its path.
func (f *forwarder) atSource(h handler) handler {
	return h.through(func(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
		id, err := pathID(r, "id")
		if err != nil {
			return err
		}
		return f.serveOrForward(id, serve, w, r)
	})
}

// atNode serves a route at the node that its query names.
func (f *forwarder) atNode(h handler) handler {
	return h.through(func(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
		return f.serveOrForward(fusion.ID{}, serve, w, r)
	})
}

func (f *forwarder) serveOrForward(source fusion.ID, serve serveFunc, w http.ResponseWriter, r *http.Request) error {
	node, err := f.targetNode(r, source)
	switch {
	case err != nil:
		return err
	case node != "":
		return f.forward(w, r, node)
	}
	return serve(w, r)
}

// forward proxies a request to another node.
func (f *forwarder) forward(w http.ResponseWriter, r *http.Request, node string) error {
	res, err := f.askNode(r.Context(), r, node, r.Method, r.URL.RequestURI(), r.Body)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	for _, name := range []string{"Content-Type", "Content-Length", "Content-Range", "Content-Disposition", "Accept-Ranges", "Cache-Control", "ETag", "Location", "Retry-After"} {
		if v := res.Header.Get(name); v != "" {
			w.Header().Set(name, v)
		}
	}
	w.WriteHeader(res.StatusCode)
	if _, err := io.Copy(w, res.Body); err != nil && r.Context().Err() == nil {
		panic(http.ErrAbortHandler) // only this tells the client that the body is incomplete
	}
	return nil
}

// askNode sends a request to another node on behalf of the client that made r.
func (f *forwarder) askNode(
	ctx context.Context, r *http.Request, node, method, uri string, body io.Reader,
) (*http.Response, error) {
	q, err := http.NewRequestWithContext(ctx, method, uri, body)
	if err != nil {
		return nil, fmt.Errorf("ask node %s: %w", node, err)
	}
	tok, _ := token(r)
	q.Header.Set("Authorization", "Bearer "+tok)
	q.Header.Set(fromHeader, r.RemoteAddr)
	if c := callerOf(r); c != nil { // a situation screen has no session
		if session, err := json.Marshal(f.sessions.SavedOf(c.session)); err == nil {
			q.Header.Set(sessionHeader, string(session))
		}
	}
	sameRequest := uri == r.URL.RequestURI() // the client's headers don't apply to any other request
	for _, name := range []string{"Content-Type", "Idempotency-Key", "Range", "If-Range"} {
		if v := r.Header.Get(name); v != "" && sameRequest {
			q.Header.Set(name, v)
		}
	}
	res, err := f.others.Ask(node, q)
	if err != nil {
		f.log.Info("another node does not answer", "node", node, "error", err)
		return nil, fusion.E(fusion.CutOff, "node_away", "node %s does not answer", node)
	}
	return res, nil
}
