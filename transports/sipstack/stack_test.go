package sipstack

import (
	"context"
	"net"
	"runtime"
	"sync/atomic"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/leaks"
)

// oneRequestConn is a socket that gives one request and then is closed.
type oneRequestConn struct {
	net.PacketConn
	given bool
}

func (c *oneRequestConn) ReadFrom(b []byte) (int, net.Addr, error) {
	if c.given {
		return 0, nil, net.ErrClosed
	}
	c.given = true
	return copy(b, register), &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 9}, nil
}

func TestARequestAtTheEndLeavesNoSocketOpen(t *testing.T) {
	// So that the request is handled only after the socket's end.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var handlers jobs.Group
	ua, _, err := Stack(Parser(), nil, new(atomic.Uint64), &handlers, func(*sip.Request, sip.ServerTransaction) {
		t.Error("a request was handled after Close")
	})
	if err != nil {
		t.Fatal(err)
	}
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = socket.Close() }()
	handlers.Close()
	leaks.New(t).Run(func(context.Context) error {
		_ = ua.TransportLayer().ServeUDP(&oneRequestConn{PacketConn: socket})
		return ua.Close()
	})()
}
