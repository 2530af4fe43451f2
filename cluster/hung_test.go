package cluster_test

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A node whose log has failed hears of a new term that it can't store. It must not use the term or answer any
// request, and must not crash the process. It ends when its owner closes it.
func TestNodeThatCannotStoreATermIsSilentAndCloses(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, disks := newWire(), make(map[string]*failing)
		w.configure = func(c *cluster.Config) {
			f := &failing{}
			disks[c.NodeID] = f
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { f.LogStore = l; return f })
		}
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		furnish(t, nodes[0])
		old := leading(nodes, nil)
		var ill, well *cluster.Node
		for _, n := range nodes {
			switch {
			case n == old:
			case ill == nil:
				ill = n
			default:
				well = n
			}
		}
		disk := disks[ill.Status().NodeID]
		disk.disk.Hang()
		post := func(by *cluster.Node, text string) error {
			cmd, err := by.Command(command.MessagePost, fusion.ID{}, "zhang", message(text))
			if err != nil {
				return err
			}
			res, err := by.Propose(t.Context(), cmd)
			if err != nil {
				return err
			}
			return res.Err()
		}
		if err := post(old, "the log of one of three fails"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * time.Second)
		term := ill.Epoch()
		if err := old.Handover(t.Context(), well.Status().NodeID); err != nil {
			t.Fatal(err)
		}
		eventually(t, "another leader", func() bool { return well.Leads() && well.Epoch() > term })
		if err := post(old, "under the new term"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second) // it keeps hearing of the new term
		if ill.Epoch() != term || ill.Leads() {
			t.Errorf("it uses term %d, which is on no disk of its own; it kept %d", ill.Epoch(), term)
		}
		if got := count(t, well, true, "under the new term"); got != 1 {
			t.Errorf("%d", got)
		}
		if ill.Status().Fault == "" {
			t.Error("it does not say that it failed")
		}
		closed := make(chan error)
		go func() { closed <- ill.Close() }()
		time.Sleep(10 * time.Second)
		disk.disk.Heal()
		select {
		case <-closed:
		case <-time.After(time.Minute):
			t.Fatal("it does not end")
		}
	})
}
