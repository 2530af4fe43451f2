package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/cluster/greeting"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
)

// siteNodes makes this node one of its site: the port, the link for speech, and who may join.
type siteNodes struct {
	*core
	clock *nodeClock

	port           *nodePort // nil: no other nodes
	greeter        *greeting.Greeter
	link           *live.Link               // nil: no other nodes
	otherAddresses func() map[string]string // addresses of the other nodes, by name
	talkTopic      *live.Topic
	origins        *overview.Origins
	overview       *overview.Nodes
}

// nodePort is the port where the site's nodes meet, and where other sites and field terminals connect.
type nodePort struct {
	mux            *mux.Mux
	peers          *forward.Client
	self           pki.NodeName
	cert           pki.Shown                    // certificate for self
	announce       string                       // the address at which others reach this port
	joined         bool                         // this node joined an existing site instead of founding one
	forward        net.Listener                 // requests of other nodes
	join           net.Listener                 // nodes that want to join
	enrol          net.Listener                 // other sites that were invited
	files          net.Listener                 // other nodes that fetch files
	clientRequests net.Listener                 // requests of other nodes' clients
	node           atomic.Pointer[cluster.Node] // nil until the record is open

	knownKeys   *member.KnownKeys
	recoveredAs chan uint64   // gets the new incarnation, if another node was recovered without us
	removed     chan struct{} // the leader has said that this node was removed
}

// openNodePort opens the node port, if one is configured.
func (s *siteNodes) openNodePort(ctx context.Context) error {
	if s.cfg.Nodes.Listen == "" {
		if s.data.HasJoined() {
			return errors.New("this node belongs to a site of several nodes: nodes.listen must be set")
		}
		return nil
	}
	p := &nodePort{joined: s.data.HasJoined(), self: pki.NodeName{Site: s.cfg.Site.Number, Node: s.cfg.Node},
		recoveredAs: make(chan uint64, 1), removed: make(chan struct{}, 1)}
	var err error
	if p.self.Incarnation, err = s.data.Incarnation(); err != nil {
		return err
	}
	p.cert, err = s.autoRenew("node", func() (tls.Certificate, error) { return s.data.NodeCertificate(p.self) })
	if err != nil {
		return err
	}
	p.knownKeys = member.LoadKnownKeys(filepath.Join(s.cfg.Data, datadir.KnownNodesFile))
	p.mux, err = mux.Open(ctx, mux.Config{
		Listen: s.cfg.Nodes.Listen, Self: p.self, Certificate: p.cert, Roots: s.data.Authority.Pool(), Admit: p.admit,
		Log: s.log, Refused: s.auditRefusedCaller, MetNewer: p.noteRecovery, Now: s.data.Authority.Now,
		Route: func(node, address, protocol string) (string, error) { return s.greeter.Route(node, address, protocol) },
	})
	if err != nil {
		return err
	}
	s.port = p
	p.forward = p.mux.Listener(mux.Forward)
	p.join = p.mux.Listener(mux.Join)
	p.files = p.mux.Listener(mux.Files)
	p.enrol = p.mux.Listener(mux.Enrol)
	p.clientRequests = p.mux.Listener(mux.Ask)
	if p.announce, err = datadir.AnnouncedAddress(s.cfg.Nodes, p.mux.Addr().String()); err != nil {
		return err
	}
	s.greeter = s.newGreeter()
	p.peers = forward.NewClient(p.mux.Dialer(mux.Forward))
	return nil
}

// configureCluster sets the cluster's transport to the other nodes, and the limit for a slow leader's disk.
func (p *nodePort) configureCluster(c *cluster.Config, cfg config.Nodes) {
	const watchdogOff = -1
	c.Watchdog.Limit = cmp.Or(cfg.SlowDisk, watchdogOff)
	c.Transport = cluster.NewTransport(p.mux, c.NodeID, p.announce, c.Logger)
	c.Peers = p.peers
	c.Join = p.joined
}

func (p *nodePort) close() error {
	if p.peers == nil {
		return p.mux.Close()
	}
	return errors.Join(p.peers.Close(), p.mux.Close())
}

// serveNodes answers requests of other nodes.
func (s *siteNodes) serveNodes(ctx context.Context) error {
	return forward.NewServer(s.node, s.log).Serve(ctx, s.port.forward)
}

// serveJoins lets new nodes join.
func (s *siteNodes) serveJoins(ctx context.Context) error {
	r := &member.Registrar{
		Authority: s.data.Authority, Site: func() (state.Site, error) { return datadir.SiteOf(s.node) },
		Began: s.incarnationOrigin,
		Now:   time.Now, Log: s.log, Note: s.auditRefusedJoin, Known: s.tokenKnown,
		Use: s.useJoinToken, Settings: joinCodes{core: s.core}.nodeSettings,
	}
	return r.Serve(ctx, s.port.join)
}

// tokenKnown looks for a token. It may be presented before the record has brought it to this node.
func (s *siteNodes) tokenKnown(hash []byte) (known bool, err error) {
	return s.awaitKnown(func(v *state.View) (bool, error) { return v.TokenKnown(hash) })
}

func (s *siteNodes) auditRefusedJoin(ctx context.Context, node, from, reason string) {
	s.auditRefusal(ctx, state.Audit{By: "system", Action: "node.join", Target: node, Result: reason, From: from})
}

// auditRefusedCaller audits a caller that showed a certificate at the node port and was refused.
func (s *siteNodes) auditRefusedCaller(from, reason string, refusal error) {
	if s.port == nil || s.port.node.Load() == nil {
		return // the record isn't open yet
	}
	a := state.Audit{By: "system", Action: "node.refused", Target: s.cfg.Node, Result: reason, From: from,
		Detail: fusion.Shorten(refusal.Error(), 512)}
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		s.auditRefusal(ctx, a)
	}()
}

// admit decides whether another node may connect, and remembers its pin, the hash of its key. Until the
// record is open, a valid certificate is enough.
func (p *nodePort) admit(name pki.NodeName, pin string) error {
	if record := p.node.Load(); record != nil {
		if err := member.Admit(record, name, pin); err != nil {
			return err
		}
	}
	p.knownKeys.Add(pin)
	return nil
}

// incarnationOrigin returns how the site's incarnation began, and the cluster version that a new node must
// support.
func (s *siteNodes) incarnationOrigin() (origin state.Recovery, version uint32, err error) {
	site, err := datadir.SiteOf(s.node)
	if err != nil {
		return origin, 0, err
	}
	err = s.node.View(func(v *state.View) (err error) {
		if version, err = v.ClusterVersion(); err != nil {
			return err
		}
		origin, err = v.Recovery(site.Incarnation)
		if fusion.FaultOf(err) == fusion.NotFound {
			err = nil // the first incarnation began without a recovery
		}
		return err
	})
	return origin, version, err
}
