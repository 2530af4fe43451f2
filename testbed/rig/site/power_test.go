package site_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// The power of all three nodes is cut at once, while clients write. Every acknowledged message must be on
// every node afterwards, exactly once. If the test runs as root, unsynced data is lost.
func TestBlackoutLosesNoAcknowledgedMessage(t *testing.T) {
	needs.Time(t, "it builds the server and starts real nodes")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	binary, err := peer.BuildServer(ctx, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := site.Config{Binary: binary, Dir: t.TempDir(), Nodes: 3}
	if site.Unshared() {
		c.Apart, c.Disk = true, 256<<20
	}
	s, err := site.Start(ctx, ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	ledger := delivery.New()
	writing, stop := context.WithCancel(ctx)
	var writers sync.WaitGroup
	for i := range 8 {
		writers.Go(func() {
			for turn := i; writing.Err() == nil; turn++ {
				m := wire.MessageRequest{To: []fusion.Number{10001}, Precedence: fusion.Routine}
				// Send fails only when the writers are stopped.
				_, _ = ledger.Send(writing, m, s.Nodes[turn%3].Admin, s.Nodes[(turn+1)%3].Admin, s.Nodes[(turn+2)%3].Admin)
			}
		})
	}
	for round := range 2 {
		before := ledger.Count(delivery.Message)
		if err := s.Await(ctx, "messages", func() bool { return ledger.Count(delivery.Message) > before+50 }); err != nil {
			t.Fatal(err)
		}
		if err := s.Blackout(); err != nil {
			t.Fatal(err)
		}
		if err := s.PowerOn(ctx); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
	}
	stop()
	writers.Wait()
	if err := s.Even(ctx, 64); err != nil {
		t.Fatal(err)
	}
	if err := s.Await(ctx, "what nodes have held to be in the record", s.Drained); err != nil {
		t.Fatal(err)
	}
	if err := s.Even(ctx, 0); err != nil {
		t.Fatal(err)
	}
	for _, n := range s.Nodes {
		found, err := ledger.Audit(ctx, n.Admin(), delivery.Scope{To: 10001})
		if err != nil {
			t.Fatal(err)
		}
		if len(found.Lost)+len(found.Twice) > 0 {
			t.Errorf("%s: lost %v, twice %q", n.ID, found.Lost, found.Twice)
		}
	}
	t.Logf("%d messages acknowledged", ledger.Count(delivery.Message))
}
