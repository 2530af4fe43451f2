package telephone

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

func TestACallOutlastsTheChangeAndRemovalOfItsTrunk(t *testing.T) {
	t.Parallel()
	far, near := newSwitchboard(t), newSwitchboard(t)
	exchange := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001")}, far, far)
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{}, near, near)
	set := func(list ...Trunk) {
		apply, err := s.PrepareTrunks(list)
		if err != nil {
			t.Fatal(err)
		}
		apply(t.Context())
	}
	until := func(what string, ok func() bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); !ok(); <-time.After(10 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatal("waited for ", what)
			}
		}
	}
	x := Trunk{Name: "x", Hosts: []string{exchange.Addr("udp").String()},
		Register: true, User: "1001", Password: "pw-1001"}
	set(x)
	until("the registration", func() bool { return s.TrunkUp("x") })
	target := switchboard.Target{Trunk: "x", Digits: "95001", From: "1"}
	line, err := s.Dial(t.Context(), target)
	if err != nil {
		t.Fatal(err)
	}
	near.wait("the answer", near.has("answered"))
	first := s.trunk("x")
	if set(x); s.trunk("x") != first {
		t.Error("an unchanged trunk was replaced")
	}
	x.MaxCalls = 5
	set(x)
	until("the new registration", func() bool { return s.TrunkUp("x") })
	set()
	if _, err := s.Dial(t.Context(), target); err == nil {
		t.Error("a removed trunk takes new calls")
	}
	if s.Calls() != 1 || exchange.Calls() != 1 || !exchange.Registered(11001) {
		t.Error("the call or its registration has ended")
	}
	line.Hang(switchboard.Normal)
	far.wait("the end", far.has("ended normal"))
	until("the trunk to leave", func() bool { return !exchange.Registered(11001) && len(s.trunks.inUse()) == 0 })
}
