package telephone

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// desktop is a telephone with several calls, each over its own socket, at a site with a switchboard.
type desktop struct {
	t testing.TB
	o *office
}

// call makes extension 1001 call another one.
func (d desktop) call(id, to string) *farEnd {
	d.t.Helper()
	f := newFarEnd(d.t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
	hangUp(d.t, d.o.Server)
	f.to, f.id = "<sip:"+to+"@127.0.0.1>", id
	f.ask("INVITE", 1, "", speechAt("127.0.0.1", 4000))
	f.ask("INVITE", 2, f.login("INVITE"), speechAt("127.0.0.1", 4000))
	return f
}

// colleague is a telephone whose test answers its calls.
func (d desktop) colleague(user string) *farEnd {
	d.t.Helper()
	f := newFarEnd(d.t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
	hangUp(d.t, d.o.Server)
	f.user, f.to, f.id, f.manual = user, "<sip:"+user+"@127.0.0.1>", user, true
	if res := f.register(1); res.StatusCode != 200 {
		d.t.Fatalf("%s is not registered: %d", user, res.StatusCode)
	}
	return f
}

// rung returns the INVITE that calls the telephone.
func (f *farEnd) rung() *sip.Request {
	f.t.Helper()
	return f.await("INVITE sip:").(*sip.Request)
}

func newDesktop(t *testing.T) desktop {
	t.Helper()
	outside := newBoard(t)
	exchange := serve(t, Config{UDP: "127.0.0.2:0"}, book{}, outside, outside)
	return desktop{t, newOffice(t, Config{}, exchange, extension(11001, "1001"), extension(11002, "1002"), extension(11003, "1003"))}
}

// RFC 5589 §7: the colleague doesn't ring again, and the two remaining parties hear each other.
func TestAnAttendedTransferJoinsTheTwoCalls(t *testing.T) {
	for _, swapped := range []bool{false, true} { // some telephones swap the tags
		d := newDesktop(t)
		caller, colleague := d.colleague("1002"), d.colleague("1003")
		first := d.call("first", "1002")
		caller.accept(caller.rung())
		first.taken(2)
		second := d.call("second", "1003")
		colleague.accept(colleague.rung())
		second.taken(2)
		replaces := "second;to-tag=" + second.toTag + ";from-tag=far"
		if swapped {
			replaces = "second;to-tag=far;from-tag=" + second.toTag
		}
		first.ask("REFER", 3, "Refer-To: <sip:1003@127.0.0.1?Replaces="+url.QueryEscape(replaces)+">\r\n", "")
		first.await("SIP/2.0 202 ")
		first.await("NOTIFY ", "SIP/2.0 200 OK")
		first.await("BYE ")
		second.await("BYE ")
		calls := d.o.switchboard.Calls()
		if len(calls) != 1 || calls[0].Status != switchboard.StatusAnswered || calls[0].From.Unit != 11002 || calls[0].To != 11003 {
			t.Errorf("%+v", calls)
		}
	}
}

func TestATransferThatFailsSaysWhy(t *testing.T) {
	for name, c := range map[string]struct {
		referTo string
		code    int // of the target; 0: it isn't called
		status  string
	}{
		"busy":                   {"sip:1003@127.0.0.1", 486, "486 Busy Here"},
		"refused":                {"sip:1003@127.0.0.1", 603, "603 Decline"},
		"not registered":         {"sip:1001@127.0.0.1", 0, "486 Busy Here"},
		"a call that isn't ours": {"sip:1003@127.0.0.1?Replaces=x%3Bto-tag%3D1%3Bfrom-tag%3D2", 0, "404 Not Found"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesktop(t)
			caller, target := d.colleague("1002"), d.colleague("1003")
			first := d.call("first", "1002")
			caller.accept(caller.rung())
			first.taken(2)
			first.ask("REFER", 3, "Refer-To: <"+c.referTo+">\r\n", "")
			if c.code != 0 {
				target.say(target.rung(), c.code, "")
			}
			first.await("NOTIFY ", "SIP/2.0 "+c.status)
			calls := d.o.switchboard.Calls()
			if len(calls) != 1 || calls[0].Status != switchboard.StatusAnswered {
				t.Errorf("the caller is cut off: %+v", calls)
			}
		})
	}
}

// The time limit of a failed transfer runs out during the telephone's next transfer.
func TestATransferIsNotEndedByTheOneBefore(t *testing.T) {
	first, next := &transfer{}, &transfer{}
	c := &call{finished: make(chan struct{}), transfer: first}
	if !first.end(switchboard.BusyHere) || !first.over() {
		t.Fatal("it has not ended")
	}
	c.transfer = next
	late := make(chan time.Time, 1)
	late <- time.Time{}
	c.awaitTransfer(first, late)
	if next.over() {
		t.Error("the next one has ended too")
	}
}

// accept answers a call.
func (f *farEnd) accept(invite *sip.Request) { f.say(invite, 200, speechAt("127.0.0.1", 4000)) }

// say answers a request.
func (f *farEnd) say(req *sip.Request, code int, body string) {
	f.t.Helper()
	res := sip.NewResponseFromRequest(req, code, "-", nil)
	res.AppendHeader(sip.NewHeader("Contact", fmt.Sprintf("<sip:%s@%s>", f.user, f.conn.LocalAddr())))
	if body != "" {
		setSDP(res, []byte(body))
	}
	if _, err := f.conn.Write([]byte(res.String())); err != nil {
		f.t.Fatal(err)
	}
}

func TestReplacesAsTelephonesWriteIt(t *testing.T) {
	for _, text := range []string{
		"<sip:1003@h?Replaces=a%40b%3Bto-tag%3D1%3Bfrom-tag%3D2>", "<sip:1003@h?replaces=a%40b;to-tag=1;from-tag=2>",
		"<sip:1003@h;user=phone?Require=replaces&Replaces=a%40b%3Bto-tag%3D1%3Bfrom-tag%3D2>", "sip:1003@h?Replaces=a%40b%3Bto-tag%3D1%3Bfrom-tag%3D2",
	} {
		var u sip.Uri
		if _, err := sip.ParseAddressValue(text, &u, nil); err != nil {
			t.Fatal(err)
		}
		if got := replacesIn(u); !strings.HasPrefix(got, "a@b;to-tag=1;from-tag=2") {
			t.Errorf("%s: %q", text, got)
		}
	}
}

// A telephone or exchange that has restarted continues its call with a new one (RFC 3891).
func TestAnInviteReplacesACallOfItsOwnTelephoneOnly(t *testing.T) {
	d := newDesktop(t)
	colleague := d.colleague("1002")
	first := d.call("first", "1002")
	colleague.accept(colleague.rung())
	first.taken(2)
	replaces := "Replaces: first;to-tag=" + first.toTag + ";from-tag=far\r\n"
	for _, c := range []struct {
		user, headers, want string
	}{{"1003", replaces, "SIP/2.0 403 "}, {"1001", "Replaces: first;to-tag=x;from-tag=far\r\n", "SIP/2.0 481 "}, {"1001", replaces + "Require: replaces\r\n", "SIP/2.0 200 "}} {
		f := newFarEnd(t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
		hangUp(t, d.o.Server)
		f.user, f.to, f.id = c.user, "<sip:1002@127.0.0.1>", "again"+c.want[8:11]
		f.ask("INVITE", 1, c.headers, speechAt("127.0.0.1", 4000))
		f.ask("INVITE", 2, c.headers+f.login("INVITE"), speechAt("127.0.0.1", 4000))
		if c.want == "SIP/2.0 200 " {
			f.taken(2)
		} else if res := f.await("SIP/2.0 ", "CSeq: 2 INVITE"); !strings.HasPrefix(res.String(), c.want) && !strings.HasPrefix(res.String(), "SIP/2.0 1") {
			t.Errorf("%s: %s", c.user, res)
		}
	}
	first.await("BYE ")
}

// The answer is out, so the call is no longer one to pick up, although its ACK is lost or still on its way.
func TestAnInviteReplacesACallWhoseAnswerIsNotAcknowledgedYet(t *testing.T) {
	d := newDesktop(t)
	colleague := d.colleague("1002")
	first := d.call("first", "1002")
	colleague.accept(colleague.rung())
	tag, _ := first.await("SIP/2.0 200 ", "CSeq: 2 INVITE").(*sip.Response).To().Params.Get("tag")
	replaces := "Replaces: first;to-tag=" + tag + ";from-tag=far\r\n"
	f := newFarEnd(t, "udp", d.o.Addr("udp").String(), "127.0.0.1")
	hangUp(t, d.o.Server)
	f.to, f.id = "<sip:1002@127.0.0.1>", "again"
	f.ask("INVITE", 1, replaces, speechAt("127.0.0.1", 4000))
	f.ask("INVITE", 2, replaces+f.login("INVITE"), speechAt("127.0.0.1", 4000))
	f.taken(2)
	first.await("BYE ")
}
