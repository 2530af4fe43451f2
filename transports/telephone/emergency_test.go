package telephone

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/peer"
)

// office is a site with a switchboard, telephones and one trunk to a test's exchange.
type office struct {
	switchboard.Directory
	*Server
	ready       chan struct{} // closed when Server is set
	switchboard *switchboard.Switchboard
	records     chan state.CallRecord
}

func (o *office) Emergency(dialled string) (string, []string) {
	n := emergency.NewPlan(1, nil, []string{"9"}).Emergency(dialled)
	return n, []string{"exchange"}
}

// Resolve finds a colleague under every number, even 110.
func (o *office) Resolve(digits string) (switchboard.DestKind, fusion.Number, bool) {
	n, err := fusion.ParseNumber(digits, 1)
	return switchboard.ToUnit, n, err == nil
}
func (o *office) Class(fusion.Number) switchboard.Class         { return switchboard.Class{} }
func (o *office) Extension(n fusion.Number) bool                { return o.Server.Registered(n) }
func (o *office) Online(fusion.Number) bool                     { return false }
func (o *office) Colleagues(_, _ fusion.Number) bool            { return true }
func (o *office) Name(n fusion.Number) string                   { return n.String() }
func (o *office) Incoming(l switchboard.Line, d string)         { <-o.ready; o.switchboard.Incoming(l, d) }
func (o *office) Answered(l switchboard.Line, early bool)       { o.switchboard.Answered(l, early) }
func (o *office) Held(l switchboard.Line, held bool)            { o.switchboard.Held(l, held) }
func (o *office) Transfer(l switchboard.Line, d string)         { o.switchboard.Transfer(l, d) }
func (o *office) Join(l, with switchboard.Line)                 { o.switchboard.Join(l, with) }
func (o *office) TakeOver(l, old switchboard.Line)              { o.switchboard.TakeOver(l, old) }
func (o *office) Ended(l switchboard.Line, c switchboard.Cause) { o.switchboard.Ended(l, c) }

// silentTalks implements conversations in which nobody speaks.
type silentTalks struct{}

func (silentTalks) Join(context.Context, fusion.Talk, talk.Leg, talk.JoinOptions) (talk.Seat, error) {
	return &recordingSeat{}, nil
}
func (silentTalks) OpenCall(id fusion.ID, _ bool) fusion.Talk { return fusion.CallTalk(id) }
func (silentTalks) CloseCall(fusion.Talk, string)             {}

func newOffice(t *testing.T, cfg Config, exchange *Server, accounts ...Account) *office {
	t.Helper()
	o := &office{ready: make(chan struct{}), records: make(chan state.CallRecord, 10)}
	cfg.UDP = "127.0.0.1:0"
	cfg.Trunks = []Trunk{{Name: "exchange", Hosts: []string{exchange.Addr("udp").String()}, User: "1001", Password: "pw-1001"}}
	o.switchboard = switchboard.New(switchboard.Config{Greet: 300 * time.Millisecond, Retry: 300 * time.Millisecond}, switchboard.Deps{
		Talks: silentTalks{}, Dialler: o, Directory: o, Log: slog.New(slog.DiscardHandler), Record: func(r state.CallRecord) { o.records <- r },
		NewID: func() (id fusion.ID) { _, _ = rand.Read(id[:]); return id },
	})
	o.Server = serveWith(t, cfg, Deps{Accounts: accountList(accounts), Incoming: o, Events: o, Colleagues: o.Colleagues})
	close(o.ready)
	t.Cleanup(o.switchboard.Close)
	return o
}

func TestATelephoneThatDials110ReachesThePoliceAndNotTheColleague(t *testing.T) {
	police := newSwitchboard(t)
	// Another address than the telephones'.
	exchange := serve(t, Config{UDP: "127.0.0.2:0"}, accountList{extension(11001, "1001")}, police, police)
	o := newOffice(t, Config{}, exchange, extension(10801, "801"), extension(10110, "wang"))
	caller := phone(t, peer.Phone{User: "801", Password: "pw-801", Server: o.Addr("udp").String()})
	colleague := phone(t, peer.Phone{User: "wang", Password: "pw-wang", Server: o.Addr("udp").String(), AnswerMode: "auto"})
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for i, dialled := range []string{"110", "9110", "110%20", "%EF%BC%91%EF%BC%91%EF%BC%90"} {
		if err := caller.Dial(ctx, "sip:"+dialled+"@"+o.Addr("udp").String()); err != nil {
			t.Fatalf("%s: %v", dialled, err)
		}
		police.wait(dialled, func() bool { return police.count("incoming 110") == i+1 })
		if err := caller.Command("hangup"); err != nil {
			t.Fatal(err)
		}
		<-o.records
	}
	if strings.Contains(colleague.Log().String(), "Call established") {
		t.Error("the colleague was called")
	}
	if err := caller.Dial(ctx, "10110"); err != nil {
		t.Fatal(err)
	}
	if err := colleague.Log().Wait(ctx, containsAll("Call established")); err != nil {
		t.Errorf("the full number: %v", err)
	}
}

// First the exchange has no free line, then the police let it ring. Both last longer than an ordinary call
// may ring.
func TestAnEmergencyCallThatWaitsIsKeptAndHearsWhy(t *testing.T) {
	const limit = time.Second
	police := newSwitchboard(t)
	var free atomic.Bool
	police.onIncoming = func(l switchboard.Line, _ string) {
		if !free.Load() {
			l.Hang(switchboard.Overloaded)
			return
		}
		l.Ringing()
	}
	// Another address than the telephones'.
	exchange := serve(t, Config{UDP: "127.0.0.2:0"}, accountList{extension(11001, "1001")}, police, police)
	o := newOffice(t, Config{Timers: Timers{Setup: limit, PeerSilence: 500 * time.Millisecond}}, exchange, extension(10801, "801"))
	caller := phone(t, peer.Phone{User: "801", Password: "pw-801", Server: o.Addr("udp").String()})
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
	defer cancel()
	began := time.Now()
	if err := caller.Dial(ctx, "110"); err != nil { // its line is answered, so it stays on
		t.Fatal(err)
	}
	police.wait("tries for longer than the limit", func() bool { return police.count("incoming 110") > 3 && time.Since(began) > 2*limit })
	if c := o.switchboard.Calls(); len(c) != 1 || c[0].Status != switchboard.StatusQueued || !c[0].Answered.IsZero() {
		t.Fatalf("%+v", c)
	}
	// Now the exchange has a free line, but the police don't answer yet.
	free.Store(true)
	changes := make(chan switchboard.Call, 100)
	defer o.switchboard.Subscribe(func(c switchboard.Call) { changes <- c })()
	for c := range changes {
		if c.Status == switchboard.StatusDialling {
			break
		}
	}
	rings := time.NewTimer(2 * limit)
	select {
	case c := <-changes:
		t.Fatalf("while it rang: %+v", c)
	case <-rings.C:
	}
	police.mu.Lock()
	last := police.lines[len(police.lines)-1]
	police.mu.Unlock()
	if err := last.Answer(ctx); err != nil {
		t.Fatal(err)
	}
	if c := <-changes; c.Status != switchboard.StatusAnswered || c.Answered.Sub(c.Started) < 4*limit {
		t.Errorf("%+v", c)
	}
	if err := caller.Command("hangup"); err != nil {
		t.Fatal(err)
	}
	if r := <-o.records; r.Result != "answered" || r.Answered-r.Start < state.Millis(4*limit.Milliseconds()) {
		t.Errorf("recorded as %+v", r)
	}
	if err := caller.Log().Wait(ctx, containsAll("terminated (duration")); err != nil {
		t.Fatal(err)
	}
	if !heardSound(t, caller) {
		t.Error("the caller heard nothing while it waited")
	}
}

// An exchange that has restarted has forgotten the ringing call: it gets the INVITE again and rings again. If
// the exchange is gone, the call is given up, so that it can take another way.
func TestAFarEndThatRingsForLongIsAskedWhetherItIsStillThere(t *testing.T) {
	t.Parallel()
	for _, gone := range []bool{false, true} {
		conn, err := net.ListenPacket("udp", "127.0.0.2:0")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
		near := newSwitchboard(t)
		s := serve(t, Config{UDP: "127.0.0.1:0", Timers: Timers{PeerSilence: 50 * time.Millisecond, Setup: time.Millisecond},
			Trunks: []Trunk{{Name: "x", Hosts: []string{conn.LocalAddr().String()}}}}, accountList{}, near, near)
		if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110", Patient: true}); err != nil {
			t.Fatal(err)
		}
		branches, buf := make(map[string]int), make([]byte, 8192)
		reply := func(code int, reason string) {}
		// Read the INVITE and its repetitions. An exchange that is gone answers only the first.
		for invites := 0; invites < 6 && !(gone && invites > maxUnanswered); invites++ {
			n, from, err := conn.ReadFrom(buf)
			if err != nil {
				t.Fatal(err)
			}
			m, err := sip.ParseMessage(buf[:n])
			if err != nil {
				t.Fatal(err)
			}
			invite := m.(*sip.Request)
			branch, _ := invite.Via().Params.Get("branch")
			branches[branch]++
			reply = func(code int, reason string) {
				if _, err := conn.WriteTo([]byte(sip.NewResponseFromRequest(invite, code, reason, nil).String()), from); err != nil {
					t.Fatal(err)
				}
			}
			if !gone || invites == 0 {
				reply(180, "Ringing")
			}
		}
		if len(branches) != 1 {
			t.Errorf("gone %t: %d calls", gone, len(branches))
		}
		if gone {
			near.wait("the end", near.has("ended no_answer"))
			if n, _, err := conn.ReadFrom(buf); err != nil || !strings.HasPrefix(string(buf[:n]), "CANCEL ") {
				t.Errorf("after the last probe came %q, %v, want a CANCEL", buf[:n], err)
			}
			continue
		}
		near.wait("the ringing", near.has("early"))
		if s.Calls() != 1 {
			t.Error("the call was given up although the exchange answers")
		}
		reply(486, "Busy Here")
		near.wait("the end", near.has("ended busy"))
	}
}

// An exchange whose own way out is dead may answer only "trying" for ever.
func TestAnExchangeThatOnlyTriesIsGivenUp(t *testing.T) {
	t.Parallel()
	conn, err := net.ListenPacket("udp", "127.0.0.2:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	near := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0", Timers: Timers{PeerSilence: 50 * time.Millisecond, Setup: 200 * time.Millisecond},
		Trunks: []Trunk{{Name: "x", Hosts: []string{conn.LocalAddr().String()}}}}, accountList{}, near, near)
	answered := make(chan error, 1)
	go func() { answered <- alwaysTrying(conn) }()
	if _, err := s.Dial(t.Context(), switchboard.Target{Trunk: "x", Digits: "110", Patient: true}); err != nil {
		t.Fatal(err)
	}
	near.wait("the end", near.has("ended no_answer"))
	if err := <-answered; err != nil {
		t.Error(err)
	}
}

// alwaysTrying answers each INVITE with 100 until one is cancelled.
func alwaysTrying(conn net.PacketConn) error {
	for buf := make([]byte, 8192); ; {
		n, from, err := conn.ReadFrom(buf)
		if err != nil {
			return err
		}
		m, err := sip.ParseMessage(buf[:n])
		if err != nil {
			return err
		}
		req := m.(*sip.Request)
		if req.Method == sip.CANCEL {
			return nil
		}
		if _, err := conn.WriteTo([]byte(sip.NewResponseFromRequest(req, 100, "Trying", nil).String()), from); err != nil {
			return err
		}
	}
}

// heardSound reports whether a telephone heard anything but silence.
func heardSound(t *testing.T, p *peer.Baresip) bool {
	t.Helper()
	for _, file := range p.Heard() {
		wav, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		const wavHeader = 44
		for i := wavHeader; i+1 < len(wav); i += 2 {
			if v := int16(binary.LittleEndian.Uint16(wav[i:])); v > 2000 || v < -2000 {
				n++
			}
		}
		if n > 1000 {
			return true
		}
	}
	return false
}
