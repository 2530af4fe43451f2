package api_test

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/testbed/check/leaks"
)

// A WebSocket's handler takes over its connection, and the HTTP server doesn't wait for such handlers.
func TestServeWaitsForHandlersThatTookTheirConnection(t *testing.T) {
	begun, release := make(chan struct{}), make(chan struct{})
	var done atomic.Bool
	h := apitest.New(t, apitest.Options{Console: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if c, _, err := http.NewResponseController(w).Hijack(); err != nil {
			t.Error(err)
		} else {
			_ = c.Close()
		}
		close(begun)
		<-release
		done.Store(true)
	})})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	stop := leaks.New(t).Run(func(ctx context.Context) error { return h.API.Serve(ctx, ln, nil) })
	if _, err := http.Get("http://" + ln.Addr().String()); err == nil {
		t.Error("an answer came by a connection that was closed")
	}
	<-begun
	stopped := make(chan struct{})
	go func() { defer close(stopped); stop() }()
	for err = nil; err == nil; { // until the listener is closed
		var c net.Conn
		if c, err = net.Dial("tcp", ln.Addr().String()); err == nil {
			_ = c.Close()
		}
	}
	close(release)
	<-stopped
	if !done.Load() {
		t.Error("Serve has returned before its handler")
	}
}
