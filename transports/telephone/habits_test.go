package telephone

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Some telephones subscribe to their voice mail again and again while they are refused.
func TestATelephoneIsToldThatItHasNoMail(t *testing.T) {
	d := newOfficeTest(t)
	far := d.colleague("1002")
	far.send("SUBSCRIBE", 10, "Event: message-summary\r\nExpires: 3600\r\n", "")
	far.send("SUBSCRIBE", 11, "Event: message-summary\r\nExpires: 3600\r\n"+far.login("SUBSCRIBE"), "")
	if res := far.await("SIP/2.0 200 ", "CSeq: 11 SUBSCRIBE"); !containsAll("Expires: 3600", ";tag=", "Contact: ")(res.String()) {
		t.Errorf("%s", res)
	}
	if m := far.await("NOTIFY sip:1002@", "Messages-Waiting: no"); !containsAll("Event: message-summary", "Subscription-State: active;expires=3600")(m.String()) {
		t.Errorf("%s", m)
	}
	// An unknown event package is refused.
	far.send("SUBSCRIBE", 12, "Event: weather\r\n", "")
	far.send("SUBSCRIBE", 13, "Event: weather\r\n"+far.login("SUBSCRIBE"), "")
	far.await("SIP/2.0 489 ", "Allow-Events: ")
}

func TestATelephoneMayRequireToHearThatItRings(t *testing.T) {
	b := newSwitchboard(t)
	b.onIncoming = func(l switchboard.Line, _ string) { l.Ringing() }
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, b, b)
	far := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
	hangUpOnCleanup(t, s)
	far.send("INVITE", 1, "", sdpAt("127.0.0.1", 4000))
	far.send("INVITE", 2, "Require: 100rel\r\n"+far.login("INVITE"), sdpAt("127.0.0.1", 4000))
	for range 2 { // repeated until it is acknowledged
		res := far.await("SIP/2.0 180 ", "Require: 100rel", "RSeq: 1").String()
		_, far.toTag, _ = strings.Cut(res[strings.Index(res, "\r\nTo: "):], ";tag=")
		far.toTag, _, _ = strings.Cut(far.toTag, "\r\n")
	}
	far.send("PRACK", 3, "RAck: 1 2 INVITE\r\n", "")
	far.await("SIP/2.0 200 ", "CSeq: 3 PRACK")
}

func TestBothEndsMayHangUpAtOnce(t *testing.T) {
	_, far, c := inCall(t, "8")
	set := func(s callState) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.state = s
	}
	set(ended) // as if our own BYE were on its way
	far.send("BYE", 3, "", "")
	far.await("SIP/2.0 200 ", "CSeq: 3 BYE")
	set(up)
}

// Telephones with a screen ask for video frames even in calls without video.
func TestAnInfoThatIsNoKeyIsTaken(t *testing.T) {
	b, far, _ := inCall(t, "8")
	for seq, typ := range []string{"application/media_control+xml", "application/dtmf-relay; charset=x"} {
		far.send("INFO", 3+seq, "Content-Type: "+typ+"\r\n", "Signal=*\r\n")
		far.await("SIP/2.0 200 ", "INFO")
	}
	b.wait("the key", b.has("request"))
}
