package telephone

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// A colleague's key names the ringing call. The telephone that was called lists no missed call.
func TestAColleaguePicksUpByReplacingACallThatRings(t *testing.T) {
	d := newDesktop(t)
	called := d.colleague("1003")
	caller := d.call("first", "1003")
	invite := called.rung()
	called.say(invite, 180, "")
	tag, _ := invite.From().Params.Get("tag")

	by := newFarEnd(t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
	hangUp(t, d.o.Server)
	by.user, by.to, by.id = "1002", "<sip:1003@127.0.0.1>", "by"
	replaces := fmt.Sprintf("Replaces: %s;to-tag=x;from-tag=%s;early-only\r\n", invite.CallID().Value(), tag)
	by.ask("INVITE", 1, replaces, speechAt("127.0.0.1", 4000))
	by.ask("INVITE", 2, replaces+by.login("INVITE"), speechAt("127.0.0.1", 4000))
	by.taken(2)
	called.await("CANCEL ", `Reason: SIP;cause=200;text="Call completed elsewhere"`)
	called.say(invite, 487, "")
	caller.taken(2)
	if calls := d.o.switchboard.Calls(); len(calls) != 1 || calls[0].Status != switchboard.StatusAnswered || calls[0].To != 11002 {
		t.Errorf("%+v", calls)
	}
}

// A colleague's second telephone notices the call only when it is already over.
func TestASlowTelephoneListsNoMissedCall(t *testing.T) {
	d := newDesktop(t)
	quick, slow := d.colleague("1003"), d.colleague("1003")
	caller := d.call("first", "1003")
	invite := slow.rung()
	quick.accept(quick.rung())
	caller.taken(2)
	caller.ask("BYE", 3, "", "")
	quick.await("BYE ")
	slow.say(invite, 180, "")
	slow.await("CANCEL ", `Reason: SIP;cause=200;text="Call completed elsewhere"`)
	slow.say(invite, 487, "")
}

// A key with a lamp shows that the colleague's telephone rings, picks up the call, and then shows that it has
// ended there.
func TestALampShowsWhatItsKeyPicksUp(t *testing.T) {
	d := newDesktop(t)
	called, by := d.colleague("1003"), d.colleague("1002")
	by.to, by.id = "<sip:1003@127.0.0.1>", "lamp"
	by.ask("SUBSCRIBE", 10, "Event: dialog\r\nExpires: 600\r\n", "")
	by.ask("SUBSCRIBE", 11, "Event: dialog\r\nExpires: 600\r\n"+by.login("SUBSCRIBE"), "")
	by.await("NOTIFY ", "Event: dialog", "state=\"full\"", "Subscription-State: active;expires=600")
	d.call("first", "1003")
	called.say(called.rung(), 180, "")
	shown := by.await("NOTIFY ", "direction=\"recipient\"><state>early</state>").String()
	value := func(name string) string {
		_, text, _ := strings.Cut(shown, name+"=\"")
		text, _, _ = strings.Cut(text, "\"")
		return text
	}
	key := newFarEnd(t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
	hangUp(t, d.o.Server)
	key.user, key.to, key.id = "1002", "<sip:1003@127.0.0.1>", "key"
	replaces := fmt.Sprintf("Replaces: %s;to-tag=%s;from-tag=%s\r\n", value("call-id"), value("local-tag"), value("remote-tag"))
	key.ask("INVITE", 1, replaces, speechAt("127.0.0.1", 4000))
	key.ask("INVITE", 2, replaces+key.login("INVITE"), speechAt("127.0.0.1", 4000))
	key.taken(2)
	called.await("CANCEL ")
	if dark := by.await("NOTIFY ", "Event: dialog").String(); strings.Contains(dark, "<dialog id") {
		t.Errorf("the lamp still shows\n%s", dark)
	}
}

// A telephone that renews its subscription from another port, as over a new connection, gets notifications
// there.
func TestALampFollowsItsTelephone(t *testing.T) {
	d := newDesktop(t)
	subscribe := func(f *farEnd, seq int) {
		f.ask("SUBSCRIBE", seq, "Event: dialog\r\nExpires: 600\r\n", "")
		f.ask("SUBSCRIBE", seq+1, "Event: dialog\r\nExpires: 600\r\n"+f.login("SUBSCRIBE"), "")
	}
	old := d.colleague("1002")
	old.to, old.id = "<sip:1003@127.0.0.1>", "lamp"
	subscribe(old, 10)
	granted := old.await("SIP/2.0 200 ", "SUBSCRIBE")
	old.await("NOTIFY ", "Event: dialog")
	moved := newFarEnd(t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
	moved.user, moved.to, moved.id = old.user, old.to, old.id
	moved.toTag, _ = granted.To().Params.Get("tag")
	subscribe(moved, 12)
	moved.await("NOTIFY ", "Event: dialog")
}

// Call waiting: a second call comes during the first one and is refused. The next one is answered.
func TestABusyTelephoneIsCalledASecondTime(t *testing.T) {
	d := newDesktop(t)
	busy := d.colleague("1002")
	first := d.call("first", "1002")
	busy.accept(busy.rung())
	first.taken(2)
	second := d.call("second", "1002")
	busy.say(busy.rung(), 486, "")
	second.await("SIP/2.0 486 ")
	third := d.call("third", "1002")
	busy.accept(busy.rung())
	third.taken(2)
	for _, c := range d.o.switchboard.Calls() {
		if c.Status != switchboard.StatusAnswered {
			t.Errorf("%+v", c)
		}
	}
	if n := len(d.o.switchboard.Calls()); n != 2 {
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
		t.Error("a refusal for all telephones doesn't count")
	}
}

// An exchange accepts connections but answers slowly on them. It gets the same call over UDP, not a second
// one.
func TestASlowExchangeRingsOnce(t *testing.T) {
	g, b, s := byTrunk(t, Trunk{Headers: map[string]string{"X-Site": strings.Repeat("x", 1000)}})
	l, err := net.Listen("tcp", g.addr)
	if err != nil {
		t.Skip("the port is taken by TCP: ", err)
	}
	defer func() { _ = l.Close() }()
	came := make(chan *sip.Request, 1)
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
					came <- req
				}
			})
		}
	}()
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110"}); err != nil {
		t.Fatal(err)
	}
	first := <-came
	second, say := g.next(t, sip.INVITE)
	branch := func(r *sip.Request) string { b, _ := r.Via().Params.Get("branch"); return b }
	if branch(first) != branch(second) || first.CSeq().SeqNo != second.CSeq().SeqNo || second.Via().Transport != "UDP" {
		t.Errorf("two calls:\n%s\n%s", first, second)
	}
	say(486, "", "")
	if ack := <-g.acks; branch(ack) != branch(second) {
		t.Errorf("acknowledged by\n%s", ack)
	}
	b.wait("the end", b.has("ended busy"))
}
