package forward

import (
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// idleConnTimeout is how long an unused connection is kept for the next request.
const idleConnTimeout = 30 * time.Second

// Requests sends HTTP requests of this node's clients to other nodes. The node port authenticates both ends.
type Requests struct{ client *http.Transport }

// NewRequests returns Requests. others returns the addresses of the other nodes, by name.
func NewRequests(others func() map[string]string, dial func(ctx context.Context, address, node string) (net.Conn, error)) Requests {
	return Requests{&http.Transport{
		MaxIdleConnsPerHost: 2, IdleConnTimeout: idleConnTimeout, DisableCompression: true,
		DialContext: func(ctx context.Context, _, host string) (net.Conn, error) {
			name, _, err := net.SplitHostPort(host)
			if err != nil {
				return nil, err
			}
			b, err := hex.DecodeString(name) // Ask has encoded the node's name as the host
			if err != nil {
				return nil, err
			}
			node := string(b)
			address, ok := others()[node]
			if !ok {
				return nil, fmt.Errorf("there is no node %q", node)
			}
			return dial(ctx, address, node)
		},
	}}
}

// Ask sends a request to a node.
func (p Requests) Ask(node string, r *http.Request) (*http.Response, error) {
	// A node's name need not be a valid host name.
	r.URL.Scheme, r.URL.Host = "http", hex.EncodeToString([]byte(node))
	return p.client.RoundTrip(r)
}

// ServeRequests answers the HTTP requests that other nodes send with Requests, until ctx ends.
func ServeRequests(ctx context.Context, l net.Listener, h http.Handler, log *slog.Logger) error {
	var inFlight jobs.Group
	srv := &http.Server{
		Handler: inFlight.Handler(h), ReadHeaderTimeout: 5 * time.Second, IdleTimeout: 2 * idleConnTimeout, MaxHeaderBytes: 16 << 10,
		ErrorLog:    slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		BaseContext: func(net.Listener) context.Context { return context.WithoutCancel(ctx) },
	}
	stop := context.AfterFunc(ctx, func() { _ = srv.Close() })
	defer stop()
	if err := srv.Serve(plainListener{l}); ctx.Err() == nil {
		return fmt.Errorf("answer other nodes: %w", err)
	}
	return inFlight.Wait(context.WithoutCancel(ctx))
}

// plainListener hides from net/http that its connections use TLS already. Otherwise net/http hangs up, because
// it doesn't know their protocol (ALPN).
type plainListener struct{ net.Listener }

// Accept implements net.Listener.
func (l plainListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return struct{ net.Conn }{c}, nil
}
