package telephone

import (
	"fmt"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// register registers extension 1001 with this CSeq and returns the answer.
func (f *farEnd) register(seq int) *sip.Response {
	f.t.Helper()
	const expires = "Expires: 600\r\n"
	f.send("REGISTER", seq, expires, "")
	f.send("REGISTER", seq+1, expires+f.login("REGISTER"), "")
	return f.await("SIP/2.0 ", fmt.Sprintf("CSeq: %d REGISTER", seq+1)).(*sip.Response)
}

// This telephone derives its Call-ID from its hardware address and counts from 1 after each start.
func TestATelephoneRegistersAgainAfterAPowerCut(t *testing.T) {
	for _, last := range []int{40, 1} {
		b := newSwitchboard(t)
		s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
		far := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
		far.to = "<sip:1001@127.0.0.1>"
		if res := far.register(last); res.StatusCode != 200 {
			t.Fatalf("the first time: %d", res.StatusCode)
		}
		if res := far.register(1); res.StatusCode != 200 {
			t.Errorf("after a restart at CSeq %d: status %d", last, res.StatusCode)
		}
		if n := len(s.registrar.contacts(11001, s.now())); n != 1 || !strings.Contains(s.registrar.contacts(11001, s.now())[0].contact.String(), "1001@127.0.0.1") {
			t.Errorf("%d contacts", n)
		}
	}
}

// This telephone sends from any port and listens at the one in its Via (RFC 3261 §18.2.2).
func TestATelephoneWithoutRportIsAnsweredWhereItListens(t *testing.T) {
	b := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	listens, sends := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1"), newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
	hangUpOnCleanup(t, s)
	at := listens.conn.LocalAddr().String()
	register := func(seq int, more string) {
		t.Helper()
		if _, err := fmt.Fprintf(sends.conn, "REGISTER sip:127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP %s;branch=z9hG4bK%d\r\nFrom: <sip:1001@127.0.0.1>;tag=a\r\nTo: <sip:1001@127.0.0.1>\r\n"+
			"Call-ID: a\r\nCSeq: %d REGISTER\r\nContact: <sip:1001@%s>\r\n%sContent-Length: 0\r\n\r\n", at, seq, seq, at, more); err != nil {
			t.Fatal(err)
		}
	}
	listens.to, listens.user, listens.manual = "<sip:127.0.0.1>", "1001", true
	register(1, "")
	register(2, listens.login("REGISTER"))
	listens.await("SIP/2.0 200 ", "CSeq: 2 REGISTER")
	if _, err := s.Dial(t.Context(), switchboard.Target{Unit: 11001, From: "110"}); err != nil {
		t.Fatal(err)
	}
	invite := listens.await("INVITE sip:1001@" + at).(*sip.Request)
	sends.accept(invite) // again from the other port
	b.wait("the answer", b.has("answered"))
}
