package telephone

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
)

func (b *fakeSwitchboard) Missed(from switchboard.Caller, dialled, cause string) {
	b.note(fmt.Sprintf("missed %s to %s: %s", from.Digits, dialled, cause))
}

// fromOutside returns a server with a trunk for one call, and a caller at its exchange.
func fromOutside(t *testing.T, b *fakeSwitchboard, network string) (*Server, *farEnd) {
	t.Helper()
	trunk := Trunk{Name: "pstn", Hosts: []string{newGateway(t).addr}, MaxCalls: 1}
	s := serve(t, Config{UDP: "127.0.0.1:0", TCP: "127.0.0.1:0", Trunks: []Trunk{trunk}}, accountList{}, b, b)
	far := newFarEnd(t, network, s.Addr(network).String(), "127.0.0.1")
	far.user = "13900001231"
	hangUpOnCleanup(t, s)
	return s, far
}

func offering(media string) string {
	return strings.Replace(sdpAt("127.0.0.1", 4000), "RTP/AVP 8", media, 1)
}

// showsMissed checks that a trunk's state names the missed call.
func showsMissed(t *testing.T, s *Server, cause transports.MissCause, detail string) {
	t.Helper()
	st := s.Trunks()[0]
	named := slices.ContainsFunc(st.Facts, func(f transports.Fact) bool {
		return f.Name == "missed_"+string(cause) && strings.HasSuffix(f.Value, strings.TrimSpace("13900001231 "+detail))
	})
	if !named || st.Fault != transports.FaultMissedCall || !st.Up {
		t.Errorf("the trunk's state is %+v, want %s %s", st, cause, detail)
	}
}

func TestARefusedCallFromOutsideIsMissed(t *testing.T) {
	for _, c := range []struct {
		headers, body, code string
		cause               transports.MissCause
		detail              string
	}{
		{"", offering("RTP/AVP 18 101\r\na=rtpmap:101 telephone-event/8000"), "488", transports.MissedCodec, "G729"},
		{"", offering("RTP/AVP 96 97\r\na=rtpmap:96 AMR/8000\r\na=rtpmap:97 AMR-WB/16000"), "488", transports.MissedCodec, "AMR, AMR-WB"},
		{"", offering("RTP/SAVP 8"), "488", transports.MissedEncryption, "PCMA"},
		{"", "no description", "400", transports.MissedRequest, ""},
		{"Require: precondition\r\n", offering("RTP/AVP 8"), "420", transports.MissedRequest, ""},
	} {
		t.Run(string(c.cause), func(t *testing.T) {
			b := newSwitchboard(t)
			s, far := fromOutside(t, b, "udp")
			far.send("INVITE", 1, c.headers, c.body)
			far.await("SIP/2.0 " + c.code)
			b.wait("a missed call", b.has(strings.TrimSpace("missed 13900001231 to 110: "+string(c.cause)+" "+c.detail)))
			showsMissed(t, s, c.cause, c.detail)
		})
	}
}

func TestACallOnAFullTrunkIsMissed(t *testing.T) {
	b := newSwitchboard(t)
	s, far := fromOutside(t, b, "udp")
	far.send("INVITE", 1, "", offering("RTP/AVP 8"))
	far.awaitOKAndAck(1)
	far.id, far.toTag = "second", ""
	far.send("INVITE", 2, "", offering("RTP/AVP 8"))
	far.await("SIP/2.0 503")
	b.wait("a missed call", b.has("missed 13900001231 to 110: full"))
	showsMissed(t, s, transports.MissedFull, "")
}

func TestATrunkShowsWhyTheSwitchboardTurnedACallAway(t *testing.T) {
	b := newSwitchboard(t)
	b.onIncoming = func(l switchboard.Line, _ string) { l.Hang(switchboard.NotFound) }
	s, far := fromOutside(t, b, "udp")
	far.send("INVITE", 1, "", offering("RTP/AVP 8"))
	far.await("SIP/2.0 404")
	showsMissed(t, s, transports.MissedNoPosition, "")
}

func TestACallersNameInGBKIsRead(t *testing.T) {
	for _, network := range []string{"udp", "tcp"} {
		b := newSwitchboard(t)
		_, far := fromOutside(t, b, network)
		far.name = "\"\xcd\xf5\xe5\x5c\" " // its last octet is a backslash
		far.send("INVITE", 1, "", offering("RTP/AVP 8"))
		far.awaitOKAndAck(1)
		b.wait("a seat", b.has("seated"))
		if from := b.lines[0].Caller(); from.Name != "王錦" || from.Digits != "13900001231" {
			t.Errorf("over %s the caller is %+v", network, from)
		}
	}
}
