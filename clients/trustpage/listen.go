package trustpage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"golang.org/x/net/netutil"
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/transports"
)

// Settings are the section "trust" of the configuration.
type Settings struct {
	// Listen is the address of the plain HTTP listener. Without a host it takes the console's. Empty: none.
	Listen string `yaml:"listen" address:"host:port"`
}

// Limits of the plain listener. A visit makes four requests.
const (
	maxConnections = 512
	requestRate    = 100 // per second
	requestBurst   = 2000
)

// Listener serves plain HTTP. A nil Listener serves nothing.
type Listener struct {
	socket net.Listener
	log    *slog.Logger
}

// Open opens the plain listener; console is the address where the console listens. It returns nil if there
// is to be none. If the listener is optional, a busy port is only logged.
func (c Settings) Open(ctx context.Context, console string, optional bool, log *slog.Logger) (*Listener, error) {
	if c.Listen == "" {
		return nil, nil
	}
	address := c.Listen
	if host, port, err := net.SplitHostPort(address); err == nil && host == "" {
		host, _, _ = net.SplitHostPort(console) // the configuration was checked
		address = net.JoinHostPort(host, port)
	}
	socket, err := transports.ListenTCP(ctx, address)
	if err != nil && optional {
		log.Warn("the certificate page is served by HTTPS only, at /trust/; set trust.listen to a free port", "error", err)
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("trust.listen: %w", err)
	}
	return &Listener{socket: socket, log: log}, nil
}

// Port returns the listener's port, or 0.
func (l *Listener) Port() int {
	if l == nil {
		return 0
	}
	return l.socket.Addr().(*net.TCPAddr).Port
}

// Close closes a listener that never served.
func (l *Listener) Close() error {
	if l == nil {
		return nil
	}
	return l.socket.Close()
}

// Serve answers requests until ctx ends.
func (l *Listener) Serve(ctx context.Context, h http.Handler) error {
	if l == nil {
		return nil
	}
	srv := &http.Server{
		Handler: rateLimited(h, rate.NewLimiter(requestRate, requestBurst)), MaxHeaderBytes: 16 << 10,
		ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, ErrorLog: slog.NewLogLogger(l.log.Handler(), slog.LevelDebug),
	}
	srv.SetKeepAlivesEnabled(false) // idle browsers would use up the connections
	stop := context.AfterFunc(ctx, func() { _ = srv.Close() })
	defer stop()
	if err := srv.Serve(netutil.LimitListener(l.socket, maxConnections)); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve the certificate page: %w", err)
	}
	return nil
}

func rateLimited(next http.Handler, limiter *rate.Limiter) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !limiter.Allow() {
			w.Header().Set("Retry-After", "1")
			http.Error(w, "请求过多，请稍后再试。Too many requests: try again in a moment.", http.StatusTooManyRequests)
			return
		}
		next.ServeHTTP(w, r)
	})
}
