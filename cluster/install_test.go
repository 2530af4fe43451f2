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

// album copies node-3's directory at each step of an installation, as a kill at that moment would leave it.
type album struct {
	t     *testing.T
	node  string // its folder
	dir   string
	names []string
	look  atomic.Pointer[func()] // called after each copy to check what the node serves
}

func (a *album) take(name string) {
	if slices.Contains(a.names, name) {
		return
	}
	a.names = append(a.names, name)
	if err := powercut.Copy(a.node, filepath.Join(a.dir, name)); err != nil {
		a.t.Error(err)
	}
	if look := a.look.Load(); look != nil {
		(*look)()
	}
}

// watchedLog reports the removal of the old log, which is the last step.
type watchedLog struct {
	raft.LogStore
	album *album
}

func (w watchedLog) IsMonotonic() bool { return true }
func (w watchedLog) DeleteRange(from, to uint64) error {
	w.album.take("before the log is removed")
	defer w.album.take("after the log is removed")
	return w.LogStore.DeleteRange(from, to)
}

// watchedWay reports when half of a snapshot has been sent.
type watchedWay struct {
	raft.Transport
	album *album
}

func (w watchedWay) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	all, err := io.ReadAll(data)
	if err != nil {
		return err
	}
	half := func() ([]byte, error) { w.album.take("half of it sent"); return nil, io.EOF }
	return w.Transport.InstallSnapshot(id, to, args, resp, io.MultiReader(bytes.NewReader(all[:len(all)/2]), readFunc(half), bytes.NewReader(all[len(all)/2:])))
}

type readFunc func() ([]byte, error)

func (f readFunc) Read([]byte) (int, error) { _, err := f(); return 0, err }

// outdated is a site whose third node was away so long that it needs a snapshot.
type outdated struct {
	*wire
	t     *testing.T
	dir   string
	nodes []*cluster.Node
	album *album
}

func newOutdated(t *testing.T, dir string) *outdated {
	s := &outdated{wire: newWire(), t: t, dir: dir, album: &album{t: t, node: filepath.Join(dir, "node-3"), dir: filepath.Join(dir, "album")}}
	s.configure = func(c *cluster.Config) {
		c.Transport = watchedWay{c.Transport, s.album}
		watched := c.NodeID == "node-3" && s.album.look.Load() != nil
		if watched {
			*c = c.OnLoad(s.album.take)
		}
		*c = c.UnderLog(func(l raft.LogStore) raft.LogStore {
			if watched {
				l = watchedLog{l, s.album}
			}
			return cutLog{l}
		})
	}
	first := s.open(t, dir, 1)
	s.nodes = []*cluster.Node{first, s.join(t, dir, first, 2), s.join(t, dir, first, 3)}
	return s
}

// fallBehind isolates node-3 while the others go on and trim what it missed from their logs.
func (s *outdated) fallBehind(third *cluster.Node) {
	propose(s.t, s.nodes[0], command.MessagePost, message("before"))
	eventually(s.t, "node-3 to have it", func() bool { return count(s.t, third, false, "before") == 1 })
	if err := third.TakeSnapshot(); err != nil { // node-3 gets a snapshot of its own, and its log starts late
		s.t.Fatal(err)
	}
	s.isolate("node-3", true)
	time.Sleep(2 * time.Second) // in the bubble's time
	eventually(s.t, "a leader", func() bool { return leading(s.nodes[:2], nil) != nil })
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

// start starts node-3 from a copy of its disk, and waits until it has caught up.
func (s *outdated) start(photo string, harm func(dir string) error) {
	s.t.Helper()
	err := errors.Join(os.RemoveAll(s.album.node), powercut.Copy(filepath.Join(s.album.dir, photo), s.album.node))
	if err == nil && harm != nil {
		err = harm(s.album.node)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	n := s.open(s.t, s.dir, 3)
	defer run(s.t, n)()
	if count(s.t, n, false, "before") != 1 {
		s.t.Errorf("%s: it has lost what it had", photo)
	}
	eventually(s.t, photo+": node-3 to catch up", func() bool { return count(s.t, n, false, "and after") == 1 })
	if got := count(s.t, n, false, "while it was away"); got != 20 {
		s.t.Errorf("%s: %d of 20 messages", photo, got)
	}
	propose(s.t, n, command.MessagePost, message("it goes on "+photo)) // its log must take new entries
	if count(s.t, n, false, "it goes on "+photo) == 0 {
		s.t.Errorf("%s: it does not go on", photo)
	}
}

// The test restarts the node from a copy of each step, and from steps of the start that follows. Package
// store tests the steps in between.
func TestKillDuringSnapshotInstallationLosesNothing(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newOutdated(t, dir)
		stop := runAll(t, s.nodes[:2])
		defer stop()
		third := s.nodes[2]
		stopThird := run(t, third)
		eventually(t, "three voters", func() bool { return voters(s.nodes[0]) == 3 && voters(third) == 3 })
		furnish(t, s.nodes[0])
		s.fallBehind(third)
		s.album.take("away")
		stopThird()

		install := func(from string) (steps []string) {
			s.album.names = nil
			var n *cluster.Node
			s.album.look.Store(new(func() {}))
			if err := errors.Join(os.RemoveAll(s.album.node), powercut.Copy(filepath.Join(s.album.dir, from), s.album.node)); err != nil {
				t.Fatal(err)
			}
			n = s.open(t, dir, 3)
			s.album.look.Store(new(func() {
				if count(t, n, false, "before") != 1 {
					t.Errorf("%v: a reader finds a part of the state", s.album.names)
				}
			}))
			done := run(t, n)
			eventually(t, "node-3 to catch up", func() bool { return count(t, n, false, "and after") == 1 })
			done()
			s.album.look.Store(nil)
			return s.album.names
		}
		steps := install("away")
		want := []string{"half of it sent", "filled", "written", "synced", "renamed", "replaced", "closed", "removed", "before the log is removed", "after the log is removed"}
		if !slices.Equal(steps, want) {
			t.Fatalf("steps %v", steps)
		}
		for _, name := range []string{"half of it sent", "written", "renamed", "closed", "before the log is removed", "after the log is removed"} {
			s.start(name, nil)
			if left, _ := filepath.Glob(filepath.Join(s.album.node, "*", "*.tmp")); len(left) > 0 {
				t.Errorf("%s: left behind: %v", name, left)
			}
		}
		s.start("written", damageNewest)
		s.start("written", spoilNewest)
		s.start("written", halfLoad)
		want = append(want[8:], want[1:8]...) // here the start loads the snapshot
		if steps := install("synced"); !slices.Equal(steps, want) {
			t.Fatalf("steps of a start %v", steps)
		}
		s.start("written", nil)
		s.start("renamed", nil)
	})
}

// damageNewest truncates the latest snapshot, as a memory card does that lies about fsync.
func damageNewest(dir string) error {
	newest, err := newestSnapshot(dir)
	return errors.Join(err, os.Truncate(newest, 200))
}

// spoilNewest makes the latest snapshot openable but unreadable, as a bad sector does.
func spoilNewest(dir string) error {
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

// halfLoad leaves the state as an earlier release does if it is killed while loading a snapshot.
func halfLoad(dir string) error {
	s, err := store.Open(store.Options{Dir: filepath.Join(dir, "state"), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return errors.Join(s.Update(func(tx *store.Tx) error { return tx.SetMeta("loading", []byte{1}) }), s.Close())
}

func TestALogFromBeforeTheSnapshotIsRemoved(t *testing.T) {
	for name, c := range map[string]struct {
		from, first, last uint64
		terms             []uint64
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
		t.Errorf("a gap: %v", err)
	}
}

func TestANodeWithoutRoomForASnapshotKeepsItsStateUntilThereIsRoom(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := &outdated{wire: newWire(), t: t, dir: dir}
		var free atomic.Uint64
		free.Store(1 << 40)
		var offered atomic.Int64
		s.configure = func(c *cluster.Config) {
			c.Transport = lying{c.Transport, new(atomic.Pointer[func([]byte) []byte]), &offered}
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { return cutLog{l} })
			if c.NodeID == "node-3" {
				c.Free = func() (uint64, error) { return free.Load(), nil }
			}
		}
		first := s.open(t, dir, 1)
		s.nodes = []*cluster.Node{first, s.join(t, dir, first, 2), s.join(t, dir, first, 3)}
		defer runAll(t, s.nodes)()
		third := s.nodes[2]
		eventually(t, "three voters", func() bool { return voters(first) == 3 && voters(third) == 3 })
		furnish(t, first)
		s.fallBehind(third)
		offered.Store(0)
		free.Store(1<<20 + 500) // of a reserve of 1 MiB
		s.isolate("node-3", false)
		eventually(t, "the snapshot to be offered again and again", func() bool { return offered.Load() >= 3 })
		if got := len(snapshotFiles(t, filepath.Join(dir, "node-3"))); got != 1 || count(t, third, false, "before") != 1 {
			t.Errorf("%d snapshots, or it has lost what it had", got)
		}
		free.Store(1 << 40)
		eventually(t, "node-3 to catch up", func() bool { return count(t, third, false, "and after") == 1 })
	})
}
