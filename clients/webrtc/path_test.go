package webrtc

import (
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/stun/v4"

	"github.com/guantong-net/guantong/clients/internal/udp"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// roamingClient is a client with keys and a fake clock. The test sends its STUN checks, from any number of
// sockets.
type roamingClient struct {
	t           *testing.T
	server      *Server
	session     *Session
	clock       atomic.Int64
	packetsSent int
	handle      int
	sink        voice.Sink
}

func newRoamingClient(t *testing.T) *roamingClient {
	rc := &roamingClient{t: t}
	rc.clock.Store(time.Unix(1e9, 0).UnixNano())
	rc.server = startServer(t, Config{Listen: "[::]:0", Now: func() time.Time { return time.Unix(0, rc.clock.Load()) }})
	rc.session = keyedSession(t, rc.server)
	rc.session.events = newEventRecorder()
	rc.session.remoteAddrs = udp.Origin{}
	if err := rc.server.admit(rc.session); err != nil {
		t.Fatal(err)
	}
	rc.sink = rc.session.Sink("test")
	var ok bool
	if rc.handle, ok = rc.sink.Begin(burst(1, 4)); !ok {
		t.Fatal("Begin refused")
	}
	return rc
}

// socket opens a path from an address of loopback.
func (rc *roamingClient) socket(host string) *net.UDPConn {
	rc.t.Helper()
	server := net.UDPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(host), rc.server.Addr().Port()))
	c, err := net.DialUDP("udp", nil, server)
	if err != nil {
		rc.t.Fatal(err)
	}
	rc.t.Cleanup(func() { _ = c.Close() })
	return c
}

// check lets some time pass, sends a check and waits for its answer.
func (rc *roamingClient) check(after time.Duration, from *net.UDPConn, nominates bool) {
	rc.t.Helper()
	rc.clock.Add(int64(after))
	parts := []stun.Setter{
		stun.TransactionID, stun.BindingRequest, stun.NewUsername(rc.session.ufrag + ":abcd"),
		stun.RawAttribute{Type: stun.AttrICEControlling, Value: make([]byte, 8)},
	}
	if nominates {
		parts = append(parts, stun.RawAttribute{Type: stun.AttrUseCandidate})
	}
	m := stun.MustBuild(append(parts, rc.session.pwd, stun.Fingerprint)...)
	if _, err := from.Write(m.Raw); err != nil {
		rc.t.Fatal(err)
	}
	if b := rc.read(from); !stun.IsMessage(b) {
		rc.t.Fatalf("got %x, want a STUN response", b)
	}
}

func (rc *roamingClient) read(from *net.UDPConn) []byte {
	rc.t.Helper()
	b := make([]byte, datagramMax)
	if err := from.SetReadDeadline(time.Now().Add(testTimeout)); err != nil {
		rc.t.Fatal(err)
	}
	n, err := from.Read(b)
	if err != nil {
		rc.t.Fatalf("nothing comes to %v: %v; media goes to %s", from.LocalAddr(), err, rc.session.Stats().Remote)
	}
	return b[:n]
}

// wantSpeechAt sends a packet of speech and reads it from the path that media must take.
func (rc *roamingClient) wantSpeechAt(at *net.UDPConn) {
	rc.t.Helper()
	rc.server.Deliver(speechPacket(rc.packetsSent, "speech"), []voice.Target{{Sink: rc.sink, Handle: rc.handle}})
	rc.packetsSent++
	if b := rc.read(at); b[0] != 0x80 { // RTP version 2
		rc.t.Fatalf("got %x, want an RTP packet", b)
	}
}

// Firefox nominates while it connects, and later renews consent by plain checks every 4 to 6 s.
func TestMediaFollowsFirefoxToItsNewAddress(t *testing.T) {
	needs.IPv6(t)
	rc := newRoamingClient(t)
	before, after, v6 := rc.socket("127.0.0.1"), rc.socket("127.0.0.1"), rc.socket("::1")
	rc.check(0, before, true)
	rc.check(5*time.Second, before, false)
	rc.wantSpeechAt(before)
	rc.check(4*time.Second, after, false)
	rc.wantSpeechAt(after)
	rc.check(6*time.Second, after, false)
	rc.wantSpeechAt(after)
	rc.check(4*time.Second, v6, false)
	rc.wantSpeechAt(v6)
	if n := rc.server.Stats().Rebound; n != 2 {
		t.Errorf("Rebound = %d", n)
	}
}

// A Firefox with two networks nominates both, then keeps to one.
func TestMediaSettlesOnThePathThatFirefoxKeeps(t *testing.T) {
	rc := newRoamingClient(t)
	cable, wifi := rc.socket("127.0.0.1"), rc.socket("127.0.0.1")
	rc.check(0, cable, true)
	rc.check(0, wifi, true)
	rc.check(5*time.Second, cable, false)
	rc.check(5*time.Second, cable, false)
	rc.wantSpeechAt(cable)
}

// Chromium nominates the path that it uses every 2.5 s, and looks at the others now and then.
func TestMediaStaysOnThePathThatChromiumNominates(t *testing.T) {
	rc := newRoamingClient(t)
	cable, wifi := rc.socket("127.0.0.1"), rc.socket("127.0.0.1")
	rc.check(0, wifi, true)
	rc.check(0, cable, true)
	for range 3 {
		rc.check(5*time.Second, cable, true) // every second check is lost
		rc.check(2*time.Second, wifi, false)
		rc.wantSpeechAt(cable)
	}
	rc.check(2*time.Second, wifi, true) // the cable was pulled
	rc.check(2500*time.Millisecond, wifi, true)
	rc.wantSpeechAt(wifi)
	renumbered := rc.socket("127.0.0.1")
	rc.check(time.Second, renumbered, true)
	rc.wantSpeechAt(renumbered)
}

func TestMediaDoesNotFlapBetweenTwoPathsThatAreNominatedInTurn(t *testing.T) {
	needs.IPv6(t)
	rc := newRoamingClient(t)
	one, two := rc.socket("127.0.0.1"), rc.socket("::1")
	rc.check(0, one, true)
	for range 5 {
		rc.check(time.Second, two, true)
		rc.wantSpeechAt(two)
		rc.check(time.Second, one, true)
		rc.wantSpeechAt(two)
	}
}

func TestTheSessionEndsWhenNoPathIsChecked(t *testing.T) {
	rc := newRoamingClient(t)
	one, two := rc.socket("127.0.0.1"), rc.socket("127.0.0.1")
	rc.check(0, one, true)
	rc.check(20*time.Second, two, false)
	rc.clock.Add(int64(29 * time.Second))
	rc.server.sweep()
	if rc.session.closed.Load() {
		t.Fatal("the session ended while one path had consent")
	}
	rc.clock.Add(int64(time.Second))
	if reason := await(t, "Closed", rc.session.events.(*eventRecorder).closed); reason != "consent_lost" {
		t.Errorf("closed: %s", reason)
	}
}

func TestTheOldestPathGivesWay(t *testing.T) {
	rc := newRoamingClient(t)
	used := rc.socket("127.0.0.1")
	rc.check(0, used, true)
	first := rc.socket("127.0.0.1")
	rc.check(0, first, false)
	for range maxPaths {
		rc.check(time.Second, used, true)
		rc.check(0, rc.socket("127.0.0.1"), false)
	}
	rc.wantSpeechAt(used)
	if at := first.LocalAddr().(*net.UDPAddr).AddrPort(); rc.server.sessionAt(at) != nil || len(rc.session.paths) != maxPaths {
		t.Errorf("%d paths; the oldest is still known: %v", len(rc.session.paths), rc.server.sessionAt(at) != nil)
	}
}
