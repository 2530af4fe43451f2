package telephone

import (
	"context"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/peer"
)

func TestAFarEndThatHasGoneIsToldFromOneThatIsQuiet(t *testing.T) {
	t.Parallel()
	b := newSwitchboard(t)
	s := serveWith(t, Config{UDP: "127.0.0.1:0"}, Deps{Accounts: accountList{extension(11001, "1001")}, Incoming: b, Events: b,
		SetAway: func(_ switchboard.Line, why switchboard.Away) { b.note("away:" + string(why)) }})
	p := phone(t, peer.Phone{User: "1001", Password: "pw-1001", Server: s.Addr("udp").String()}) // it sends no sound
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := p.Dial(ctx, "2000"); err != nil {
		t.Fatal(err)
	}
	b.wait("seat", b.has("seated"))
	c := b.last()
	c.Sit(&recordingSeat{}, true)
	longQuiet := c.media.at(s.now()) + int64(askQuietAfter+quietPatience)
	for ; c.lastSIP.Load() < longQuiet; time.Sleep(10 * time.Millisecond) {
		if ctx.Err() != nil {
			t.Fatal("the quiet telephone isn't asked, or doesn't answer")
		}
	}
	if b.seen("away:silent") > 0 {
		t.Error("a quiet telephone counts as gone")
	}
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	b.wait("the warning", b.has("away:silent"))
	if d := c.silentFor(); d > s.cfg.Timers.PeerSilence/2 {
		t.Errorf("the warning came after %v", d)
	}
	if err := p.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	b.wait("the end of the warning", b.has("away:"))
	if s.Calls() != 1 {
		t.Error("the call has ended")
	}
}
