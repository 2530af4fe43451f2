package journal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// testCluster is three recorders of one site, with their common index.
type testCluster struct {
	t      *testing.T
	nodes  map[string]*fixture
	dead   map[string]bool
	quorum bool

	mu        sync.Mutex
	index     map[fusion.ID]state.Burst
	commits   int
	filesLost bool // no node has any indexed file
	unindexed map[string][]pendingRecording
}

func newTestCluster(t *testing.T) *testCluster {
	c := &testCluster{t: t, nodes: make(map[string]*fixture), dead: make(map[string]bool),
		index: make(map[fusion.ID]state.Burst), quorum: true, unindexed: make(map[string][]pendingRecording)}
	for _, id := range []string{"node-1", "node-2", "node-3"} {
		c.open(id, t.TempDir())
	}
	return c
}

// open starts a node's recorder on a directory.
func (c *testCluster) open(id, dir string) {
	f := openFixture(c.t, dir)
	f.cfg.Node, f.cfg.Site, f.cfg.Entry, f.cfg.Index, f.cfg.IndexCopy = id, peers{c, id}, c.entry, c.commit, c.commit
	c.nodes[id] = f
}

func (c *testCluster) entry(id fusion.ID) (state.Burst, bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b, ok := c.index[id]
	return b, ok, nil
}

func (c *testCluster) commit(_ context.Context, b state.Burst) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.quorum {
		return fusion.E(fusion.CutOff, "no_leader", "")
	}
	c.commits++
	if old, ok := c.index[b.ID]; !ok || b.Fuller(old) {
		c.index[b.ID] = b
	}
	return nil
}

// peers implements Site for one node of the cluster.
type peers struct {
	*testCluster
	self string
}

func (n peers) Alive(node string) bool { return !n.dead[node] }

func (n peers) Copies(_ context.Context, id fusion.ID) map[string]Held {
	out := make(map[string]Held)
	for node, f := range n.nodes {
		if node != n.self && !n.dead[node] {
			out[node] = f.Held(id)
		}
	}
	return out
}

func (n peers) Located(context.Context, string) bool { return !n.filesLost }

// speak makes all nodes record a burst of 1000 ms. missed lists the packets that each node doesn't get.
func (c *testCluster) speak(id codec.ID, origin string, missed map[string][]int) fusion.ID {
	c.t.Helper()
	var burst fusion.ID
	for node, f := range c.nodes {
		b := burstInfo(id)
		burst = b.Burst
		if node != origin {
			b.Origin = origin
		}
		rec := f.Begin(b)
		recordTone(c.t, rec, id, 50, missed[node]...)
		rec.End("released", time.Now())
		f.drain(time.Now())
	}
	return burst
}

// settle makes every living node index its own recordings and decide about its copies.
func (c *testCluster) settle(after time.Duration) {
	for _, node := range []string{"node-3", "node-2", "node-1"} {
		if f := c.nodes[node]; !c.dead[node] {
			c.unindexed[node] = f.indexSome(c.t.Context(), append(c.unindexed[node], append(recovered(f), f.takeFinished()...)...))
			f.recovered = nil
			f.settleSome(c.t.Context(), time.Now().Add(after))
		}
	}
}

func (c *testCluster) copies() (n int) {
	for _, f := range c.nodes {
		n += f.Stats().Copies
		left, _ := filepath.Glob(filepath.Join(f.dir, copyDir, "*"))
		if len(left) != f.Stats().Copies {
			c.t.Errorf("%d copies are known, there are %v", f.Stats().Copies, left)
		}
	}
	return n
}

func TestACopyIsDroppedOnceItsOwnNodeHasIndexedTheBurst(t *testing.T) {
	for _, id := range []codec.ID{codec.Opus, codec.PCMA} {
		c := newTestCluster(t)
		c.quorum = false
		burst := c.speak(id, "node-2", map[string][]int{"node-1": {5, 6}})
		for range 3 {
			c.settle(time.Minute)
		}
		if c.copies() != 2 || len(c.index) != 0 {
			t.Fatalf("%d copies; both must wait while the origin is alive and hasn't indexed the burst", c.copies())
		}
		c.quorum = true
		c.settle(time.Minute) // node-3 decides before node-2 has indexed
		c.settle(2 * time.Minute)
		if b := c.index[burst]; c.copies() != 0 || c.commits != 1 || b.Heard != 1000 || b.Duration < 990 {
			t.Errorf("%s: %d copies, indexed %d times, %+v", id, c.copies(), c.commits, b)
		}
	}
}

func TestWhenItsOwnNodeIsDeadTheLowestNamedOfTheFullestIndexesABurst(t *testing.T) {
	c := newTestCluster(t)
	burst := c.speak(codec.PCMA, "node-1", map[string][]int{"node-1": {30, 31, 32, 33}, "node-2": {7}})
	c.dead["node-1"] = true
	c.settle(time.Second)
	if len(c.index) != 0 {
		t.Fatal("a copy was indexed before settleGrace had passed")
	}
	c.quorum = false
	c.settle(10 * time.Second)
	if c.copies() != 2 || len(c.index) != 0 {
		t.Fatal("a copy was removed or indexed without a quorum")
	}
	c.quorum = true
	c.settle(20 * time.Second)
	if b := c.index[burst]; b.Heard != 1000 || c.commits != 1 {
		t.Fatalf("indexed %d times: %+v", c.commits, b)
	}
	c.settle(30 * time.Second)
	if c.copies() != 0 {
		t.Errorf("%d copies are left", c.copies())
	}
	c.dead["node-1"] = false
	full := c.index[burst]
	c.settle(40 * time.Second) // the origin returns with a less complete recording
	if c.index[burst].File != full.File || c.commits != 2 {
		t.Errorf("indexed %d times: %+v", c.commits, c.index[burst])
	}
	f, _, err := c.nodes["node-3"].Audio(t.Context(), full, false)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	if _, err := io.Copy(io.Discard, f); err != nil {
		t.Error(err)
	}
}

func TestOfTwoEquallyFullCopiesOneIsIndexed(t *testing.T) {
	c := newTestCluster(t)
	burst := c.speak(codec.PCMA, "node-2", nil)
	c.dead["node-2"] = true
	for i := range 4 {
		c.settle(time.Duration(10+i*3) * time.Second)
	}
	if b := c.index[burst]; c.commits != 1 || b.Heard != 1000 || c.nodes["node-1"].Stats().Stored != 1 {
		t.Errorf("indexed %d times: %+v", c.commits, b)
	}
}

func TestACopyThatHoldsMoreReplacesWhatItsOwnNodeIndexed(t *testing.T) {
	c := newTestCluster(t)
	burst := c.speak(codec.PCMA, "node-2", map[string][]int{"node-2": {1, 2, 3, 4}, "node-1": {9}})
	c.settle(0)
	if b := c.index[burst]; b.Heard != 920 {
		t.Fatalf("%+v", b)
	}
	for i := range 4 {
		c.settle(time.Duration(10+i*3) * time.Second)
	}
	if b := c.index[burst]; b.Heard != 1000 || c.copies() != 0 || c.commits != 2 {
		t.Errorf("indexed %d times, %d copies left: %+v", c.commits, c.copies(), b)
	}
}

func TestACopyStaysWhileWhatIsIndexedIsOnNoDisk(t *testing.T) {
	c := newTestCluster(t)
	c.speak(codec.PCMA, "node-2", nil)
	c.filesLost = true
	c.settle(0)
	c.settle(time.Minute)
	if c.copies() != 2 {
		t.Fatalf("%d copies are left of a burst whose file is lost", c.copies())
	}
	c.filesLost = false
	c.settle(time.Hour)
	if c.copies() != 0 {
		t.Errorf("%d copies are left", c.copies())
	}
}

func TestACopyOutlivesAPowerCutInTheMiddleOfTheBurst(t *testing.T) {
	c := newTestCluster(t)
	b := burstInfo(codec.PCMA)
	b.Origin = "node-1"
	rec := c.nodes["node-2"].Begin(b)
	recordTone(t, rec, codec.PCMA, 50)
	now := time.Now()
	c.nodes["node-2"].drain(now)
	c.nodes["node-2"].drain(now.Add(syncEvery))
	if h := c.nodes["node-2"].Held(b.Burst); !h.Open || h.Own {
		t.Errorf("%+v", h)
	}
	c.open("node-2", c.nodes["node-2"].dir) // the power fails at both nodes
	c.dead["node-1"] = true
	c.settle(0)
	if h := c.nodes["node-2"].Held(b.Burst); h.Open || h.Own || h.None || len(c.nodes["node-2"].recovered) != 0 {
		t.Errorf("%+v", h)
	}
	c.settle(10 * time.Second)
	if got := c.index[b.Burst]; got.Heard < 900 || got.EndCause != "interrupted" {
		t.Errorf("%+v", got)
	}
}

func TestAPowerCutWhileACopyIsIndexedLosesNothing(t *testing.T) {
	for name, arrange := range map[string]func(*testCluster, *fixture){
		"before the file is stored": func(_ *testCluster, f *fixture) { f.cfg.Files = cutPower{Files: f.cfg.Files, before: true} },
		"after the file is stored":  func(_ *testCluster, f *fixture) { f.cfg.Files = cutPower{Files: f.cfg.Files, after: true} },
		"before the entry": func(_ *testCluster, f *fixture) {
			f.cfg.IndexCopy = func(context.Context, state.Burst) error { panic("power") }
		},
		"after the entry": func(c *testCluster, f *fixture) {
			f.cfg.IndexCopy = func(ctx context.Context, b state.Burst) error { _ = c.commit(ctx, b); panic("power") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCluster(t)
			burst := c.speak(codec.PCMA, "node-1", map[string][]int{"node-3": {1}})
			c.dead["node-1"] = true
			c.nodes["node-3"].settleSome(t.Context(), time.Now()) // so that it knows how complete its copy is
			f := c.nodes["node-2"]
			arrange(c, f)
			func() {
				defer func() { _ = recover() }()
				f.settleSome(t.Context(), time.Now().Add(10*time.Second))
			}()
			c.open("node-2", f.dir)
			for i := range 4 {
				c.settle(time.Duration(20+i*3) * time.Second)
			}
			if b := c.index[burst]; b.Heard != 1000 || c.copies() != 0 {
				t.Errorf("%d copies left, %+v", c.copies(), b)
			}
		})
	}
}

func TestACopyThatCannotBeReadIsSetAside(t *testing.T) {
	c := newTestCluster(t)
	dir := c.nodes["node-1"].dir
	for i, text := range []string{"no recording", "OggS"} {
		name := fmt.Sprintf("released.%032x-0000000000000000.ogg", i+1)
		if err := os.WriteFile(filepath.Join(dir, copyDir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.open("node-1", dir)
	c.settle(time.Second)
	c.settle(3 * time.Second)
	bad, _ := filepath.Glob(filepath.Join(dir, "*.bad"))
	if c.copies() != 0 || len(bad) != 2 {
		t.Errorf("%d copies, set aside %v", c.copies(), bad)
	}
}

func TestWhatRetentionHasTakenIsNotIndexedFromACopy(t *testing.T) {
	c := newTestCluster(t)
	c.speak(codec.PCMA, "node-1", nil)
	c.dead["node-1"] = true
	for _, f := range c.nodes {
		f.cfg.IndexCopy = func(context.Context, state.Burst) error {
			return errors.Join(fusion.E(fusion.Conflict, "burst_gone", ""))
		}
	}
	for i := range 4 {
		c.settle(time.Duration(10+i*3) * time.Second)
	}
	if c.copies() != 0 || len(c.index) != 0 {
		t.Errorf("%d copies, indexed %v", c.copies(), c.index)
	}
}

func TestAPieceThatComesAfterRetentionHasTakenItsBurstIsDropped(t *testing.T) {
	f := openFixture(t, t.TempDir())
	f.cfg.IndexCopy = func(context.Context, state.Burst) error { return fusion.E(fusion.Conflict, "burst_gone", "") }
	b := burstInfo(codec.PCMA)
	b.Site = 2
	rec := f.Begin(b)
	recordTone(t, rec, codec.PCMA, 20)
	rec.End("released", time.Now())
	f.drain(time.Now())
	rest := f.indexSome(t.Context(), f.takeFinished())
	if left, _ := filepath.Glob(filepath.Join(f.dir, doneDir, "*")); len(rest) > 0 || len(left) > 0 || !f.Held(b.Burst).None {
		t.Errorf("tried again: %v, left behind: %v, %+v", rest, left, f.Held(b.Burst))
	}
}
