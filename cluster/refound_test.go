package cluster_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// prepareLostQuorum prepares the directories of three nodes. Node 3 was cut off before ten messages, a group and
// a held message came. If trimLogs is set, the other two trim their logs afterwards.
func prepareLostQuorum(t *testing.T, dir string, trimLogs bool) {
	bubble.Test(t, func(t *testing.T) {
		w, nodes := openThreeNodes(t, dir)
		stop := runAll(t, nodes)
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		propose(t, nodes[0], command.MessagePost, message("all have it"))
		eventually(t, "all to have it", func() bool { return countText(t, nodes[2], localRead, "all have it") == 1 })
		w.isolate("node-3", true)
		time.Sleep(2 * time.Second) // in the bubble's time
		for i := range 10 {
			propose(t, nodes[0], command.MessagePost, message(fmt.Sprint("only two have it ", i)))
		}
		propose(t, nodes[0], command.GroupSet, state.Group{Number: 10150, Name: "only two have it", Kind: state.TalkGroup})
		if trimLogs {
			for _, n := range nodes[:2] {
				if err := n.TakeSnapshot(); err != nil {
					t.Fatal(err)
				}
			}
		}
		w.isolate("node-2", true) // now nobody has a quorum
		cmd, err := nodes[0].Command(command.MessagePost, fusion.ID{}, "zhang", message("held by node-1"))
		if err != nil {
			t.Fatal(err)
		}
		if _, held, err := nodes[0].ProposeOrHold(t.Context(), cmd); err != nil || !held {
			t.Fatalf("held %v, %v", held, err)
		}
		stop()
	})
}

func nodeConfig(dir string, number int) cluster.Config {
	id := fmt.Sprint("node-", number)
	return cluster.Config{Dir: filepath.Join(dir, id), NodeID: id, Reserve: 1 << 20, WriteDeadline: longWriteDeadline}
}

// refound makes one node the whole site.
func refound(t *testing.T, cfg cluster.Config, before uint64) (*cluster.Node, cluster.Point) {
	t.Helper()
	point, err := cluster.Refound(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	// As if the first call had died before it returned.
	if again, err := cluster.Refound(t.Context(), cfg); err != nil || again != point {
		t.Fatalf("%+v and then %+v, %v", point, again, err)
	}
	n, err := cluster.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	r := state.Recovery{Incarnation: state.NextIncarnation(before, 7), Before: before, Kind: state.Recovered, Node: cfg.NodeID, Index: point.Index, Term: point.Term}
	for range 2 {
		if err := n.Begin(t.Context(), fusion.ID{1, 2, 3}, r); err != nil {
			t.Fatal(err)
		}
	}
	return n, point
}

func TestRecoveredSiteTakesCommandsFromFencedNodes(t *testing.T) {
	dir := t.TempDir()
	prepareLostQuorum(t, dir, false)
	n, point := refound(t, nodeConfig(dir, 3), 1)
	defer n.Close()
	if countText(t, n, localRead, "all have it") != 1 {
		t.Error("the recovered node lost its earlier state")
	}
	if a := auditEntries(t, n, "site.recover"); len(a) != 1 || a[0].Result != "ok" {
		t.Errorf("%+v", a)
	}
	for number := 1; number <= 2; number++ {
		found, err := cluster.ReadSalvage(t.Context(), nodeConfig(dir, number), point, func(cmd command.Command) error {
			res, err := n.Propose(t.Context(), cmd)
			return errors.Join(err, res.Err())
		})
		wantHeld := 2 - number // only node-1 has a held message
		if err != nil || found.Commands-found.Held < 10 || found.Held != wantHeld || found.LostFrom != 0 {
			t.Fatalf("node-%d: %+v %v", number, found, err)
		}
		if !slices.ContainsFunc(found.Skipped, func(c command.Command) bool { return c.Type == command.GroupSet }) {
			t.Errorf("node-%d: the group isn't reported as skipped: %+v", number, found)
		}
	}
	for i := range 10 {
		if got := countText(t, n, currentRead, fmt.Sprint("only two have it ", i)); got != 1 {
			t.Errorf("message %d is there %d times", i, got)
		}
	}
	if got := countText(t, n, currentRead, "held by node-1"); got != 1 {
		t.Errorf("the held message is there %d times", got)
	}
	err := n.View(func(v *state.View) error { _, err := v.Group(10150); return err })
	if fusion.FaultOf(err) != fusion.NotFound {
		t.Errorf("the old incarnation's group: got %v, want NotFound", err)
	}
}

func TestSalvageReportsEntriesMissingFromTheLog(t *testing.T) {
	dir := t.TempDir()
	prepareLostQuorum(t, dir, true)
	n, point := refound(t, nodeConfig(dir, 3), 1)
	defer n.Close()
	found, err := cluster.ReadSalvage(t.Context(), nodeConfig(dir, 1), point, func(command.Command) error { return nil })
	if err != nil || found.LostFrom != point.Index+1 || found.LostTo != found.First-1 || found.LostTo < point.Index+9 {
		t.Fatalf("after %d: %+v %v", point.Index, found, err)
	}
}

// The entry at the recovery point differs from the site's.
func TestSalvageProposesAllOfADivergedLog(t *testing.T) {
	dir := t.TempDir()
	prepareLostQuorum(t, dir, false)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	visited := 0
	found, err := cluster.ReadSalvage(ctx, nodeConfig(dir, 1), cluster.Point{Index: 15, Term: 999}, func(command.Command) error { visited++; return nil })
	if err != nil || found.LostFrom != 0 || visited < 12 {
		t.Fatalf("%+v, %d, %v", found, visited, err)
	}
	// A cancelled context stops the salvage.
	cancel()
	if _, err := cluster.ReadSalvage(ctx, nodeConfig(dir, 1), cluster.Point{}, func(command.Command) error { return nil }); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestSeededNodeContinuesFromTheSavedState(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{3}, 32)} {
		n := open(t, t.TempDir())
		addFixtures(t, n)
		propose(t, n, command.MessagePost, message("saved"))
		r, err := n.Reading()
		if err != nil {
			t.Fatal(err)
		}
		var saved bytes.Buffer
		if err := r.Save(&saved); err != nil {
			t.Fatal(err)
		}
		before, err := r.Hash()
		if err != nil {
			t.Fatal(err)
		}
		index, term := r.Point()
		r.Close()
		cfg := cluster.Config{Dir: t.TempDir(), NodeID: "node-7", Reserve: 1 << 20, WriteDeadline: longWriteDeadline, Key: key}
		truncated := saved.Bytes()[:saved.Len()-1]
		if err := cluster.Seed(cfg, cluster.Point{Index: index, Term: term}, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(truncated)), nil }); err == nil {
			t.Fatal("Seed accepted a truncated state")
		}
		if err := cluster.Seed(cfg, cluster.Point{Index: index - 1, Term: term}, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(saved.Bytes())), nil }); err == nil {
			t.Fatal("Seed accepted a state that goes beyond the given point")
		}
		if err := cluster.Seed(cfg, cluster.Point{Index: index, Term: term}, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(saved.Bytes())), nil }); err != nil {
			t.Fatal(err)
		}
		seeded, err := cluster.Open(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		r, err = seeded.Reading()
		if err != nil {
			t.Fatal(err)
		}
		if after, err := r.Hash(); err != nil || !bytes.Equal(before, after) {
			t.Errorf("%x and then %x, %v", before, after, err)
		}
		r.Close()
		if seeded.Epoch() <= term-1 || len(messages(t, seeded)) != 1 {
			t.Errorf("epoch %d after %d", seeded.Epoch(), term)
		}
		propose(t, seeded, command.MessagePost, message("goes on"))
		if err := seeded.Close(); err != nil {
			t.Fatal(err)
		}
		if seeded, err = cluster.Open(t.Context(), cfg); err != nil || len(messages(t, seeded)) != 2 {
			t.Fatal(err)
		}
		if err := seeded.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
