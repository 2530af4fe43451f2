package usrp

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
)

// Gateway is one bridge. It implements transports.Gateway, transports.Tester and capture.Source.
type Gateway struct {
	settings  Settings
	deps      radio.Deps
	channel   *radio.Channel
	port      *port
	sender    *sender
	pingEvery time.Duration

	mu       sync.Mutex
	receiver *receiver
	health   health
	stranger netip.Addr // the last address that was refused
}

// retryAfter is the pause between attempts to open the port, which another program may still have.
const retryAfter = 2 * time.Second

// New returns a bridge's gateway. Run opens its port.
func New(s Settings, d radio.Deps) (g *Gateway, err error) {
	if err := s.Check(); err != nil {
		return nil, fmt.Errorf("USRP bridge %s: %w", s.Name, err)
	}
	g = &Gateway{settings: s, deps: d, port: &port{bridge: s.bridge()}, health: health{closed: errClosed},
		pingEvery: pingEvery}
	g.sender = newSender(s, g.port)
	if g.channel, err = radio.NewChannel(s.channel(), d, g.sender); err != nil {
		return nil, err
	}
	g.receiver = newReceiver(g.channel)
	g.channel.EndQuietBursts(burstTimeout, g.endBurst)
	return g, nil
}

// Name implements transports.Gateway.
func (g *Gateway) Name() string { return g.settings.Name }

// Tap implements capture.Source.
func (g *Gateway) Tap() *capture.Tap { return &g.port.tap }

// Run implements transports.Gateway.
func (g *Gateway) Run(ctx context.Context) error {
	if !g.open(ctx) {
		return nil
	}
	g.channel.Up(true)
	var workers sync.WaitGroup
	workers.Go(func() { _ = g.channel.Run(ctx) }) // it returns when ctx ends
	workers.Go(func() { g.watch(ctx) })
	g.listen(ctx)
	workers.Wait()
	g.sender.Unkey() // a test may still be sending
	g.port.close()
	g.updateHealth(func(h *health) { h.closed = errClosed })
	return nil
}

// open returns false if ctx ends before the port can be opened.
func (g *Gateway) open(ctx context.Context) bool {
	for range jobs.NowAndEvery(ctx, retryAfter) {
		err := g.port.open(ctx, g.settings.Listen)
		if g.updateHealth(func(h *health) { h.closed = err }); err == nil {
			return true
		}
	}
	return false
}

// lookUpEvery is how soon listen notices the end of its context, or a rejection that a write has found.
const lookUpEvery = 125 * time.Millisecond

// listen reads datagrams.
func (g *Gateway) listen(ctx context.Context) {
	buf := make([]byte, maxDatagram)
	for ctx.Err() == nil {
		b, from := g.port.read(buf, lookUpEvery)
		if g.handle(b, from, time.Now()); g.port.rejected.Load() {
			g.updateHealth(func(h *health) { h.rejected = true })
		}
	}
}

// handle takes a datagram, or none if from is invalid.
func (g *Gateway) handle(b []byte, from netip.Addr, now time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case from == g.port.bridge.Addr():
		g.receiver.take(b, now)
	case from.IsValid():
		g.receiver.bad[notListed]++
		g.stranger = from
	}
}

func (g *Gateway) endBurst() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.receiver.end()
}

// State implements transports.Gateway.
func (g *Gateway) State() transports.GatewayState {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := transports.GatewayState{
		Name: g.settings.Name, Kind: kindName, Port: "udp " + g.settings.Bridge, Since: g.health.since, Bars: -1,
		Channels: []radio.State{g.channel.State()}, Bad: maps.Clone(g.receiver.bad),
	}
	s.Fault, s.Why = g.health.fault()
	if s.Up = s.Fault == ""; s.Up {
		g.receiver.ear.ShowSound(&s, "set the bridge to USRP with 16-bit PCM at 8 kHz, in packets of 20 ms")
	}
	s.Facts = []transports.Fact{{Name: "net", Value: s.Channels[0].Nets[0]}}
	if g.stranger.IsValid() {
		s.Facts = append(s.Facts, transports.Fact{Name: "refused_address", Value: g.stranger.String()})
	}
	return s
}
