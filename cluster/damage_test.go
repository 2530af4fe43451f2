package cluster_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// These tests run in real time: a repair waits for locks, which would stop a bubble's clock.

const damageTestPeople = 300

func addPeople(t *testing.T, n *cluster.Node) {
	t.Helper()
	addFixtures(t, n)
	for i := range damageTestPeople - 2 {
		unit := state.Unit{Number: fusion.Number(10200 + i), Name: fmt.Sprint("person-", i), Kind: state.PersonUnit}
		propose(t, n, command.UnitSet, unit)
		if i == damageTestPeople/2 { // a rebuild then needs both the snapshot and the log
			if err := n.TakeSnapshot(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func countPeople(n *cluster.Node) (int, error) {
	units, err := state.Look(n, (*state.View).Units)
	return len(units), err
}

func wantAllPeople(t *testing.T, n *cluster.Node) {
	t.Helper()
	if got, err := countPeople(n); got != damageTestPeople || err != nil {
		t.Fatalf("%d of %d people, %v", got, damageTestPeople, err)
	}
}

// spoil flips a bit wherever a text is, in the files that match a pattern. Without a text it zeroes their first page.
func spoil(t *testing.T, dir, pattern, text string) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, pattern))
	spoilt := 0
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if text == "" {
			clear(data[:min(len(data), 4096)])
		} else if !bytes.Contains(data, []byte(text)) {
			continue
		} else {
			data = bytes.ReplaceAll(data, []byte(text), append([]byte{text[0] ^ 1}, text[1:]...))
		}
		f, openErr := os.OpenFile(path, os.O_WRONLY, 0)
		_, writeErr := f.Write(data)
		if err := errors.Join(err, openErr, writeErr, f.Close()); err != nil {
			t.Fatal(err)
		}
		spoilt++
	}
	if spoilt == 0 {
		t.Fatalf("no file %s holds %q", pattern, text)
	}
}

func serverAt(dir string) cluster.Config {
	cfg := configAt(dir)
	cfg.Serves = true
	return cfg
}

func openServer(t *testing.T, dir string) *cluster.Node {
	t.Helper()
	n, err := cluster.Open(t.Context(), serverAt(dir))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

func stoppedLoneServer(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	n := openServer(t, dir)
	addPeople(t, n)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestALoneServerRebuildsItsStateAtTheStart(t *testing.T) {
	for pattern, text := range map[string]string{"state/*.sst": "person-100", "state/MANIFEST": ""} {
		dir := stoppedLoneServer(t)
		spoil(t, dir, pattern, text)
		n := openServer(t, dir)
		wantAllPeople(t, n)
		if d := n.Damage(); d.State != nil || d.Found.At.IsZero() || !d.Lost.At.IsZero() {
			t.Errorf("%s: %+v", pattern, d)
		}
	}
}

func TestALoneServerRebuildsItsStateWhileItRuns(t *testing.T) {
	dir := stoppedLoneServer(t)
	n := openServer(t, dir)
	spoil(t, dir, "state/*.sst", "person-100")
	if err := n.Verify(t.Context(), 0); err != nil || n.Damage().Found.At.IsZero() {
		t.Fatalf("%v, %+v", err, n.Damage())
	}
	propose(t, n, command.MessagePost, message("after the repair"))
	wantAllPeople(t, n)
}

func TestARestoredServerHealsWithoutWaitingForItsFirstScrub(t *testing.T) {
	r, err := openServer(t, stoppedLoneServer(t)).Reading()
	if err != nil {
		t.Fatal(err)
	}
	var saved bytes.Buffer
	index, term := r.Point()
	err = r.Save(&saved)
	r.Close()
	dir, backup := t.TempDir(), func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(saved.Bytes())), nil }
	if err := errors.Join(err, cluster.Seed(configAt(dir), cluster.Point{Index: index, Term: term}, backup)); err != nil {
		t.Fatal(err)
	}
	n, started := openServer(t, dir), time.Now()
	defer run(t, n)()
	eventually(t, "a whole snapshot alone", func() bool {
		files, _ := filepath.Glob(filepath.Join(dir, "snapshots/*/state.bin"))
		data, _ := os.ReadFile(append(files, "")[0])
		return len(files) == 1 && bytes.Contains(data, []byte("person-100"))
	})
	if took := time.Since(started); took > 30*time.Second {
		t.Errorf("the state had no second copy for %v", took)
	}
	spoil(t, dir, "state/*.sst", "person-100")
	if err := n.Verify(t.Context(), 0); err != nil || n.Damage().Found.At.IsZero() {
		t.Fatalf("%v, %+v", err, n.Damage())
	}
	wantAllPeople(t, n)
}

func TestALoneServerWithoutAGoodCopySaysHowToRestore(t *testing.T) {
	dir := stoppedLoneServer(t)
	spoil(t, dir, "state/*.sst", "person-100")
	spoil(t, dir, "snapshots/*/state.bin", "person-100")
	n := openServer(t, dir)
	defer run(t, n)() // Run must go on
	eventually(t, "the verdict", func() bool { return n.Damage().BeyondRepair })
	if got, err := countPeople(n); !errors.Is(err, store.ErrDamaged) {
		t.Errorf("%d people are listed, %v", got, err)
	}
	if _, err := state.Look(n, (*state.View).Site); err != nil || !strings.Contains(n.Status().Fault, "guantong restore") {
		t.Errorf("reading the rest: %v; the fault: %s", err, n.Status().Fault)
	}
}

func TestAWrongKeyIsNotRepaired(t *testing.T) {
	cfg := serverAt(t.TempDir())
	for i, key := range []byte{1, 2, 1} {
		cfg.Key = bytes.Repeat([]byte{key}, 32)
		n, err := cluster.Open(t.Context(), cfg)
		if (err == nil) != (key == 1) {
			t.Fatalf("start %d: %v", i, err)
		} else if err != nil {
			continue
		}
		if i == 0 {
			addPeople(t, n)
		}
		wantAllPeople(t, n)
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestALoneServerThatLostItsLogGoesOnFromItsState(t *testing.T) {
	dir := stoppedLoneServer(t)
	spoil(t, dir, "log/*.wal", "person-200")
	for range 2 { // also after a power cut in between
		if _, err := cluster.Open(t.Context(), serverAt(dir)); !errors.Is(err, cluster.ErrMustRecover) {
			t.Fatal(err)
		}
	}
	if _, err := cluster.Refound(t.Context(), configAt(dir)); err != nil {
		t.Fatal(err)
	}
	n := openServer(t, dir)
	wantAllPeople(t, n)
	if d := n.Damage(); d.Lost.At.IsZero() || d.Refilling {
		t.Errorf("%+v", d)
	}
}

func TestADamagedSnapshotIsReplacedFromTheState(t *testing.T) {
	dir := stoppedLoneServer(t)
	n := openServer(t, dir)
	spoil(t, dir, "snapshots/*/meta.json", "node-1")
	if err := errors.Join(n.Verify(t.Context(), 0), n.Close()); err != nil || n.Damage().Found.At.IsZero() {
		t.Fatalf("%v, %+v", err, n.Damage())
	}
	spoil(t, dir, "state/MANIFEST", "")
	wantAllPeople(t, openServer(t, dir))
}

func TestPurgeTakesDeletedRecordsOffTheDisk(t *testing.T) {
	dir := stoppedLoneServer(t)
	n := openServer(t, dir)
	propose(t, n, command.UnitSet, state.Unit{Number: 10003, Name: "erased-name", Kind: state.PersonUnit})
	if err := n.TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	if err := n.EditState(func(key, value []byte) ([]byte, []byte, error) { // also from the events and the audit
		if bytes.Contains(value, []byte("erased-name")) {
			value = nil
		}
		return key, value, nil
	}); err != nil {
		t.Fatal(err)
	}
	if err := n.Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	checkNoPlaintext(t, dir, "erased-name")
	propose(t, n, command.MessagePost, message("after the purge"))
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	wantAllPeople(t, openServer(t, dir))
}

// servedSite is three nodes that are opened again when they ask for it, as a server does.
type servedSite struct {
	*testNetwork
	t     *testing.T
	dir   string
	stops map[string]func()
}

// stoppedSite is a servedSite whose nodes haven't been started.
func stoppedSite(t *testing.T, dir string) *servedSite {
	return &servedSite{testNetwork: newTestNetwork(), t: t, dir: dir, stops: map[string]func(){}}
}

func (s *servedSite) stopAll() {
	for _, stop := range s.stops {
		stop()
	}
}

func (s *servedSite) admit(by *cluster.Node, id string) {
	s.start(id)
	hash := sha256.Sum256([]byte(id))
	_, at := by.Stamp()
	propose(s.t, by, command.TokenAdd, state.JoinToken{Hash: hash[:], Expires: state.Millis(at + 60_000)})
	propose(s.t, by, command.TokenUse, state.TokenUse{Hash: hash[:], Node: id, Address: id})
}

func newServedSite(t *testing.T) *servedSite {
	s := stoppedSite(t, t.TempDir())
	t.Cleanup(s.stopAll)
	first := s.start("node-1")
	s.admit(first, "node-2")
	s.admit(first, "node-3")
	eventually(t, "three voters", func() bool { return voters(first) == 3 })
	addPeople(t, first)
	for _, id := range []string{"node-2", "node-3"} {
		s.awaitWhole(id)
	}
	return s
}

func (s *servedSite) node(id string) *cluster.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.nodes[id]
}

func (s *servedSite) start(id string) *cluster.Node {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	s.stops[id] = func() { cancel(); running.Wait() }
	before := s.node(id)
	running.Go(func() {
		err := cluster.ErrReopen
		for errors.Is(err, cluster.ErrReopen) {
			err = s.serve(ctx, id)
		}
		if err != nil && ctx.Err() == nil {
			s.t.Errorf("%s: %v", id, err)
		}
	})
	eventually(s.t, id+" to open", func() bool { return s.node(id) != before || s.t.Failed() })
	return s.node(id)
}

func (s *servedSite) serve(ctx context.Context, id string) error {
	_, transport := raft.NewInmemTransportWithTimeout(raft.ServerAddress(id+"@"+id), time.Second)
	s.mu.Lock()
	s.transports[id] = transport
	cut := s.cut[id]
	s.mu.Unlock()
	s.isolate(id, cut)
	cfg := serverAt(filepath.Join(s.dir, id))
	cfg.NodeID, cfg.Transport, cfg.Peers, cfg.Join = id, transport, peers{s.testNetwork, id}, id != "node-1"
	if s.configure != nil {
		s.configure(&cfg)
	}
	n, err := cluster.Open(ctx, cfg)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.nodes[id] = n
	s.mu.Unlock()
	return errors.Join(n.Run(ctx), n.Close())
}

func (s *servedSite) awaitWhole(id string) {
	s.t.Helper()
	eventually(s.t, id+" to be whole", func() bool {
		n := s.node(id)
		if n.Leader() == "" || n.Status().Fault != "" {
			return false
		}
		got, _ := countPeople(n)
		return got == damageTestPeople && !n.Damage().Refilling
	})
}

func TestADamagedNodeOfThreeNeverListsFewerPeopleAndHeals(t *testing.T) {
	s := newServedSite(t)
	const id = "node-1" // its log begins with a time when it was alone
	dir := filepath.Join(s.dir, id)
	for _, damage := range [][]string{
		{"state/*.sst", "person-100"},
		{"log/*.wal", "person-200"},
		{"state/MANIFEST", ""},
		{"state/*.sst", "person-100", "log/*.wal", "person-200"},
	} {
		s.stops[id]()
		for i := 0; i < len(damage); i += 2 {
			spoil(t, dir, damage[i], damage[i+1])
		}
		wantAllPeople(t, s.start(id))
		s.awaitWhole(id)
		if _, err := os.Stat(filepath.Join(dir, "discarded")); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%v: the damaged files stay: %v", damage, err)
		}
	}
}

// Only node-1 and node-2 have the message. If node-2 voted after losing its log, node-3 would lead without it.
func TestANodeThatLostItsLogDoesNotVote(t *testing.T) {
	s := newServedSite(t)
	s.stops["node-3"]()
	propose(t, s.node("node-1"), command.MessagePost, message("acknowledged"))
	s.stops["node-2"]()
	s.stops["node-1"]()
	spoil(t, filepath.Join(s.dir, "node-2"), "log/*.wal", "person-200")
	second, third := s.start("node-2"), s.start("node-3")
	term := third.Epoch()
	eventually(t, "three elections", func() bool { return third.Epoch() >= term+3 || third.Leads() })
	if third.Leads() || second.Leads() || !second.Damage().Refilling {
		t.Fatalf("%q leads, %+v", third.Leader(), second.Damage())
	}
	s.start("node-1")
	for _, id := range []string{"node-2", "node-3"} {
		s.awaitWhole(id)
		if got := countText(t, s.node(id), currentRead, "acknowledged"); got != 1 {
			t.Errorf("%s has the message %d times", id, got)
		}
	}
}

// A compaction of release 0.4 could drop records, and give the rest good checksums.
func TestANodeThatTheMajorityContradictsTakesItsState(t *testing.T) {
	s := newServedSite(t)
	wrong := s.node("node-3")
	if err := wrong.EditState(func(key, value []byte) ([]byte, []byte, error) {
		if bytes.Contains(value, []byte("person-100")) {
			value = nil
		}
		return key, value, nil
	}); err != nil {
		t.Fatal(err)
	}
	if err := wrong.TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	if err := wrong.Compare(t.Context()); err == nil {
		t.Fatal("the node calls its state right")
	}
	eventually(t, "node-3 to start over", func() bool { return s.node("node-3") != wrong })
	wantAllPeople(t, s.node("node-3"))
	if d := s.node("node-1").Damage(); !d.Found.At.IsZero() || d.Disputed {
		t.Errorf("a healthy node: %+v", d)
	}
	s.awaitWhole("node-3")
	for _, id := range []string{"node-1", "node-2", "node-3"} {
		eventually(t, id+" to agree", func() bool { return s.node(id).Compare(t.Context()) == nil })
	}
}
