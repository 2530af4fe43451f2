package live_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/live"
)

// network connects the nodes of a test. A cut loses datagrams and blocks the stream, as QUIC does without
// acknowledgements.
type network struct {
	mu    sync.Mutex
	ports map[string]*port
	cut   map[[2]string]bool
	loss  float64
	delay map[[2]string]time.Duration
	rng   *rand.Rand
	ctx   context.Context
}

type port struct {
	network *network
	id      string
	in      chan live.Path
	ends    []*pathEnd
}

var errGone = errors.New("gone")

func (n *network) isCut(a, b string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.cut[[2]string{a, b}] || n.cut[[2]string{b, a}]
}

func (n *network) setCut(a, b string, cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[[2]string{a, b}] = cut
}

// setDelay sets the delay of the path between two nodes.
func (n *network) setDelay(a, b string, delay time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.delay[[2]string{a, b}], n.delay[[2]string{b, a}] = delay, delay
}

func (n *network) delayOf(a, b string) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.delay[[2]string{a, b}]
}

func (n *network) losesDatagram() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.loss > 0 && n.rng.Float64() < n.loss
}

// Dial implements live.Port.
func (p *port) Dial(ctx context.Context, _, node string) (live.Path, error) {
	p.network.mu.Lock()
	to := p.network.ports[node]
	p.network.mu.Unlock()
	if to == nil || p.network.isCut(p.id, node) {
		return nil, errGone
	}
	a, b := newEnds(p.network, p.id, node)
	p.network.mu.Lock()
	p.ends, to.ends = append(p.ends, a), append(to.ends, b)
	p.network.mu.Unlock()
	select {
	case to.in <- b:
		return a, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept implements live.Port.
func (p *port) Accept(ctx context.Context) (live.Path, error) {
	select {
	case e := <-p.in:
		return e, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// pathEnd is one end of a path.
type pathEnd struct {
	network   *network
	me, peer  string
	pipe      net.Conn
	datagrams chan []byte
	other     *pathEnd
	gone      bool // its process is dead and the other end doesn't know; guarded by network.mu
	ctx       context.Context
	cancel    context.CancelFunc
}

func newEnds(n *network, a, b string) (*pathEnd, *pathEnd) {
	x, y := net.Pipe()
	ctx, cancel := context.WithCancel(n.ctx)
	ea := &pathEnd{network: n, me: a, peer: b, pipe: x, datagrams: make(chan []byte, 1024), ctx: ctx, cancel: cancel}
	eb := &pathEnd{network: n, me: b, peer: a, pipe: y, datagrams: make(chan []byte, 1024), ctx: ctx, cancel: cancel}
	ea.other, eb.other = eb, ea
	return ea, eb
}

func (e *pathEnd) Node() string { return e.peer }

func (e *pathEnd) Read(b []byte) (int, error) { return e.pipe.Read(b) }

func (e *pathEnd) Write(b []byte) (int, error) {
	for e.network.isCut(e.me, e.peer) {
		select {
		case <-e.ctx.Done():
			return 0, io.ErrClosedPipe
		case <-time.After(10 * time.Millisecond):
		}
	}
	time.Sleep(e.network.delayOf(e.me, e.peer))
	return e.pipe.Write(b)
}

// Ready implements live.Path.
func (e *pathEnd) Ready() error { return nil }

func (e *pathEnd) SendDatagram(b []byte) error {
	if e.ctx.Err() != nil {
		return errGone
	}
	e.network.mu.Lock()
	gone := e.gone || e.other.gone
	e.network.mu.Unlock()
	if gone || e.network.isCut(e.me, e.peer) || e.network.losesDatagram() {
		return nil
	}
	time.Sleep(e.network.delayOf(e.me, e.peer))
	select {
	case e.other.datagrams <- append([]byte(nil), b...):
	default:
	}
	return nil
}

func (e *pathEnd) ReceiveDatagram(ctx context.Context) ([]byte, error) {
	select {
	case b := <-e.datagrams:
		return b, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-e.ctx.Done():
		return nil, errGone
	}
}

func (e *pathEnd) Close(string) error {
	e.network.mu.Lock()
	gone := e.gone
	e.network.mu.Unlock()
	if gone {
		return nil
	}
	e.cancel()
	return errors.Join(e.pipe.Close(), e.other.pipe.Close())
}

// node is a node of the test's site. It records what it is told.
type node struct {
	id    string
	link  *live.Link
	topic *live.Topic
	stop  context.CancelFunc
	done  chan struct{}

	mu      sync.Mutex
	events  []string
	frames  map[string]int
	term    uint64
	leads   bool
	arbiter live.Arbiter
}

func (n *node) Up(id string)             { n.note("+" + id) }
func (n *node) Down(id string)           { n.note("-" + id) }
func (n *node) Hear(id string, b []byte) { n.note(id + ":" + string(b)) }

func (n *node) note(s string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.events = append(n.events, s)
}

func (n *node) takeEvents() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := n.events
	n.events = nil
	return list
}

func (n *node) setRaftState(term uint64, leads bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.term, n.leads = term, leads
}

func (n *node) currentArbiter() live.Arbiter {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.arbiter
}

func (n *node) framesFrom(from string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.frames[from]
}

// newNetwork returns a network without nodes.
func newNetwork(t *testing.T, seed uint64) *network {
	t.Logf("seed %d", seed)
	return &network{ports: make(map[string]*port), cut: make(map[[2]string]bool), delay: make(map[[2]string]time.Duration), rng: rand.New(rand.NewPCG(seed, 1)), ctx: t.Context()}
}

func (net *network) start(id string, size int) *node {
	ctx, cancel := context.WithCancel(net.ctx)
	n := &node{id: id, frames: make(map[string]int), stop: cancel, done: make(chan struct{})}
	p := &port{network: net, id: id, in: make(chan live.Path)}
	net.mu.Lock()
	net.ports[id] = p
	net.mu.Unlock()
	n.link = live.New(live.Config{
		Self: id, Port: p,
		Nodes: func() map[string]string {
			all := make(map[string]string)
			for i := range size {
				all[fmt.Sprintf("n%d", i+1)] = "there"
			}
			return all
		},
		Standing: func() (uint64, bool) {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.term, n.leads
		},
		Frame: func(from string, _ []byte) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.frames[from]++
		},
		Arbiter: func(a live.Arbiter, _ []string) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.arbiter = a
		},
	})
	n.topic = n.link.Topic("say", n)
	go func() {
		_ = n.link.Run(ctx)
		close(n.done)
	}()
	return n
}

// vanish ends a node without closing its paths, as if the machine were gone. QUIC takes seconds to notice
// that.
func (net *network) vanish(n *node) {
	net.mu.Lock()
	p := net.ports[n.id]
	delete(net.ports, n.id)
	for _, e := range p.ends {
		e.gone = true
	}
	net.mu.Unlock()
	n.stop()
}

// kill ends a node like kill -9. Its paths break.
func (net *network) kill(n *node) {
	net.mu.Lock()
	p := net.ports[n.id]
	delete(net.ports, n.id)
	ends := p.ends
	net.mu.Unlock()
	for _, e := range ends {
		_ = e.Close("")
	}
	n.stop()
	<-n.done
}
