package sipstack

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// A trunk registers while two calls begin: they all need the connection that isn't there yet.
func TestRequestsAtTheSameMomentShareAConnection(t *testing.T) {
	far, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = far.Close() }()
	var (
		malformed atomic.Uint64
		handlers  jobs.Group
		opened    atomic.Int32
		serving   sync.WaitGroup
		requests  sync.WaitGroup
	)
	ua, _, err := Stack(Parser(), nil, &malformed, &handlers, func(*sip.Request, sip.ServerTransaction) {})
	if err != nil {
		t.Fatal(err)
	}
	o := NewOpened()
	serving.Go(func() { _ = ua.TransportLayer().ServeTCP(o) })
	defer func() {
		_ = o.Close()
		serving.Wait()
		_ = ua.Close()
	}()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	peer := far.Addr().(*net.TCPAddr).AddrPort()
	for range 20 {
		requests.Go(func() {
			if err := o.Reach(ctx, ua, "tcp", peer, func(ctx context.Context) (net.Conn, error) {
				opened.Add(1)
				return Dialer().DialContext(ctx, "tcp", peer.String())
			}); err != nil {
				t.Error(err)
			}
		})
	}
	requests.Wait()
	if n := opened.Load(); n != 1 {
		t.Errorf("%d connections", n)
	}
}
