package telephone

import (
	"cmp"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/icholy/digest"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// farEnd is a telephone or an exchange whose messages the test writes itself. It has one call and accepts
// every request.
type farEnd struct {
	t        testing.TB
	conn     net.Conn
	received chan sip.Message // closed with the connection
	toTag    string           // our tag, once the call is answered
	to       string           // the address it calls; empty: 110
	user     string           // the user it logs in as; empty: 1001
	id       string           // Call-ID; empty: far
	name     string           // the display name in From, as it is written
	manual   bool             // the test answers INVITEs itself
}

// newFarEnd sends from the given address, at any port.
func newFarEnd(t testing.TB, network, addr, from string) *farEnd {
	t.Helper()
	var local net.Addr = &net.TCPAddr{IP: net.ParseIP(from)}
	if network == "udp" {
		local = &net.UDPAddr{IP: net.ParseIP(from)}
	}
	conn, err := (&net.Dialer{LocalAddr: local}).Dial(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	f := &farEnd{t: t, conn: conn, received: make(chan sip.Message, 100)}
	done := make(chan struct{})
	go func() {
		defer close(done)
		f.read()
	}()
	t.Cleanup(func() {
		_ = conn.Close()
		<-done
	})
	return f
}

func (f *farEnd) read() {
	defer close(f.received)
	stream, buf := sipstack.Parser().NewSIPStream(), make([]byte, 8192)
	for {
		n, err := f.conn.Read(buf)
		if err != nil {
			return
		}
		_ = stream.ParseSIPStream(buf[:n], func(m sip.Message) {
			if req, ok := m.(*sip.Request); ok && req.Method != sip.ACK && (req.Method != sip.INVITE || !f.manual) {
				_, _ = f.conn.Write([]byte(sip.NewResponseFromRequest(req, 200, "OK", nil).String()))
			}
			f.received <- m
		})
	}
}

// hangUpOnCleanup ends all calls of a server at the end of a test while the far ends still answer. Otherwise
// the server would wait for them.
func hangUpOnCleanup(t testing.TB, s *Server) {
	t.Cleanup(func() {
		for _, c := range s.calls.all() {
			c.Hang(switchboard.Normal)
		}
		for deadline := time.Now().Add(10 * time.Second); s.Calls() > 0 && time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		}
	})
}

// target returns the address that its requests are for.
func (f *farEnd) target() string { return cmp.Or(strings.Trim(f.to, "<>"), "sip:110@127.0.0.1") }

// send sends a request of the call. Each header in headers ends with a line break.
func (f *farEnd) send(method string, seq int, headers, body string) {
	f.t.Helper()
	to, user, local := cmp.Or(f.to, "<sip:110@127.0.0.1>"), cmp.Or(f.user, "1001"), f.conn.LocalAddr()
	if f.toTag != "" {
		to += ";tag=" + f.toTag
	}
	if body != "" && !strings.Contains(headers, "Content-Type: ") {
		headers += "Content-Type: application/sdp\r\n"
	}
	_, err := fmt.Fprintf(f.conn, "%s %s SIP/2.0\r\nVia: SIP/2.0/%s %s;rport;branch=z9hG4bK%s%d%d\r\nFrom: "+
		"%s<sip:%s@127.0.0.1>;tag=far\r\nTo: %s\r\n"+
		"Call-ID: %s\r\nCSeq: %d %s\r\nContact: <sip:%s@%s>\r\nMax-Forwards: 70\r\n%sContent-Length: %d\r\n\r\n%s",
		method, f.target(), strings.ToUpper(local.Network()), local, method, seq, time.Now().UnixNano(), f.name, user,
		to, cmp.Or(f.id, "far"), seq, method, user, local, headers, len(body), body)
	if err != nil {
		f.t.Fatalf("%s: %v", method, err)
	}
}

// await returns the next message that contains these words.
func (f *farEnd) await(words ...string) sip.Message {
	f.t.Helper()
	deadline := time.After(20 * time.Second)
	for {
		select {
		case m, ok := <-f.received:
			if !ok {
				f.t.Fatalf("the connection ended before %q", words)
			}
			if containsAll(words...)(m.String()) {
				return m
			}
		case <-deadline:
			f.t.Fatalf("waited in vain for %q", words)
		}
	}
}

// awaitOKAndAck waits for the 200 to the INVITE with this CSeq, and acknowledges it.
func (f *farEnd) awaitOKAndAck(seq int) *sip.Response {
	f.t.Helper()
	res := f.await("SIP/2.0 200 ", fmt.Sprintf("CSeq: %d INVITE", seq)).(*sip.Response)
	f.toTag, _ = res.To().Params.Get("tag")
	f.send("ACK", seq, "", "")
	return res
}

// login waits for the challenge to a request with this method, and returns the Authorization header for it.
func (f *farEnd) login(method string) string {
	f.t.Helper()
	res := f.await("SIP/2.0 401 ", method).(*sip.Response)
	chal, err := digest.ParseChallenge(res.GetHeader("WWW-Authenticate").Value())
	if err != nil {
		f.t.Fatal(err)
	}
	cred, err := digest.Digest(chal, digest.Options{Method: method, URI: f.target(), Username: cmp.Or(f.user, "1001"), Password: "pw-" + cmp.Or(f.user, "1001"), Count: 1})
	if err != nil {
		f.t.Fatal(err)
	}
	return "Authorization: " + cred.String() + "\r\n"
}

// sdpAt describes PCMA speech at an address.
func sdpAt(host string, port int) string {
	return fmt.Sprintf("v=0\r\no=- 1 1 IN IP4 %s\r\ns=-\r\nc=IN IP4 %s\r\nt=0 0\r\nm=audio %d RTP/AVP 8\r\n", host, host, port)
}
