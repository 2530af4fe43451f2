package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/cluster/floating"
	"github.com/guantong-net/guantong/cluster/greeting"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/transports/internet"
)

// copiedFile marks a copy of a node's data. It holds until recover or rejoin gives the node another incarnation.
const copiedFile = "copied.json"

type copyMark struct {
	Incarnation uint64 `json:"incarnation"`
	Original    string `json:"original"`
}

// newGreeter creates the part that finds moved and copied nodes. Raft dials through it, so it precedes the record.
func (s *siteNodes) newGreeter() *greeting.Greeter {
	file, incarnation := filepath.Join(s.cfg.Data, copiedFile), s.port.self.Incarnation
	var mark copyMark
	if data, _ := os.ReadFile(file); json.Unmarshal(data, &mark) != nil || mark.Incarnation != incarnation {
		mark = copyMark{}
	}
	return greeting.New(greeting.Config{
		Self: s.cfg.Node, Address: s.port.announce, Port: s.port.mux, Recorded: s.recordedAddresses, Log: s.log,
		HasLeader: func() bool { return s.node.Leader() != "" }, Clocks: s.clock.board, Original: mark.Original,
		Leads: func() bool { return s.node.Leads() }, Removed: func() { jobs.Poke(s.port.removed) },
		Copied: func(original string) {
			s.log.Error("this node is a copy: stop it", "node", s.cfg.Node, "original", original)
			data, _ := json.Marshal(copyMark{incarnation, original}) // can't fail
			if err := osdir.WriteFile(file, data); err != nil {
				s.log.Error("the copy could not be marked", "error", err)
			}
		},
	})
}

// lookForOriginal runs before the node serves, so that a copy takes no links from the real one.
func (s *siteNodes) lookForOriginal(ctx context.Context) error {
	if s.port != nil {
		s.greeter.LookForOriginal(ctx)
	}
	return nil
}

// dialsSites reports whether this node makes the links to other sites.
func (s *siteNodes) dialsSites() bool {
	return (s.node.Leads() || s.node.StandsIn()) && s.greeter.Original() == ""
}

// recordedAddresses returns the addresses of the site's nodes, by name.
func (s *siteNodes) recordedAddresses() map[string]string {
	nodes, _ := state.Look(s.node, (*state.View).Nodes)
	addresses := make(map[string]string)
	for _, n := range nodes {
		if n.Role != state.NodeRemoved {
			addresses[n.ID] = n.Address
		}
	}
	return addresses
}

// nodeMoves implements cluster.Moves.
type nodeMoves struct {
	*greeting.Greeter
	port *nodePort
}

// ProposeAtOriginal implements cluster.Moves.
func (m nodeMoves) ProposeAtOriginal(ctx context.Context, cmd []byte) (state.Result, error) {
	return m.port.peers.Route(ctx, m.port.self.Node, m.Original(), cmd)
}

// findNode carries out "node address". It needs no quorum.
func (s *siteNodes) findNode(ctx context.Context, name, address string) (string, error) {
	switch {
	case s.recordedAddresses()[name] == "":
		return "", fmt.Errorf("the site has no node %q 本站点没有这个节点", name)
	case !internet.CanDial(address):
		return "", fmt.Errorf("%q is not HOST:PORT, such as 10.0.0.2:7400 地址格式不对", address)
	case name == s.cfg.Node && address != s.port.announce:
		return "", fmt.Errorf("this is %s, at %s. To move it, change nodes.listen or nodes.announce, and restart it "+
			"本节点的地址请在配置中修改，然后重启", name, s.port.announce)
	case name == s.cfg.Node:
		return "that is this node; now name the others 这是本节点，请再告知其他节点的地址", nil
	}
	const patience = 10 * time.Second // the node may be starting
	for began := time.Now(); ; {
		err := s.greeter.Find(ctx, name, address)
		if err == nil {
			return fmt.Sprintf("%s answers at %s; the other nodes are told 已找到该节点", name, address), nil
		}
		if time.Since(began) > patience || !jobs.Pause(ctx, time.Second) {
			return "", fmt.Errorf("%s was not found at %s, and nothing was changed 未找到该节点: %w", name, address,
				err)
		}
	}
}

// host returns the host by which others reach a service of this node that listens at the given address.
func (s *siteNodes) host(listen string) string {
	if host, _, err := net.SplitHostPort(listen); err == nil && host != "" {
		if ip := net.ParseIP(host); ip == nil || !ip.IsUnspecified() {
			return host
		}
	}
	nodes := s.cfg.Nodes
	nodes.Listen = cmp.Or(nodes.Listen, listen)
	if announced, err := datadir.AnnouncedAddress(nodes, ""); err == nil {
		if host, _, err := net.SplitHostPort(announced); err == nil {
			return host
		}
	}
	return "localhost"
}

// holdFloatingAddress keeps the floating address at this node while it leads, or stands in for a dead leader.
func (s *siteNodes) holdFloatingAddress(ctx context.Context) error {
	a, err := floating.Parse(s.cfg.Nodes.Floating)
	if err != nil {
		return err
	}
	_, port, _ := net.SplitHostPort(s.cfg.Console.Listen) // the configuration is checked
	claim := floating.Claim{Leads: s.node.Leads, StandsIn: s.isFirstStandIn, Answers: func() bool {
		return floating.Answers(ctx, net.JoinHostPort(a.Prefix.Addr().String(), port))
	}}
	return floating.New(a, claim.Holds, floating.System{}, s.log).Run(ctx)
}

// isFirstStandIn chooses one among the nodes that go on alone, and reach each other.
func (s *siteNodes) isFirstStandIn() bool {
	comesFirst := func(p live.PeerStatus) bool { return p.Up && p.Node < s.cfg.Node }
	return s.node.StandsIn() && !slices.ContainsFunc(s.peers(), comesFirst)
}
