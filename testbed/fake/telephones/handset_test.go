package telephones

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/fake/sip"
)

func TestCounterFindsLossAndDuplicates(t *testing.T) {
	var c counter
	packet := func(n uint16) []byte { return []byte{0x80, 8, byte(n >> 8), byte(n), 0, 0, 0, 0, 1, 2, 3, 4, 0} }
	// The numbers wrap around. 3 comes twice, 1 is late, and 4 to 6 are missing.
	for _, n := range []uint16{65533, 65534, 65535, 0, 2, 3, 3, 1, 7} {
		c.add(packet(n))
	}
	if c.total.Packets != 8 || c.total.Missing != 3 || c.total.Twice != 1 {
		t.Errorf("%+v", c.total)
	}
}

// registrar answers REGISTER and INVITE with a challenge first, and returns RTP to its sender. That is enough
// to test all that a telephone does.
type registrar struct {
	conn, rtp *net.UDPConn
	keys      chan byte
}

func (r *registrar) serve() {
	buf := make([]byte, 65536)
	for {
		n, from, err := r.conn.ReadFromUDPAddrPort(buf)
		if err != nil {
			return
		}
		m, err := sip.Parse(buf[:n])
		if err != nil || m.Method == "ACK" {
			continue
		}
		out := m.Reply(200, "OK", "server")
		switch {
		case m.Method != "BYE" && m.Get("authorization") == "":
			out = m.Reply(401, "Unauthorized", "server")
			out.Add("WWW-Authenticate", `Digest realm="test", nonce="n", algorithm=SHA-256, qop="auth"`)
		case m.Method == "INVITE":
			out.Add("Contact", "<sip:group@"+r.conn.LocalAddr().String()+">")
			out.Add("Content-Type", "application/sdp")
			out.Body = Speech{Codecs: alaw}.describe(r.rtp.LocalAddr().(*net.UDPAddr).AddrPort(), 1, Speech{Codecs: alaw}.offers(), "sendrecv", true)
		}
		if _, err := r.conn.WriteToUDPAddrPort(out.Bytes(), from); err != nil {
			return
		}
	}
}

func (r *registrar) echo() {
	buf := make([]byte, 2048)
	for {
		n, from, err := r.rtp.ReadFromUDPAddrPort(buf)
		if err != nil {
			return
		}
		const telephoneEvent, endBit = 101, 0x80 // RFC 4733
		if buf[1]&rtpTypeMask == telephoneEvent && buf[rtpHeader+1]&endBit != 0 {
			r.keys <- buf[rtpHeader]
			continue
		}
		if _, err := r.rtp.WriteToUDPAddrPort(buf[:n], from); err != nil {
			return
		}
	}
}

func TestHandset(t *testing.T) {
	local := net.IPv4(127, 0, 0, 1)
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: local})
	if err != nil {
		t.Fatal(err)
	}
	rtp, err := net.ListenUDP("udp4", &net.UDPAddr{IP: local})
	if err != nil {
		t.Fatal(err)
	}
	r := &registrar{conn, rtp, make(chan byte, 16)}
	go r.serve()
	go r.echo()
	defer conn.Close()
	defer rtp.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	p, err := NewHandset(Config{Server: conn.LocalAddr().(*net.UDPAddr).AddrPort(), Local: netip.MustParseAddr("127.1.0.1"), User: "8001", Password: "x"})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if err := p.Register(ctx); err != nil {
		t.Fatal(err)
	}
	if err := p.Dial(ctx, "1001"); err != nil {
		t.Fatal(err)
	}
	if err := p.Key(ctx, '*'); err != nil {
		t.Fatal(err)
	}
	if k := <-r.keys; k != 10 {
		t.Errorf("key %d, want 10 (*)", k)
	}
	p.Reset()
	sent, err := p.Talk(ctx, speech.Sound{Rate: 8000, Samples: make([]float64, 8000)})
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Hang(ctx); err != nil {
		t.Fatal(err)
	}
	if got := p.Count(); got.Packets != sent || got.Missing != 0 || got.Twice != 0 {
		t.Errorf("%+v, want %d packets", got, sent)
	}
}
