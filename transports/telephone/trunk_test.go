package telephone

import (
	"context"
	"crypto/x509"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// TestATrunkRegistersAndCalls connects two gateways: one is the exchange, and the other registers with it as
// a subscriber.
func TestATrunkRegistersAndCalls(t *testing.T) {
	far, near := newSwitchboard(t), newSwitchboard(t)
	near.fullDuplex, far.fullDuplex = true, true
	exchange := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, far, far)
	s := serve(t, Config{UDP: "127.0.0.1:0", Trunks: []Trunk{{
		Name: "exchange", Hosts: []string{"127.0.0.1:9", exchange.Addr("udp").String()}[1:], Register: true, User: "1001", Password: "pw-1001",
		Codecs: []codec.ID{codec.PCMA}, Headers: map[string]string{"X-Site": "1"},
	}}}, accountList{}, near, near)
	deadline := time.After(10 * time.Second)
	for !s.TrunkUp("exchange") {
		select {
		case <-deadline:
			t.Fatal("the trunk did not register")
		case <-time.After(10 * time.Millisecond):
		}
	}
	if !exchange.Registered(11001) {
		t.Fatal("the exchange does not know the trunk")
	}
	line, err := s.Dial(t.Context(), switchboard.Target{Trunk: "exchange", Digits: "95001", From: "057112345678"})
	if err != nil {
		t.Fatal(err)
	}
	far.wait("the call", far.has("incoming 95001"))
	near.wait("its answer", near.has("answered"))
	if got := far.lines[0].Caller(); got.Unit != 11001 {
		t.Fatalf("the exchange sees %+v", got)
	}
	line.Hang(switchboard.Normal)
	far.wait("its end there", far.has("ended normal"))
	near.wait("its end here", near.has("ended normal"))

	// In the other direction the exchange calls its subscriber. There it is a call from the trunk, with no
	// known extension.
	back, err := exchange.Dial(t.Context(), switchboard.Target{Unit: 11001, From: "110"})
	if err != nil {
		t.Fatal(err)
	}
	near.wait("the call back", func() bool { return len(near.lines) == 1 })
	far.wait("its answer", far.has("answered"))
	if got := near.lines[0].Caller(); got.Trunk != "exchange" || got.Unit != 0 || got.Digits != "110" {
		t.Fatalf("caller %+v", got)
	}
	near.lines[0].Hang(switchboard.Normal)
	far.wait("end", func() bool { return far.count("ended normal") == 2 })
	_ = back
}

func TestATrunkThatRefusesSaysWhy(t *testing.T) {
	far, near := newSwitchboard(t), newSwitchboard(t)
	far.onIncoming = func(l switchboard.Line, _ string) { l.Hang(switchboard.BusyHere) }
	exchange := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, far, far)
	s := serve(t, Config{UDP: "127.0.0.1:0", Trunks: []Trunk{{
		Name: "x", Hosts: []string{exchange.Addr("udp").String()}, User: "1001", Password: "pw-1001",
	}}}, accountList{}, near, near)
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	near.wait("busy", near.has("ended busy"))
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "sip:evil"}); err == nil {
		t.Fatal("invalid digits were dialled")
	}
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "y", Digits: "110"}); err == nil {
		t.Fatal("an unknown trunk was dialled")
	}
}

// After a power cut the name server comes back later than this server.
func TestATrunkIsFoundByItsName(t *testing.T) {
	far, near := newSwitchboard(t), newSwitchboard(t)
	exchange := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, far, far)
	_, port, _ := net.SplitHostPort(exchange.Addr("udp").String())
	var asked atomic.Int32
	s := serveWith(t, Config{UDP: "127.0.0.1:0", Trunks: []Trunk{{Name: "x", Hosts: []string{"exchange.example:" + port}, User: "1001", Password: "pw-1001"}}}, Deps{
		Accounts: accountList{}, Incoming: near, Events: near,
		Resolve: func(_ context.Context, host string) ([]netip.Addr, error) {
			if asked.Add(1) == 1 || host != "exchange.example" {
				return nil, errors.New("no name server")
			}
			return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
		},
	})
	deadline := time.After(time.Minute) // it asks again at once, not only at the next registration
	for !s.TrunkUp("x") || !s.guard.Knows(netip.MustParseAddrPort("127.0.0.1:9")) {
		select {
		case <-deadline:
			t.Fatal("the trunk's name wasn't resolved")
		case <-time.After(10 * time.Millisecond):
		}
	}
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	far.wait("the call", far.has("incoming 110"))
}

// The certificates of exchanges are for their names.
func TestATrunkByTLSShowsACertificateOfItsName(t *testing.T) {
	for _, name := range []string{"exchange.example", "other.example"} {
		t.Run(name, func(t *testing.T) {
			far, near := newSwitchboard(t), newSwitchboard(t)
			cert := selfSigned(t, name)
			exchange := serve(t, Config{TLS: "127.0.0.1:0", TLSConfig: cert}, accountList{extension(11001, "1001")}, far, far)
			_, port, _ := net.SplitHostPort(exchange.Addr("tls").String())
			leaf, err := x509.ParseCertificate(cert.Certificates[0].Certificate[0])
			if err != nil {
				t.Fatal(err)
			}
			ours := selfSigned(t)
			ours.RootCAs = x509.NewCertPool()
			ours.RootCAs.AddCert(leaf)
			s := serveWith(t, Config{TLS: "127.0.0.1:0", TLSConfig: ours, Trunks: []Trunk{{
				Name: "x", Hosts: []string{"exchange.example:" + port}, Transport: "tls", User: "1001", Password: "pw-1001",
			}}}, Deps{Accounts: accountList{}, Incoming: near, Events: near, Resolve: func(context.Context, string) ([]netip.Addr, error) {
				return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
			}})
			line, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"})
			if err != nil {
				t.Fatal(err)
			}
			if name != "exchange.example" {
				near.wait("its end", near.has("ended no_answer"))
				return
			}
			near.wait("the answer", near.has("answered"))
			line.Hang(switchboard.Normal)
			far.wait("the end there", far.has("ended normal"))
		})
	}
}

// A router that has forgotten a connection drops its packets silently. The kernel must end such a connection
// soon.
func TestAConnectionToATrunkEndsWhenNothingArrives(t *testing.T) {
	far, near := newSwitchboard(t), newSwitchboard(t)
	exchange := serve(t, Config{TCP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, far, far)
	addr := exchange.Addr("tcp").String()
	s := serve(t, Config{TCP: "127.0.0.1:0", Trunks: []Trunk{{Name: "x", Hosts: []string{addr}, Transport: "tcp", User: "1001", Password: "pw-1001"}}}, accountList{}, near, near)
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	near.wait("the answer", near.has("answered"))
	conn, ok := s.ua.TransportLayer().Pool("tcp").Get(addr).(*sip.TCPConnection)
	if !ok {
		t.Fatal("no connection")
	}
	defer func() { _, _ = conn.TryClose() }()
	ours, ok := conn.Conn.(interface{ NetConn() net.Conn })
	if !ok {
		t.Fatalf("the stack opened it: %T", conn.Conn)
	}
	raw, err := ours.NetConn().(*net.TCPConn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	var ms int
	if e := raw.Control(func(fd uintptr) { ms, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT) }); e != nil || err != nil || ms != 20000 {
		t.Errorf("TCP_USER_TIMEOUT is %d ms, want 20000: %v, %v", ms, e, err)
	}
}
