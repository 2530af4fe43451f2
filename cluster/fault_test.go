package cluster_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fault/disk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// faultyLog is a LogStore whose disk fails on demand.
type faultyLog struct {
	raft.LogStore
	disk disk.Switch
}

func (f *faultyLog) StoreLogs(l []*raft.Log) error {
	return f.disk.Do(func() error { return f.LogStore.StoreLogs(l) })
}
func (f *faultyLog) IsMonotonic() bool { return true }

// In virtual time only the hanging write misses the deadline, however slow the real disk is.
func TestHangingDiskStopsTheNodeUntilItRestarts(t *testing.T) {
	bubble.Test(t, hangingDiskStopsTheNode)
}

func hangingDiskStopsTheNode(t *testing.T) {
	f := &faultyLog{}
	cfg := cluster.Config{Dir: t.TempDir(), Reserve: 1 << 20, WriteDeadline: 300 * time.Millisecond}
	n, err := cluster.Open(t.Context(), cfg.UnderLog(func(l raft.LogStore) raft.LogStore { f.LogStore = l; return f }))
	if err != nil {
		t.Fatal(err)
	}
	addFixtures(t, n)
	runErr := make(chan error, 1)
	go func() { runErr <- n.Run(context.Background()) }()
	f.disk.Hang()
	cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message("hangs"))
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	if _, err := n.Propose(t.Context(), cmd); err == nil {
		t.Error("Propose succeeded while the disk hangs")
	} else {
		t.Logf("refused after %v: %v", time.Since(begun), err)
	}
	if err := <-runErr; !errors.Is(err, raftlog.ErrDeadline) {
		t.Errorf("Run returned %v, want ErrDeadline", err)
	}
	if _, err := n.Propose(t.Context(), cmd); fusion.ReasonOf(err) != "log_failed" {
		t.Errorf("Propose after the failure: got %v, want log_failed", err)
	}
	if err := n.View(func(v *state.View) error { _, err := v.Unit(10001); return err }); err != nil {
		t.Errorf("View must still work after the log has failed: %v", err)
	}
	f.disk.Heal()
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = open(t, cfg.Dir)
	if res, err := n.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
		t.Fatalf("the same command after the repair: %+v, %v", res, err)
	}
}

func TestStateSurvivesATrimmedLog(t *testing.T) {
	dir := t.TempDir()
	n := open(t, dir)
	addFixtures(t, n)
	for i := range 50 {
		propose(t, n, command.MessagePost, message(fmt.Sprint(i)))
	}
	if err := n.TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	propose(t, n, command.MessagePost, message("after"))
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = open(t, dir)
	propose(t, n, command.MessagePost, message("after the start"))
	if got := len(messages(t, n)); got != 52 {
		t.Fatalf("%d messages", got)
	}
}

func messages(t *testing.T, n *cluster.Node) []state.Message {
	t.Helper()
	var out []state.Message
	err := n.View(func(v *state.View) (err error) {
		out, err = v.Messages(state.MessageFilter{Limit: state.MaxLimit})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestALostStateIsRebuiltFromTheLogOrRefused(t *testing.T) {
	dir := t.TempDir()
	n := open(t, dir)
	addFixtures(t, n)
	propose(t, n, command.MessagePost, message("one"))
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "state")); err != nil {
		t.Fatal(err)
	}
	n = open(t, dir)
	if got := len(messages(t, n)); got != 1 {
		t.Fatalf("%d messages after the state was rebuilt from the log", got)
	}
	// Once a snapshot has trimmed the log, a lost state can't be rebuilt.
	if err := n.TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "state")); err != nil {
		t.Fatal(err)
	}
	if _, err := cluster.Open(t.Context(), configAt(dir)); !errors.Is(err, store.ErrDamaged) {
		t.Fatalf("Open without a state and with a trimmed log: got %v, want ErrDamaged", err)
	}
}

func TestALogThatLostEntriesIsRefused(t *testing.T) {
	dir := t.TempDir()
	n := open(t, dir)
	addFixtures(t, n)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "log")); err != nil {
		t.Fatal(err)
	}
	if _, err := cluster.Open(t.Context(), configAt(dir)); !errors.Is(err, store.ErrDamaged) {
		t.Fatalf("got %v", err)
	}
}

func TestADirectoryServesOneNodeAtATime(t *testing.T) {
	dir := t.TempDir()
	open(t, dir)
	if _, err := cluster.Open(t.Context(), configAt(dir)); err == nil {
		t.Fatal("opened twice")
	}
}

func TestNodeWithAKeyStoresNoPlaintext(t *testing.T) {
	dir := t.TempDir()
	key := []byte("0123456789abcdef0123456789abcdef")
	n, err := cluster.Open(t.Context(), cluster.Config{Dir: dir, Reserve: 1 << 20, WriteDeadline: longWriteDeadline, Key: key})
	if err != nil {
		t.Fatal(err)
	}
	addFixtures(t, n)
	propose(t, n, command.MessagePost, message("机密：撤离路线 evacuation route"))
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	err = filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if err == nil && (bytes.Contains(data, []byte("evacuation")) || bytes.Contains(data, []byte("抢险一队"))) {
			t.Errorf("%s contains plaintext", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cluster.Open(t.Context(), configAt(dir)); err == nil {
		t.Error("opened without the key")
	}
}

func TestRetentionIsProposedWhenDue(t *testing.T) {
	n := open(t, t.TempDir())
	addFixtures(t, n)
	m := message("short-lived")
	m.Lifetime = 1
	propose(t, n, command.MessagePost, m)
	before := n.Status().LastIndex
	if err := n.Retain(); err != nil {
		t.Fatal(err)
	}
	if after := n.Status().LastIndex; after != before {
		t.Errorf("nothing is due, and yet %d entries were written", after-before)
	}
	expired := m
	expired.At = state.Millis(time.Now().Add(-time.Hour).UnixMilli())
	propose(t, n, command.MessagePost, expired)
	if err := n.Retain(); err != nil {
		t.Fatal(err)
	}
	if got := messages(t, n); !got[0].Expired || got[1].Expired {
		t.Fatalf("%+v", got)
	}
}

// The state still has what the damaged log has lost, so Refound can recover the node.
func TestDamagedLogIsRefusedUntilRefound(t *testing.T) {
	for _, damage := range []struct {
		where  string
		offset func(log []byte, entry int) int
	}{
		{"in an entry", func(_ []byte, entry int) int { return entry }},
		{"between two entries", func(log []byte, entry int) int {
			// Search backwards for the frame's header. It is aligned to 8 octets: the type, 1, then the length.
			head := entry / 8 * 8
			for ; !bytes.Equal(log[head:head+4], []byte{1, 0, 0, 0}) || log[head+4] == 0; head -= 8 {
			}
			return head
		}},
	} {
		t.Run(damage.where, func(t *testing.T) {
			dir := t.TempDir()
			n := open(t, dir)
			addFixtures(t, n)
			for range 20 {
				propose(t, n, command.MessagePost, message("rots away"))
			}
			if err := n.Close(); err != nil {
				t.Fatal(err)
			}
			files, err := filepath.Glob(filepath.Join(dir, "log", "*.wal"))
			if err != nil || len(files) != 1 {
				t.Fatal(files, err)
			}
			data, err := os.ReadFile(files[0])
			if err != nil {
				t.Fatal(err)
			}
			data[damage.offset(data, bytes.Index(data, []byte("rots away")))] ^= 1
			if err := os.WriteFile(files[0], data, 0o600); err != nil {
				t.Fatal(err)
			}
			cfg := configAt(dir)
			if _, err := cluster.Open(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "altered on the disk: ") {
				t.Fatalf("got %v", err)
			}
			if _, err := cluster.Refound(t.Context(), cfg); err != nil {
				t.Fatal(err)
			}
			n = open(t, dir)
			propose(t, n, command.MessagePost, message("goes on"))
			if got := len(messages(t, n)); got != 21 {
				t.Errorf("%d messages", got)
			}
		})
	}
}
