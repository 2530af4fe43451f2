package cluster_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// crashImages copies node-3's directory at each step of installing a snapshot, as a kill would leave it.
type crashImages struct {
	t         *testing.T
	nodeDir   string
	dir       string                 // holds the copies
	names     []string               // the steps copied so far
	afterCopy atomic.Pointer[func()] // called after each copy to check what the node serves
}

func (a *crashImages) take(name string) {
	if slices.Contains(a.names, name) {
		return
	}
	a.names = append(a.names, name)
	if err := powercut.Copy(a.nodeDir, filepath.Join(a.dir, name)); err != nil {
		a.t.Error(err)
	}
	if afterCopy := a.afterCopy.Load(); afterCopy != nil {
		(*afterCopy)()
	}
}

// watchedLog reports the removal of the old log, which is the last step.
type watchedLog struct {
	raft.LogStore
	crashImages *crashImages
}

func (w watchedLog) IsMonotonic() bool { return true }
func (w watchedLog) DeleteRange(from, to uint64) error {
	w.crashImages.take("before the log is removed")
	defer w.crashImages.take("after the log is removed")
	return w.LogStore.DeleteRange(from, to)
}

// watchedTransport reports when half of a snapshot has been sent.
type watchedTransport struct {
	raft.Transport
	crashImages *crashImages
}

func (w watchedTransport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	all, err := io.ReadAll(data)
	if err != nil {
		return err
	}
	half := func() ([]byte, error) { w.crashImages.take("half of it sent"); return nil, io.EOF }
	return w.Transport.InstallSnapshot(id, to, args, resp, io.MultiReader(bytes.NewReader(all[:len(all)/2]), readFunc(half), bytes.NewReader(all[len(all)/2:])))
}

type readFunc func() ([]byte, error)

func (f readFunc) Read([]byte) (int, error) { _, err := f(); return 0, err }

// laggingSite is a site whose third node was away so long that it needs a snapshot.
type laggingSite struct {
	*testNetwork
	t           *testing.T
	dir         string
	nodes       []*cluster.Node
	crashImages *crashImages
}

func newLaggingSite(t *testing.T, dir string) *laggingSite {
	s := &laggingSite{testNetwork: newTestNetwork(), t: t, dir: dir,
		crashImages: &crashImages{t: t, nodeDir: filepath.Join(dir, "node-3"), dir: filepath.Join(dir, "album")}}
	s.configure = func(c *cluster.Config) {
		c.Transport = watchedTransport{c.Transport, s.crashImages}
		watched := c.NodeID == "node-3" && s.crashImages.afterCopy.Load() != nil
		if watched {
			*c = c.OnLoad(s.crashImages.take)
		}
		*c = c.UnderLog(func(l raft.LogStore) raft.LogStore {
			if watched {
				l = watchedLog{l, s.crashImages}
			}
			return trimmedLog{l}
		})
	}
	first := s.open(t, dir, 1)
	s.nodes = []*cluster.Node{first, s.join(t, dir, first, 2), s.join(t, dir, first, 3)}
	return s
}

// fallBehind isolates node-3 while the others go on and trim what it missed from their logs.
func (s *laggingSite) fallBehind(third *cluster.Node) {
	propose(s.t, s.nodes[0], command.MessagePost, message("before"))
	eventually(s.t, "node-3 to have it", func() bool { return countText(s.t, third, localRead, "before") == 1 })
	if err := third.TakeSnapshot(); err != nil { // node-3 gets a snapshot of its own, and its log starts late
		s.t.Fatal(err)
	}
	s.isolate("node-3", true)
	time.Sleep(2 * time.Second) // in the bubble's time
	eventually(s.t, "a leader", func() bool { return findLeader(s.nodes[:2], nil) != nil })
	for range 20 {
		propose(s.t, s.nodes[0], command.MessagePost, message("while it was away"))
	}
	for _, n := range s.nodes[:2] {
		if err := n.TakeSnapshot(); err != nil {
			s.t.Fatal(err)
		}
	}
	propose(s.t, s.nodes[0], command.MessagePost, message("and after"))
}

// run runs a node until stop, which also closes it.
func run(t *testing.T, n *cluster.Node) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := n.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	return func() {
		cancel()
		running.Wait()
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}
}

// restartFrom starts node-3 from a copy of its disk, and waits until it has caught up.
func (s *laggingSite) restartFrom(image string, damage func(dir string) error) {
	s.t.Helper()
	err := errors.Join(os.RemoveAll(s.crashImages.nodeDir), powercut.Copy(filepath.Join(s.crashImages.dir, image), s.crashImages.nodeDir))
	if err == nil && damage != nil {
		err = damage(s.crashImages.nodeDir)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	n := s.open(s.t, s.dir, 3)
	defer run(s.t, n)()
	if countText(s.t, n, localRead, "before") != 1 {
		s.t.Errorf("%s: node-3 lost its earlier state", image)
	}
	eventually(s.t, image+": node-3 to catch up", func() bool { return countText(s.t, n, localRead, "and after") == 1 })
	if got := countText(s.t, n, localRead, "while it was away"); got != 20 {
		s.t.Errorf("%s: %d of 20 messages", image, got)
	}
	propose(s.t, n, command.MessagePost, message("it goes on "+image)) // its log must take new entries
	if countText(s.t, n, localRead, "it goes on "+image) == 0 {
		s.t.Errorf("%s: node-3 doesn't apply new entries", image)
	}
}

// The test restarts the node from a copy of each step, and from steps of the start that follows. Package
// store tests the steps in between.
func TestKillDuringSnapshotInstallationLosesNothing(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newLaggingSite(t, dir)
		stop := runAll(t, s.nodes[:2])
		defer stop()
		third := s.nodes[2]
		stopThird := run(t, third)
		eventually(t, "three voters", func() bool { return voters(s.nodes[0]) == 3 && voters(third) == 3 })
		addFixtures(t, s.nodes[0])
		s.fallBehind(third)
		s.crashImages.take("away")
		stopThird()

		// install starts node-3 from an image, takes a new image at each step, and returns the steps.
		install := func(from string) (steps []string) {
			s.crashImages.names = nil
			var n *cluster.Node
			s.crashImages.afterCopy.Store(new(func() {}))
			if err := errors.Join(os.RemoveAll(s.crashImages.nodeDir), powercut.Copy(filepath.Join(s.crashImages.dir, from), s.crashImages.nodeDir)); err != nil {
				t.Fatal(err)
			}
			n = s.open(t, dir, 3)
			s.crashImages.afterCopy.Store(new(func() {
				if countText(t, n, localRead, "before") != 1 {
					t.Errorf("%v: a reader saw an incomplete state", s.crashImages.names)
				}
			}))
			done := run(t, n)
			eventually(t, "node-3 to catch up", func() bool { return countText(t, n, localRead, "and after") == 1 })
			done()
			s.crashImages.afterCopy.Store(nil)
			return s.crashImages.names
		}
		steps := install("away")
		want := []string{"half of it sent", "filled", "written", "synced", "renamed", "replaced", "closed", "removed", "before the log is removed", "after the log is removed"}
		if !slices.Equal(steps, want) {
			t.Fatalf("steps %v", steps)
		}
		for _, name := range []string{"half of it sent", "written", "renamed", "closed", "before the log is removed", "after the log is removed"} {
			s.restartFrom(name, nil)
			if left, _ := filepath.Glob(filepath.Join(s.crashImages.nodeDir, "*", "*.tmp")); len(left) > 0 {
				t.Errorf("%s: left behind: %v", name, left)
			}
		}
		s.restartFrom("written", truncateNewestSnapshot)
		s.restartFrom("written", makeNewestSnapshotUnreadable)
		s.restartFrom("written", markHalfLoaded)
		// A node that loads the snapshot at its start receives nothing, and removes the log first.
		want = append(want[8:], want[1:8]...)
		if steps := install("synced"); !slices.Equal(steps, want) {
			t.Fatalf("steps of a start %v", steps)
		}
		s.restartFrom("written", nil)
		s.restartFrom("renamed", nil)
	})
}

// truncateNewestSnapshot truncates the latest snapshot, as a memory card does that lies about fsync.
func truncateNewestSnapshot(dir string) error {
	newest, err := newestSnapshot(dir)
	return errors.Join(err, os.Truncate(newest, 200))
}

// makeNewestSnapshotUnreadable makes the latest snapshot openable but unreadable, as a bad sector does.
func makeNewestSnapshotUnreadable(dir string) error {
	newest, err := newestSnapshot(dir)
	return errors.Join(err, os.Remove(newest), os.Mkdir(newest, 0o700))
}

// newestSnapshot returns the larger of the two snapshot files.
func newestSnapshot(dir string) (string, error) {
	found, err := filepath.Glob(filepath.Join(dir, "snapshots", "*", "state.bin"))
	if err != nil || len(found) != 2 {
		return "", errors.Join(err, errors.New("there are not two snapshots"))
	}
	one, err1 := os.Stat(found[0])
	other, err2 := os.Stat(found[1])
	if err := errors.Join(err1, err2); err != nil {
		return "", err
	}
	if other.Size() > one.Size() {
		return found[1], nil
	}
	return found[0], nil
}

// markHalfLoaded leaves the state as an earlier release does if it is killed while loading a snapshot.
func markHalfLoaded(dir string) error {
	s, err := store.Open(store.Options{Dir: filepath.Join(dir, "state"), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return errors.Join(s.Update(func(tx *store.Tx) error { return tx.SetMeta("loading", []byte{1}) }), s.Close())
}

func TestALogFromBeforeTheSnapshotIsRemoved(t *testing.T) {
	for name, c := range map[string]struct {
		from, first, last uint64   // the log's first index before, and its range afterwards; 0 if it is removed
		terms             []uint64 // of the log's entries
		snap              cluster.Point
	}{
		"it ends before":     {from: 5, terms: []uint64{1, 1, 1}, snap: cluster.Point{Index: 20, Term: 2}},
		"it goes on":         {from: 5, terms: []uint64{1, 1, 2, 2}, snap: cluster.Point{Index: 7, Term: 2}, first: 5, last: 8},
		"it ends with it":    {from: 5, terms: []uint64{1, 1, 2}, snap: cluster.Point{Index: 7, Term: 2}, first: 5, last: 7},
		"it begins after it": {from: 8, terms: []uint64{2}, snap: cluster.Point{Index: 7, Term: 2}, first: 8, last: 8},
		"it has other ones":  {from: 5, terms: []uint64{1, 1, 1, 1}, snap: cluster.Point{Index: 7, Term: 2}},
		"it is empty":        {snap: cluster.Point{Index: 7, Term: 2}},
	} {
		first, last, err := cluster.JoinLog(t.TempDir(), c.from, c.terms, c.snap)
		if err != nil || first != c.first || last != c.last {
			t.Errorf("%s: from %d to %d, %v", name, first, last, err)
		}
	}
	if _, _, err := cluster.JoinLog(t.TempDir(), 9, []uint64{2}, cluster.Point{Index: 7, Term: 2}); !errors.Is(err, store.ErrDamaged) {
		t.Errorf("a gap between snapshot and log: got %v, want ErrDamaged", err)
	}
}

func TestANodeWithoutRoomForASnapshotKeepsItsStateUntilThereIsRoom(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := &laggingSite{testNetwork: newTestNetwork(), t: t, dir: dir}
		var free atomic.Uint64
		free.Store(1 << 40)
		var offered atomic.Int64
		s.configure = func(c *cluster.Config) {
			c.Transport = corruptingTransport{c.Transport, new(atomic.Pointer[func([]byte) []byte]), &offered}
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { return trimmedLog{l} })
			if c.NodeID == "node-3" {
				c.Free = func() (uint64, error) { return free.Load(), nil }
			}
		}
		first := s.open(t, dir, 1)
		s.nodes = []*cluster.Node{first, s.join(t, dir, first, 2), s.join(t, dir, first, 3)}
		defer runAll(t, s.nodes)()
		third := s.nodes[2]
		eventually(t, "three voters", func() bool { return voters(first) == 3 && voters(third) == 3 })
		addFixtures(t, first)
		s.fallBehind(third)
		offered.Store(0)
		free.Store(1<<20 + 500) // 500 octets above the reserve
		s.isolate("node-3", false)
		eventually(t, "the snapshot to be offered again and again", func() bool { return offered.Load() >= 3 })
		if got := len(snapshotFiles(t, filepath.Join(dir, "node-3"))); got != 1 || countText(t, third, localRead, "before") != 1 {
			t.Errorf("node-3 must keep its state and its one snapshot; it has %d snapshots", got)
		}
		free.Store(1 << 40)
		eventually(t, "node-3 to catch up", func() bool { return countText(t, third, localRead, "and after") == 1 })
	})
}
