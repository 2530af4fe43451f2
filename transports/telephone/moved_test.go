package telephone

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
)

// mouth sends PCMA speech from an address.
type mouth struct {
	t    testing.TB
	conn *net.UDPConn
	seq  uint16
	pt   uint8
}

func newMouth(t testing.TB, from string, c *call) *mouth {
	t.Helper()
	conn, err := net.DialUDP("udp", &net.UDPAddr{IP: net.ParseIP(from)},
		&net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(c.media.port)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return &mouth{t: t, conn: conn, pt: 8}
}

// speak sends a packet each millisecond until ok reports true. It returns false if that takes longer than
// limit.
func (m *mouth) speak(limit time.Duration, ok func() bool) bool {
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
	b := newBoard(t)
	b.full = true
	s := serve(t, Config{UDP: "127.0.0.1:0"}, book{extension(11001, "1001")}, b, b)
	addr, private := s.Addr("udp").String(), speechAt("10.9.9.9", 4000)
	old := newFarEnd(t, "udp", addr, "127.0.0.2")
	old.ask("INVITE", 1, "", private)
	old.ask("INVITE", 2, old.login("INVITE"), private)
	old.taken(2)
	b.wait("a seat", b.has("seated"))
	c := b.lines[0].(*call)
	heard := func() bool { return b.seats[0].count() > 0 }
	if !newMouth(t, "127.0.0.2", c).speak(20*time.Second, heard) {
		t.Fatal("it is not heard")
	}

	// Somebody has read the dialog's tags on the way.
	thief := newFarEnd(t, "udp", addr, "127.0.0.3")
	thief.toTag = old.toTag
	for i, method := range []string{"INVITE", "UPDATE"} {
		thief.ask(method, 10+i, "", speechAt("127.0.0.3", 4000))
		thief.await("SIP/2.0 401 ", method)
	}
	if got := c.media.session().addr.Addr().String(); got != "10.9.9.9" ||
		c.dialog.hop().Addr().String() != "127.0.0.2" {
		t.Fatalf("the call was taken over: speech goes to %s", got)
	}

	next := newFarEnd(t, "udp", addr, "127.0.0.4")
	next.toTag = old.toTag
	next.ask("INVITE", 3, "", private)
	next.ask("INVITE", 4, next.login("INVITE"), private)
	next.taken(4)
	before := b.seats[0].count()
	heard = func() bool { return b.seats[0].count() > before+5 }
	if !newMouth(t, "127.0.0.4", c).speak(20*time.Second, heard) {
		t.Fatal("it is not heard from its new network")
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
