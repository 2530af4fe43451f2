package webrtc

import (
	"errors"
	"net"
	"net/netip"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/udp"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestAWildcardSocketKeepsTheOrderAndAnswersFromTheAskedAddress(t *testing.T) {
	needs.IPv6(t)
	s, err := New(Config{Listen: "[::]:0"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.sock.Close(&s.wg)
	for _, host := range []string{"127.0.0.2", "::1"} {
		asked := netip.AddrPortFrom(netip.MustParseAddr(host), s.Addr().Port())
		client, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(asked)) // it hears no other address
		if err != nil {
			t.Fatalf("%s: %v", host, err)
		}
		defer client.Close()
		const count = udp.BatchSize/2 + 1 // more than two calls receive
		for i := range count {
			_, _ = client.Write(make([]byte, 1+i))
		}
		for i := range count {
			data, from, err := s.sock.Read()
			rightPath := from.Local == asked.Addr() && from.Remote.String() == client.LocalAddr().String()
			if err != nil || len(data) != 1+i || !rightPath {
				t.Fatalf("datagram %d: %d octets, %v, %v", i, len(data), from, err)
			}
			s.sock.Send(data, udp.NewDestination(s.sock.Family, from))
			if n, err := client.Read(make([]byte, count)); n != 1+i {
				t.Fatalf("answer %d: %d octets, %v", i, n, err)
			}
		}
	}
}

func TestAClosedSocketEndsItsReader(t *testing.T) {
	s := newTestServer(t)
	var ended error
	s.wg.Go(func() { ended = s.read() })
	if err := s.sock.Close(&s.wg); err != nil || !errors.Is(ended, net.ErrClosed) {
		t.Errorf("close: %v; the reader: %v", err, ended)
	}
}
