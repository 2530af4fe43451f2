package telephone

import (
	"context"
	"net/netip"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
)

// textDesk gets what telephones write.
type textDesk struct {
	*Server
	said  chan inbox.Incoming
	heard chan help.Call
}

func newTextDesk(t *testing.T, accounts ...Account) *textDesk {
	d, b := &textDesk{said: make(chan inbox.Incoming, 100), heard: make(chan help.Call, 100)}, newSwitchboard(t)
	d.Server = serveWith(t, Config{UDP: "127.0.0.1:0"}, Deps{Accounts: accountList(accounts), Incoming: b, Events: b,
		Emergency: func(dialled string) bool { return dialled == "110" },
		Say: func(_ context.Context, _ fusion.Number, in inbox.Incoming) (inbox.Outcome, error) {
			d.said <- in
			return inbox.Outcome{Alerted: help.IsSOS(in.Text), Posted: !in.Misaddressed}, nil
		},
		Help: func(c help.Call) bool {
			if c.MayBeForHelp() {
				d.heard <- c
			}
			return c.MayBeForHelp()
		}})
	return d
}

// request answers the challenge to a request, and waits for a status.
func (d *textDesk) request(t *testing.T, method, to, media, body, status string) {
	t.Helper()
	f, kind := newFarEnd(t, "udp", d.Addr("udp").String(), "127.0.0.1"), "Content-Type: "+media+"\r\n"
	f.to = "<sip:" + to + "@127.0.0.1>"
	f.send(method, 1, kind, body)
	f.send(method, 2, kind+f.login(method), body)
	f.await("SIP/2.0 "+status, "CSeq: 2")
}

func TestATelephonesTextIsAcceptedOnlyIfTheDutyRoomGetsIt(t *testing.T) {
	const cpim = "From: <sip:1001@x>\r\n\r\nContent-Type: text/plain;charset=utf-8\r\nContent-Length: 3\r\n\r\nSOS"
	d := newTextDesk(t, extension(11001, "1001"))
	for _, x := range []struct{ to, media, body, status, said string }{
		{"802", "text/plain", "SOS 桥头", "200", "SOS 桥头"},
		{"802", "text/plain", "\xbe\xc8\xc3\xfc", "200", "救命"}, // in GBK
		{"802", "text/html", "<font>SOS</font>", "200", "SOS"},
		{"802", "message/cpim", cpim, "200", "SOS"},
		{"110", "text/plain", "我在二楼", "200", "我在二楼"},
		{"802", "text/plain", "吃饭了吗", "488", "吃饭了吗"},
		{"110", "application/im-iscomposing+xml", "<isComposing/>", "415", ""},
	} {
		d.request(t, "MESSAGE", x.to, x.media, x.body, x.status)
		var in inbox.Incoming
		if len(d.said) > 0 {
			in = <-d.said
		}
		if in.Text != x.said {
			t.Errorf("%+v: the inbox got %q", x, in.Text)
		}
	}
}

func TestATelephoneWhosePasswordHasChangedCallsForHelpAndStaysRefused(t *testing.T) {
	changed := extension(11001, "another password")
	changed.User = "1001"
	d := newTextDesk(t, changed)
	d.request(t, "MESSAGE", "802", "text/plain", "吃饭了吗", "403")
	d.request(t, "MESSAGE", "802", "text/plain", "救命", "403")
	d.request(t, "INVITE", "110", "application/sdp", sdpAt("127.0.0.1", 4000), "403")
	if len(d.heard) != 2 || len(d.said) != 0 {
		t.Fatalf("%d calls were heard, and %d texts taken", len(d.heard), len(d.said))
	}
	for _, want := range []string{"【电话 1001 127.0.0.1 未鉴权】救命", "【电话 1001 127.0.0.1 未鉴权】紧急求救 拨打 110"} {
		if a := (<-d.heard).Alert(); !strings.HasPrefix(a.Text, want) || a.Unit != 0 {
			t.Errorf("%+v, want %s", a, want)
		}
	}
}

func TestARefusedTelephoneIsHeardOnlyFromAnAddressThatWeHaveTiesTo(t *testing.T) {
	d := newTextDesk(t)
	for source, heard := range map[string]bool{"192.0.2.1": false, "192.0.2.2": true, "10.0.0.1": true} {
		from := netip.MustParseAddr(source)
		d.loggedIn.Add(failKey{netip.MustParseAddr("192.0.2.2"), "1001"}, 11001)
		m, err := d.parser.ParseSIP([]byte("MESSAGE sip:802@x SIP/2.0\r\nContent-Length: 3\r\nAuthorization: Digest " +
			`username="1001", realm="` + d.cfg.Realm + `", uri="sip:802@x", response="0", nonce="` +
			d.nonces.Make(d.now(), from) + "\"\r\n\r\nSOS"))
		if err != nil {
			t.Fatal(err)
		}
		m.SetSource(source + ":5060") // nothing is sent
		before := len(d.heard)
		if d.hearLoggedOut(m.(*sip.Request), "1001"); (len(d.heard) > before) != heard {
			t.Errorf("%s: want heard %v", source, heard)
		}
	}
}
