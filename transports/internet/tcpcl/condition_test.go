package tcpcl_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/tcpcl"
)

// fakeNode is a listener that answers each connection with a given function.
func fakeNode(t *testing.T, answer func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_ = c.SetDeadline(time.Now().Add(10 * time.Second))
			answer(c)
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func TestAPeerOfNoUseIsNamedWithTheReason(t *testing.T) {
	replyWith := func(text string) func(net.Conn) {
		return func(c net.Conn) {
			_, _ = io.ReadFull(c, make([]byte, 6)) // the contact header
			_, _ = c.Write([]byte(text))
			_, _ = c.Read(make([]byte, 100))
		}
	}
	_, roots := foreignCert(t, func(*x509.Certificate) {})
	for _, c := range []struct {
		name, why, fault string
		plain            bool
		answer           func(net.Conn)
	}{
		{"version 3, as ION", "another version", transports.FaultRefused, true, replyWith("dtn!\x03\x00\x00\x1e")},
		{"a web server", "isn't a TCPCL node", transports.FaultRefused, true, replyWith("HTTP/1.1 400")},
		{"no TLS", "no TLS", transports.FaultRefused, false, replyWith("dtn!\x04\x00")},
		{"TLS that fails", "TLS with", transports.FaultRefused, false, replyWith("dtn!\x04\x01no TLS record")},
		{"a node that knows us not", "closes the connection", transports.FaultRefused, true, func(net.Conn) {}},
		{"another node", "isn't the one", transports.FaultRefused, true, func(conn net.Conn) {
			replyWith("dtn!\x04\x00" +
				string(tcpcl.Init{SegmentMRU: 1000, TransferMRU: 1000, NodeID: "ipn:7.0"}.Append(nil)))(conn)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			here := newSite(t, 1)
			here.open(t, []*tcpcl.Peer{{Name: "县", Node: bundle.IPN(9000, 0), Plain: c.plain, Roots: roots, Address: fakeNode(t, c.answer)}})
			wantFault(t, here.bearer, c.fault, c.why)
		})
	}
	t.Run("nobody", func(t *testing.T) {
		l, err := net.Listen("tcp", "127.0.0.2:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		_, port, _ := net.SplitHostPort(l.Addr().String())
		here := newSite(t, 1)
		here.open(t, []*tcpcl.Peer{{Name: "县", Node: bundle.IPN(9000, 0), Plain: true, Address: "127.0.0.3:" + port}})
		wantFault(t, here.bearer, transports.FaultNoAnswer, "doesn't answer")
	})
}

func wantFault(t *testing.T, b *tcpcl.Bearer, fault, why string) {
	t.Helper()
	var st transports.GatewayState
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); <-time.After(5 * time.Millisecond) {
		if st = b.Peers()[0]; st.Fault == fault && strings.Contains(st.Why, why) && !st.Up && st.Name == "县" {
			return
		}
	}
	t.Errorf("%+v instead of %s: %s", st, fault, why)
}

// openWithSlowRedial opens a site that waits an hour before it dials again.
func openWithSlowRedial(t *testing.T, p *tcpcl.Peer) (*tcpcl.Bearer, chan transports.BundleLink) {
	t.Helper()
	b := tcpcl.New(tcpcl.Config{Self: 1, Listen: "127.0.0.1:0", Peers: []*tcpcl.Peer{p}, Every: time.Hour})
	if err := b.Open(t.Context()); err != nil {
		t.Fatal(err)
	}
	links := make(chan transports.BundleLink, 16)
	leaks.New(t).Run(func(ctx context.Context) error {
		return b.Run(ctx, func(l transports.BundleLink) { links <- l })
	})
	return b, links
}

func TestAPeerThatDialsInIsDialledAtOnceAndElseSentToOnItsConnection(t *testing.T) {
	dialled := make(chan struct{}, 16)
	at := fakeNode(t, func(net.Conn) { dialled <- struct{}{} }) // the node can't be used yet
	b, links := openWithSlowRedial(t, &tcpcl.Peer{Name: "hdtn", Node: bundle.IPN(9000, 0), Plain: true, Address: at, From: loopback(), Carries: []fusion.Site{2}})
	<-dialled
	firstDialFailed := func() bool { return b.Peers()[0].Fault == transports.FaultRefused }
	for deadline := time.Now().Add(10 * time.Second); !firstDialFailed(); <-time.After(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the first attempt is not over")
		}
	}
	conn, reply := dialAsForeign(t, b.Addr().String(), "ipn:9000.0", nil)
	if !bytes.Contains(reply, []byte("ipn:1.0")) {
		t.Fatalf("%q", reply)
	}
	defer conn.Close()
	select {
	case <-dialled:
	case <-time.After(10 * time.Second):
		t.Fatal("the peer wasn't dialled after it had connected to us")
	}
	l := <-links
	for deadline := time.Now().Add(10 * time.Second); !slices.Equal(l.Carries(), []fusion.Site{2}); <-time.After(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the incoming connection isn't used for sending although dialling fails")
		}
	}
}
