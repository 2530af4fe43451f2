package standing

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

// device takes one call at a time, and never notices a dead peer.
type device struct {
	mu     sync.Mutex
	call   *call
	calls  int // that it has taken
	absent bool
}

type call struct {
	transports.CheckedCall
	device          *device
	node            *node
	dialog          string
	answered, ended chan struct{}
	end             func()
}

func (c *call) Answered() <-chan struct{} { return c.answered }
func (c *call) Ended() <-chan struct{}    { return c.ended }
func (c *call) Refused() bool             { return true }
func (c *call) Dialog() string            { return c.dialog }

func (c *call) Hang() {
	c.end()
	if !c.node.dead.Load() {
		c.device.hangUp(c.dialog)
	}
}

func (d *device) hangUp(dialog string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.call != nil && d.call.dialog == dialog {
		d.call.end()
		d.call = nil
	}
}

// connect makes a call with a node. The device's own call replaces its old one without a word.
func (d *device) connect(n *node, own bool) *call {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := &call{device: d, node: n, answered: make(chan struct{}), ended: make(chan struct{})}
	c.end = sync.OnceFunc(func() { close(c.ended) })
	if !own && (d.call != nil || d.absent) {
		c.end()
		return c
	}
	d.calls++
	d.call, c.dialog = c, fmt.Sprint("call ", d.calls)
	close(c.answered)
	return c
}

// node is the Exchange, the DialogFile and the gossip of one node.
type node struct {
	name        string
	site        *site
	line        transports.Line
	handler     gossip.Handler
	stop        func()
	take        atomic.Pointer[func(Call)]
	saved       map[fusion.Number]string
	dead, apart atomic.Bool
	unreachable atomic.Bool // the device has registered elsewhere
	serving     atomic.Int32
}

func (n *node) Claim(_ transports.LineTarget, take func(Call)) func() {
	n.take.Store(&take)
	return func() {}
}

func (n *node) Dial(context.Context, transports.LineTarget) (Call, error) {
	if n.unreachable.Load() {
		return nil, fusion.E(fusion.CutOff, "not_registered", "")
	}
	return n.site.device.connect(n, false), nil
}

func (n *node) HangUpLost(_ transports.LineTarget, dialog string) { n.site.device.hangUp(dialog) }
func (n *node) Load() (map[fusion.Number]string, error)           { return n.saved, nil }

func (n *node) Save(m map[fusion.Number]string) error {
	if !n.dead.Load() {
		n.saved = maps.Clone(m)
	}
	return nil
}

func (n *node) Send(string, []byte) {}

func (n *node) Broadcast(message []byte) {
	n.site.messages <- func() {
		for _, other := range n.site.nodes {
			if other != n && !n.apart.Load() && !other.apart.Load() {
				other.handler.Hear(n.name, message)
			}
		}
	}
}

func (n *node) start(t *testing.T, waits bool) {
	run := leaks.New(t)
	lines := New(Deps{Exchange: n, Node: n.name, File: n, Log: slog.New(slog.DiscardHandler),
		HasLeader: func() bool { return !n.apart.Load() },
		Topics:    func(_ string, h gossip.Handler) gossip.Topic { n.handler = h; return n }})
	for _, other := range n.site.nodes {
		if other != n {
			n.handler.Up(other.name)
		}
	}
	n.line = lines.Line(transports.LineTarget{Unit: 10870, Waits: waits}, func(ctx context.Context, _ transports.Call) {
		n.serving.Add(1)
		<-ctx.Done()
		n.serving.Add(-1)
	})
	n.stop = run.Run(n.line.Run)
}

func (n *node) cutOff() {
	n.apart.Store(true)
	for _, other := range n.site.nodes {
		if other != n {
			other.handler.Down(n.name)
			n.handler.Down(other.name)
		}
	}
}

func (n *node) kill() {
	n.dead.Store(true)
	n.cutOff()
	n.stop()
}

func (n *node) isCalled() { (*n.take.Load())(n.site.device.connect(n, true)) }

type site struct {
	device   device
	nodes    []*node
	messages chan func()
}

func newSite(t *testing.T, nodes int, waits bool) *site {
	s := &site{messages: make(chan func(), 1000)}
	for i := range nodes {
		s.nodes = append(s.nodes, &node{name: fmt.Sprint("n", i+1), site: s})
	}
	for _, n := range s.nodes {
		n.start(t, waits)
	}
	go func() {
		for {
			select {
			case deliver := <-s.messages:
				deliver()
			case <-t.Context().Done():
				return
			}
		}
	}()
	return s
}

// expect waits, and checks which living nodes show the line, and how many calls the device has had.
func (s *site) expect(t *testing.T, after time.Duration, want string, calls int) {
	t.Helper()
	time.Sleep(after)
	var shown []string
	for _, n := range slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return n.dead.Load() }) {
		st := n.line.State()
		if st.Up != (n.serving.Load() == 1) {
			t.Errorf("%s serves %d calls, and its state is %+v", n.name, n.serving.Load(), st)
		}
		if st.Up {
			shown = append(shown, n.name+" up")
		} else if st.Elsewhere == "" {
			shown = append(shown, n.name+" "+st.Fault)
		}
	}
	s.device.mu.Lock()
	defer s.device.mu.Unlock()
	if got := strings.Join(shown, ", "); got != want || s.device.calls != calls {
		t.Errorf("after %v: %q with %d calls, want %q with %d", after, got, s.device.calls, want, calls)
	}
}

func TestOneNodeReportsALostCallAndCallsAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 3, false)
		s.expect(t, time.Minute, "n1 up", 1)
		away := func(absent bool) {
			s.device.mu.Lock()
			defer s.device.mu.Unlock()
			s.device.absent = absent
		}
		away(true)
		s.device.hangUp("call 1")
		s.expect(t, 30*time.Second+500*time.Millisecond, "n1 refused", 1)
		s.nodes[1].unreachable.Store(true)
		s.nodes[2].unreachable.Store(true)
		away(false)
		s.expect(t, 2*time.Second, "n1 up", 2)
	})
}

func TestAnotherNodeFreesTheDeviceAndTakesOver(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 3, false)
		s.expect(t, 2*time.Second, "n1 up", 1)
		s.nodes[1].unreachable.Store(true)
		s.nodes[0].kill()
		s.expect(t, 4*time.Second, "n3 up", 2)
		s.expect(t, time.Hour, "n3 up", 2)
	})
}

func TestANodeThatIsCutOffLeavesTheCallAlone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 3, false)
		s.expect(t, 2*time.Second, "n1 up", 1)
		s.nodes[2].cutOff()
		s.expect(t, time.Minute, "n1 up, n3 refused", 1)
	})
}

func TestARestartFreesTheDeviceOfItsOldCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 1, false)
		s.expect(t, 2*time.Second, "n1 up", 1)
		n := s.nodes[0]
		n.kill()
		n.dead.Store(false)
		n.apart.Store(false)
		n.start(t, false)
		s.expect(t, 2*time.Second, "n1 up", 2)
	})
}

func TestTheDevicesNewestCallWins(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 3, true)
		s.expect(t, time.Minute, "n1 no_answer", 0)
		for i, at := range []int{0, 2, 2, 1} {
			s.nodes[at].isCalled()
			s.expect(t, time.Second, s.nodes[at].name+" up", i+1)
		}
	})
}
