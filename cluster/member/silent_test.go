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

// chanListener is a listener for connections made by the test.
type chanListener chan net.Conn

func (c chanListener) Accept() (net.Conn, error) {
	if conn, open := <-c; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (c chanListener) Close() error   { close(c); return nil }
func (c chanListener) Addr() net.Addr { return nil }

func TestSilentNewNodeDoesNotDelayAStop(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g, _ := newTestRegistrar(t)
		l := make(chanListener)
		stop := leaks.New(t).Run(func(ctx context.Context) error { return g.Serve(ctx, l) })
		client, server := net.Pipe()
		l <- server
		go func() { _, _ = client.Read(make([]byte, 1000)) }() // reads the refusal or the end
		synctest.Wait()
		began := time.Now()
		stop()
		_ = client.Close()
		if took := time.Since(began); took >= requestTimeout {
			t.Errorf("Serve took %v to return", took)
		}
	})
}
