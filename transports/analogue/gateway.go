package analogue

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/serial/ptt"
)

// Gateway is one analogue radio. It implements transports.Gateway, and radio.Air for its channel.
type Gateway struct {
	cfg     Config
	deps    radio.Deps
	channel *radio.Channel
	open    func(name string) (serial.Port, error)
	key     *ptt.Key // switches the transmitter on and off
	created time.Time
	// soundTimeout is how long sound may be missing before a received signal counts as over.
	soundTimeout time.Duration
	soundMissing atomic.Bool // nothing has come for maxMissed times as long

	mu      sync.Mutex
	devices *devices // the open devices; nil while some are missing
	up      bool
	since   time.Time
	fault   string
	why     string
	meter   meter
	dropped uint64        // frames that the sound card did not take
	trial   chan<- sample // receives samples while Test runs; otherwise nil

	squelchOpen   bool // the channel has been told of a signal
	droppedInARow int
}

const (
	retryAfter = 2 * time.Second // until missing devices are tried again
	// The transmitter is released after idleRelease without outgoing sound. A received signal is over after
	// soundTimeout without incoming sound. Silence is sound too.
	idleRelease  = 2 * time.Second
	soundTimeout = 2 * time.Second
	maxMissed    = 5  // times in a row that sound is missing before a command is started again
	maxDropped   = 75 // frames in a row that the sound card doesn't take before that is a fault
	unknownBars  = -1 // see transports.GatewayState.Bars
)

// New returns the gateway of a radio.
func New(cfg Config, d radio.Deps) (*Gateway, error) {
	if err := cfg.Check(); err != nil {
		return nil, fmt.Errorf("radio %s: %w", cfg.Name, err)
	}
	cfg = cfg.withDefaults()
	g := &Gateway{cfg: cfg, deps: d, open: openPort, key: ptt.New(idleRelease), created: time.Now(),
		soundTimeout: soundTimeout, since: time.Now()}
	c := radio.Config{
		Name: cfg.Name, Unit: cfg.Unit, Format: codec.L16,
		Lead: cfg.Lead, Tail: cfg.Tail, Hang: cfg.Hang, Echo: cfg.Echo, Wait: cfg.Wait,
		Duplex: cfg.Duplex, HearsOnly: cfg.receiveOnly(),
	}
	for i, group := range cfg.Groups { // the first group gets the highest priority
		c.Routes = append(c.Routes, radio.Route{Group: group, Net: cfg.Net, Priority: uint8(len(cfg.Groups) - i)})
	}
	var err error
	g.channel, err = radio.NewChannel(c, d, g)
	return g, err
}

// Name implements transports.Gateway.
func (g *Gateway) Name() string { return g.cfg.Name }

// Run implements transports.Gateway.
func (g *Gateway) Run(ctx context.Context) error {
	var workers sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	defer workers.Wait()
	defer stop()
	g.channel.EndQuietBursts(g.soundTimeout, g.endSignal) // after a stall nobody else could talk
	workers.Go(func() { _ = g.channel.Run(ctx) })
	// A guard process switches the transmitter off if this process dies. Only keying through rigctld needs
	// one: a serial line drops by itself.
	if key, _ := parseControl(g.cfg.Key, []string{"rig"}); key.kind == "rig" && g.cfg.Guard != nil {
		workers.Go(func() { g.key.Guard(ctx, g.deps.Log.With("radio", g.cfg.Name), g.cfg.Guard, key.address) })
	}
	for ctx.Err() == nil {
		err := g.serve(ctx)
		g.channel.Up(false)
		if ctx.Err() != nil {
			break
		}
		g.noteDown(err)
		jobs.Pause(ctx, retryAfter)
	}
	return nil
}

// noteDown records why the radio doesn't work, for the console.
func (g *Gateway) noteDown(err error) {
	fault := transports.FaultNoAnswer
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, exec.ErrNotFound) || errors.Is(err, errEnded) || errors.Is(err, serial.ErrAbsent) {
		fault = transports.FaultUnplugged
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	newFailure := g.up || g.why == "" // the radio has worked until now, or this was the first attempt
	if newFailure {
		g.deps.Log.Warn("an analogue radio is not there", "radio", g.cfg.Name, "error", err)
	}
	if g.up {
		g.since = time.Now()
	}
	g.up, g.fault, g.why = false, fault, err.Error()
}

func (g *Gateway) noteUp() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.up, g.since, g.fault, g.why = true, time.Now(), "", ""
}

// State implements transports.Gateway.
func (g *Gateway) State() transports.GatewayState {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := transports.GatewayState{
		Name: g.cfg.Name, Kind: "analogue", Port: strings.Join(g.cfg.Record, " "), Up: g.up, Since: g.since,
		Bars: unknownBars, Fault: g.fault, Why: g.why,
		Channels: []radio.State{g.channel.State()},
		Facts:    []transports.Fact{{Name: "net", Value: g.cfg.Net}, {Name: "key", Value: g.cfg.Key}, {Name: "squelch", Value: g.cfg.Squelch}},
		Bad:      map[string]uint64{},
	}
	if g.up {
		s.Signal = fmt.Sprintf("%.0f dBm0", g.meter.shown)
	}
	switch keyFault := g.key.Fault(); {
	case !g.up:
	case keyFault != "":
		s.Fault, s.Why = transports.FaultTransmitter, keyFault
	case g.droppedInARow >= maxDropped:
		s.Fault, s.Why = transports.FaultTransmitter, "our sound isn't taken: check the sound card and play"
	case g.soundMissing.Load():
		s.Fault, s.Why = transports.FaultNoAnswer, "no sound comes, not even silence: check the sound card and record"
	}
	for reason, n := range map[string]uint64{"clipped": g.meter.clipped, "sound_dropped": g.dropped} {
		if n > 0 {
			s.Bad[reason] = n
		}
	}
	return s
}

// meter measures the received sound.
type meter struct {
	shown   float64 // dBm0, falling slowly
	clipped uint64  // frames
}

func (m *meter) update(level float64, clipped int) {
	m.shown = max(level, m.shown-1)
	if clipped > 0 {
		m.clipped++
	}
}
