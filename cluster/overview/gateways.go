package overview

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

const (
	lostNodeGrace       = 10 * time.Minute // how long the gateways of a lost node are still shown
	gatewaysEvery       = time.Second
	gatewayRestartAfter = 5 * time.Second // before a failed gateway is restarted
)

// Gateways runs this node's gateways (网关), and knows the state of those at other nodes.
type Gateways struct {
	// SendsTexts reports whether the gateway with a name is one for warnings as texts. It may be set before Run.
	SendsTexts func(name string) bool
	// Traits are those of the kinds of gateways. They hold for other nodes' too, and may be set before Run.
	Traits map[string]wire.GatewayTraits

	self  string
	enter func(unit fusion.Number) (leave func()) // marks the unit of a radio channel as present
	log   *slog.Logger
	table *gossip.Table[wire.GatewayState] // by name

	mu      sync.Mutex
	list    []*ownGateway
	runCtx  context.Context // nil outside Run
	running sync.WaitGroup
}

// NewGateways starts sharing the state of gateways. enter marks the unit of a radio channel as present.
func NewGateways(self string, open gossip.Open, enter func(fusion.Number) (leave func()), log *slog.Logger) *Gateways {
	return &Gateways{self: self, enter: enter, log: log,
		table: gossip.NewTable[wire.GatewayState](gossip.TableConfig{Open: open, Name: "gateways", Grace: lostNodeGrace,
			Limit: 1000, Log: log})}
}

// shownGateway has a state to display, but nothing to run.
type shownGateway struct {
	name  string
	state func() transports.GatewayState
}

func (s shownGateway) Name() string { return s.name }

func (s shownGateway) Run(ctx context.Context) error {
	<-ctx.Done()
	return nil
}

func (s shownGateway) State() transports.GatewayState { return s.state() }

// Run runs the gateways, and sends their state to the other nodes. A gateway that fails doesn't stop the
// others.
func (g *Gateways) Run(ctx context.Context) error {
	g.startAll(ctx)
	defer g.awaitAll()
	var published map[string]wire.GatewayState
	onAir := make(map[fusion.Number]func())
	for range jobs.NowAndEvery(ctx, gatewaysEvery) {
		g.markPresent(onAir)
		published = g.publish(published)
	}
	return nil
}

// publish tells the other nodes what has changed since the states in before, and returns the present ones.
func (g *Gateways) publish(before map[string]wire.GatewayState) map[string]wire.GatewayState {
	now := make(map[string]wire.GatewayState)
	for _, gw := range g.Own() {
		if st := g.State(gw); !shownByOtherNode(st) {
			now[st.Name] = st
			if !sameJSON(before[st.Name], st) {
				g.table.Set(st.Name, st)
			}
		}
	}
	for name := range before {
		if _, stays := now[name]; !stays {
			g.table.Drop(name)
		}
	}
	return now
}

// shownByOtherNode reports whether a gateway leaves it to another node of the site to show its state.
func shownByOtherNode(st wire.GatewayState) bool { return st.Kind == "" }

// markPresent marks the units of radio channels as present while their gateways can carry speech. onAir
// holds, for each present unit, the function that ends its presence.
func (g *Gateways) markPresent(onAir map[fusion.Number]func()) {
	up := make(map[fusion.Number]bool)
	for n := range onAir {
		up[n] = false // its gateway may have been removed
	}
	for _, gw := range g.Own() {
		for _, c := range gw.State().Channels {
			up[c.Unit] = up[c.Unit] || c.Up
		}
	}
	for n, isUp := range up {
		switch leave := onAir[n]; {
		case isUp && leave == nil && n != 0: // 0: the channel has no unit
			onAir[n] = g.enter(n)
		case !isUp && leave != nil:
			leave()
			delete(onAir, n)
		}
	}
}

// supervise runs one gateway, and restarts it when it fails.
func (g *Gateways) supervise(ctx context.Context, gw transports.Gateway) {
	for {
		err := gw.Run(ctx)
		if ctx.Err() != nil {
			return
		}
		g.log.Error("a gateway could not go on; it is begun anew", "gateway", gw.Name(), "error", err)
		if !jobs.Pause(ctx, gatewayRestartAfter) {
			return
		}
	}
}

// All returns the state of all nodes' gateways.
func (g *Gateways) All() []wire.GatewayState {
	list := []wire.GatewayState{}
	for _, gw := range g.Own() {
		if st := g.State(gw); !shownByOtherNode(st) {
			list = append(list, st)
		}
	}
	g.table.All(func(_, _ string, st wire.GatewayState, nodeUp bool) {
		if !nodeUp {
			st.Up, st.Fault, st.Why = false, nodeGone, "the node that it is plugged into is not heard"
			st.Since = 0 // its last report says when it came up
		}
		list = append(list, st)
	})
	slices.SortFunc(list, func(a, b wire.GatewayState) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	})
	return withoutCovered(list, g.Traits)
}

const nodeGone = "node_gone"

// withoutCovered leaves out a dead node's gateways whose work another node does. The node itself is shown as
// down.
func withoutCovered(all []wire.GatewayState, traits map[string]wire.GatewayTraits) []wire.GatewayState {
	return slices.DeleteFunc(slices.Clone(all), func(g wire.GatewayState) bool {
		covers := func(other wire.GatewayState) bool { return other.Up && other.Name == g.Name && other.Kind == g.Kind }
		return g.Fault == nodeGone && traits[g.Kind].AnyNode && slices.ContainsFunc(all, covers)
	})
}

// State returns the state of one of this node's gateways.
func (g *Gateways) State(gw transports.Gateway) wire.GatewayState {
	st := gw.State()
	out := wire.GatewayState{
		Name: gw.Name(), Node: g.self, Kind: st.Kind, Device: st.Device, Port: st.Port, Up: st.Up, Since: state.MillisOf(st.Since), Signal: st.Signal, Bars: st.Bars,
		Idle: st.Idle, Fault: st.Fault, Why: st.Why, Channels: []wire.GatewayChannel{}, Facts: []wire.GatewayFact{}, Bad: st.Bad,
	}
	out.Texts = g.SendsTexts != nil && g.SendsTexts(gw.Name())
	for _, f := range st.Facts {
		out.Facts = append(out.Facts, wire.GatewayFact(f))
	}
	for _, s := range st.Stations {
		out.Stations = append(out.Stations, wire.GatewayStation{Site: s.Site, Call: s.Call,
			Heard: state.MillisOf(s.Heard), HeardUs: state.MillisOf(s.HeardUs), Silent: s.Silent, Hears: s.Hears})
	}
	for _, c := range st.Channels {
		if len(c.Missing) > 0 && out.Fault == "" {
			out.Fault = transports.FaultMisconfigured
			out.Why = fmt.Sprintf("the channel %s is for the group %s, which this site doesn't have", c.Name, c.Missing[0])
		}
		if c.Stuck && st.Up {
			out.Fault, out.Why = transports.FaultStuck, "a signal has blocked the channel "+c.Name+" for over a minute"
		}
		out.Channels = append(out.Channels, wire.GatewayChannel{
			Name: c.Name, Unit: c.Unit, Up: c.Up, Groups: c.Groups, Nets: c.Nets, OwnKind: c.OwnKind, Heard: c.Heard, Sends: c.Sends, Group: c.Group, Closed: c.Closed,
			Last: state.MillisOf(c.Last), Bursts: c.Bursts, Refused: c.Refused, Sent: c.Sent, Failed: c.Failed,
		})
	}
	return out
}

func sameJSON[T any](a, b T) bool {
	x, _ := json.Marshal(a) // both are sent as JSON anyway, so they can be encoded
	y, _ := json.Marshal(b)
	return string(x) == string(y)
}

// ownGateway is one of this node's gateways.
type ownGateway struct {
	transports.Gateway
	stop func() // returns when it has stopped; nil: it hasn't started
}

// Add adds a gateway. During Run it starts at once.
func (g *Gateways) Add(gw transports.Gateway) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.indexOf(gw.Name()) >= 0 {
		return fmt.Errorf("two gateways are called %q", gw.Name())
	}
	own := &ownGateway{Gateway: gw}
	g.list = append(g.list, own)
	if g.runCtx != nil {
		g.start(own)
	}
	return nil
}

// AddShown adds an entry that only appears in the list of gateways; another component runs it. If its name is
// taken, it gets a suffix.
func (g *Gateways) AddShown(name, suffix string, state func() transports.GatewayState) (shownAs string) {
	for g.Add(shownGateway{name, state}) != nil {
		name += suffix
	}
	return name
}

// Remove removes a gateway, and returns when it has stopped.
func (g *Gateways) Remove(name string) {
	var stop func()
	g.mu.Lock()
	if i := g.indexOf(name); i >= 0 {
		stop = g.list[i].stop
		g.list = slices.Delete(g.list, i, i+1)
	}
	g.mu.Unlock()
	if stop != nil {
		stop()
	}
}

// Find returns this node's gateway with a name, or nil.
func (g *Gateways) Find(name string) transports.Gateway {
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := g.indexOf(name); i >= 0 {
		return g.list[i].Gateway
	}
	return nil
}

// Own returns this node's gateways.
func (g *Gateways) Own() (list []transports.Gateway) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, own := range g.list {
		list = append(list, own.Gateway)
	}
	return list
}

// indexOf is called with mu held.
func (g *Gateways) indexOf(name string) int {
	return slices.IndexFunc(g.list, func(own *ownGateway) bool { return own.Name() == name })
}

// start is called with mu held.
func (g *Gateways) start(own *ownGateway) {
	ctx, cancel := context.WithCancel(g.runCtx)
	stopped := make(chan struct{})
	own.stop = func() {
		cancel()
		<-stopped
	}
	g.running.Go(func() {
		defer close(stopped)
		g.supervise(ctx, own.Gateway)
	})
}

func (g *Gateways) startAll(ctx context.Context) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.runCtx = ctx
	for _, own := range g.list {
		g.start(own)
	}
}

func (g *Gateways) awaitAll() {
	g.mu.Lock()
	g.runCtx = nil
	g.mu.Unlock()
	g.running.Wait()
}
