package telephone

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// A colleague picks up with an INVITE that replaces the ringing call. The telephone that was called lists no
// missed call.
func TestAColleaguePicksUpByReplacingACallThatRings(t *testing.T) {
	d := newOfficeTest(t)
	called := d.colleague("1003")
	caller := d.call("first", "1003")
	invite := called.awaitInvite()
	called.reply(invite, 180, "")
	tag, _ := invite.From().Params.Get("tag")

	picker := newFarEnd(t, "udp", d.office.Addr("udp").String(), "127.0.0.1")
	hangUpOnCleanup(t, d.office.Server)
	picker.user, picker.to, picker.id = "1002", "<sip:1003@127.0.0.1>", "by"
	replaces := fmt.Sprintf("Replaces: %s;to-tag=x;from-tag=%s;early-only\r\n", invite.CallID().Value(), tag)
	picker.send("INVITE", 1, replaces, sdpAt("127.0.0.1", 4000))
	picker.send("INVITE", 2, replaces+picker.login("INVITE"), sdpAt("127.0.0.1", 4000))
	picker.awaitOKAndAck(2)
	called.await("CANCEL ", `Reason: SIP;cause=200;text="Call completed elsewhere"`)
	called.reply(invite, 487, "")
	caller.awaitOKAndAck(2)
	if calls := d.office.switchboard.Calls(); len(calls) != 1 || calls[0].Status != switchboard.StatusAnswered || calls[0].To != 11002 {
		t.Errorf("%+v", calls)
	}
}

// A colleague's second telephone notices the call only when it is already over.
func TestASlowTelephoneListsNoMissedCall(t *testing.T) {
	d := newOfficeTest(t)
	quick, slow := d.colleague("1003"), d.colleague("1003")
	caller := d.call("first", "1003")
	invite := slow.awaitInvite()
	quick.accept(quick.awaitInvite())
	caller.awaitOKAndAck(2)
	caller.send("BYE", 3, "", "")
	quick.await("BYE ")
	slow.reply(invite, 180, "")
	slow.await("CANCEL ", `Reason: SIP;cause=200;text="Call completed elsewhere"`)
	slow.reply(invite, 487, "")
}

// A key with a lamp shows that the colleague's telephone rings, picks up the call, and then shows that it has
// ended there.
func TestALampShowsWhatItsKeyPicksUp(t *testing.T) {
	t.Parallel()
	d := newOfficeTest(t)
	called, picker := d.colleague("1003"), d.colleague("1002")
	picker.to, picker.id = "<sip:1003@127.0.0.1>", "lamp"
	picker.send("SUBSCRIBE", 10, "Event: dialog\r\nExpires: 600\r\n", "")
	picker.send("SUBSCRIBE", 11, "Event: dialog\r\nExpires: 600\r\n"+picker.login("SUBSCRIBE"), "")
	picker.await("NOTIFY ", "Event: dialog", "state=\"full\"", "Subscription-State: active;expires=600")
	d.call("first", "1003")
	called.reply(called.awaitInvite(), 180, "")
	shown := picker.await("NOTIFY ", "direction=\"recipient\"><state>early</state>").String()
	value := func(name string) string {
		_, text, _ := strings.Cut(shown, name+"=\"")
		text, _, _ = strings.Cut(text, "\"")
		return text
	}
	key := newFarEnd(t, "udp", d.office.Addr("udp").String(), "127.0.0.1")
	hangUpOnCleanup(t, d.office.Server)
	key.user, key.to, key.id = "1002", "<sip:1003@127.0.0.1>", "key"
	replaces := fmt.Sprintf("Replaces: %s;to-tag=%s;from-tag=%s\r\n", value("call-id"), value("local-tag"), value("remote-tag"))
	key.send("INVITE", 1, replaces, sdpAt("127.0.0.1", 4000))
	key.send("INVITE", 2, replaces+key.login("INVITE"), sdpAt("127.0.0.1", 4000))
	key.awaitOKAndAck(2)
	called.await("CANCEL ")
	if dark := picker.await("NOTIFY ", "Event: dialog").String(); strings.Contains(dark, "<dialog id") {
		t.Errorf("the lamp still shows\n%s", dark)
	}
}

// A telephone that renews its subscription from another port, as over a new connection, gets notifications
// there.
func TestALampFollowsItsTelephone(t *testing.T) {
	d := newOfficeTest(t)
	subscribe := func(f *farEnd, seq int) {
		f.send("SUBSCRIBE", seq, "Event: dialog\r\nExpires: 600\r\n", "")
		f.send("SUBSCRIBE", seq+1, "Event: dialog\r\nExpires: 600\r\n"+f.login("SUBSCRIBE"), "")
	}
	old := d.colleague("1002")
	old.to, old.id = "<sip:1003@127.0.0.1>", "lamp"
	subscribe(old, 10)
	granted := old.await("SIP/2.0 200 ", "SUBSCRIBE")
	old.await("NOTIFY ", "Event: dialog")
	moved := newFarEnd(t, "udp", d.office.Addr("udp").String(), "127.0.0.1")
	moved.user, moved.to, moved.id = old.user, old.to, old.id
	moved.toTag, _ = granted.To().Params.Get("tag")
	subscribe(moved, 12)
	moved.await("NOTIFY ", "Event: dialog")
}

// Call waiting: a second call comes during the first one and is refused. The next one is answered.
func TestABusyTelephoneIsCalledASecondTime(t *testing.T) {
	d := newOfficeTest(t)
	busy := d.colleague("1002")
	first := d.call("first", "1002")
	busy.accept(busy.awaitInvite())
	first.awaitOKAndAck(2)
	second := d.call("second", "1002")
	busy.reply(busy.awaitInvite(), 486, "")
	second.await("SIP/2.0 486 ")
	third := d.call("third", "1002")
	busy.accept(busy.awaitInvite())
	third.awaitOKAndAck(2)
	for _, c := range d.office.switchboard.Calls() {
		if c.Status != switchboard.StatusAnswered {
			t.Errorf("%+v", c)
		}
	}
	if n := len(d.office.switchboard.Calls()); n != 2 {
		t.Errorf("%d calls are up", n)
	}
}

// One telephone of an extension is busy, and the other one is forwarded when busy.
func TestForwardingComesBeforeBusy(t *testing.T) {
	for _, other := range []int{480, 486, 408, 404, 500} {
		if refusalRank(302) >= refusalRank(other) {
			t.Errorf("%d comes before 302", other)
		}
	}
	if refusalRank(603) >= refusalRank(302) {
		t.Error("603, which refuses for all telephones, doesn't come before 302")
	}
}

// An exchange accepts connections but answers slowly on them. It gets the same call over UDP, not a second
// one.
func TestASlowExchangeRingsOnce(t *testing.T) {
	t.Parallel()
	g, b, s := serveTrunk(t, Trunk{Headers: map[string]string{"X-Site": strings.Repeat("x", 1000)}})
	l, err := net.Listen("tcp", g.addr)
	if err != nil {
		t.Skip("the port is taken by TCP: ", err)
	}
	defer func() { _ = l.Close() }()
	overTCP := make(chan *sip.Request, 1)
	go func() {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		buf, stream := make([]byte, 4096), sip.NewParser().NewSIPStream()
		for {
			n, err := conn.Read(buf)
			if err != nil {
				return
			}
			_ = stream.ParseSIPStream(buf[:n], func(m sip.Message) {
				if req, ok := m.(*sip.Request); ok && req.IsInvite() {
					overTCP <- req
				}
			})
		}
	}()
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	first := <-overTCP
	second, reply := g.next(t, sip.INVITE)
	branch := func(r *sip.Request) string { b, _ := r.Via().Params.Get("branch"); return b }
	if branch(first) != branch(second) || first.CSeq().SeqNo != second.CSeq().SeqNo || second.Via().Transport != "UDP" {
		t.Errorf("two calls:\n%s\n%s", first, second)
	}
	reply(486, "", "")
	if ack := <-g.acks; branch(ack) != branch(second) {
		t.Errorf("acknowledged by\n%s", ack)
	}
	b.wait("the end", b.has("ended busy"))
}
