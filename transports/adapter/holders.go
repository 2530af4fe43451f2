package adapter

import (
	"sync"

	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/transports/kind"
)

// holders tell the nodes which of them has the connection of each remote adapter.
type holders struct {
	self   string
	others *gossip.Table[bool] // by adapter; false: the node would take its connection

	mu      sync.Mutex
	held    map[string]bool
	onTaken map[string]func()
}

func newHolders(h kind.Host) *holders {
	x := &holders{self: h.Name, held: make(map[string]bool), onTaken: make(map[string]func()),
		others: gossip.NewTable[bool](gossip.TableConfig{Open: h.Topics, Name: "adapters", Limit: 1000, Log: h.Log})}
	x.others.Subscribe(func(c gossip.Change[bool]) {
		x.mu.Lock()
		taken := x.onTaken[c.Key]
		x.mu.Unlock()
		if taken != nil && c.Value && !c.Gone {
			taken()
		}
	})
	return x
}

// await says that this node takes an adapter's connection, until stop. taken is called when another node has got one.
func (x *holders) await(adapter string, taken func()) (stop func()) {
	x.mu.Lock()
	x.onTaken[adapter] = taken
	x.mu.Unlock()
	x.hold(adapter, false)
	return func() {
		x.mu.Lock()
		defer x.mu.Unlock()
		delete(x.onTaken, adapter)
		x.others.Drop(adapter)
	}
}

func (x *holders) hold(adapter string, held bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.held[adapter] = held
	x.others.Set(adapter, held)
}

// anyOther reports whether this node lacks an adapter's connection, and another one that is up has a property.
func (x *holders) anyOther(adapter string, has func(node string, held bool) bool) (found bool) {
	x.others.Each(adapter, func(node string, held, up bool) { found = found || (up && has(node, held)) })
	x.mu.Lock()
	defer x.mu.Unlock()
	return found && !x.held[adapter]
}

func (x *holders) elsewhere(adapter string) bool {
	return x.anyOther(adapter, func(_ string, held bool) bool { return held })
}

// shownElsewhere reports whether another node shows an adapter: the one that has it, or else the first by name.
func (x *holders) shownElsewhere(adapter string) bool {
	return x.anyOther(adapter, func(node string, held bool) bool { return held || node < x.self })
}
