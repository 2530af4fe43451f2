package sipstack

import (
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
)

const register = "REGISTER sip:x SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.1:5060;branch=z9hG4bKx;rport\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:a@b>\r\nCall-ID: 1\r\nCSeq: 1 REGISTER\r\n\r\n"

// newScreen returns a screen that answers strangers with 401 and passes their MESSAGEs.
func newScreen() *Screen {
	return &Screen{
		Guard: NewGuard(Limits{Sources: 10}, time.Now), Parser: sip.NewParser(), Limited: new(atomic.Uint64), Malformed: new(atomic.Uint64),
		Stranger: func(req *sip.Request, _ netip.AddrPort) (bool, *sip.Response) {
			if req.Method == sip.MESSAGE {
				return true, nil
			}
			return false, sip.NewResponseFromRequest(req, 401, "Unauthorized", nil)
		},
	}
}

func TestWhatTheStackReads(t *testing.T) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	device, err := net.Dial("udp", conn.LocalAddr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = device.Close() }()
	s := newScreen()
	socket, buf := s.Socket(conn), make([]byte, 2000)
	message := strings.ReplaceAll(register, "REGISTER", "MESSAGE")
	// firstPassed sends datagrams, and returns the first one that reaches the stack.
	firstPassed := func(texts ...string) string {
		t.Helper()
		for _, text := range texts {
			if _, err := device.Write([]byte(text)); err != nil {
				t.Fatal(err)
			}
		}
		n, _, err := socket.ReadFrom(buf)
		if err != nil {
			t.Fatal(err)
		}
		return string(buf[:n])
	}
	readAnswer := func() string {
		t.Helper()
		n, err := device.Read(buf)
		if err != nil {
			t.Fatal(err)
		}
		return string(buf[:n])
	}
	rubbish := []string{"\r\n\r\n", "\x00\x01\x02\x03\x04\x05", strings.Replace(register, "Call-ID: 1\r\n", "", 1), "SIP/2.0 200 OK\r\n" + register[strings.Index(register, "Via"):]}
	if got := firstPassed(append(rubbish, register, message)...); got != message {
		t.Errorf("the stack reads %q", got)
	}
	_, port, _ := net.SplitHostPort(device.LocalAddr().String())
	if got := readAnswer(); !strings.HasPrefix(got, "SIP/2.0 401 ") || !strings.Contains(got, "rport="+port) || !strings.Contains(got, "received=127.0.0.1") {
		t.Errorf("a stranger is told %q", got)
	}
	if n := s.Malformed.Load(); n != 3 {
		t.Errorf("%d datagrams were counted as malformed, want 3", n)
	}
	// Now the device is known.
	s.Guard.HoldHost(netip.MustParseAddr("127.0.0.1"))
	if got := firstPassed("\r\n\r\n", register); got != register {
		t.Errorf("of a known device the stack reads %q", got)
	}
	if got := readAnswer(); got != "\r\n" {
		t.Errorf("a keep-alive gets %q", got)
	}
}

func FuzzDatagram(f *testing.F) {
	f.Add([]byte(register))
	f.Add([]byte(strings.Replace(register, "\r\n\r\n", "\r\nl: 1\r\nContent-Type: application/sdp\r\n\r\ns=\xe5\x9d\x9d", 1)))
	s := newScreen()
	src := netip.MustParseAddrPort("192.0.2.1:5060")
	f.Fuzz(func(t *testing.T, b []byte) {
		if !plausible(b, s.Parser.MaxMessageLength) {
			return
		}
		n := fixContentLength(b, len(b))
		s.filterStranger(b[:n], src, func(_ string, to netip.AddrPort) {
			if to.Addr() != src.Addr() {
				t.Fatalf("%s is answered at %s", src, to)
			}
		})
	})
}
