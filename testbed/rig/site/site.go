package site

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Config configures a site.
type Config struct {
	Binary string
	Dir    string   // contains everything else
	Nodes  int      // 1, 3 or 5; with an even number, the last one has no vote
	Apart  bool     // each node in a network namespace of its own
	Beside *Site    // shares its network, if both are apart; it must be closed last
	IPv6   bool     // nodes that are apart have IPv6 only
	Tunnel bool     // nodes that are apart have an MTU of 1280 between them, and no ICMP
	Mesh   bool     // nodes that are apart look for members of their tree on a mesh radio: see JoinMesh
	Disk   int64    // octets of each node's own file system; 0: plain folders
	Names  []string // host names of the consoles, besides their addresses
	More   string   // more lines for each node's configuration
	First  string   // more lines for the node that founds the site

	Telephone   string // more lines for the section telephone, indented
	RequestRate int    // console.request_rate; 0: its default

	Earlier  bool   // Binary is an earlier release
	Announce string // the address that a lone node tells other sites; empty: its own
}

// Site is the running nodes of one site. Methods that change something must be used by one goroutine at a
// time. Methods that only ask, such as Status and Leader, are safe for concurrent use.
type Site struct {
	Nodes []*Node

	cfg        Config
	life       context.Context
	net        *network // nil on loopback
	firstIndex int      // index of the site's first node in net
}

// startLimit is the time limit for a node to become ready, and for the site until all nodes vote.
const startLimit = 60 * time.Second

// Start founds a site and lets the other nodes join. It returns when all vote. The processes run until the
// context life ends.
func Start(ctx, life context.Context, c Config) (*Site, error) {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	s := &Site{cfg: c, life: life}
	if err := s.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("site: %w", err), s.Close())
	}
	return s, nil
}

func (s *Site) start(ctx context.Context) error {
	if err := s.connect(ctx); err != nil {
		return err
	}
	return s.join(ctx, s.cfg.Nodes)
}

// Grow adds nodes to a site on loopback. It returns when all vote.
func (s *Site) Grow(ctx context.Context, nodes int) error {
	if s.net != nil {
		return errors.New("site: only a site on loopback grows")
	}
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	if err := s.join(ctx, nodes); err != nil {
		return fmt.Errorf("site: %w", err)
	}
	return nil
}

// join starts further nodes, one after the other, and waits until all vote.
func (s *Site) join(ctx context.Context, nodes int) error {
	for range nodes {
		n, err := s.prepare(ctx, len(s.Nodes))
		if err != nil {
			return err
		}
		s.Nodes = append(s.Nodes, n)
		if err := s.firstStart(ctx, n); err != nil {
			return fmt.Errorf("%s: %w", n.ID, err)
		}
	}
	// Round down to an odd number: with two voters, the site would stop when one node is gone.
	voters := (len(s.Nodes)-1)/2*2 + 1
	return s.Await(ctx, fmt.Sprintf("%d voters", voters), func() bool { return s.Voters() == voters })
}

// connect creates the network, or joins that of another site.
func (s *Site) connect(ctx context.Context) (err error) {
	switch {
	case s.cfg.Beside != nil:
		s.net = s.cfg.Beside.net
		s.firstIndex = s.net.nodes
		return s.net.grow(ctx, s.cfg.Nodes)
	case s.cfg.Apart:
		s.net, err = newNetwork(ctx, s.cfg)
	}
	return err
}

// prepare creates a node's folder and configuration.
func (s *Site) prepare(ctx context.Context, i int) (*Node, error) {
	n := &Node{ID: fmt.Sprintf("node-%d", i+1), site: s, index: i}
	dir := filepath.Join(s.cfg.Dir, n.ID)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	data, err := n.makeDisk(ctx, dir, s.cfg.Disk)
	if err != nil {
		return nil, err
	}
	c := peer.ServerConfig{Binary: s.cfg.Binary, Dir: dir, Data: data, Host: "127.0.0.1", Names: s.cfg.Names,
		Earlier: s.cfg.Earlier, Telephone: s.cfg.Telephone, RequestRate: s.cfg.RequestRate}
	if s.net != nil {
		c.Host, c.Within = s.net.address(s.firstIndex+i).String(), s.net.within(s.firstIndex+i)
	}
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	n.port = net.JoinHostPort(c.Host, strconv.Itoa(ports[0]))
	c.More = fmt.Sprintf("node: %s\nnodes:\n%s%s", n.ID, s.nodeSettings(n.port), s.cfg.More)
	if i == 0 {
		c.More += s.cfg.First
	}
	n.Server, err = peer.NewServerAt(c)
	return n, err
}

// nodeSettings returns the section nodes.
func (s *Site) nodeSettings(address string) string {
	switch _, port, _ := net.SplitHostPort(address); {
	case s.cfg.Mesh && s.net != nil:
		return fmt.Sprintf("  listen: \":%s\"\n  announce: %q\n  nearby: {interfaces: [%s]}\n", port, address, meshDevice)
	case s.cfg.Announce != "":
		return fmt.Sprintf("  listen: %q\n  announce: %q\n", address, s.cfg.Announce)
	}
	return fmt.Sprintf("  listen: %q\n", address)
}

// firstStart starts a node for the first time. The first one founds the site, and the others join it with a
// token.
func (s *Site) firstStart(ctx context.Context, n *Node) error {
	if n.index == 0 {
		if err := n.Server.Start(ctx, s.life); err != nil {
			return err
		}
		api, err := n.FirstLogin(ctx)
		if err == nil {
			n.admin.Store(api)
		}
		return err
	}
	first := s.Nodes[0]
	token, err := first.Command(ctx, "token 3600")
	if err != nil {
		return err
	}
	n.User, n.Pass = first.User, first.Pass
	if err := n.Server.Start(ctx, s.life, "-join", token); err != nil {
		return err
	}
	return n.LogIn(ctx)
}

// Trust returns a TLS configuration with the site's CA, for clients that use several nodes.
func (s *Site) Trust() (*tls.Config, error) {
	ca, err := os.ReadFile(filepath.Join(s.Nodes[0].Data(), "keys", "ca.pem"))
	if err != nil {
		return nil, fmt.Errorf("site: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(ca) {
		return nil, errors.New("site: its authority cannot be read")
	}
	return &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS13}, nil
}

// Voters returns the number of nodes that vote, according to the leader.
func (s *Site) Voters() int {
	voters := 0
	if l := s.Leader(); l != nil {
		for _, n := range l.Status().Record.Nodes {
			if n.Role == "voter" {
				voters++
			}
		}
	}
	return voters
}

// Leader returns the leading node, or nil if none says that it leads. If two say so, one of them hasn't
// noticed yet that it was replaced, and the later term counts.
func (s *Site) Leader() *Node {
	var found *Node
	epoch := uint64(0)
	for _, n := range s.Nodes {
		if st := n.Status().Record; st.Role == "leader" && st.Epoch >= epoch {
			found, epoch = n, st.Epoch
		}
	}
	return found
}

// Drained reports whether there is a leader, and no node holds anything that only this node has accepted.
func (s *Site) Drained() bool {
	for _, n := range s.Nodes {
		if st := n.Status().Record; st.Leader == "" || st.Held > 0 {
			return false
		}
	}
	return true
}

// Others returns all nodes except one.
func (s *Site) Others(except *Node) []*Node {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(n *Node) bool { return n == except })
}

// Await waits until ok returns true.
func (s *Site) Await(ctx context.Context, what string, ok func() bool) error {
	for range jobs.NowAndEvery(ctx, 20*time.Millisecond) {
		if ok() {
			return nil
		}
	}
	return fmt.Errorf("site: waiting for %s: %w%s", what, ctx.Err(), s.logTails())
}

func (s *Site) logTails() string {
	out := ""
	for _, n := range s.Nodes {
		if n.Process != nil {
			out += fmt.Sprintf("\n%s: %s", n.ID, n.Log().Tail(600))
		}
	}
	return out
}

// Even waits until every node runs, all follow one leader, and their applied entries differ by at most
// maxLag. Like a service manager, it restarts nodes that have ended. A node whose disk hung may end some time
// later.
func (s *Site) Even(ctx context.Context, maxLag uint64) error {
	var failed error
	err := s.Await(ctx, "all nodes to have the same", func() bool {
		for _, n := range s.Nodes {
			if failed = errors.Join(failed, n.Up(ctx)); failed != nil {
				return true // ends the wait; the error is returned below
			}
		}
		return s.lag() <= maxLag
	})
	return errors.Join(err, failed)
}

// lag returns by how many entries the nodes differ. The number is huge while a node has no leader.
func (s *Site) lag() uint64 {
	low, high := ^uint64(0), uint64(0)
	for _, n := range s.Nodes {
		st := n.Status().Record
		if st.Leader == "" {
			return ^uint64(0)
		}
		low, high = min(low, st.Applied), max(high, st.Applied)
	}
	return high - low
}

// Close ends all processes and removes their disks.
func (s *Site) Close() error {
	err := s.all((*Node).close)
	if s.net != nil && s.cfg.Beside == nil {
		err = errors.Join(err, s.net.close())
	}
	return err
}
