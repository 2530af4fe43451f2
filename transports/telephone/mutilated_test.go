package telephone

import (
	"bufio"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

var methods = []string{"REGISTER", "INVITE", "ACK", "BYE", "CANCEL", "INFO", "UPDATE", "REFER", "NOTIFY", "OPTIONS", "MESSAGE"}

// request returns a request with every header but one.
func request(method string, n int, without string) string {
	text := method + " sip:110@127.0.0.1 SIP/2.0\r\n"
	for _, h := range []string{
		fmt.Sprintf("Via: SIP/2.0/UDP 127.0.0.1:5060;rport;branch=z9hG4bK%s%d", method, n), "From: <sip:1001@127.0.0.1>;tag=1", "To: <sip:110@127.0.0.1>",
		fmt.Sprintf("Call-ID: %s%d", method, n), "CSeq: 1 " + method, "Contact: <sip:1001@127.0.0.1>", "Max-Forwards: 70",
	} {
		if without == "" || !strings.HasPrefix(h, without+":") {
			text += h + "\r\n"
		}
	}
	return text + "Content-Length: 0\r\n\r\n"
}

// Requests without required headers are refused and break nothing, whether a stranger sends them over TCP or
// a trunk over UDP.
func TestRequestsWithoutTheirHeaders(t *testing.T) {
	b := newSwitchboard(t)
	s := serve(t, Config{
		UDP: "127.0.0.1:0", TCP: "127.0.0.1:0", Limits: Limits{PhoneRate: 1e4, PhoneBurst: 1e4, ConnsPerAddr: 1000},
		Trunks: []Trunk{{Name: "x", Hosts: []string{"127.0.0.1:9"}}},
	}, accountList{}, b, b)
	for !s.guard.Knows(netip.MustParseAddrPort("127.0.0.1:9")) { // until the trunk's addresses are resolved
		time.Sleep(time.Millisecond)
	}
	for _, network := range []string{"tcp", "udp"} {
		n := 0
		for _, method := range methods {
			for _, without := range []string{"From", "To", "Call-ID", "CSeq", "Via"} {
				n++
				c, err := net.Dial(network, s.Addr(network).String())
				if err != nil {
					t.Fatal(err)
				}
				if _, err := c.Write([]byte(request(method, n, without))); err != nil {
					t.Fatal(err)
				}
				if method != "ACK" {
					_ = c.SetReadDeadline(time.Now().Add(30 * time.Second))
					if line, err := bufio.NewReader(c).ReadString('\n'); err != nil || !strings.HasPrefix(line, "SIP/2.0 400 ") {
						t.Errorf("%s by %s without %s: %q, %v", method, network, without, line, err)
					}
				}
				_ = c.Close()
			}
		}
	}
	if s.counters.Malformed.Load() == 0 {
		t.Error("the requests aren't counted as malformed")
	}
}

// exchange is a trunk's far end that handles each request with answer.
func exchange(t *testing.T, answer func(req *sip.Request, send func(*sip.Response))) string {
	return exchangeAt(t, "127.0.0.1", answer)
}

func exchangeAt(t *testing.T, ip string, answer func(req *sip.Request, send func(*sip.Response))) string {
	far, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(ip)})
	if err != nil {
		t.Fatal(err)
	}
	var reads sync.WaitGroup
	reads.Go(func() {
		buf := make([]byte, 4096)
		for {
			n, from, err := far.ReadFromUDPAddrPort(buf)
			if err != nil {
				return
			}
			if m, err := sip.ParseMessage(buf[:n]); err == nil {
				if req, ok := m.(*sip.Request); ok {
					answer(req, func(res *sip.Response) { _, _ = far.WriteToUDPAddrPort([]byte(res.String()), from) })
				}
			}
		}
	})
	t.Cleanup(func() {
		_ = far.Close()
		reads.Wait()
	})
	return far.LocalAddr().String()
}

// An answer without a required header doesn't count as taking the call, and breaks nothing.
func TestAnswersWithoutTheirHeaders(t *testing.T) {
	for _, without := range []string{"From", "To", "Call-ID"} { // the stack drops answers without Via or CSeq
		far := exchange(t, func(req *sip.Request, send func(*sip.Response)) {
			if req.Method != sip.ACK {
				res := sip.NewResponseFromRequest(req, 200, "OK", nil)
				res.RemoveHeader(without)
				send(res)
			}
		})
		b := newSwitchboard(t)
		s := serve(t, Config{UDP: "127.0.0.1:0", Trunks: []Trunk{{Name: "x", Hosts: []string{far}}}}, accountList{}, b, b)
		if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
			t.Fatal(err)
		}
		b.wait("the end of a call without "+without, func() bool { return strings.Contains(strings.Join(b.events, ","), "ended") })
		if s.counters.Malformed.Load() == 0 {
			t.Error("the answer isn't counted as malformed")
		}
	}
}

// A trunk that didn't get our ACK repeats its answer and gets the ACK again.
func TestALostACKIsRepeated(t *testing.T) {
	acks := make(chan struct{}, 10)
	var accepted *sip.Response
	far := exchange(t, func(req *sip.Request, send func(*sip.Response)) {
		switch req.Method {
		case sip.INVITE:
			accepted = sip.NewResponseFromRequest(req, 200, "OK", []byte("v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 8\r\n"))
			send(accepted)
		case sip.ACK:
			acks <- struct{}{}
			if len(acks) == 1 {
				send(accepted)
			}
		default:
			send(sip.NewResponseFromRequest(req, 200, "OK", nil))
		}
	})
	b := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0", Trunks: []Trunk{{Name: "x", Hosts: []string{far}}}}, accountList{}, b, b)
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	b.wait("the answer", b.has("answered"))
	deadline := time.After(30 * time.Second)
	for len(acks) < 2 {
		select {
		case <-deadline:
			t.Fatal("the repeated 200 got no second ACK")
		case <-time.After(time.Millisecond):
		}
	}
}

// discardTx is a sip.ServerTransaction that formats each answer and drops it.
type discardTx struct{ sip.ServerTransaction }

func (discardTx) Respond(res *sip.Response) error {
	_ = res.String()
	return nil
}

// FuzzRequest passes messages to the handlers like those of a stranger over TCP.
func FuzzRequest(f *testing.F) {
	for _, m := range methods {
		f.Add([]byte(request(m, 1, "")))
		f.Add([]byte(request(m, 1, "To")))
	}
	b := newSwitchboard(&testing.T{})
	s := serve(f, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	f.Fuzz(func(t *testing.T, b []byte) {
		_ = sip.NewParser().NewSIPStream().ParseSIPStream(b, func(m sip.Message) {
			if req, ok := m.(*sip.Request); ok {
				req.SetTransport("TCP")
				req.SetSource("192.0.2.1:5060")
				s.handle(req, discardTx{})
			}
		})
	})
}

func TestRingingWithoutAToHeaderIsIgnored(t *testing.T) {
	c := &call{server: &Server{}, state: ringing}
	c.handleProvisional(sip.NewResponse(180, "Ringing"), &dialog{}, false)
	if n := c.server.counters.Malformed.Load(); c.early || n != 1 {
		t.Errorf("early: %v; %d answers are counted as malformed", c.early, n)
	}
}
