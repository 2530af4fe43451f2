package filesync

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// site is the nodes of a site on an in-memory network.
type site struct {
	t     *testing.T
	ctx   context.Context
	nodes []*node

	mu   sync.Mutex
	down map[string]bool
}

// watchedStore is a store that reports when the transfer of a file begins.
type watchedStore struct {
	*files.Store
	mu        sync.Mutex
	onReceive func(name string)
}

func (w *watchedStore) Receive(name string, size int64) (*files.Part, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.onReceive != nil {
		w.onReceive(name)
	}
	return w.Store.Receive(name, size)
}

// node is a node with its store and the files that its state names.
type node struct {
	*Keeper
	id       string
	store    *files.Store
	watch    *watchedStore
	incoming chan net.Conn
	closed   chan struct{}
	conns    []net.Conn // guarded by site.mu

	mu     sync.Mutex
	record map[string]Worth
}

func (n *node) EachFile(visit func(string) error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name := range n.record {
		if err := visit(name); err != nil {
			return err
		}
	}
	return nil
}

func (n *node) Worth(name string) (Worth, bool, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w, ok := n.record[name]
	return w, ok, nil
}

func (n *node) addToRecord(name string, w Worth) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.record[name] = w
}

// Accept, Close and Addr make the node a listener for its own connections.
func (n *node) Accept() (net.Conn, error) {
	select {
	case c := <-n.incoming:
		return c, nil
	case <-n.closed:
		return nil, net.ErrClosed
	}
}
func (n *node) Close() error   { close(n.closed); return nil }
func (n *node) Addr() net.Addr { return &net.TCPAddr{} }

// newSite starts nodes that serve until the test ends. If fetchMissing is set, their Keepers run too.
func newSite(t *testing.T, dir string, count int, fetchMissing bool) *site {
	ctx, cancel := context.WithCancel(t.Context())
	s := &site{t: t, ctx: ctx, down: make(map[string]bool)}
	var all sync.WaitGroup
	t.Cleanup(func() {
		cancel()
		for _, n := range s.nodes {
			n.client.close()
		}
		all.Wait()
	})
	for i := range count {
		s.add(dir, fmt.Sprint("node-", i+1))
	}
	for _, n := range s.nodes {
		all.Go(func() { _ = n.Serve(ctx, n) })
		if fetchMissing {
			all.Go(func() { _ = n.Run(ctx) })
		}
	}
	if fetchMissing {
		synctest.Wait() // else a node's first survey may see the test's files, and fetch some of them
	}
	return s
}

func (s *site) add(dir, id string) *node {
	s.t.Helper()
	store, err := files.Open(files.Config{Dir: filepath.Join(dir, id), Now: time.Now, Rand: rand.Reader})
	if err != nil {
		s.t.Fatal(err)
	}
	n := &node{id: id, store: store, watch: &watchedStore{Store: store}, incoming: make(chan net.Conn), closed: make(chan struct{}), record: make(map[string]Worth)}
	n.Keeper = New(Config{Node: id, Store: n.watch, Record: n, Peers: func() []Peer { return s.peers(id) }, Dial: s.dial(id)})
	s.nodes = append(s.nodes, n)
	return n
}

func (s *site) peers(except string) (list []Peer) {
	for _, n := range s.nodes {
		if n.id != except {
			list = append(list, Peer{n.id, n.id})
		}
	}
	return list
}

func (s *site) dial(from string) Dial {
	return func(ctx context.Context, _, to string) (net.Conn, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.id == to })
		if s.down[from] || s.down[to] || i < 0 {
			return nil, errors.New("no route")
		}
		here, there := net.Pipe()
		select {
		case s.nodes[i].incoming <- there:
		case <-s.ctx.Done():
			return nil, s.ctx.Err()
		}
		for _, n := range s.nodes {
			if n.id == from || n.id == to {
				n.conns = append(n.conns, here, there)
			}
		}
		return here, nil
	}
}

// cut disconnects a node from the network, or reconnects it.
func (s *site) cut(id string, down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down[id] = down
	for _, n := range s.nodes {
		if n.id == id && down {
			for _, c := range n.conns {
				_ = c.Close()
			}
			n.conns = nil
		}
	}
}

func (s *site) voters() []Peer { return s.peers("") }

func put(t *testing.T, n *node, data []byte) string {
	t.Helper()
	name, err := n.store.Put(data)
	if err != nil {
		t.Fatal(err)
	}
	return name
}

func nameOf(data []byte) string {
	sum := sha256.Sum256(data)
	return files.Prefix + hex.EncodeToString(sum[:])
}

func (s *site) holders(name string) (n int) {
	for _, node := range s.nodes {
		if _, here := node.store.Has(name); here {
			n++
		}
	}
	return n
}

func wantReason(t *testing.T, err error, reason string) {
	t.Helper()
	if err == nil || fusion.ReasonOf(err) != reason {
		t.Errorf("got %v, want %s", err, reason)
	}
}

func noise(n int, seed byte) []byte {
	out := make([]byte, 0, n+32)
	for sum := sha256.Sum256([]byte{seed}); len(out) < n; sum = sha256.Sum256(sum[:]) {
		out = append(out, sum[:]...)
	}
	return out[:n]
}

func TestSpreadCopiesAFileToAMajority(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, dir, 3, false)
		name := put(t, s.nodes[0], noise(300_000, 1))
		if err := s.nodes[0].Spread(t.Context(), []string{name}, s.voters()); err != nil || s.holders(name) != 2 {
			t.Fatalf("%d nodes have it, %v", s.holders(name), err)
		}
		// A node without the file finds that a majority has it. If one of these is away, the file goes to the
		// third node.
		if err := s.nodes[2].Spread(t.Context(), []string{name}, s.voters()); err != nil || s.holders(name) != 2 {
			t.Fatalf("%d nodes have it, %v", s.holders(name), err)
		}
		s.cut("node-1", true)
		if err := s.nodes[2].Spread(t.Context(), []string{name}, s.voters()); err != nil || s.holders(name) != 3 {
			t.Fatalf("%d nodes have it, %v", s.holders(name), err)
		}
		// Without a majority, Spread fails quickly.
		s.cut("node-2", true)
		other := put(t, s.nodes[2], noise(10, 2))
		begun := time.Now()
		wantReason(t, s.nodes[2].Spread(t.Context(), []string{name, other}, s.voters()), "files_not_spread")
		if took := time.Since(begun); took > 3*time.Second {
			t.Errorf("it took %s to find out that there is no majority", took)
		}
		// Two more cases: a file that no node has, and a site of one voter.
		s.cut("node-1", false)
		s.cut("node-2", false)
		wantReason(t, s.nodes[0].Spread(t.Context(), []string{nameOf([]byte("nobody's"))}, s.voters()), "file_nowhere")
		if err := s.nodes[0].Spread(t.Context(), []string{name}, []Peer{{"node-1", ""}}); err != nil {
			t.Errorf("a node that is alone: %v", err)
		}
	})
}

func TestInterruptedPushContinues(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, dir, 2, false)
		data := noise(5<<20, 3)
		name := put(t, s.nodes[0], data)
		part, err := s.nodes[1].store.Receive(name, int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := part.Write(data[:3<<20]); err != nil {
			t.Fatal(err)
		}
		done := make(chan error, 1)
		// Another transfer of the file is under way, so Spread has to wait. It then sends only the rest.
		go func() { done <- s.nodes[0].Spread(t.Context(), []string{name}, s.voters()) }()
		time.Sleep(time.Second)
		_ = part.Close()
		if err := <-done; err != nil || s.holders(name) != 2 {
			t.Fatal(err)
		}
		if sent := s.nodes[0].Stats().Sent; sent != 2<<20 {
			t.Errorf("%d octets were sent", sent)
		}
	})
}

func TestFlaggedAndNewestFilesAreFetchedFirst(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, dir, 3, true)
		s.cut("node-3", true)
		var names []string
		for i := range 6 {
			name := put(t, s.nodes[i%2], noise(1<<20, byte(10+i)))
			names = append(names, name)
			for _, n := range s.nodes {
				n.addToRecord(name, Worth{Keep: i == 0, At: int64(i)})
			}
		}
		lost := nameOf([]byte("on no disk"))
		s.nodes[2].addToRecord(lost, Worth{At: 100})
		s.nodes[2].Survey()
		time.Sleep(10 * time.Second)
		if st := s.nodes[2].Stats(); st.Lacking != 7 || st.Nowhere != 7 || !slices.Equal(st.Silent, []string{"node-1", "node-2"}) {
			t.Fatalf("cut off: %+v", st)
		}
		presentAtStart := make(map[int][]bool) // which files were there when a transfer began
		s.nodes[2].watch.mu.Lock()
		s.nodes[2].watch.onReceive = func(name string) {
			present := make([]bool, len(names))
			for i, other := range names {
				_, present[i] = s.nodes[2].store.Has(other)
			}
			presentAtStart[slices.Index(names, name)] = present
		}
		s.nodes[2].watch.mu.Unlock()
		s.cut("node-3", false)
		time.Sleep(20 * time.Second)
		s.nodes[2].watch.mu.Lock()
		// Two files are transferred at a time, and files on a node that hasn't answered yet are skipped. So a
		// transfer may begin while at most one of the more important files of the same node is missing.
		for i, moreImportant := range map[int][2]int{2: {0, 4}, 1: {3, 5}} {
			if present := presentAtStart[i]; len(present) == 0 || !present[moreImportant[0]] && !present[moreImportant[1]] {
				t.Errorf("file %d was fetched before both of %v; present then: %v", i, moreImportant, present)
			}
		}
		s.nodes[2].watch.mu.Unlock()
		if st := s.nodes[2].Stats(); st.Lacking != 1 || st.Nowhere != 1 || st.Fetched != 6 || len(st.Silent) != 0 {
			t.Errorf("%+v", st)
		}
		s.nodes[2].mu.Lock()
		delete(s.nodes[2].record, lost) // retention has deleted it
		s.nodes[2].mu.Unlock()
		time.Sleep(longestWait + time.Second)
		if st := s.nodes[2].Stats(); st.Lacking != 0 {
			t.Errorf("a file that left the record is still wanted: %+v", st)
		}
	})
}

func TestFetchContinuesFromAnotherNode(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, dir, 3, true)
		data := noise(20<<20, 4)
		name := put(t, s.nodes[0], data)
		put(t, s.nodes[1], data)
		time.Sleep(2 * time.Second)
		s.nodes[2].addToRecord(name, Worth{})
		s.nodes[2].Want(name, Worth{})
		time.Sleep(time.Second) // a part of it has arrived
		before := s.nodes[2].Stats().Came
		s.cut("node-1", true)
		time.Sleep(500 * time.Millisecond)
		s.cut("node-1", false)
		s.cut("node-2", true)
		time.Sleep(10 * time.Second)
		if _, here := s.nodes[2].store.Has(name); !here {
			t.Fatalf("the file didn't arrive: %+v", s.nodes[2].Stats())
		}
		if came := s.nodes[2].Stats().Came; before == 0 || came > int64(len(data))+2*MaxRange {
			t.Errorf("%d octets came, %d before the first cut", came, before)
		}
	})
}

// One node holds a damaged file under the name, so it must be fetched from another one.
func TestDamagedFileIsFetchedFromAnotherNode(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, dir, 3, true)
		data := noise(100_000, 5)
		name := put(t, s.nodes[1], data)
		damaged := put(t, s.nodes[0], noise(100_000, 6))
		misnameFile(t, filepath.Join(dir, "node-1"), damaged, name)
		time.Sleep(2 * time.Second)
		s.nodes[2].addToRecord(name, Worth{})
		s.nodes[2].Want(name, Worth{})
		time.Sleep(20 * time.Second)
		f, err := s.nodes[2].Open(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = f.Close() }()
		if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, data) {
			t.Errorf("%d octets, %v", len(got), err)
		}
	})
}

func TestOpenReadsMissingFilesFromOtherNodes(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, dir, 3, true)
		small, large := noise(1000, 7), noise(smallFile+100_000, 8)
		for _, data := range [][]byte{small, large} {
			for _, n := range s.nodes[:2] {
				put(t, n, data)
			}
		}
		time.Sleep(2 * time.Second)
		f, err := s.nodes[2].Open(t.Context(), nameOf(small))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, small) {
			t.Errorf("small: %v", err)
		}
		_ = f.Close()
		f, err = s.nodes[2].Open(t.Context(), nameOf(large))
		if err != nil {
			t.Fatal(err)
		}
		if _, isRemote := f.(*remoteFile); !isRemote {
			t.Errorf("Open fetched the large file completely instead of reading ranges")
		}
		end, err := f.Seek(-1000, io.SeekEnd)
		if err != nil || end != int64(len(large))-1000 {
			t.Fatal(end, err)
		}
		if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, large[len(large)-1000:]) {
			t.Errorf("its end: %d octets, %v", len(got), err)
		}
		if _, err := f.Seek(0, io.SeekStart); err != nil {
			t.Fatal(err)
		}
		if _, err := io.CopyN(io.Discard, f, 1<<20); err != nil {
			t.Fatal(err)
		}
		s.cut(f.(*remoteFile).holders[0].Node, true) // reading must continue with the other node
		if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, large[1<<20:]) {
			t.Errorf("after its node died: %d octets, %v", len(got), err)
		}
		_, err = s.nodes[2].Open(t.Context(), nameOf([]byte("nobody's")))
		wantReason(t, err, "file_unknown")
		time.Sleep(time.Minute)
		if _, here := s.nodes[2].store.Has(nameOf(large)); !here {
			t.Error("the large file wasn't fetched in the background")
		}
	})
}

func TestResumeUsesPartsOnOtherNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, t.TempDir(), 3, true)
		time.Sleep(3 * time.Second)
		data := bytes.Repeat([]byte("a photo of another site "), 400_000) // more than one range
		name := nameOf(data)
		before, err := s.nodes[0].store.Receive(name, int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		received := len(data) * 2 / 3
		if _, err := before.Write(data[:received]); err != nil {
			t.Fatal(err)
		}
		part, err := s.nodes[1].store.Receive(name, int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		if err := s.nodes[1].Resume(t.Context(), name, part); err != nil || part.Offset() != int64(received) {
			t.Fatalf("%d octets of %d, %v", part.Offset(), received, err)
		}
		if _, err := part.Write(data[received:]); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(part.Commit(), part.Close(), before.Close()); err != nil {
			t.Fatal(err)
		}
		if n := s.holders(name); n != 1 {
			t.Errorf("%d nodes have it", n)
		}
	})
}
