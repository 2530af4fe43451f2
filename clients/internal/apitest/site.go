package apitest

import (
	"fmt"
	"net"
	"sync"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// site holds the nodes that share one record and its conversations. Each learns of the others' log-ins.
type site struct {
	mu     sync.Mutex
	houses []*House
}

func (s *site) add(h *House) (name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.houses = append(s.houses, h)
	return fmt.Sprintf("n%d", len(s.houses))
}

func (s *site) all() []*House {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]*House(nil), s.houses...)
}

func (s *site) nodes(here *House) (list []wire.NodeState) {
	for _, h := range s.all() {
		list = append(list, wire.NodeState{Node: h.name, URL: h.URL, State: "serving", Role: "voter", Here: h == here, Reachable: true})
	}
	return list
}

// shareLogins makes every node pass its log-ins on to the others.
func (s *site) shareLogins() {
	all := s.all()
	for _, h := range all {
		h.Sessions.Share(func(list []identity.Saved) {
			go func() {
				for _, other := range all {
					if other != h {
						other.Sessions.Merge(list)
					}
				}
			}()
		})
	}
	newest := all[len(all)-1]
	for _, h := range all {
		newest.Sessions.Merge(h.Sessions.Save())
	}
}

// Kill ends the node as kill -9 does: connections are reset without a reason.
func (h *House) Kill() { h.stop() }

// Freeze makes the node silent, as SIGSTOP or a power cut does: connections stay open, and new ones get no
// answer.
func (h *House) Freeze() { h.net.freeze() }

// network holds the node's connections.
type network struct {
	net.Listener
	mu     sync.Mutex
	conns  map[*freezableConn]bool
	frozen chan struct{} // nil until the node is frozen, closed when it is killed
}

func (n *network) Accept() (net.Conn, error) {
	c, err := n.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l := &freezableConn{Conn: c, network: n}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.conns[l] = true
	return l, nil
}

func (n *network) frozenChan() chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.frozen
}

func (n *network) freeze() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.frozen == nil {
		n.frozen = make(chan struct{})
	}
}

// kill resets all open connections.
func (n *network) kill() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.frozen != nil {
		close(n.frozen)
		n.frozen = nil
	}
	for l := range n.conns {
		if tcp, ok := l.Conn.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0)
		}
		_ = l.Conn.Close()
	}
	clear(n.conns)
}

// freezableConn is one connection, which falls silent with its node.
type freezableConn struct {
	net.Conn
	network *network
}

func (l *freezableConn) Read(p []byte) (int, error) {
	n, err := l.Conn.Read(p)
	if frozen := l.network.frozenChan(); frozen != nil {
		<-frozen
		return 0, net.ErrClosed
	}
	return n, err
}

func (l *freezableConn) Write(p []byte) (int, error) {
	if l.network.frozenChan() != nil {
		return len(p), nil
	}
	return l.Conn.Write(p)
}

func (l *freezableConn) Close() error {
	l.network.mu.Lock()
	delete(l.network.conns, l)
	l.network.mu.Unlock()
	return l.Conn.Close()
}
