package telephone

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
)

// rtpSender sends PCMA speech from an address.
type rtpSender struct {
	t    testing.TB
	conn *net.UDPConn
	seq  uint16
	pt   uint8
}

func newRTPSender(t testing.TB, from string, c *call) *rtpSender {
	t.Helper()
	conn, err := net.DialUDP("udp", &net.UDPAddr{IP: net.ParseIP(from)},
		&net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(c.media.port)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return &rtpSender{t: t, conn: conn, pt: 8}
}

// speak sends a packet each millisecond until ok reports true. It returns false if that takes longer than
// limit.
func (m *rtpSender) speak(limit time.Duration, ok func() bool) bool {
	m.t.Helper()
	for deadline := time.Now().Add(limit); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
		m.seq++
		b := make([]byte, rtpHeader+160)
		voice.PutRTPHeader(b, m.pt, false, m.seq, uint32(m.seq)*160, 5)
		_, _ = m.conn.Write(b) // fails if the gateway accepts nothing from here
	}
	return true
}

// A telephone changes from one network to another during a call, behind a NAT in both.
func TestATelephoneThatChangesItsNetworkKeepsItsCall(t *testing.T) {
	b := newSwitchboard(t)
	b.fullDuplex = true
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	addr, private := s.Addr("udp").String(), sdpAt("10.9.9.9", 4000)
	old := newFarEnd(t, "udp", addr, "127.0.0.2")
	old.send("INVITE", 1, "", private)
	old.send("INVITE", 2, old.login("INVITE"), private)
	old.awaitOKAndAck(2)
	b.wait("a seat", b.has("seated"))
	c := b.lines[0].(*call)
	heard := func() bool { return b.seats[0].count() > 0 }
	if !newRTPSender(t, "127.0.0.2", c).speak(20*time.Second, heard) {
		t.Fatal("the telephone isn't heard")
	}

	// Somebody has read the dialog's tags on the way.
	thief := newFarEnd(t, "udp", addr, "127.0.0.3")
	thief.toTag = old.toTag
	for i, method := range []string{"INVITE", "UPDATE"} {
		thief.send(method, 10+i, "", sdpAt("127.0.0.3", 4000))
		thief.await("SIP/2.0 401 ", method)
	}
	if got := c.media.session().addr.Addr().String(); got != "10.9.9.9" ||
		c.dialog.hop().Addr().String() != "127.0.0.2" {
		t.Fatalf("the call was taken over: speech goes to %s", got)
	}

	// The telephone itself moves, and logs in from its new address.
	next := newFarEnd(t, "udp", addr, "127.0.0.4")
	next.toTag = old.toTag
	next.send("INVITE", 3, "", private)
	next.send("INVITE", 4, next.login("INVITE"), private)
	next.awaitOKAndAck(4)
	before := b.seats[0].count()
	heard = func() bool { return b.seats[0].count() > before+5 }
	if !newRTPSender(t, "127.0.0.4", c).speak(20*time.Second, heard) {
		t.Fatal("the telephone isn't heard from its new network")
	}
	c.Hang(switchboard.Normal)
	next.await("BYE sip:1001@127.0.0.4")
	b.wait("the end", b.has("ended normal"))
	_ = s.background.Wait(t.Context())
	for _, f := range []*farEnd{old, thief, next} {
		if s.guard.Knows(netip.MustParseAddrPort(f.conn.LocalAddr().String())) {
			t.Errorf("%s is still known", f.conn.LocalAddr())
		}
	}
}
