package greeting

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
)

const greetEvery = 2 * time.Second

// Config configures a Greeter.
type Config struct {
	Self, Address string
	Port          *mux.Mux
	Recorded      func() map[string]string // the addresses of all nodes in the record, by name
	HasLeader     func() bool
	Leads         func() bool
	Removed       func() // is called when the leader says that this node was removed or replaced
	Clocks        *clocks.Board
	Original      string                // set if this node was found to be a copy before
	Copied        func(original string) // is called once, when this node is found to be a copy
	Log           *slog.Logger
}

// Greeter greets the other nodes. It is safe for concurrent use.
type Greeter struct {
	cfg     Config
	process string

	mu       sync.Mutex
	nodes    map[string]*node
	original string
}

// node is what is known about a node of the record.
type node struct {
	recorded, found string    // its address in the record, and a newer one
	hint            string    // where another node has found it
	process         string    // the one that answered last
	askedAt         time.Time // when that call began
	stranger        stranger
}

func (n *node) address() string { return cmp.Or(n.found, n.recorded) }

// New returns a Greeter. Run and Serve must run beside it.
func New(cfg Config) *Greeter {
	return &Greeter{cfg: cfg, process: rand.Text(), nodes: make(map[string]*node), original: cfg.Original}
}

// Run greets until ctx ends.
func (g *Greeter) Run(ctx context.Context) error {
	for range jobs.NowAndEvery(ctx, greetEvery) {
		var calls sync.WaitGroup
		calls.Go(func() { g.LookForOriginal(ctx) })
		for name, n := range g.refresh() {
			if name != g.cfg.Self {
				calls.Go(func() { g.look(ctx, name, n) })
			}
		}
		calls.Wait()
	}
	return nil
}

// refresh reads the record, whose changes end what was found. It returns a copy of the nodes.
func (g *Greeter) refresh() map[string]node {
	recorded, all := g.cfg.Recorded(), make(map[string]node)
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.nodes, func(name string, n *node) bool { return n.recorded != recorded[name] })
	for name, address := range recorded {
		g.nodes[name] = cmp.Or(g.nodes[name], &node{recorded: address})
		all[name] = *g.nodes[name]
	}
	return all
}

// look calls a node at its known address. Only if it is silent there may another process take its place.
func (g *Greeter) look(ctx context.Context, name string, n node) {
	tried := map[string]bool{"": true}
	for _, address := range []string{n.address(), n.stranger.address, n.hint, n.recorded} {
		if tried[address] {
			continue
		}
		tried[address] = true
		if err := g.meet(ctx, name, address); err == nil || errors.Is(err, errOlderRelease) {
			return
		}
	}
}

// meet calls a node, and takes the address if it answers.
func (g *Greeter) meet(ctx context.Context, name, address string) error {
	began := time.Now()
	answer, err := g.call(ctx, name, address)
	if err != nil {
		return err
	}
	g.cfg.Clocks.HearReports(answer.Clocks)
	if answer.Original != "" && !g.cfg.HasLeader() { // a node that the leader reaches is the real one
		g.becomeCopy(answer.Original)
	}
	if answer.Address != address { // it has two addresses, and prefers the other
		if again, err := g.call(ctx, name, answer.Address); err == nil && again.Process == answer.Process {
			address = answer.Address
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for other, n := range g.nodes {
		n.hint = cmp.Or(answer.Others[other], n.hint)
	}
	if n := g.nodes[name]; n != nil {
		if address != n.address() {
			g.cfg.Log.Info("a node has a new address", "node", name, "address", address, "was", n.address())
		}
		n.found, n.process, n.askedAt = address, answer.Process, began
	}
	return nil
}

// Find looks for a node at an address that an operator has given.
func (g *Greeter) Find(ctx context.Context, name, address string) error {
	if known := g.refresh()[name]; known.address() != address {
		if old, err := g.call(ctx, name, known.address()); err == nil && old.Address != address {
			return fmt.Errorf("it still serves at %s", old.Address)
		}
	}
	return g.meet(ctx, name, address)
}

// Moved returns the addresses that the record lacks, by node.
func (g *Greeter) Moved() map[string]string {
	g.mu.Lock()
	defer g.mu.Unlock()
	moved := make(map[string]string)
	for name, n := range g.nodes {
		if n.address() != n.recorded {
			moved[name] = n.found
		}
	}
	return moved
}

// Route implements mux.Config.Route. It keeps a copy out of elections and floor control.
func (g *Greeter) Route(name, address, protocol string) (string, error) {
	switch {
	case protocol == mux.Greet:
		return address, nil
	case g.Original() != "" && (protocol == mux.Raft || protocol == mux.Live):
		return "", errors.New("this node is a copy")
	}
	return cmp.Or(g.Moved()[name], address), nil
}
