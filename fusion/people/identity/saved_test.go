package identity_test

import (
	"crypto/rand"
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

func TestSessionsOutliveARestartUntilTheyAreOver(t *testing.T) {
	now := time.Unix(1000, 0)
	cfg := identity.SessionConfig{Now: func() time.Time { return now }, Rand: rand.Reader}
	old := identity.NewSessions(cfg)
	activeToken, _, err := old.Open("wang", 3)
	if err != nil {
		t.Fatal(err)
	}
	endedToken, s, err := old.Open("zhao", 1)
	if err != nil {
		t.Fatal(err)
	}
	before := old.Changes()
	old.End(s, "logged_out")
	if old.Changes() == before {
		t.Error("ending a session doesn't count as a change")
	}
	saved := append(old.Save(), identity.Saved{Key: []byte("short"), User: "x", Expires: now.Add(time.Hour), Seen: now})
	fresh := identity.NewSessions(cfg)
	fresh.Merge(saved)
	if got, ok := fresh.Find(activeToken); !ok || got.User != "wang" || fresh.EpochOf(got) != 3 {
		t.Errorf("the session came back as %v, %t", got, ok)
	}
	if _, ok := fresh.Find(endedToken); ok || fresh.Len() != 1 {
		t.Errorf("an ended or malformed session was restored: %d sessions", fresh.Len())
	}
	now = now.Add(13 * time.Hour)
	late := identity.NewSessions(cfg)
	late.Merge(saved)
	if late.Len() != 0 {
		t.Error("an expired session was restored")
	}
}

// newNodes makes the sessions of several nodes with one clock.
func newNodes(now *time.Time, n int) []*identity.Sessions {
	nodes := make([]*identity.Sessions, n)
	for i := range nodes {
		nodes[i] = identity.NewSessions(identity.SessionConfig{Now: func() time.Time { return *now }, Rand: rand.Reader, Total: 100})
	}
	return nodes
}

// link copies node a's sessions to node b, and then forwards a's changes.
func link(a, b *identity.Sessions) {
	var waiting [][]identity.Saved
	busy := false
	a.Share(func(list []identity.Saved) {
		waiting = append(waiting, list)
		if busy {
			return
		}
		busy = true
		for ; len(waiting) > 0; waiting = waiting[1:] {
			b.Merge(waiting[0])
		}
		busy = false
	})
	b.Merge(a.Save())
}

func open(t *testing.T, x *identity.Sessions, user string, epoch uint64) (string, *identity.Session) {
	t.Helper()
	tok, s, err := x.Open(user, epoch)
	if err != nil {
		t.Fatal(err)
	}
	return tok, s
}

func TestASessionIsGoodAtAnotherNodeAndEndsThereToo(t *testing.T) {
	now := time.Unix(1000, 0)
	n := newNodes(&now, 2)
	link(n[0], n[1])
	tok, s := open(t, n[0], "wang", 2)
	remote, ok := n[1].Find(tok)
	if !ok || remote.User != "wang" {
		t.Fatal("the session is not known at the other node")
	}
	n[0].End(s, "logged_out")
	select {
	case <-remote.Done():
		if remote.Why() != "logged_out" {
			t.Errorf("ended as %q", remote.Why())
		}
	default:
		t.Error("the session isn't ended at the other node")
	}
	if _, ok := n[1].Find(tok); ok {
		t.Error("the other node still finds the session")
	}
}

func TestWhoeverHasLoggedOutIsKnownAtEveryNodeUntilTheNextLogIn(t *testing.T) {
	now := time.Unix(1000, 0)
	n := newNodes(&now, 2)
	link(n[0], n[1])
	_, first := open(t, n[0], "wang", 1)
	_, second := open(t, n[0], "wang", 1)
	_, revoked := open(t, n[0], "li", 1)
	n[0].End(revoked, "revoked")
	n[0].End(first, "logged_out")
	if loggedOut := n[1].LoggedOut(); len(loggedOut) != 0 {
		t.Errorf("LoggedOut = %v while wang has a second session, want nobody", loggedOut)
	}
	n[0].End(second, "logged_out")
	if loggedOut := n[1].LoggedOut(); len(loggedOut) != 1 || !loggedOut["wang"] {
		t.Errorf("LoggedOut = %v, want wang", loggedOut)
	}
	open(t, n[0], "wang", 1)
	if loggedOut := n[1].LoggedOut(); len(loggedOut) != 0 {
		t.Errorf("LoggedOut = %v after a new log-in, want nobody", loggedOut)
	}
}

func TestAnEndWinsOverOldDataThatComesBack(t *testing.T) {
	now := time.Unix(1000, 0)
	n := newNodes(&now, 3)
	tok, s := open(t, n[0], "wang", 2)
	old := n[0].Save() // a disconnected node or a backup still has it
	n[0].End(s, "revoked")
	n[0].Merge(old)
	if _, ok := n[0].Find(tok); ok {
		t.Error("old data brought an ended session back")
	}

	// Other nodes get the old data and the end in either order.
	n[2].Merge(old)
	n[2].Merge(n[0].Save())
	n[1].Merge(n[0].Save())
	n[1].Merge(old)
	for i := 1; i < 3; i++ {
		if _, ok := n[i].Find(tok); ok {
			t.Errorf("node %d has the ended session", i)
		}
	}
}

func TestARenewalOutlivesTheEndOfTheEpochBefore(t *testing.T) {
	now := time.Unix(1000, 0)
	n := newNodes(&now, 2)
	tok, s := open(t, n[0], "wang", 2)
	other, _ := open(t, n[0], "wang", 2)
	n[1].Merge(n[0].Save())
	n[1].EndUser("wang", 3, "revoked") // the record arrives before the renewal
	if err := n[0].Renew(s, 3, func() error {
		n[0].EndUser("wang", 3, "revoked") // the record changes before the command returns
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	n[1].Merge(n[0].Save())
	n[0].Merge(n[1].Save())
	for i, x := range n {
		if _, ok := x.Find(tok); !ok {
			t.Errorf("node %d ended the session that changed its own password", i)
		}
		if _, ok := x.Find(other); ok {
			t.Errorf("node %d keeps the user's other session", i)
		}
	}
}

func TestASessionWhoseChangeOfPasswordFailedEndsWithTheNextOne(t *testing.T) {
	now := time.Unix(1000, 0)
	n := newNodes(&now, 2)
	link(n[0], n[1])
	tok, s := open(t, n[0], "wang", 2)
	if err := n[0].Renew(s, 3, func() error { return io.ErrUnexpectedEOF }); err != io.ErrUnexpectedEOF {
		t.Errorf("the failure came back as %v", err)
	}
	for i, x := range n {
		if x.EndUser("wang", 3, "revoked"); x.Len() != 0 {
			t.Errorf("node %d has the session still", i)
		}
	}
	if _, ok := n[0].Find(tok); ok {
		t.Error("the session is still found")
	}
}

func TestAWrongClockEndsNothingElsewhere(t *testing.T) {
	now, fast := time.Unix(1000, 0), time.Unix(1000, 0).Add(48*time.Hour)
	a := newNodes(&now, 1)[0]
	b := newNodes(&fast, 1)[0]
	tok, _ := open(t, a, "wang", 0)
	b.Merge(a.Save())
	b.Sweep()
	a.Merge(b.Save())
	if _, ok := a.Find(tok); !ok {
		t.Error("a node whose clock is ahead ended the session of another")
	}
	futureToken, _ := open(t, b, "zhao", 0)
	a.Merge(b.Save())
	if s, ok := a.Find(futureToken); !ok || s.Expires.After(now.Add(13*time.Hour)) {
		t.Error("a session of a node whose clock is ahead lasts as long as that clock says")
	}
}

func TestAJumpOfTheClockEndsNoLogInAndUndoesNoLogOut(t *testing.T) {
	const year = 365 * 24 * time.Hour
	now := time.Unix(1_800_000_000, 0)
	var jumps clock.Jumps
	cfg := identity.SessionConfig{Now: func() time.Time { return now }, Jumps: func() clock.Jumps { return jumps },
		Rand: rand.Reader}
	running := identity.NewSessions(cfg)
	token, _ := open(t, running, "wang", 0)
	endedToken, ended := open(t, running, "zhao", 0)
	before := running.Save()
	running.End(ended, "logged_out")

	jumps, now = clock.Jumps{{From: now.UnixMilli(), By: year.Milliseconds()}}, now.Add(year)
	running.Sweep()
	restarted := identity.NewSessions(cfg)
	restarted.Merge(running.Save())
	restarted.Merge(before)
	if _, ok := restarted.Find(endedToken); ok {
		t.Error("the log-out is undone")
	}
	for passed := time.Duration(0); passed <= 12*time.Hour; passed += 20 * time.Minute {
		if _, ok := restarted.Find(token); ok != (passed < 12*time.Hour) {
			t.Fatalf("after %v it is valid: %t", passed, ok)
		}
		now = now.Add(20 * time.Minute)
	}
}

func TestUseIsToldNowAndThen(t *testing.T) {
	now := time.Unix(1000, 0)
	a := newNodes(&now, 1)[0]
	tok, _ := open(t, a, "wang", 0)
	broadcasts := 0
	a.Share(func(list []identity.Saved) { broadcasts += len(list) })
	for range 300 {
		now = now.Add(time.Second)
		a.Find(tok)
	}
	if broadcasts != 5 {
		t.Errorf("%d broadcasts in five minutes, want 5", broadcasts)
	}
	b := newNodes(&now, 1)[0]
	b.Merge(a.Save())
	for range 4 { // a is used, and b only learns of it
		now = now.Add(20 * time.Minute)
		a.Find(tok)
		b.Merge(a.Save())
	}
	if _, ok := b.Find(tok); !ok {
		t.Error("the session expired at node b although it is in use at node a")
	}
}

func TestFloodsOfSessionsAndEndsAreBounded(t *testing.T) {
	now := time.Unix(1000, 0)
	a := newNodes(&now, 1)[0]
	for i := range 1000 {
		key := make([]byte, 32)
		key[0], key[1] = byte(i), byte(i>>8)
		a.Merge([]identity.Saved{{Key: key, User: "x", Expires: now.Add(time.Hour), Seen: now}})
		key[2] = 1
		a.Merge([]identity.Saved{{Key: key, User: "x", Epoch: 9, Expires: now.Add(time.Duration(i) * time.Second), Ended: "logged_out"}})
	}
	if n := len(a.Save()); n > 300 || a.Len() > 100 {
		t.Errorf("%d kept, %d sessions", n, a.Len())
	}
}

func TestASessionThatIsExtendedLastsAnotherTermAtEveryNode(t *testing.T) {
	now := time.Unix(1000, 0)
	n := newNodes(&now, 2)
	link(n[0], n[1])
	tok, s := open(t, n[0], "wang", 0)
	for range 47 { // just under 12 hours
		now = now.Add(15 * time.Minute)
		n[0].Touch(s)
	}
	stale := n[1].Save()
	until, ok := n[0].Extend(s)
	if !ok || !until.Equal(now.Add(12*time.Hour)) || !n[0].ExpiresOf(s).Equal(until) {
		t.Errorf("extended until %v, %v", until, ok)
	}
	n[1].Merge(stale)
	for range 47 {
		now = now.Add(15 * time.Minute)
		n[0].Touch(s)
	}
	for i, x := range n {
		if _, ok := x.Find(tok); !ok {
			t.Errorf("node %d ended the extended session", i)
		}
	}
	now = now.Add(15 * time.Minute)
	if _, ok := n[0].Extend(s); ok {
		t.Error("an expired session was extended")
	}
}
