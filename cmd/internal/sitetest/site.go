package sitetest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Prepare writes a node's configuration.
func (r *Site) Prepare(id, extraConfig string) *Node {
	r.T.Helper()
	dir := r.T.TempDir()
	s, err := peer.NewServer(r.Binary, dir, filepath.Join(dir, "data"))
	if err != nil {
		r.T.Fatal(err)
	}
	ports, err := peer.FreePorts(1)
	if err != nil {
		r.T.Fatal(err)
	}
	n := &Node{Server: s, ID: id, Port: fmt.Sprintf("127.0.0.1:%d", ports[0]),
		Config: filepath.Join(dir, "guantong.yaml")}
	text, err := os.ReadFile(n.Config)
	if err != nil {
		r.T.Fatal(err)
	}
	text = append(text, fmt.Sprintf("node: %s\nnodes:\n  listen: %q\n%s", id, n.Port, extraConfig)...)
	if err := os.WriteFile(n.Config, text, 0o600); err != nil {
		r.T.Fatal(err)
	}
	return n
}

// Start starts nodes together, since none is ready without a quorum. They are killed when the test ends.
func (r *Site) Start(nodes ...*Node) {
	r.T.Helper()
	for _, n := range nodes {
		if err := n.Launch(context.WithoutCancel(r.T.Context())); err != nil {
			r.T.Fatal(err)
		}
		r.T.Cleanup(n.Process.Kill)
	}
	ctx, cancel := context.WithTimeout(r.T.Context(), 2*time.Minute)
	defer cancel()
	for _, n := range nodes {
		if err := n.Ready(ctx); err != nil {
			r.T.Fatal(err)
		}
	}
}

// StartFirstNode starts the first node and logs in its administrator.
func (r *Site) StartFirstNode() *Node { return r.StartFirstNodeWith("") }

// StartFirstNodeWith is StartFirstNode with additional YAML for the configuration.
func (r *Site) StartFirstNodeWith(extraConfig string) *Node {
	r.T.Helper()
	n := r.Prepare("node-1", extraConfig)
	r.Start(n)
	api, err := n.FirstLogin(r.T.Context())
	if err != nil {
		r.T.Fatal(err)
	}
	n.Session.Store(api)
	r.Nodes = append(r.Nodes, n)
	return n
}

// Join adds a node with a token that another node makes.
func (r *Site) Join(id string) *Node {
	r.T.Helper()
	n, first := r.Prepare(id, ""), r.Nodes[0]
	token := r.Command(r.Nodes[len(r.Nodes)-1], "token")
	p, err := peer.StartProcess(r.T.Context(), r.T.TempDir(), nil, r.Binary, "serve", "-config", n.Config, "-join", token)
	if err != nil {
		r.T.Fatal(err)
	}
	r.Until(20*time.Second, id+" to join: "+token, func() bool {
		_, err := os.Stat(filepath.Join(n.Data(), "keys", datadir.JoinedFile))
		return err == nil
	})
	p.Kill() // it has joined, and now starts like any other node
	n.User, n.Pass = first.User, first.Pass
	r.Start(n)
	api, _, err := n.API().Login(r.T.Context(), n.User, n.Pass)
	if err != nil {
		r.T.Fatal(err)
	}
	n.Session.Store(api)
	r.Nodes = append(r.Nodes, n)
	return n
}

// StartThreeNodes starts a site of three voters.
func (r *Site) StartThreeNodes() *Site {
	r.T.Helper()
	first := r.StartFirstNode()
	second := r.Join("node-2")
	r.Until(20*time.Second, "node-2 to be told why it does not vote", func() bool {
		for _, n := range r.Status(second).Record.Nodes {
			if n.ID == "node-2" && n.Role == state.NodeLearner && strings.Contains(n.Why, "even number") {
				return true
			}
		}
		return false
	})
	r.Join("node-3")
	r.Until(20*time.Second, "three voters", func() bool { return r.Voters(first) == 3 })
	return r
}

// Restart starts a stopped node, and logs in.
func (r *Site) Restart(n *Node) {
	r.T.Helper()
	r.Start(n)
	r.Login(n)
}

// Login logs the administrator in at a node.
func (r *Site) Login(n *Node) {
	r.T.Helper()
	r.Until(20*time.Second, "a log-in at "+n.ID, func() bool {
		api, _, err := n.API().Login(r.T.Context(), n.User, n.Pass)
		if err == nil {
			n.Session.Store(api)
		}
		return err == nil
	})
}
