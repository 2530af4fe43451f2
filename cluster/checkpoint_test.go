package cluster_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// badSector is a log with one unreadable entry, or none if index is 0.
type badSector struct {
	trimmedLog
	index *atomic.Uint64
}

func (b badSector) GetLog(index uint64, l *raft.Log) error {
	if index == b.index.Load() {
		return errors.New("bad sector")
	}
	return b.trimmedLog.GetLog(index, l)
}

func mustSucceed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

const longTextSize = 4000 // octets

func postLongTexts(t *testing.T, n *cluster.Node, count int) {
	for range count {
		propose(t, n, command.MessagePost, message(strings.Repeat("x", longTextSize)))
	}
}

// compact reports whether a node writes a snapshot when Raft asks for one.
func compact(t *testing.T, n *cluster.Node, dir string) (wroteSnapshot bool) {
	t.Helper()
	before := snapshotFiles(t, dir)
	mustSucceed(t, n.Compact())
	return !slices.Equal(before, snapshotFiles(t, dir))
}

// checkpointedNode has ten messages in a snapshot, two more before a checkpoint, and one after it.
type checkpointedNode struct {
	*cluster.Node
	t          *testing.T
	cfg        cluster.Config
	between    uint64 // an entry between the snapshot and the checkpoint
	unreadable atomic.Uint64
}

func newCheckpointedNode(t *testing.T) *checkpointedNode {
	n := &checkpointedNode{t: t, cfg: configAt(t.TempDir())}
	n.cfg.Key = bytes.Repeat([]byte{7}, 32)
	n.cfg = n.cfg.UnderLog(func(l raft.LogStore) raft.LogStore { return badSector{trimmedLog{l}, &n.unreadable} })
	n.open()
	t.Cleanup(func() { mustSucceed(t, n.Close()) })
	addFixtures(t, n.Node)
	postLongTexts(t, n.Node, 10)
	mustSucceed(t, n.TakeSnapshot())
	postLongTexts(t, n.Node, 2)
	n.between = n.Applied() - 1
	if compact(t, n.Node, n.cfg.Dir) {
		t.Fatal("a short log caused a snapshot")
	}
	postLongTexts(t, n.Node, 1)
	return n
}

func (n *checkpointedNode) open() {
	opened, err := cluster.Open(n.t.Context(), n.cfg)
	mustSucceed(n.t, err)
	n.Node = opened.ExpectOthers()
}

func TestSnapshotWaitsUntilTheLogIsAsLargeEvenAcrossRestarts(t *testing.T) {
	n := newCheckpointedNode(t)
	file, err := os.Stat(snapshotFiles(t, n.cfg.Dir)[0])
	mustSucceed(t, err)
	fitting := int(file.Size() / longTextSize)
	postLongTexts(t, n.Node, fitting*3/4-3)
	if compact(t, n.Node, n.cfg.Dir) {
		t.Fatal("a log of 3/4 of the snapshot's size caused a snapshot")
	}
	mustSucceed(t, n.Close())
	n.open()
	postLongTexts(t, n.Node, fitting/2)
	if !compact(t, n.Node, n.cfg.Dir) {
		t.Fatal("a log of 5/4 of the snapshot's size caused no snapshot")
	}
	if first, err := n.FirstLogged(); err != nil || first != n.Applied() {
		t.Errorf("the log begins at %d, want %d: %v", first, n.Applied(), err)
	}
	postLongTexts(t, n.Node, fitting*3/2)
	if compact(t, n.Node, n.cfg.Dir) {
		t.Error("entries before the new snapshot were counted")
	}
}

func TestSnapshotWaitsUntilAStormIsOver(t *testing.T) {
	n := newCheckpointedNode(t)
	postLongTexts(t, n.Node, 5<<20/longTextSize)
	if compact(t, n.Node, n.cfg.Dir) {
		t.Fatal("a snapshot was written in a storm")
	}
	postLongTexts(t, n.Node, 1)
	if !compact(t, n.Node, n.cfg.Dir) {
		t.Fatal("no snapshot followed")
	}
}

func TestStartSkipsTheLogBeforeACheckpointAndDamageThereCausesASnapshot(t *testing.T) {
	n := newCheckpointedNode(t)
	mustSucceed(t, n.Close())
	n.unreadable.Store(n.between)
	n.open()
	if n.ReadLogged(n.between) == nil || !compact(t, n.Node, n.cfg.Dir) {
		t.Fatal("the unreadable entry caused no snapshot")
	}
	if err := n.ReadLogged(n.between); !errors.Is(err, raft.ErrLogNotFound) {
		t.Errorf("got %v, so Raft wouldn't send the snapshot", err)
	}
	postLongTexts(t, n.Node, 1)
	if compact(t, n.Node, n.cfg.Dir) {
		t.Error("the entry caused another snapshot after it was trimmed")
	}
}

func TestSnapshotAndLogHoldEverythingDespiteACheckpoint(t *testing.T) {
	empty := func(name string) error { return os.Truncate(name, 0) }
	for name, c := range map[string]struct {
		files  string
		damage func(string) error
	}{
		"the state is lost":                    {"state", os.RemoveAll},
		"an older release sees no checkpoints": {"checkpoints", os.RemoveAll},
		"the checkpoint is empty":              {"checkpoints/*/*/state.bin", empty},
		"its metadata is empty":                {"checkpoints/*/*/meta.json", empty},
	} {
		t.Run(name, func(t *testing.T) {
			n := newCheckpointedNode(t)
			files, err := filepath.Glob(filepath.Join(n.cfg.Dir, c.files))
			mustSucceed(t, err, n.Close(), c.damage(files[0]))
			n.open()
			if got := len(messages(t, n.Node)); got != 13 {
				t.Errorf("%d of 13 messages", got)
			}
		})
	}
}

func TestNodeThatWasOffCatchesUpFromNodesWithCheckpoints(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := &laggingSite{testNetwork: newTestNetwork(), t: t, dir: dir}
		s.configure = func(c *cluster.Config) {
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { return trimmedLog{l} })
		}
		first := s.open(t, dir, 1)
		s.nodes = []*cluster.Node{first, s.join(t, dir, first, 2), s.join(t, dir, first, 3)}
		stop, third := runAll(t, s.nodes), s.nodes[2]
		defer func() { stop() }()
		eventually(t, "three voters", func() bool { return voters(first) == 3 && voters(third) == 3 })
		addFixtures(t, first)
		postLongTexts(t, first, 10)
		s.fallBehind(third)
		for _, n := range s.nodes[:2] {
			eventually(t, "the last message", func() bool { return countText(t, n, localRead, "and after") == 1 })
			if compact(t, n, filepath.Join(dir, n.Status().NodeID)) {
				t.Fatal("a short log caused a snapshot")
			}
		}
		stop()

		// node-2 stays off, so nothing can be committed before node-3 has caught up.
		first, third = s.open(t, dir, 1), s.open(t, dir, 3)
		s.isolate("node-2", true)
		stop = runAll(t, []*cluster.Node{first, third})
		eventually(t, "node-3 to catch up", func() bool { return countText(t, third, localRead, "and after") == 1 })
		if got := countText(t, third, localRead, "while it was away"); got != 20 {
			t.Errorf("%d of 20 messages", got)
		}
		if !compact(t, third, filepath.Join(dir, "node-3")) {
			t.Error("node-3 wrote a checkpoint, though its log lacks the installed snapshot's last entry")
		}
	})
}
