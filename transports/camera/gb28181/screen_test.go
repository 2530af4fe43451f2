package gb28181

import (
	"net"
	"testing"
	"time"
)

// After a power cut all devices of a site reconnect from one address while their old connections still exist.
func TestDevicesBehindOneAddressConnectAgain(t *testing.T) {
	s := idleServer(t)
	s.cfg.Accepted = 2
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	if err := l.SetDeadline(time.Now().Add(30 * time.Second)); err != nil {
		t.Fatal(err)
	}
	screened := s.connections().Listen(l)
	for range 2 * s.cfg.Accepted {
		device, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = device.Close() }()
		accepted, err := screened.Accept()
		if err != nil {
			t.Fatalf("%v, and %d are refused", err, s.bad.flood.Load())
		}
		defer func() { _ = accepted.Close() }()
	}
}
