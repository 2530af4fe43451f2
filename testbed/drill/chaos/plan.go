package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Kind is the kind of a fault.
type Kind uint8

// The faults. Cut, Isolate and Unplug need nodes in separate namespaces, Hang and Starve need separate file
// systems, and Jump needs a machine that package skew supports.
const (
	Kill    Kind = iota // kill -9
	Stop                // SIGSTOP
	Cut                 // the link between two nodes
	Isolate             // the links to all other nodes; clients still reach it
	Unplug              // the only cable
	Hang                // the disk does not answer
	Starve              // the disk is full
	Jump                // the wall clock is wrong for a while
)

var kindNames = [...]string{"kill -9", "SIGSTOP", "cut link", "isolate", "unplug", "hung disk", "full disk", "wrong clock"}

func (k Kind) String() string { return kindNames[k] }

// Fault is one thing that happens to a site.
type Fault struct {
	Kind  Kind
	Node  int           // by number, from 0
	Other int           // the other end of a cut link
	After time.Duration // pause before the fault
	For   time.Duration
	By    time.Duration // how much a clock jumps
}

func (f Fault) String() string {
	where := fmt.Sprintf("node-%d", f.Node+1)
	if f.Kind == Cut {
		where += fmt.Sprintf(" to node-%d", f.Other+1)
	}
	if f.Kind == Jump {
		where += fmt.Sprintf(" (%v)", f.By)
	}
	return fmt.Sprintf("%s at %s for %v", f.Kind, where, f.For.Round(time.Millisecond))
}

// Plan generates faults, the same ones for the same seed. It must only be used by one goroutine.
type Plan struct {
	rand  *rand.Rand
	nodes int
	kinds []Kind
}

// Means says which faults a site supports, besides those of its processes.
type Means struct {
	Apart  bool // nodes in namespaces of their own
	Disks  bool // file systems of their own
	Clocks bool // their clocks can be set wrong (skew.Able)
}

// jumps are typical errors of clocks: after a correction, with an empty battery, in a wrong time zone.
var jumps = [...]time.Duration{2 * time.Second, time.Minute, 20 * time.Minute, 8 * time.Hour}

// NewPlan returns a plan for a site with this number of nodes.
func NewPlan(seed uint64, nodes int, m Means) *Plan {
	p := &Plan{rand: rand.New(rand.NewPCG(seed, 3)), nodes: nodes, kinds: []Kind{Kill, Stop}}
	if m.Apart {
		p.kinds = append(p.kinds, Cut, Isolate, Unplug)
	}
	if m.Disks {
		p.kinds = append(p.kinds, Hang, Starve)
	}
	if m.Clocks {
		p.kinds = append(p.kinds, Jump)
	}
	return p
}

// Next returns the next fault.
func (p *Plan) Next() Fault {
	f := Fault{Kind: p.kinds[p.rand.IntN(len(p.kinds))], Node: p.rand.IntN(p.nodes)}
	f.Other = (f.Node + 1 + p.rand.IntN(p.nodes-1)) % p.nodes // any node but f.Node
	f.After = time.Duration(500+p.rand.IntN(2000)) * time.Millisecond
	f.For = time.Duration(200+p.rand.IntN(3300)) * time.Millisecond
	f.By = jumps[p.rand.IntN(len(jumps))]
	if p.rand.IntN(2) == 0 {
		f.By = -f.By
	}
	return f
}

// Do causes a fault, and repairs it after its time.
func (f Fault) Do(ctx context.Context, s *site.Site) error {
	n := s.Nodes[f.Node]
	err := f.begin(ctx, s, n)
	if err == nil {
		err = delivery.Pause(ctx, f.For)
	}
	return errors.Join(err, f.end(context.WithoutCancel(ctx), s, n))
}

func (f Fault) begin(ctx context.Context, s *site.Site, n *site.Node) error {
	switch f.Kind {
	case Kill:
		n.Kill()
	case Stop:
		return n.Freeze()
	case Cut:
		return s.Cut(ctx, n, s.Nodes[f.Other])
	case Isolate:
		return each(s.Others(n), func(o *site.Node) error { return s.Cut(ctx, n, o) })
	case Unplug:
		return s.Unplug(ctx, n)
	case Hang:
		return n.Hang()
	case Starve:
		const octetsLeftFree = 1 << 20
		return n.Starve(octetsLeftFree)
	case Jump:
		return n.Jump(f.By)
	}
	return nil
}

func (f Fault) end(ctx context.Context, s *site.Site, n *site.Node) error {
	switch f.Kind {
	case Kill:
		return n.Up(ctx)
	case Stop:
		return n.Wake()
	case Cut:
		return s.Heal(ctx, n, s.Nodes[f.Other])
	case Isolate:
		return each(s.Others(n), func(o *site.Node) error { return s.Heal(ctx, n, o) })
	case Unplug:
		return s.Plug(ctx, n)
	case Hang:
		return n.Thaw()
	case Starve:
		return n.Feed() // frees the disk's space
	case Jump:
		return n.Jump(0)
	}
	return nil
}

func each(nodes []*site.Node, f func(*site.Node) error) (err error) {
	for _, n := range nodes {
		err = errors.Join(err, f(n))
	}
	return err
}
