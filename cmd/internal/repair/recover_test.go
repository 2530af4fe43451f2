package repair_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/sitetest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

func TestASiteThatLostItsQuorumGoesOnAndTheOthersComeBackWithWhatOnlyTheyHad(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t).StartThreeNodes()
	acked := r.PostMessages(r.Nodes[0], 5)
	r.Until(20*time.Second, "all to have it", func() bool { return r.AppliedSpread() == 0 })
	survivor := r.Nodes[2]
	r.Until(20*time.Second, "another to lead", func() bool {
		l := r.Leader()
		if l == survivor {
			_ = r.Try(survivor, "handover")
		}
		return l != nil && l != survivor
	})
	survivor.Kill()
	acked = append(acked, r.PostMessages(r.Nodes[0], 7)...) // acknowledged, but the surviving node has none of them
	var group state.Group
	made := state.Group{Number: fusion.NewNumber(1, 77), Name: "抢通组", Kind: state.TalkGroup, Precedence: fusion.Routine}
	if err := r.Nodes[0].Session.Load().CallAs(t.Context(), fusion.ID{7, 7}, http.MethodPut, "/groups/"+made.Number.String(), made, &group); err != nil {
		t.Logf("the group was not made: %v", err) // the test goes on without it
	}
	for _, n := range r.Nodes[:2] {
		if out := r.MustFail(survivor, "recover", "-force"); !strings.Contains(out, "quorum answer: "+n.ID) {
			t.Fatalf("recover while %s serves: %s", n.ID, out)
		}
		n.Kill()
	}
	if out := r.MustFail(survivor, "recover"); !strings.Contains(out, "-force") {
		t.Errorf("without -force: %s", out)
	}
	if out := r.Command(survivor, "recover", "-force"); !strings.Contains(out, "incarnation 2-") {
		t.Fatal(out)
	}
	lost := r.Nodes[:2]
	r.Nodes = []*sitetest.Node{survivor}
	r.Restart(survivor)
	acked = append(acked, r.PostMessages(survivor, 3)...)
	var site wire.SiteInfo
	if err := survivor.Session.Load().Call(t.Context(), http.MethodGet, "/site", nil, &site); site.Recovered == 0 {
		t.Errorf("the desks aren't told of the recovery: %v", err)
	}
	if out := r.MustFail(lost[1], "recover", "-force"); !strings.Contains(out, "gone on already") {
		t.Fatalf("a second recovery: %s", out)
	}
	// One of the old nodes comes back by itself. It is kept out and told why, and the site isn't harmed.
	startFenced(r, lost[0]).Kill()
	survivor.Kill() // after a power cut the old node may be the first to start
	fenced := startFenced(r, lost[0])
	r.Restart(survivor)
	if out := r.MustFail(lost[0], "rejoin", "-join", r.Command(survivor, "token")); !strings.Contains(out, "in use") {
		t.Errorf("rejoin while the node's server runs: wrong error %s", out)
	}
	fenced.Kill()
	acked = append(acked, r.PostMessages(survivor, 1)...)
	// The old nodes rejoin, and bring the messages that the survivor lacks.
	for i, n := range lost {
		out := r.Command(n, "rejoin", "-join", r.Command(survivor, "token"))
		t.Log(out)
		if i == 0 && !strings.Contains(out, "proposed again") {
			t.Error(out)
		}
		r.Nodes = append(r.Nodes, n)
		r.Restart(n)
	}
	r.Until(30*time.Second, "three voters", func() bool { return r.Voters(survivor) == 3 })
	r.Until(30*time.Second, "all to have the same", func() bool { return r.AppliedSpread() == 0 })
	site = wire.SiteInfo{}
	if err := survivor.Session.Load().Call(t.Context(), http.MethodGet, "/site", nil, &site); err != nil || site.Recovered != 0 {
		t.Errorf("the desks still ask for the nodes to rejoin: %v", err)
	}
	for _, n := range r.Nodes {
		counts := r.MessageCounts(n)
		for _, id := range acked {
			if counts[id.String()] != 1 {
				t.Errorf("%s has message %s %d times", n.ID, id, counts[id.String()])
			}
		}
	}
	if out := r.MustFail(lost[0], "rejoin", "-join", r.Command(survivor, "token")); !strings.Contains(out, "in use") {
		t.Error(out)
	}
	if err := datadir.New(config.Config{Data: lost[0].Data()}, nil).RefuseUnfinished(); err != nil {
		t.Error(err)
	}
}

func TestTheSecondRecoveryOutranksTheFirst(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t).StartThreeNodes()
	first, second := r.Nodes[0], r.Nodes[1]
	for _, n := range r.Nodes {
		n.Kill()
	}
	goOnWith := func(n *sitetest.Node) {
		r.Command(n, "recover", "-force")
		r.Nodes = []*sitetest.Node{n}
		r.Restart(n)
	}
	goOnWith(first)
	message := r.PostMessages(first, 1)[0]
	startFenced(r, second).Kill()
	first.Kill()
	goOnWith(second)
	startFenced(r, first).Kill()
	r.Command(first, "rejoin", "-join", r.Command(second, "token"))
	if n := r.MessageCounts(second)[message.String()]; n != 1 {
		t.Errorf("the site has the message of the first recovery %d times", n)
	}
}

// startFenced starts a node, and waits until it says that it is fenced and serves nobody.
func startFenced(r *sitetest.Site, n *sitetest.Node) *peer.Process {
	p, err := peer.StartProcess(r.T.Context(), r.T.TempDir(), nil, r.Binary, "serve", "-config", n.Config)
	if err != nil {
		r.T.Fatal(err)
	}
	r.T.Cleanup(p.Kill)
	r.Until(30*time.Second, "the fenced one to stand aside", func() bool {
		st := r.Status(n)
		return strings.Contains(st.Record.Fault, "fenced") && slices.Contains(st.Node.Degraded, "fenced")
	})
	if err := n.Session.Load().Call(r.T.Context(), http.MethodGet, "/me", nil, nil); err == nil {
		r.T.Error("the fenced node serves phones")
	}
	return p
}

func TestACopyAtADeadNodesAddressStopsNoLivingNode(t *testing.T) {
	t.Parallel()
	r, backup := sitetest.New(t).StartThreeNodes(), filepath.Join(t.TempDir(), "backup")
	dead, living := r.Nodes[0], r.Nodes[1:]
	r.Command(dead, "backup", "-to", backup)
	dead.Kill()
	if err := os.RemoveAll(dead.Data()); err != nil {
		t.Fatal(err)
	}
	if out := r.MustFail(dead, "restore", "-from", backup); !strings.Contains(out, living[0].Port) {
		t.Errorf("the refusal names no living node: %s", out)
	}
	r.Command(dead, "restore", "-from", backup, "-force")
	r.Start(dead)
	r.Until(30*time.Second, "a living node to meet the copy", func() bool {
		return slices.ContainsFunc(living, func(n *sitetest.Node) bool {
			port := r.Status(n).Port
			return port != nil && port.Newer != 0
		})
	})
	for _, n := range living {
		met := r.Status(n).Node.Uptime
		r.Until(30*time.Second, n.ID+" to go on serving", func() bool {
			st := r.Status(n).Node
			return st.Uptime > met+1 && st.Quorum
		})
	}
}

func TestARemovedNodeServesNobodyAndRejoinsWithWhatItDidAlone(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t).StartThreeNodes()
	first, second, last := r.Nodes[0], r.Nodes[1], r.Nodes[2]
	first.Kill()
	second.Kill()
	r.Until(20*time.Second, "the node to have no leader", func() bool { return r.Status(last).Record.Leader == "" })
	held := r.PostMessages(last, 1)[0]
	last.Kill()
	r.Start(first, second)
	r.Login(first)
	r.Until(20*time.Second, "a leader", func() bool { return r.Status(first).Record.Leader != "" })
	r.Command(first, "node", "remove", last.ID)
	r.Until(30*time.Second, "the node to be removed", func() bool {
		return !slices.ContainsFunc(r.Status(first).Record.Nodes, func(n cluster.NodeStatus) bool {
			return n.ID == last.ID && n.Role != state.NodeRemoved
		})
	})
	startFenced(r, last).Kill() // or it would go on as the last server, and take the links to other sites
	r.Command(last, "rejoin", "-join", r.Command(first, "token"))
	r.Restart(last)
	r.Until(30*time.Second, "three voters", func() bool { return r.Voters(first) == 3 })
	if n := r.MessageCounts(first)[held.String()]; n != 1 {
		t.Errorf("the site has the held message %d times", n)
	}
}
