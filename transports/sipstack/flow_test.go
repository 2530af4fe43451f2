package sipstack

import (
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/emiago/sipgo"
	"github.com/emiago/sipgo/sip"
)

// A sender that hangs up at once can't make us connect to the address in its Via header.
func TestAnAnswerGoesNowhereElse(t *testing.T) {
	ua, err := sipgo.NewUA()
	if err != nil {
		t.Fatal(err)
	}
	srv, err := sipgo.NewServer(ua)
	if err != nil {
		t.Fatal(err)
	}
	const times = 300
	var handled sync.WaitGroup
	handled.Add(times)
	srv.OnMessage(func(req *sip.Request, tx sip.ServerTransaction) {
		_ = tx.Respond(sip.NewResponseFromRequest(req, 200, "OK", nil)) // fails: the sender is gone
		handled.Done()
	})
	ours, elsewhere := listen(t), listen(t)
	var misdirected atomic.Int32
	var serving sync.WaitGroup
	serving.Go(func() { _ = srv.ServeTCP(Keep(ours, ua.TransportLayer().Pool("tcp"))) })
	serving.Go(func() {
		for {
			c, err := elsewhere.Accept()
			if err != nil {
				return
			}
			misdirected.Add(1)
			_ = c.Close()
		}
	})
	for i := range times {
		c, err := net.Dial("tcp", ours.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_, _ = fmt.Fprintf(c, "MESSAGE sip:a@b SIP/2.0\r\nVia: SIP/2.0/TCP %s;branch=z9hG4bK%d\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:a@b>\r\nCall-ID: %d\r\nCSeq: 1 MESSAGE\r\nContent-Length: 0\r\n\r\n", elsewhere.Addr(), i, i)
		_ = c.Close()
	}
	handled.Wait()
	_, _ = ours.Close(), elsewhere.Close()
	serving.Wait()
	if n := misdirected.Load(); n > 0 {
		t.Errorf("%d of %d requests made us connect to the address in Via", n, times)
	}
	_ = ua.Close()
}

func listen(t *testing.T) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// TestATransactionMayEndWithNothing covers a transaction that gives neither an answer nor an error.
func TestATransactionMayEndWithNothing(t *testing.T) {
	if Final(nil, nil) == nil || Final(sip.NewResponse(200, "OK"), nil) == nil {
		t.Error("Final accepts a missing or incomplete answer")
	}
}
