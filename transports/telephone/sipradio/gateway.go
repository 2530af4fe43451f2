package sipradio

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
)

// Gateway is one SIP radio gateway. It implements transports.Gateway.
type Gateway struct {
	cfg  Config
	deps radio.Deps
	line transports.Line
	path soundPath

	mu   sync.Mutex
	idle radio.State // shown without a call; it has the counts of all earlier calls

	session atomic.Pointer[session] // nil without a call at this node
	testing sync.Mutex
}

// session is the radio during one call. Each call has its own channel, so that only the node with the call has
// seats in the groups.
type session struct {
	call        transports.Call
	channel     *radio.Channel
	receiver    *receiver
	transmitter *transmitter
}

// New returns the gateway for settings that have passed Check.
func New(cfg Config, lines transports.Lines, d radio.Deps) (*Gateway, error) {
	cfg = cfg.withDefaults()
	unused, err := radio.NewChannel(cfg.channel(), d, nil)
	if err != nil {
		return nil, fmt.Errorf("radio %s: %w", cfg.Name, err)
	}
	g := &Gateway{cfg: cfg, deps: d, idle: unused.State()}
	g.line = lines.Line(transports.LineTarget{Unit: cfg.Unit, Trunk: cfg.Trunk, Number: cfg.Number, Groups: cfg.Groups,
		Waits: cfg.Waits}, g.serve)
	return g, nil
}

// Name implements transports.Gateway.
func (g *Gateway) Name() string { return g.cfg.Name }

// Run implements transports.Gateway.
func (g *Gateway) Run(ctx context.Context) error { return g.line.Run(ctx) }

// serve carries speech until the call ends.
func (g *Gateway) serve(ctx context.Context, call transports.Call) {
	s := &session{call: call, transmitter: &transmitter{cfg: g.cfg, call: call}}
	s.channel, _ = radio.NewChannel(g.cfg.channel(), g.deps, s.transmitter) // New has checked the settings
	s.receiver = newReceiver(g.cfg, s.channel)
	defer s.receiver.close()
	s.channel.Up(true)
	call.Listen(s.receiver)
	s.transmitter.releaseOldKey()
	g.session.Store(s)
	defer g.endSession(s)
	var workers sync.WaitGroup
	defer workers.Wait()
	workers.Go(func() { s.transmitter.fillPauses(ctx) })
	if checked, ok := call.(transports.CheckedCall); ok {
		workers.Go(func() { g.path.watch(ctx, s, checked) })
	}
	_ = s.channel.Run(ctx) // it returns nil when ctx ends
}

func (g *Gateway) endSession(s *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.session.Store(nil)
	g.idle.AddCounts(s.channel.State())
}

// State implements transports.Gateway.
func (g *Gateway) State() transports.GatewayState {
	const unknownBars = -1
	line := g.line.State()
	g.mu.Lock()
	idle, s := g.idle, g.session.Load()
	g.mu.Unlock()
	st := transports.GatewayState{
		Name: g.cfg.Name, Kind: gatewayKind, Port: "sip " + g.cfg.Unit.String(), Bars: unknownBars,
		Up: line.Up, Since: line.Since, Fault: line.Fault, Why: line.Why, Channels: []radio.State{idle},
		Facts: []transports.Fact{{Name: "net", Value: g.cfg.Net}, {Name: "key", Value: string(g.cfg.Key)},
			{Name: "squelch", Value: string(g.cfg.Squelch)}},
	}
	if g.cfg.Trunk != "" {
		st.Port = "sip " + g.cfg.Trunk + " " + g.cfg.Number
	}
	if line.Elsewhere != "" {
		st.Kind, st.Channels = "", nil // that node shows it
	}
	if s == nil || !line.Up {
		return st
	}
	st.Channels[0], st.Facts = s.channel.State(), append(st.Facts, s.call.Facts()...)
	st.Channels[0].AddCounts(idle)
	if g.path.show(&st, g.cfg.Squelch); s.call.Held() {
		st.Fault, st.Why = transports.FaultTransmitter, errHeld.Error()
	}
	return st
}

// carriesSpeech reports whether somebody talks on the channel.
func (g *Gateway) carriesSpeech() bool {
	s := g.session.Load()
	return s != nil && s.channel.State().InCall()
}
