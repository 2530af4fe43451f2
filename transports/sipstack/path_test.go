package sipstack

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"
)

func TestAnswersGoWhereTheSenderListens(t *testing.T) {
	src := netip.MustParseAddrPort("192.0.2.7:49152")
	for via, want := range map[string]string{
		"SIP/2.0/UDP 192.0.2.7:5061;branch=z9hG4bK1":       "192.0.2.7:5061",
		"SIP/2.0/UDP 192.0.2.7;branch=z9hG4bK1":            "192.0.2.7:5060",
		"SIP/2.0/UDP 192.0.2.7:5061;rport;branch=z9hG4bK1": "192.0.2.7:49152",
		"SIP/2.0/UDP 10.0.0.7:5061;branch=z9hG4bK1":        "192.0.2.7:49152", // behind a NAT
		"SIP/2.0/UDP desk-7.example:5061;branch=z9hG4bK1":  "192.0.2.7:5061",
		"SIP/2.0/TCP 192.0.2.7:5061;branch=z9hG4bK1":       "192.0.2.7:49152",
	} {
		m, err := sip.ParseMessage([]byte("OPTIONS sip:x SIP/2.0\r\nVia: " + via + "\r\nCSeq: 1 OPTIONS\r\n\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := Back(m.(*sip.Request), src); got.String() != want {
			t.Errorf("%s: %s, want %s", via, got, want)
		}
		// As a socket for both IP versions returns it.
		mapped := netip.AddrPortFrom(netip.AddrFrom16(src.Addr().As16()), src.Port())
		if got := Back(m.(*sip.Request), mapped); got.Port() != netip.MustParseAddrPort(want).Port() {
			t.Errorf("%s: %s, want %s", via, got, want)
		}
	}
}

// A device behind a NAT learns its public address from the answer.
func TestAnswersSayWhereARequestCameFrom(t *testing.T) {
	for via, want := range map[string]string{
		"192.0.2.7:5061;branch=z9hG4bK1":           "",
		"10.0.0.7:5061;branch=z9hG4bK1":            "received=192.0.2.7",
		"desk-7.example:5061;branch=z9hG4bK1":      "received=192.0.2.7",
		"10.0.0.7:5061;rport;branch=z9hG4bK1":      "rport=49152;branch=z9hG4bK1;received=192.0.2.7",
		"10.0.0.7;received=8.8.8.8;branch=z9hG4bK": "received=192.0.2.7",
	} {
		m, err := sip.ParseMessage([]byte("OPTIONS sip:x SIP/2.0\r\nVia: SIP/2.0/UDP " + via + "\r\nCSeq: 1 OPTIONS\r\n\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		req := m.(*sip.Request)
		req.SetSource("192.0.2.7:49152")
		addReceived(req)
		got := sip.NewResponseFromRequest(req, 200, "OK", nil).Via().Value()
		if !strings.Contains(got, want) || strings.Contains(got, "received") != (want != "") {
			t.Errorf("%s: %s", via, got)
		}
	}
}
