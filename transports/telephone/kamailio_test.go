package telephone

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports"
)

// kamailioTest is a server with a trunk to a real exchange (Kamailio), and a telephone of that exchange.
type kamailioTest struct {
	*testing.T
	ctx      context.Context // for the whole test
	board    *fakeSwitchboard
	server   *Server
	exchange *kamailio
	phone    *peer.Baresip
}

func newKamailioTest(t *testing.T) *kamailioTest {
	t.Helper()
	needs.Programs(t, kamailioProgram)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	k, err := startKamailio(ctx, context.WithoutCancel(t.Context()), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		k.Kill()
		if t.Failed() {
			t.Logf("kamailio: %s", k.Log().Tail(3000))
		}
	})
	o := &kamailioTest{T: t, ctx: ctx, board: newSwitchboard(t), exchange: k}
	o.board.fullDuplex = true // everybody may talk at any time
	o.server = serve(t, Config{
		UDP: "127.0.0.1:0", Timers: Timers{TrunkCheck: 500 * time.Millisecond, PingTimeout: 2 * time.Second},
		Trunks: []Trunk{{Name: "town", Hosts: []string{k.Trunks}, Register: true, User: "8000", Password: "pw-8000", Codecs: []codec.ID{codec.PCMA}}},
	}, accountList{}, o.board, o.board)
	o.phone = phone(t, peer.Phone{User: "1001", Password: "pw-1001", Server: k.Phones, Source: toneFile(t, "8000")})
	return o
}

func TestATrunkToKamailio(t *testing.T) {
	o := newKamailioTest(t)
	o.awaitState("up", func(s transports.GatewayState) bool { return s.Up })
	o.callIn()
	o.cancel()
	o.callOut()
	o.forwardAndTransfer()
	if log := o.exchange.Log().String(); strings.Contains(log, "astray") {
		t.Error("requests left the route of their calls")
	}
	o.outage()
}

// awaitState waits until the trunk's state is as the console's gateway page should show it.
func (o *kamailioTest) awaitState(what string, ok func(transports.GatewayState) bool) {
	o.Helper()
	o.until(what, func() bool { return ok(o.server.Trunks()[0]) })
}

func (o *kamailioTest) until(what string, ok func() bool) {
	o.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-tick.C:
		case <-o.ctx.Done():
			o.Fatalf("the trunk isn't %s: %+v", what, o.server.Trunks()[0])
		}
	}
}

// do gives the telephone a command and waits for the switchboard's event that follows.
func (o *kamailioTest) do(command, event string) {
	o.Helper()
	before := o.board.seen(event)
	if err := o.phone.Command(command); err != nil {
		o.Fatal(err)
	}
	o.board.wait(event, func() bool { return o.board.count(event) > before })
}

// change is like do for a command that changes a call, and also waits for the telephone's ACK. Until then the
// telephone rightly refuses a change of ours with 491.
func (o *kamailioTest) change(c *call, command, event string) {
	o.Helper()
	before := c.lastAckSeq.Load()
	o.do(command, event)
	o.until("done with "+command, func() bool { return c.lastAckSeq.Load() > before })
}

// seen counts an event.
func (b *fakeSwitchboard) seen(event string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.count(event)
}

// last returns the newest incoming call.
func (b *fakeSwitchboard) last() *call {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lines[len(b.lines)-1].(*call)
}

// callIn makes the telephone call one of our numbers. The exchange knows us as 8000 and puts the dialled
// number into To.
func (o *kamailioTest) callIn() {
	o.do("dial 110", "seated")
	if o.board.seen("incoming 110") == 0 {
		o.Errorf("the number is lost: %v", o.board.events)
	}
	o.board.wait("speech", o.board.has("pushed 50"))
	c := o.board.last()
	o.until("told that the call is up", func() bool { return c.lastAckSeq.Load() > 0 })
	o.change(c, "hold", "held")
	o.change(c, "resume", "resumed")
	res, err := o.server.ask(o.ctx, c.dialog, func() *sip.Request {
		return c.buildRefresh(c.dialog, sip.INVITE, sessionTimer{})
	})
	if err != nil || !res.IsSuccess() {
		o.Errorf("our re-INVITE: %v, %v", res, err)
	}
	o.do("hangup", "ended normal")
}

// dial calls through the trunk and returns when the telephone rings.
func (o *kamailioTest) dial(digits string) switchboard.Line {
	o.Helper()
	before := o.board.seen("early")
	line, err := o.server.Dial(o.ctx, switchboard.Target{Trunk: "town", Digits: digits, From: "8000"})
	if err != nil {
		o.Fatal(err)
	}
	o.board.wait("the ringing", func() bool { return o.board.count("early") > before })
	return line
}

// hangAndWait calls hang, and waits until the telephone knows that the call has ended.
func (o *kamailioTest) hangAndWait(hang func()) {
	o.Helper()
	const closed = "session closed"
	before := strings.Count(o.phone.Log().String(), closed)
	hang()
	if err := o.phone.Log().Wait(o.ctx, func(s string) bool { return strings.Count(s, closed) > before }); err != nil {
		o.Error(err)
	}
}

func (o *kamailioTest) cancel() {
	line := o.dial("1001")
	o.hangAndWait(func() { line.Hang(switchboard.NoAnswer) })
	o.board.wait("the end", o.board.has("ended no_answer"))
}

func (o *kamailioTest) callOut() {
	line := o.dial("1001")
	o.do("accept", "answered")
	o.hangAndWait(func() { line.Hang(switchboard.Normal) })
}

// forwardAndTransfer calls a number that the exchange forwards. The telephone that answers then transfers the
// call.
func (o *kamailioTest) forwardAndTransfer() {
	o.dial("3021001")
	o.do("accept", "answered")
	o.do("transfer 1002", "ended normal")
	if o.board.seen("transfer 1002") == 0 {
		o.Error("we weren't asked for the transfer")
	}
	o.awaitNoCalls()
}

// awaitNoCalls waits until no call is in progress.
func (o *kamailioTest) awaitNoCalls() {
	o.Helper()
	o.until("without a call", func() bool { return o.server.Calls() == 0 })
}

// outage stops the exchange and starts it again. It has then forgotten our registration.
func (o *kamailioTest) outage() {
	o.exchange.Kill()
	o.awaitState("away", func(s transports.GatewayState) bool {
		return !s.Up && s.Fault == transports.FaultNoAnswer && s.Why == errSilent.Error()
	})
	if err := o.exchange.Start(o.ctx, context.WithoutCancel(o.ctx)); err != nil {
		o.Fatal(err)
	}
	o.awaitState("up again", func(s transports.GatewayState) bool {
		return s.Up && s.Fault == "" && len(s.Facts) == 1 && s.Facts[0].Name == "silent_last"
	})
	o.do("dial 120", "incoming 120")
	o.do("hangup", "ended normal")
}
