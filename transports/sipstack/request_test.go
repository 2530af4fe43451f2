package sipstack

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"
)

func TestRequestsOfADialog(t *testing.T) {
	way := Way{Transport: "TCP", Peer: netip.MustParseAddrPort("192.0.2.1:5061"), Own: netip.MustParseAddrPort("[2001:db8::1]:5060")}
	r := Request{
		Way: way, Method: sip.INVITE, Target: sip.Uri{Scheme: "sip", User: "110", Host: "exchange.example"}, Branch: "b", Routes: []string{"<sip:192.0.2.1;lr>"},
		From: Party{Name: "张", URI: sip.Uri{Scheme: "sip", User: "8000", Host: "exchange.example"}, Tag: "ours"}, To: Party{URI: sip.Uri{Scheme: "sip", User: "110", Host: "exchange.example"}},
		CallID: "id", Seq: 7, User: "8000",
	}
	invite := r.Build()
	for _, line := range []string{
		"INVITE sip:110@exchange.example SIP/2.0", "Via: SIP/2.0/TCP [2001:db8::1]:5060;branch=z9hG4bKb;rport", "Route: <sip:192.0.2.1;lr>",
		`From: "张" <sip:8000@exchange.example>;tag=ours`, "To: <sip:110@exchange.example>", "Call-ID: id", "CSeq: 7 INVITE", "Contact: <sip:8000@[2001:db8::1]:5060;transport=tcp>",
	} {
		if !strings.Contains(invite.String(), line+"\r\n") {
			t.Errorf("no %q in\n%s", line, invite)
		}
	}
	if cancel := Cancel(invite); cancel.Via().Value() != invite.Via().Value() || cancel.CSeq().Value() != "7 CANCEL" || cancel.Destination() != "192.0.2.1:5061" || cancel.Contact() != nil {
		t.Errorf("the CANCEL is\n%s", cancel)
	}
	r.Method, r.To.Tag = sip.BYE, "theirs"
	if bye := r.Build(); bye.Contact() != nil || !strings.Contains(bye.String(), "To: <sip:110@exchange.example>;tag=theirs\r\n") {
		t.Errorf("the BYE is\n%s", bye)
	}
}

// An old proxy without loose routing expects to be the target itself.
func TestAProxyWithoutLooseRouting(t *testing.T) {
	r := Request{Method: sip.BYE, Target: sip.Uri{Scheme: "sip", User: "110", Host: "192.0.2.9"}, Routes: []string{"<sip:192.0.2.1>", "<sip:192.0.2.2;lr>"}}
	bye := r.Build()
	if routes := bye.GetHeaders("Route"); bye.Recipient.String() != "sip:192.0.2.1" || len(routes) != 2 || routes[0].Value() != "<sip:192.0.2.2;lr>" || routes[1].Value() != "<sip:110@192.0.2.9>" {
		t.Errorf("%s", bye)
	}
}

func TestEachProxyOfALineIsARoute(t *testing.T) {
	const proxies = "Record-Route: <sip:192.0.2.1;lr>;x=1, <sip:192.0.2.2;lr>\r\nRecord-Route: <sip:192.0.2.3;lr>\r\nCSeq: 1 INVITE\r\n\r\n"
	want := []string{"<sip:192.0.2.1;lr>", "<sip:192.0.2.2;lr>", "<sip:192.0.2.3;lr>"}
	for _, first := range []string{"INVITE sip:x SIP/2.0\r\n", "SIP/2.0 200 OK\r\n"} {
		m, err := sip.ParseMessage([]byte(first + proxies))
		if err != nil {
			t.Fatal(err)
		}
		if list := Routes(m); !slices.Equal(list, want) {
			t.Errorf("%s: %q", first, list)
		}
		slices.Reverse(want)
	}
}
