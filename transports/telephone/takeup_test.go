package telephone

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/peer"
)

// A telephone that called one node goes on talking and listening through another one, without knowing that
// there are two.
func TestAnotherNodeGoesOnWithACallOfBaresip(t *testing.T) {
	for _, tc := range []struct{ transport, codec, rate string }{{"udp", "PCMA", "8000"}, {"tcp", "opus/48000/2", "48000"}} {
		t.Run(tc.transport, func(t *testing.T) {
			old, next := newSwitchboard(t), newSwitchboard(t)
			accounts := accountList{extension(11001, "1001")}
			cfg := Config{UDP: "127.0.0.1:0", TCP: "127.0.0.1:0"}
			a, b := serve(t, cfg, accounts, old, old), serve(t, cfg, accounts, next, next)
			talker := phone(t, peer.Phone{User: "1001", Password: "pw-1001", Server: a.Addr(tc.transport).String(), Transport: tc.transport, Codecs: []string{tc.codec}, Source: toneFile(t, tc.rate)})
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			if err := talker.Dial(ctx, "2000"); err != nil {
				t.Fatal(err)
			}
			old.wait("a seat", old.has("seated"))
			carried := old.lines[0].(switchboard.Carrier).Carry()
			if carried == "" {
				t.Fatal("Carry returns nothing for the call")
			}
			old.lines[0].Hang(switchboard.Moved) // as if its node had died: the telephone isn't told
			old.wait("the end", old.has("ended moved"))

			line, err := b.TakeUp(ctx, carried)
			if err != nil {
				t.Fatal(err)
			}
			if line.Unit() != 11001 || line.Format().ID == 0 {
				t.Errorf("unit %v, format %+v", line.Unit(), line.Format())
			}
			if !line.(*call).formatFixed {
				t.Error("the format isn't fixed, so a change of codec would break the conversation")
			}
			next.sit(line)
			if err := talker.Press("*", 200*time.Millisecond); err != nil {
				t.Fatal(err)
			}
			next.wait("a request", next.has("request"))
			next.wait("speech", next.has("pushed 50"))
			if err := talker.Command("hangup"); err != nil {
				t.Fatal(err)
			}
			next.wait("the end", next.has("ended normal"))
			if _, err := b.TakeUp(ctx, carried); err == nil {
				t.Error("a call that is over was taken up")
			}
			if heard := talker.Heard(); len(heard) == 0 {
				t.Error("the telephone heard nothing")
			}
		})
	}
}

func FuzzTakeUp(f *testing.F) {
	f.Add(`{"unit":11001,"call_id":"x","local_tag":"a","remote_tag":"b","local":{"uri":"sip:1@127.0.0.1"},"remote":{"uri":"sip:2@127.0.0.1"},"target":"sip:2@127.0.0.1:9",` +
		`"transport":"UDP","hop":"127.0.0.1:9","media":"127.0.0.1:9","control":"127.0.0.1:10","codec":2,"payload":8}`)
	f.Add(strings.Repeat("{", 100))
	s := &Server{deps: Deps{Accounts: accountList{}}}
	f.Fuzz(func(t *testing.T, carried string) {
		if _, err := s.TakeUp(t.Context(), carried); err == nil {
			t.Error("a call was taken up although no account exists")
		}
	})
}

// A telephone that hangs up at a node that is gone leaves a call behind. Such calls must cost it neither the
// call that it is in, nor a new one.
func TestCallsThatAreTakenOverDontCountAgainstTheirExtension(t *testing.T) {
	old, next := newSwitchboard(t), newSwitchboard(t)
	accounts := accountList{extension(11001, "1001")}
	a := serve(t, Config{UDP: "127.0.0.1:0"}, accounts, old, old)
	b := serve(t, Config{UDP: "127.0.0.1:0", Limits: Limits{CallsPerAccount: 1}}, accounts, next, next)
	takeOver := func(n int) {
		registerAndCall(t, a)
		old.wait("a seat", func() bool { return old.count("seated") == n+1 })
		carried := old.lines[n].(switchboard.Carrier).Carry()
		old.lines[n].Hang(switchboard.Moved)
		if _, err := b.TakeUp(t.Context(), carried); err != nil {
			t.Fatalf("call %d isn't taken over: %v", n+1, err)
		}
	}
	takeOver(0)
	registerAndCall(t, b)
	takeOver(1)
	hangUpOnCleanup(t, b)
}
