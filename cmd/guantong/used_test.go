package main

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Everybody who hears a burst knows its ID, and a client chooses the IDs of its own requests. So the IDs may
// collide.
func TestWhatIsSaidIsInTheRecordAlsoWhenItsIDWasUsedForSomethingElse(t *testing.T) {
	n, err := cluster.Open(t.Context(), cluster.Config{Dir: t.TempDir(), Reserve: 1 << 20, WriteDeadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	log := slog.New(slog.DiscardHandler)
	entries := journal.Entries{Record: n, Site: 1, Log: log}
	for typ, x := range map[command.Type]any{
		command.SiteSet: state.Site{Number: 1, Name: "县指挥中心", Realm: "guantong", Incarnation: 1},
		command.UnitSet: state.Unit{Number: 10001, Name: "值班员", Kind: state.PersonUnit},
	} {
		if err := n.Write(t.Context(), typ, newID(), x); err != nil {
			t.Fatal(err)
		}
	}
	burst := func(id fusion.ID, start state.Millis, file byte) state.Burst {
		return state.Burst{ID: id, Call: fusion.ID{9}, Talker: 10001, Start: start, Duration: 1000, Heard: 1000, Size: 100, Codec: "opus",
			Precedence: fusion.Routine, File: fmt.Sprintf("sha256:%064x", file)}
	}
	said := func(want int) {
		t.Helper()
		got, err := state.Look(n, func(v *state.View) ([]state.Burst, error) { return v.Bursts(state.BurstFilter{}) })
		if err != nil || len(got) != want {
			t.Fatalf("%d bursts, not %d", len(got), want)
		}
	}
	index := func(b state.Burst) {
		t.Helper()
		if err := entries.Add(t.Context(), b); err != nil {
			t.Fatal(err)
		}
	}
	message := newID()
	if err := n.Write(t.Context(), command.MessagePost, message, state.Message{From: 10001, To: []fusion.Number{10001}, Text: "x", Precedence: fusion.Routine}); err != nil {
		t.Fatal(err)
	}
	refused := newID()
	if err := n.Write(t.Context(), command.MessagePost, refused, state.Message{From: 10001}); err == nil {
		t.Fatal("taken")
	}
	index(burst(message, 1000, 1))
	said(1)
	index(burst(message, 1000, 1)) // again after a crash
	said(1)
	index(burst(refused, 5000, 2))
	said(2)
	own := newID()
	index(burst(own, 10_000, 3))
	index(burst(own, 10_000, 3))
	said(3)
	index(burst(own, 20_000, 4)) // another burst at another node, under the same ID
	said(4)
	longer := burst(own, 30_000, 5)
	longer.Heard, longer.Duration = 9000, 9000
	if err := entries.AddCopy(t.Context(), longer); err != nil { // a third node heard only this burst
		t.Fatal(err)
	}
	said(5)
	fuller := burst(own, 10_000, 6)
	fuller.Heard = 1001
	if err := entries.AddCopy(t.Context(), fuller); err != nil {
		t.Fatal(err)
	}
	said(5)
	if b, ok := state.Find(n, (*state.View).Burst, own); !ok || b.File != fuller.File {
		t.Errorf("what was said first is now %+v", b)
	}

	switchboard.NewLog(n, newID, log).Add(state.CallRecord{ID: message, From: 10001, To: 10002, Start: 1000, End: 2000, Result: "answered"})
	calls, err := state.Look(n, func(v *state.View) ([]state.CallRecord, error) { return v.Calls(state.CallFilter{}) })
	if err != nil || len(calls) != 1 {
		t.Errorf("%d calls", len(calls))
	}
}
