package trunk370

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// System is the connection to a radio system. It passes the bursts that it receives to the function it was
// made with. A burst here is DMR's: one packet of a time slot, with 60 ms of speech or a block of data.
type System interface {
	// Run serves until ctx ends, even if the far end fails.
	Run(ctx context.Context) error
	// Send sends a burst, or returns an error without waiting.
	Send(*dmr.Traffic) error
	// State returns the system's state, without its channels.
	State() transports.GatewayState
}

// Gateway is one radio system with its time slots. It implements transports.Gateway.
type Gateway struct {
	cfg    Config
	deps   Deps
	system System
	slots  [2]*slot // nil: slot not used

	mu  sync.Mutex
	bad map[string]uint64 // counts what was dropped or failed, by reason
}

// New makes a gateway. It fails if the Config can't work. connect makes the System and gets the function for
// received bursts.
func New(cfg Config, d Deps, connect func(heard func(*dmr.Traffic)) System) (*Gateway, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	d.Log = cmp.Or(d.Log, slog.New(slog.DiscardHandler))
	if d.Talkers == nil {
		d.Talkers = NewTalkers()
	}
	g := &Gateway{cfg: cfg, deps: d, bad: make(map[string]uint64)}
	for _, s := range cfg.Slots {
		slot := &slot{gateway: g, cfg: s, alarms: make(alarms),
			texts: make(chan queuedPacket, maxQueuedTexts), urgentTexts: make(chan queuedPacket, maxQueuedTexts)}
		var err error
		if slot.channel, err = radio.NewChannel(cfg.channel(s), d.Radio, slot); err != nil {
			return nil, err
		}
		slot.channel.EndQuietBursts(callTimeout, slot.endQuietCall)
		g.slots[s.Number-1] = slot
	}
	g.system = connect(g.heard)
	return g, nil
}

// Name implements transports.Gateway.
func (g *Gateway) Name() string { return g.cfg.Name }

// State implements transports.Gateway.
func (g *Gateway) State() transports.GatewayState {
	st := g.system.State()
	st.Name = g.cfg.Name
	g.mu.Lock()
	defer g.mu.Unlock()
	if st.Bad == nil {
		st.Bad = make(map[string]uint64)
	}
	maps.Copy(st.Bad, g.bad)
	for _, s := range g.slots {
		if s != nil {
			st.Channels = append(st.Channels, s.channel.State())
		}
	}
	return st
}

// How often to look at the system's state.
const pollEvery = 200 * time.Millisecond

// Run implements transports.Gateway.
func (g *Gateway) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	done := make(chan error, 1)
	running.Go(func() { done <- g.system.Run(ctx) })
	for _, s := range g.slots {
		if s != nil {
			running.Go(func() { _ = s.channel.Run(ctx) }) // it returns when ctx ends
			running.Go(func() { s.sendQueued(ctx) })      // sends the queued texts
		}
	}
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for {
		up := g.system.State().Up
		for _, s := range g.slots {
			if s != nil {
				s.channel.Up(up)
			}
		}
		select {
		case err := <-done:
			return err
		case <-tick.C:
		}
	}
}

// heard handles a burst from the system.
func (g *Gateway) heard(t *dmr.Traffic) {
	if (t.Slot != 1 && t.Slot != 2) || g.slots[t.Slot-1] == nil {
		g.count("other_slot")
		return
	}
	s := g.slots[t.Slot-1]
	// A call may begin between the log-in and the next poll, and a channel that is down would ignore all of it.
	if !s.channel.State().Up && g.system.State().Up {
		s.channel.Up(true)
	}
	s.handleBurst(t, time.Now())
}

func (g *Gateway) count(reason string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.bad[reason]++
}
