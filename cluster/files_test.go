package cluster_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// disks records which files each node of a site has. The network says which nodes can be reached.
type disks struct {
	network *testNetwork
	mu      sync.Mutex
	files   map[string]map[string]bool // by node, then by file name
}

func (d *disks) put(node, name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.files[node] == nil {
		d.files[node] = make(map[string]bool)
	}
	d.files[node][name] = true
}

func (d *disks) has(node, name string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.files[node][name]
}

// nodeDisk is one node's view of disks. It implements cluster.Files.
type nodeDisk struct {
	*disks
	self string
}

func (d nodeDisk) Has(name string) bool { return d.has(d.self, name) }

func (d nodeDisk) Spread(_ context.Context, names []string, voters []filesync.Peer) error {
	for _, name := range names {
		holders, reachable := 0, 0
		var lacking []string
		for _, v := range voters {
			d.network.mu.Lock()
			cut := v.Node != d.self && (d.network.cut[v.Node] || d.network.cut[d.self])
			d.network.mu.Unlock()
			switch {
			case cut:
			case d.has(v.Node, name):
				reachable++
				holders++
			default:
				reachable++
				lacking = append(lacking, v.Node)
			}
		}
		need := len(voters)/2 + 1
		if holders == 0 && reachable == len(voters) {
			return fusion.E(fusion.NotFound, "file_nowhere", "%s", name)
		}
		if reachable < need || holders == 0 {
			return fusion.E(fusion.CutOff, "files_not_spread", "%s", name)
		}
		for ; holders < need; holders++ {
			d.put(lacking[0], name)
			lacking = lacking[1:]
		}
	}
	return nil
}

func (d *disks) holders(name string) (n int) {
	for i := range 3 {
		if d.has(fmt.Sprint("node-", i+1), name) {
			n++
		}
	}
	return n
}

func attachment(letter string) state.Attachment {
	return state.Attachment{Hash: "sha256:" + strings.Repeat(letter, 64), Name: "x.jpg", Type: "image/jpeg", Size: 1}
}

func withFile(text string, a state.Attachment) state.Message {
	m := message(text)
	m.Attachments = []state.Attachment{a}
	return m
}

func proposeOrHold(t *testing.T, n *cluster.Node, typ command.Type, payload any) (held bool, err error) {
	t.Helper()
	cmd, err := n.Command(typ, fusion.ID{}, "zhang", payload)
	if err != nil {
		t.Fatal(err)
	}
	res, held, err := n.ProposeOrHold(t.Context(), cmd)
	if err == nil {
		err = res.Err()
	}
	return held, err
}

// siteWithFiles opens three voters that store the files named by commands.
func siteWithFiles(t *testing.T, dir string) (*disks, []*cluster.Node) {
	w := newTestNetwork()
	d := &disks{network: w, files: make(map[string]map[string]bool)}
	w.files = func(id string) cluster.Files { return nodeDisk{d, id} }
	first := w.open(t, dir, 1)
	return d, []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
}

func TestFilesReachAMajorityBeforeTheirCommand(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		d, nodes := siteWithFiles(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[1])
		a := attachment("a")
		d.put("node-2", a.Hash)
		propose(t, nodes[1], command.FileStored, a)
		if n := d.holders(a.Hash); n != 2 {
			t.Fatalf("%d nodes have the file, want 2", n)
		}
		propose(t, nodes[2], command.MessagePost, withFile("by a node that had nothing", a))
		cmd, err := nodes[0].Command(command.FileStored, fusion.ID{}, "zhang", attachment("b"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := nodes[0].Propose(t.Context(), cmd); fusion.ReasonOf(err) != "file_nowhere" {
			t.Errorf("a file that no node has: got %v, want file_nowhere", err)
		}
	})
}

func TestIslandSendsFilesBeforeTheirCommands(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		d, nodes := siteWithFiles(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[1])
		isolated := findLeader(nodes, nil)
		id := isolated.Status().NodeID
		d.network.isolate(id, true)
		here, gone, elsewhere := attachment("a"), attachment("b"), attachment("c")
		d.put(id, here.Hash)
		d.put(id, gone.Hash)
		for _, step := range []struct {
			typ     command.Type
			payload any
		}{{command.FileStored, here}, {command.FileStored, gone}, {command.MessagePost, withFile("whole", here)},
			{command.MessagePost, withFile("its file is lost", gone)}, {command.MessagePost, message("plain")}} {
			if held, err := proposeOrHold(t, isolated, step.typ, step.payload); !held || err != nil {
				t.Fatalf("%v: held %t, %v", step.payload, held, err)
			}
		}
		if held, err := proposeOrHold(t, isolated, command.FileStored, elsewhere); held || fusion.ReasonOf(err) != "files_not_here" {
			t.Errorf("a file that this node lacks: held %t, %v; want files_not_here", held, err)
		}
		if files, err := isolated.HeldFiles(); err != nil || len(files) != 2 || !files[here.Hash] {
			t.Errorf("held files: %v, %v", files, err)
		}
		d.mu.Lock()
		delete(d.files[id], gone.Hash) // as if the disk had lost it
		d.mu.Unlock()
		d.network.isolate(id, false)
		eventually(t, "the outbox to be empty", func() bool { return isolated.Held() == 0 })
		for text, want := range map[string]int{"whole": 1, "its file is lost": 1, "plain": 1} {
			if got := countText(t, isolated, currentRead, text); got != want {
				t.Errorf("%s: %d times", text, got)
			}
		}
		if n := d.holders(here.Hash); n != 2 {
			t.Errorf("%d nodes have the file, want 2", n)
		}
		if files, err := isolated.HeldFiles(); err != nil || len(files) != 0 {
			t.Errorf("held files: %v, %v", files, err)
		}
	})
}

// refusingDisk refuses to spread one file.
type refusingDisk struct {
	nodeDisk
	name string
}

func (s refusingDisk) Spread(ctx context.Context, names []string, voters []filesync.Peer) error {
	if names[0] == s.name {
		return fusion.E(fusion.CutOff, "files_not_spread", "the other disks are full")
	}
	return s.nodeDisk.Spread(ctx, names, voters)
}

func TestWordsDoNotWaitForAFileThatOtherDisksRefuse(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, large := newTestNetwork(), attachment("a")
		d := &disks{network: w, files: make(map[string]map[string]bool)}
		w.files = func(id string) cluster.Files { return refusingDisk{nodeDisk{d, id}, large.Hash} }
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[1])
		d.put("node-2", large.Hash)
		for _, step := range []struct {
			typ     command.Type
			payload any
		}{{command.FileStored, large}, {command.MessagePost, withFile("large", large)}} {
			if held, err := proposeOrHold(t, nodes[1], step.typ, step.payload); !held || err != nil {
				t.Fatalf("%v: held %t, %v", step.payload, held, err)
			}
		}
		eventually(t, "the outbox to be empty", func() bool { return nodes[1].Held() == 0 })
		if got := countText(t, nodes[0], currentRead, "large"); got != 1 || nodes[1].Alone() {
			t.Errorf("the site has the message %d times; the node is alone: %t", got, nodes[1].Alone())
		}
	})
}

// A lone node has nobody to copy a file from, so the file must be on its own disk.
func TestLoneNodeRefusesACommandWithAMissingFile(t *testing.T) {
	dir := t.TempDir()
	d := &disks{files: make(map[string]map[string]bool), network: newTestNetwork()}
	cfg := configAt(filepath.Join(dir, "alone"))
	cfg.Files, cfg.Rand, cfg.Now = nodeDisk{d, "node-1"}, rand.Reader, time.Now
	n, err := cluster.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Close() }()
	cmd, err := n.Command(command.FileStored, fusion.ID{}, "zhang", attachment("a"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Propose(t.Context(), cmd); fusion.ReasonOf(err) != "file_nowhere" {
		t.Errorf("%v", err)
	}
	d.put("node-1", attachment("a").Hash)
	propose(t, n, command.FileStored, attachment("a"))
}
