package radio

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Talks are the conversations of this node; talk.Exchange implements it.
type Talks interface {
	Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error)
}

// Deps are what a Channel needs.
type Deps struct {
	Talks Talks
	Nets  *Nets // shared by all channels of the node
	NewID func() fusion.ID
	Log   *slog.Logger
	// Owner returns the name of the person who has a radio, or "". It must not block, and may be nil.
	Owner func(gateway, radio string) string
	// Standby reports whether another node has the same channel now. This one then stays out of its groups, where it
	// would count as deaf. It may be nil.
	Standby func() bool
}

const (
	joinRetryInterval = 2 * time.Second // how often a missing group is tried again
	maxQueuedPackets  = maxWaiting      // packets from the radio side that may wait for the channel's goroutine
	maxPendingSpeech  = 3 * time.Second // how much speech is kept while the floor decides
	maxFreeBuffers    = 64              // free buffers that are kept for reuse
)

// Channel makes a half-duplex channel of a foreign system a leg of talk groups. Its gateway creates and runs
// it, reports what it hears, and implements Air. All methods may be called from any goroutine, but Carrier,
// Speech and Gone must keep the order in which things happened. They may come early or in clumps.
type Channel struct {
	cfg  Config
	deps Deps
	air  Air
	id   fusion.ID // identifies the device, so that it hears a patch of several of its groups only once

	txFailed  atomic.Bool // the transmitter failed when it was last keyed
	unreached atomic.Bool // see Reaches

	mu            sync.Mutex
	events        []event
	freeBuffers   [][]byte
	queuedPackets int // how many events are speech
	tracks        map[int]*track
	lastHandle    int
	state         State
	stuckAt       time.Time // see Machine.stuckAt
	wake          chan struct{}

	// Only the goroutine of Run uses what follows.
	machine       *Machine
	playout       playout
	endBurst      func()      // see EndQuietBursts
	seats         []talk.Seat // by route; nil: not joined
	up            bool
	eventBatch    []event
	pendingSpeech []event // speech that waits for the floor
	packet        voice.Packet
	firstOfBurst  bool   // the next packet is the first of its burst
	heardNet      string // the net on which somebody talks
	txCommands    chan txCommand
	done          <-chan struct{} // closed when Run ends
	joinNow       func()          // is join, with the context of Run

	failedJoins int  // in a row
	alarmed     bool // the present call was reported as an emergency
}

// NewChannel makes a channel. It fails if the Config can't work.
func NewChannel(cfg Config, d Deps, air Air) (*Channel, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	c := &Channel{
		cfg: cfg, deps: d, air: air, id: d.NewID(), tracks: make(map[int]*track), wake: make(chan struct{}, 1),
		machine: NewMachine(cfg, d.NewID), seats: make([]talk.Seat, len(cfg.Routes)),
		txCommands: make(chan txCommand, 16), playout: playout{format: cfg.Format},
	}
	c.state = State{Name: cfg.Name, Unit: cfg.Unit, OwnKind: cfg.OwnKind}
	for _, r := range cfg.Routes {
		c.state.Groups, c.state.Nets = append(c.state.Groups, r.Group), append(c.state.Nets, r.Net)
	}
	c.packet.Codec = cfg.Format
	return c, nil
}

// EndQuietBursts makes the channel call end when a burst has had nothing to play for the given time, since its end
// may be lost. A repeated Carrier counts as a sign of life. end runs on the channel's goroutine, must not block, and
// calls Gone. Call EndQuietBursts before Run.
func (c *Channel) EndQuietBursts(after time.Duration, end func()) {
	c.playout.quiet, c.endBurst = after, end
}

// Up says whether the gateway can carry speech. A new channel can't until Up(true).
func (c *Channel) Up(on bool) { c.post(event{kind: onUp, on: on}) }

// Reaches says whether what the gateway sends arrives at the radio. While it doesn't, the channel is no listener of
// its groups, and its transmissions count as failed. They are still sent, since the fault may be over.
func (c *Channel) Reaches(ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if changed := c.unreached.Swap(!ok) == ok; changed {
		c.postLocked(event{kind: onReaches, on: ok})
	}
}

// Carrier says that somebody talks on the radio side. It may be repeated when more is known about the talker.
// A different talker needs Gone first.
func (c *Channel) Carrier(call Call) { c.post(event{kind: onCarrier, call: c.named(call)}) }

// Gone says that the talker on the radio side has stopped.
func (c *Channel) Gone() { c.post(event{kind: onCarrierGone}) }

// Speech passes on the next packet from the radio side, in Config.Format. missing is the number of packets
// lost before it. The payload is copied.
func (c *Channel) Speech(payload []byte, missing int) {
	c.post(event{kind: onRadioSpeech, payload: payload, missing: missing})
}

// State returns the channel's state.
func (c *Channel) State() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.state
	s.Stuck = due(c.stuckAt, time.Now())
	return s
}

// post queues an event for the channel's goroutine. It never blocks, because callers hold their own locks.
func (c *Channel) post(e event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.postLocked(e)
}

// postLocked is post for callers that hold c.mu.
func (c *Channel) postLocked(e event) {
	e.at = time.Now()
	if e.kind == onRadioSpeech {
		if c.queuedPackets == maxQueuedPackets {
			c.state.Lost++
			return
		}
		c.queuedPackets++
		var b []byte
		if n := len(c.freeBuffers); n > 0 {
			b, c.freeBuffers = c.freeBuffers[n-1], c.freeBuffers[:n-1]
		}
		e.payload = append(b[:0], e.payload...)
	}
	c.events = append(c.events, e)
	jobs.Poke(c.wake)
}

// Run carries speech until ctx ends.
func (c *Channel) Run(ctx context.Context) error {
	c.deps.Nets.add(c)
	defer c.deps.Nets.remove(c)
	var transmitter sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	c.done, c.joinNow = ctx.Done(), func() { c.join(ctx) }
	// The transmitter has its own goroutine, since keying may take a second.
	transmitter.Go(func() { c.transmit(ctx) })
	defer transmitter.Wait()
	defer stop()
	defer c.leave()
	timer, join := time.NewTimer(0), time.NewTicker(joinRetryInterval)
	defer timer.Stop()
	defer join.Stop()
	c.join(ctx)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-c.wake:
			c.handleEvents()
		case <-timer.C:
			c.tick()
		case <-join.C:
			c.join(ctx)
		}
		if at := soonest(c.machine.Deadline(), c.playout.deadline()); at.IsZero() {
			timer.Stop()
		} else {
			timer.Reset(time.Until(at))
		}
	}
}

// join joins the groups in which the channel has no seat yet.
func (c *Channel) join(ctx context.Context) {
	var missing []fusion.Number
	defer func() { c.noteMissing(missing) }()
	if !c.up && c.deps.Standby != nil && c.deps.Standby() {
		c.leave()
		return
	}
	for i, r := range c.cfg.Routes {
		if c.seats[i] != nil {
			continue
		}
		seat, err := c.deps.Talks.Join(ctx, fusion.GroupTalk(r.Group), &leg{c, i}, talk.JoinOptions{
			Name: c.cfg.Name, Via: "radio", Terminal: c.id, MayTalk: true, MayEmergency: c.cfg.MayEmergency, Net: r.Net,
			Gateway: cmp.Or(c.cfg.Gateway, c.cfg.Name),
		})
		if err != nil {
			c.deps.Log.Debug("a radio channel's group is not there",
				"channel", c.cfg.Name, "group", r.Group, "error", err)
			if fusion.FaultOf(err) == fusion.NotFound {
				missing = append(missing, r.Group)
			}
			continue
		}
		c.seats[i] = seat
		seat.Hold(!c.up)
	}
}

// noteMissing waits before it tells, since a node that starts may not have read its groups yet.
func (c *Channel) noteMissing(groups []fusion.Number) {
	const patience = 5 // tries
	if c.failedJoins++; len(groups) == 0 {
		c.failedJoins = 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state.Missing = nil; c.failedJoins > patience {
		c.state.Missing = groups
	}
}

func (c *Channel) leave() {
	for i, s := range c.seats {
		if s != nil {
			s.Leave()
			c.seats[i] = nil
		}
	}
}
