package telephone

import (
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// dial dials through the trunk and returns the INVITE and a function that answers it.
func (g *gateway) dial(t *testing.T, s *Server) (*sip.Request, func(code int, headers, body string)) {
	t.Helper()
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	return g.next(t, sip.INVITE)
}

// ack returns the next ACK.
func (g *gateway) ack(t *testing.T) *sip.Request {
	t.Helper()
	select {
	case ack := <-g.acks:
		return ack
	case <-time.After(20 * time.Second):
		t.Fatal("waited in vain for an ACK")
		return nil
	}
}

// An exchange keeps the line busy for half a minute if its refusal isn't acknowledged.
func TestARefusalIsAcknowledgedAgain(t *testing.T) {
	t.Parallel()
	g, b, s := serveTrunk(t, Trunk{})
	_, reply := g.dial(t, s)
	reply(486, "", "")
	g.ack(t)
	b.wait("the end", b.has("ended busy"))
	reply(486, "", "") // as if our ACK was lost
	g.ack(t)
}

// A proxy lets several telephones ring, and many of them answer at the same moment.
func TestWhoeverTakesACallSecondIsHungUp(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	invite, send := <-g.requests, <-g.repliers
	answerAs := func(who string) {
		res := sip.NewResponseFromRequest(invite, 200, "OK", nil)
		res.To().Params.Remove("tag")
		res.To().Params.Add("tag", who)
		res.AppendHeader(sip.NewHeader("Contact", "<sip:"+who+"@"+g.addr+">"))
		setSDP(res, []byte(sdpWith(4000, "8")))
		send(res)
	}
	answerAs("first")
	g.ack(t)
	b.wait("the answer", b.has("answered"))
	hungUp := make(map[string]bool)
	for i := range maxForks + 2 {
		who := "late" + strconv.Itoa(i)
		answerAs(who)
		if ack := g.ack(t); !containsAll("ACK sip:"+who+"@", ";tag="+who)(ack.String()) {
			t.Errorf("acknowledged by\n%s", ack)
		}
	}
	for len(hungUp) < maxForks+2 {
		bye, reply := g.next(t, sip.BYE)
		reply(200, "", "")
		tag, _ := bye.To().Params.Get("tag")
		if hungUp[tag] = true; bye.Recipient.User != tag || tag == "first" {
			t.Fatalf("hung up by\n%s", bye)
		}
	}
	if b.seen("ended normal") > 0 {
		t.Error("the first one is cut off")
	}
}

// The second telephone answers while the first answer is still being read. It repeats its answer.
func TestASecondAnswerWaitsForTheFirst(t *testing.T) {
	res := sip.NewResponse(200, "OK")
	res.AppendHeader(&sip.ToHeader{Address: sip.Uri{Host: "far"}})
	res.To().Params.Add("tag", "second")
	if d, hangUp := new(dialog).fork(res); d != nil || hangUp {
		t.Errorf("acknowledged in %+v", d)
	}
}

// RFC 3261 §12.2.1.1: an old proxy without loose routing expects to be the target itself.
func TestAProxyWithoutLooseRoutingIsTheTarget(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	_, reply := g.dial(t, s)
	reply(200, "Contact: <sip:far@192.0.2.7>\nRecord-Route: <sip:b@192.0.2.9;lr>\nRecord-Route: <sip:a@192.0.2.8;x=1>\n", sdpWith(4000, "8"))
	ack := g.ack(t).String()
	if !strings.HasPrefix(ack, "ACK sip:a@192.0.2.8;x=1 SIP/2.0\r\n") || !containsAll("Route: <sip:b@192.0.2.9;lr>\r\nRoute: <sip:far@192.0.2.7>\r\n")(ack) {
		t.Errorf("acknowledged by\n%s", ack)
	}
	b.wait("the answer", b.has("answered"))
}

// A load balancer takes only the first request of a call. An address that isn't the trunk's gets no requests.
func TestACallGoesOnAtTheGatewayBehindABalancer(t *testing.T) {
	behind := newGatewayAt(t, "127.0.0.2")
	g, _, s := serveTrunk(t, Trunk{Peers: []netip.Prefix{netip.MustParsePrefix("127.0.0.2/32")}})
	t.Cleanup(func() { behind.acceptAll.Store(true) })
	_, reply := g.dial(t, s)
	reply(200, "Contact: <sip:far@"+behind.addr+">\n", sdpWith(4000, "8"))
	behind.ack(t)
	_, reply = g.dial(t, s)
	reply(200, "Contact: <sip:far@127.0.0.3:5060>\n", sdpWith(4000, "8"))
	g.ack(t)
}

func TestAProxyWithoutAPortIsAtTheUsualOne(t *testing.T) {
	d := &dialog{
		target: sip.Uri{Scheme: "sip", User: "far", Host: "192.0.2.7", Port: 5070}, routes: []string{"<sip:192.0.2.2;lr>"}, transport: "UDP",
		dest: netip.MustParseAddrPort("192.0.2.1:5060"), trunk: &trunk{cfg: Trunk{Peers: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/30")}}},
	}
	if d.toGateway(); d.dest != netip.MustParseAddrPort("192.0.2.2:5060") {
		t.Errorf("the next request goes to %s", d.dest)
	}
}

func TestTheAnswerToAReinviteMayNameAnotherAddress(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	_, reply := g.dial(t, s)
	reply(200, "Contact: <sip:old@"+g.addr+">\n", sdpWith(4000, "8"))
	g.ack(t)
	b.wait("the answer", b.has("answered"))
	c := s.calls.all()[0]
	s.background.Go(c.refresh)
	_, reply = g.next(t, sip.INVITE)
	reply(200, "Contact: <sip:new@"+g.addr+">\n", sdpWith(4000, "8"))
	if ack := g.ack(t); ack.Recipient.User != "new" {
		t.Errorf("acknowledged by\n%s", ack)
	}
}
