package member

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// callers is a listener for connections made by the test.
type callers chan net.Conn

func (c callers) Accept() (net.Conn, error) {
	if conn, open := <-c; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (c callers) Close() error   { close(c); return nil }
func (c callers) Addr() net.Addr { return nil }

func TestSilentNewNodeDoesNotDelayAStop(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g, _ := newGate(t)
		l := make(callers)
		stop := leaks.New(t).Run(func(ctx context.Context) error { return g.Serve(ctx, l) })
		here, there := net.Pipe()
		l <- there
		go func() { _, _ = here.Read(make([]byte, 1000)) }() // reads the refusal or the end
		synctest.Wait()
		began := time.Now()
		stop()
		_ = here.Close()
		if took := time.Since(began); took >= requestLimit {
			t.Errorf("Serve took %v to return", took)
		}
	})
}
