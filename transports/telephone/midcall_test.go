package telephone

import (
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// sdpWith describes speech at a local port with these payload types: 8 is PCMA, 0 is PCMU.
func sdpWith(port int, formats string) string {
	return strings.Replace(sdpAt("127.0.0.1", port), "RTP/AVP 8\r\n", "RTP/AVP "+formats+"\r\n", 1)
}

// inCall puts extension 1001 into a call with the fake switchboard and returns both ends of it.
func inCall(t *testing.T, formats string) (*fakeSwitchboard, *farEnd, *call) {
	t.Helper()
	b := newSwitchboard(t)
	b.fullDuplex = true
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	far := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
	hangUpOnCleanup(t, s)
	far.send("INVITE", 1, "", sdpWith(4000, formats))
	far.send("INVITE", 2, far.login("INVITE"), sdpWith(4000, formats))
	far.awaitOKAndAck(2)
	b.wait("a seat", b.has("seated"))
	return b, far, b.lines[0].(*call)
}

// An exchange has connected another telephone, which only has another codec.
func TestATelephoneMayChangeItsCodec(t *testing.T) {
	_, far, c := inCall(t, "8 0")
	listener, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	far.send("INVITE", 3, "", sdpWith(listener.LocalAddr().(*net.UDPAddr).Port, "0"))
	if res := far.awaitOKAndAck(3); !strings.Contains(string(res.Body()), "RTP/AVP 0\r\n") {
		t.Fatalf("answered %s", res.Body())
	}
	if c.Format().ID != codec.PCMA {
		t.Fatalf("the conversation knows the line by %v, which has changed", c.Format().ID)
	}
	c.Begin(voice.Info{})
	for i := range 3 { // 30 ms each; the telephone gets whole frames of 20 ms
		c.Outlet().Deliver(&voice.Packet{Codec: codec.PCMA, Seq: uint16(i), Time: uint32(240 * i), Payload: make([]byte, 240)}, []voice.Target{{Sink: c}})
	}
	buf, last := make([]byte, rtpMax), rtpPacket{}
	_ = listener.SetReadDeadline(time.Now().Add(20 * time.Second))
	for i := range 4 {
		n, err := listener.Read(buf)
		if err != nil {
			t.Fatal(err)
		}
		p, ok := parseRTP(buf[:n])
		if !ok || p.pt != 0 || len(p.payload) != 160 || i > 0 && (p.seq != last.seq+1 || p.time != last.time+160) {
			t.Fatalf("packet %d: %+v after %+v", i, p, last)
		}
		last = p
	}
}

// Another device with the telephone's address can put the telephone's port into its Via.
func TestAViaProvesNoTelephone(t *testing.T) {
	_, far, _ := inCall(t, "8")
	other, err := net.Dial("udp", far.conn.RemoteAddr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = other.Close() }()
	at := far.conn.LocalAddr()
	if _, err := fmt.Fprintf(other, "INVITE %s SIP/2.0\r\nVia: SIP/2.0/UDP %s;branch=z9hG4bKother\r\nFrom: <sip:1001@127.0.0.1>;tag=far\r\nTo: <sip:110@127.0.0.1>;tag=%s\r\n"+
		"Call-ID: far\r\nCSeq: 9 INVITE\r\nContact: <sip:1001@%s>\r\nMax-Forwards: 70\r\nContent-Length: 0\r\n\r\n", far.target(), at, far.toTag, at); err != nil {
		t.Fatal(err)
	}
	far.await("SIP/2.0 401 ", "CSeq: 9 INVITE")
}

func TestATelephoneThatNamesItsHostMayChangeItsPort(t *testing.T) {
	_, far, c := inCall(t, "8")
	far.send("INVITE", 3, "", strings.Replace(sdpWith(5000, "8"), "c=IN IP4 127.0.0.1", "c=IN IP4 desk-7.example", 1))
	far.awaitOKAndAck(3)
	if at := c.media.session().addr; at.String() != "127.0.0.1:5000" {
		t.Errorf("speech goes to %s", at)
	}
}

// Exchanges join two calls with an INVITE without a description. The answer to our offer comes in the ACK.
func TestTheAnswerInALaterACKIsTaken(t *testing.T) {
	b, far, c := inCall(t, "8")
	for i, direction := range []string{"", "a=sendonly\r\n", ""} {
		seq := 3 + i
		far.send("INVITE", seq, "", "")
		res := far.await("SIP/2.0 200 ", fmt.Sprintf("CSeq: %d INVITE", seq)).(*sip.Response)
		if offer := string(res.Body()); !strings.Contains(offer, "opus") || !strings.Contains(offer, "a=sendrecv") {
			t.Fatalf("offered %s", offer)
		}
		far.send("ACK", seq, "", sdpWith(5000+2*i, "0")+direction)
		b.wait("the new address", func() bool { return c.media.session().addr.Port() == uint16(5000+2*i) })
		if c.media.session().codec != codec.PCMU {
			t.Errorf("speech goes out as %v", c.media.session().codec)
		}
		if direction != "" {
			b.wait("hold", b.has("held"))
		}
	}
	b.wait("the end of the hold", b.has("resumed"))
}

// A telephone sends with the payload types of our offer, whatever its answer contains.
func TestALaterAnswerMayHaveNumbersOfItsOwn(t *testing.T) {
	b, far, c := inCall(t, "8")
	far.send("INVITE", 3, "", "")
	far.await("SIP/2.0 200 ", "CSeq: 3 INVITE", "a=rtpmap:96 opus/48000/2")
	far.send("ACK", 3, "", sdpWith(5000, "107")+"a=rtpmap:107 opus/48000/2\r\n")
	b.wait("the new address", func() bool { return c.media.session().addr.Port() == 5000 })
	s := c.media.session()
	for _, pt := range []uint8{96, 107} {
		if f, ok := s.format(pt); !ok || f.id != codec.Opus {
			t.Errorf("payload type %d is not heard", pt)
		}
	}
}

// Speech in another codec than the one that the conversation knows is converted.
func TestAnyAgreedCodecIsHeard(t *testing.T) {
	b, _, c := inCall(t, "8 0")
	m := newRTPSender(t, "127.0.0.1", c)
	for _, pt := range []uint8{8, 0} {
		m.pt = pt
		before := b.seats[0].count()
		if !m.speak(20*time.Second, func() bool { return b.seats[0].count() > before+5 }) {
			t.Fatalf("payload type %d is not heard", pt)
		}
	}
	if b.seats[0].wrongCodec > 0 {
		t.Errorf("%d packets came in a codec that a conversation drops", b.seats[0].wrongCodec)
	}
}

// gateway is a trunk's far end. The test decides how it answers.
type gateway struct {
	addr      string
	requests  chan *sip.Request // all requests but ACKs
	acks      chan *sip.Request
	acceptAll atomic.Bool              // set when the test is over
	repliers  chan func(*sip.Response) // for each of requests, the function that answers it
}

func newGateway(t *testing.T) *gateway { return newGatewayAt(t, "127.0.0.1") }

func newGatewayAt(t *testing.T, ip string) *gateway {
	t.Helper()
	g := &gateway{requests: make(chan *sip.Request, 100), acks: make(chan *sip.Request, 100), repliers: make(chan func(*sip.Response), 100)}
	g.addr = exchangeAt(t, ip, func(req *sip.Request, send func(*sip.Response)) {
		if req.Method == sip.ACK {
			g.acks <- req
			return
		}
		if g.acceptAll.Load() {
			send(sip.NewResponseFromRequest(req, 200, "OK", nil))
			return
		}
		g.requests <- req
		g.repliers <- send
	})
	return g
}

// next returns the next request with this method, and a function that answers it. It accepts all other
// requests.
func (g *gateway) next(t *testing.T, method sip.RequestMethod) (*sip.Request, func(code int, headers, body string)) {
	t.Helper()
	deadline := time.After(20 * time.Second)
	for {
		select {
		case req := <-g.requests:
			send := <-g.repliers
			if req.Method != method {
				send(sip.NewResponseFromRequest(req, 200, "OK", nil))
				continue
			}
			return req, func(code int, headers, body string) {
				res := sip.NewResponseFromRequest(req, code, "-", nil)
				res.To().Params.Remove("tag")
				res.To().Params.Add("tag", "gateway")
				for line := range strings.Lines(headers) {
					name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
					res.AppendHeader(sip.NewHeader(name, value))
				}
				if body != "" {
					setSDP(res, []byte(body))
				}
				send(res)
			}
		case <-deadline:
			t.Fatalf("waited in vain for %s", method)
		}
	}
}

// Some gateways send their session description while ringing and don't repeat it.
func TestADescriptionWhileItRingsCountsWhenTheCallIsTaken(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	line, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"})
	if err != nil {
		t.Fatal(err)
	}
	c := line.(*call)
	_, reply := g.next(t, sip.INVITE)
	reply(180, "", "")
	b.wait("the ringing", b.has("early"))
	reply(183, "", sdpWith(4000, "8"))
	deadline := time.Now().Add(20 * time.Second)
	for ; c.media.session().addr.Port() != 4000; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the session description in the 183 isn't used")
		}
	}
	reply(200, "", "")
	b.wait("the answer", b.has("answered"))
	if c.media.session().addr.Port() != 4000 || c.Format().ID != codec.PCMA {
		t.Errorf("%+v", c.media.session())
	}
}

// An extension rings at several telephones, and one of them sends its media address late.
func TestATelephoneThatStillRingsDoesNotTakeSpeechAway(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	line, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"})
	if err != nil {
		t.Fatal(err)
	}
	_, reply := g.next(t, sip.INVITE)
	reply(200, "", sdpWith(4000, "8"))
	b.wait("the answer", b.has("answered"))
	late := sip.NewResponse(183, "Session Progress")
	setSDP(late, []byte(sdpWith(5000, "8")))
	c := line.(*call)
	c.handleProvisional(late, &dialog{}, false)
	if port := c.media.session().addr.Port(); port != 4000 {
		t.Errorf("speech goes to port %d", port)
	}
}

// Some exchanges ask for a password even to end a call, and a proxy before them for another one.
func TestARequestInACallIsProvenWhereItIsAsked(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{User: "8000", Password: "secret"})
	line, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"})
	if err != nil {
		t.Fatal(err)
	}
	const challenge = `Digest realm="exchange", nonce="n%d", algorithm=MD5, qop="auth-int, auth"%s`
	_, reply := g.next(t, sip.INVITE)
	reply(407, "Proxy-Authenticate: "+fmt.Sprintf(challenge, 1, "")+"\n", "")
	_, reply = g.next(t, sip.INVITE)
	reply(407, "Proxy-Authenticate: "+fmt.Sprintf(challenge, 2, ", stale=true")+"\n", "")
	_, reply = g.next(t, sip.INVITE)
	reply(401, "WWW-Authenticate: "+fmt.Sprintf(challenge, 3, "")+"\n", "")
	req, reply := g.next(t, sip.INVITE)
	if !containsAll(`nonce="n2"`, `nonce="n3"`)(req.String()) {
		t.Fatalf("the credentials are not both there:\n%s", req)
	}
	reply(200, "Contact: <sip:gw@"+g.addr+">\n", sdpWith(4000, "8"))
	b.wait("the answer", b.has("answered"))
	for ack := range g.acks {
		if ack.CSeq().SeqNo == req.CSeq().SeqNo { // the others belong to the refusals
			if !containsAll("Proxy-Authorization: ", "\r\nAuthorization: ")(ack.String()) {
				t.Errorf("the ACK lacks the credentials of its INVITE:\n%s", ack)
			}
			break
		}
	}
	line.Hang(switchboard.Normal)
	_, reply = g.next(t, sip.BYE)
	reply(407, "Proxy-Authenticate: "+fmt.Sprintf(challenge, 4, "")+"\n", "")
	req, reply = g.next(t, sip.BYE)
	if !strings.Contains(req.String(), `nonce="n4"`) {
		t.Errorf("the repeated BYE lacks credentials:\n%s", req)
	}
	reply(200, "", "")
}
