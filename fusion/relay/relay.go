package relay

import (
	"cmp"
	"context"
	"crypto/ecdh"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/relay/envelope"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The queues (queue.Letters) decide what is sent on which link, but never wait. Relay runs the goroutines
// around them: handle gives them each event as an input, and carryOut executes their outputs.

// anyLink is what all kinds of links have in common.
type anyLink interface {
	Neighbour() fusion.Site
	Profile() bearer.Profile
	Remote() string
	Done() <-chan struct{}
	Close(reason string)
}

// Link is a link to one neighbour by one bearer. Package transports documents its behaviour.
type Link interface {
	anyLink
	Send(level fusion.Precedence, frame []byte) error
	Receive(ctx context.Context) ([]byte, error)
}

// wideLink is a link that isn't thin: a Link, which carries our frames, or a BundleLink, which carries whole
// bundles.
type wideLink interface {
	anyLink
	send(queue.Send) error
	receive(context.Context) (queue.Received, error)
}

type frameLink struct{ Link }

func (l frameLink) send(x queue.Send) error { return l.Send(x.Level, x.Data) }

func (l frameLink) receive(ctx context.Context) (queue.Received, error) {
	data, err := l.Receive(ctx)
	return queue.Received{Data: data}, err
}

// Record is the site's record, as the node provides it.
type Record interface {
	queue.Record
	// Command makes a command. If id is zero, it gets a new request ID.
	Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error)
	// Propose returns once a command is committed. The Result says whether it was refused.
	Propose(ctx context.Context, c command.Command) (state.Result, error)
	// Wait returns once there is an event after the given one, or with ctx's error.
	Wait(ctx context.Context, after uint64) error
}

// Config configures a Relay.
type Config struct {
	Self   fusion.Site
	Key    op.Signer
	Record Record
	Files  Files            // nil: no contents (attachments, recordings) are exchanged
	Box    *ecdh.PrivateKey // the site's key, from which the keys of thin bearers are derived; nil: none
	// Elsewhere lists the sites that other nodes of this site have fast links to. It is nil if there are no
	// other nodes.
	Elsewhere func() []fusion.Site
	// Fetched lists sites, not contents: another node of this site fetches their contents, so that each comes only
	// once. It is nil if there are no other nodes.
	Fetched func() []fusion.Site
	// Pass gets each message about a content that this node can't use. It sends the message to the site's
	// other nodes, which call Passed. It must not block. It is nil if there are no other nodes.
	Pass func(queue.FileMessageIn)
	// AskNodes gets a neighbour's request for a content to whose owner this node has no link. It sends the request to
	// the site's other nodes, which call FetchForNode. It must not block. It is nil if there are no other nodes.
	AskNodes func(queue.Want)
	Texts    *Texts // shared by all thin bearers; nil: New makes one
	// Borders are the rules for bundles that go through foreign nodes, by bearer.ForeignNeighbour.
	Borders map[fusion.Site]queue.Border
	// Sound is called each second for another site's alert that has arrived but isn't in the record yet. It
	// may be nil.
	Sound func(state.Alert)
	// Clocks gets the clocks of the neighbours and of the sites above. If it is nil, none are compared.
	Clocks *clocks.Board
	// Failed is told why a link has ended, or can't send. It may be nil.
	Failed func(site fusion.Site, bearer string, err error)
	// RefusedPlea gets each typed call for help that the disk has refused. It may be nil.
	RefusedPlea func(fusion.ID, state.Message)
	// Help gets what may be a call for help of a refused terminal: help.Gate.Hear. It may be nil.
	Help func(help.Call) bool
	Now  func() time.Time
	Log  *slog.Logger
}

const (
	syncEvery      = time.Second           // how often the record is read without an event: another node may have changed it
	syncPause      = 20 * time.Millisecond // shortest time between two readings of the record
	maxHeldOctets  = 16 << 20              // received octets that aren't in the record; above that, links wait
	proposeTimeout = 30 * time.Second
)

// openLink is a link that is up.
type openLink struct {
	anyLink
	id         queue.LinkID
	toSend     chan queue.Send
	profile    bearer.Profile // the properties that the queues were last told
	carries    []fusion.Site  // the sites that a foreign node brings bundles to, as the queues were last told
	dropsAdded chan struct{}  // signals that drops has new entries
	drops      []uint64       // transfers on a thin link that need not go on; guarded by Relay.mu
	probes     thinProbes
	hearing    *bearer.Hearing // as the queues were last told; nil: never
	texts      bearer.Texts    // as the queues were last told
}

// Relay is the relay of one node. Safe for concurrent use.
type Relay struct {
	cfg          Config
	log          *slog.Logger
	wakeProposer chan struct{} // there may be something to propose
	spaceFreed   chan struct{} // signals that fewer received octets wait
	running      sync.WaitGroup
	fetch        fetchState
	reported     reports // status reports of foreign nodes on our bundles
	clockNotes   chan arrivedClockNote
	clocksWanted atomic.Bool // see AskClocksAbove
	keyless      keyless

	mu         sync.Mutex
	letters    *queue.Letters
	links      map[queue.LinkID]*openLink
	streams    map[deviceName]*deviceStream
	lastLinkID queue.LinkID
	ctx        context.Context // the context of Run; nil before
	stopped    bool
	traffic    Traffic
	probes     map[uint64]awaitedProbe // by nonce
}

// New makes a node's relay.
func New(cfg Config) *Relay {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Texts, cfg.Log = cmp.Or(cfg.Texts, new(Texts)), cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Relay{
		cfg: cfg, log: cfg.Log, wakeProposer: make(chan struct{}, 1), spaceFreed: make(chan struct{}, 1),
		links: make(map[queue.LinkID]*openLink), fetch: newFetchState(), probes: make(map[uint64]awaitedProbe),
		streams: make(map[deviceName]*deviceStream), clockNotes: make(chan arrivedClockNote, maxClockNotes),
		letters: queue.NewLetters(queue.LettersConfig{Self: cfg.Self, Key: cfg.Key, Record: cfg.Record,
			Borders: cfg.Borders, Came: logArrivals(cfg.Log), OpenEnvelope: envelope.Opener(cfg.Box)}),
	}
}

// Run runs the relay until ctx ends, and then closes all links. It calls ready once it accepts links.
func (r *Relay) Run(ctx context.Context, ready func(context.Context)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer r.running.Wait()
	defer cancel()
	r.mu.Lock()
	r.ctx = ctx
	r.mu.Unlock()
	defer r.closeAll()
	r.running.Go(func() { r.followRecord(ctx) })
	r.running.Go(func() { r.fetchAll(ctx) })
	r.running.Go(func() { r.announceUnrecordedAlerts(ctx) })
	if r.cfg.Box != nil && !r.cfg.Self.Terminal() {
		r.running.Go(func() { r.handOutNetKeys(ctx) })
	}
	if r.cfg.Clocks != nil {
		r.running.Go(func() { r.compareClocks(ctx) })
	}
	ready(ctx)
	r.propose(ctx)
	return nil
}

func (r *Relay) closeAll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopped = true
	for _, c := range r.links {
		c.Close("this node stops")
	}
}

// Up takes over a link that has come up. Before and after Run, it closes the link.
func (r *Relay) Up(l Link) { r.upWide(frameLink{l}, nil) }

func (r *Relay) upWide(l wideLink, carries []fusion.Site) {
	r.up(l, queue.LinkUp{Profile: l.Profile(), Carries: carries}, func(ctx context.Context, c *openLink) {
		r.running.Go(func() { r.send(c, r.watched(c, l)) })
		r.running.Go(func() { r.receive(ctx, c, l) })
	})
}

// up takes over a link and starts run for it. in has what the queues are told of it; the profile of a thin link differs
// there from the link's own.
func (r *Relay) up(l anyLink, in queue.LinkUp, run func(context.Context, *openLink)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx == nil || r.stopped {
		l.Close("this node does not carry")
		return
	}
	r.lastLinkID++
	c := &openLink{anyLink: l, id: r.lastLinkID, toSend: make(chan queue.Send, 4), profile: l.Profile(), carries: in.Carries,
		dropsAdded: make(chan struct{}, 1),
		probes:     thinProbes{toSend: make(chan uint64, 1), clockNotes: make(chan thinClockNote, 2)}}
	r.links[c.id] = c
	r.log.Info("a link to another site is up", "site", l.Neighbour(), "bearer", l.Profile().Name, "remote", l.Remote())
	in.Link, in.Neighbour = c.id, l.Neighbour()
	r.handleLocked(in)
	run(r.ctx, c)
}

// down removes a link that has ended.
func (r *Relay) down(c *openLink) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.links[c.id] != c {
		return
	}
	delete(r.links, c.id)
	r.log.Info("a link to another site is over", "site", c.Neighbour(), "bearer", c.Profile().Name, "remote", c.Remote())
	r.handleLocked(queue.LinkDown{Link: c.id})
}

// reject counts a refused message of a thin bearer.
func (r *Relay) reject(reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.letters.Rejected()[reason]++
}

// handle gives the queues an input and carries out the result.
func (r *Relay) handle(in queue.Input) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handleLocked(in)
}

// handleLocked is handle for a caller that holds mu.
func (r *Relay) handleLocked(in queue.Input) { r.carryOut(r.letters.Handle(r.cfg.Now(), in)) }

// Passed takes what another node of this site has offered with Config.Pass.
func (r *Relay) Passed(x queue.FileMessageIn) {
	x.Passed = true // so that it isn't passed on again
	r.handle(queue.Heard{Site: x.From})
	r.handle(x)
}

// carryOut carries out the queue's outputs. The caller holds mu. It doesn't block, because a link gets a
// frame only when it has asked for one.
func (r *Relay) carryOut(out []queue.Output) {
	for _, x := range out {
		switch x := x.(type) {
		case queue.Send:
			if c := r.links[x.Link]; c != nil {
				r.traffic.SentOctets += uint64(len(x.Data))
				c.toSend <- x
			}
		case queue.Drop:
			if c := r.links[x.Link]; c != nil {
				c.drops = append(c.drops, x.Transfer)
				jobs.Poke(c.dropsAdded)
			}
		case queue.Break:
			if c := r.links[x.Link]; c != nil {
				r.log.Warn("a link to another site is ended", "site", c.Neighbour(), "remote", c.Remote(), "reason", x.Reason)
				go c.Close(x.Reason)
			}
		case queue.Stray: // a message about a content that this node can't use
			if r.cfg.Pass != nil {
				r.cfg.Pass(queue.FileMessageIn(x))
			}
		case queue.ProbeAnswered:
			r.probeAnswered(x)
		case queue.ClockNote:
			r.clockNoteArrived(x)
		case queue.Met:
			r.log.Info("another site answers", "site", x.Neighbour)
		default:
			if r.cfg.Files != nil {
				r.onContent(x)
			}
		}
	}
	for _, d := range r.streams {
		jobs.Poke(d.wake)
	}
	jobs.Poke(r.wakeProposer)
}

// send asks for something to send whenever the link has room.
func (r *Relay) send(c *openLink, l wideLink) {
	defer r.down(c)
	for {
		r.handle(queue.Room{Link: c.id})
		select {
		case x := <-c.toSend:
			if err := l.send(x); err != nil {
				c.Close("it cannot be sent on")
				return
			}
		case <-c.Done():
			return
		}
	}
}

// receive reads from a link, but waits while too much isn't in the record yet.
func (r *Relay) receive(ctx context.Context, c *openLink, l wideLink) {
	for {
		x, err := l.receive(ctx)
		if err != nil {
			r.linkFailed(c, err)
			c.Close("it cannot be received on")
			return
		}
		x.Link = c.id
		r.handle(x)
		if !r.waitForRoom(c) {
			return
		}
	}
}

// waitForRoom waits while too many received octets aren't in the record yet. It returns false if the link has
// ended.
func (r *Relay) waitForRoom(c *openLink) bool {
	for r.unstoredOctets() > maxHeldOctets {
		select {
		case <-r.spaceFreed:
			jobs.Poke(r.spaceFreed) // other links may wait too
		case <-c.Done():
			return false
		case <-time.After(syncPause):
		}
	}
	return true
}

func (r *Relay) unstoredOctets() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Held() + r.fetch.octets
}

// followRecord reads the record again whenever it has changed.
func (r *Relay) followRecord(ctx context.Context) {
	changed := make(chan struct{}, 1)
	r.running.Go(func() { r.awaitEvents(ctx, changed) })
	for range jobs.EveryOrPoked(ctx, syncEvery, changed) {
		r.updateProfiles()
		if err := r.sync(); err != nil && ctx.Err() == nil {
			r.log.WarnContext(ctx, "what other sites are owed cannot be read", "error", err)
		}
	}
}

// awaitEvents pokes changed after each event, but at most once in syncPause.
func (r *Relay) awaitEvents(ctx context.Context, changed chan<- struct{}) {
	for {
		last, _ := state.Look(r.cfg.Record, (*state.View).LastEvent) // sync logs an unreadable record
		jobs.Poke(changed)
		if !jobs.Pause(ctx, syncPause) {
			return
		}
		if err := r.cfg.Record.Wait(ctx, last); err != nil && !jobs.Pause(ctx, syncEvery) { // the record may be closed
			return
		}
	}
}

// updateProfiles tells the queues when a link's properties have changed. A satellite modem gets slower in the
// rain.
func (r *Relay) updateProfiles() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.links {
		if p := c.Profile(); p.Rate != c.profile.Rate || p.Delay != c.profile.Delay {
			c.profile = p
			r.carryOut(r.letters.Handle(r.cfg.Now(), queue.Weather{Link: c.id, Rate: p.Rate, Delay: p.Delay}))
		}
		if l, ok := c.anyLink.(stationLink); ok {
			if h := l.Hearing(); c.hearing == nil || h.Silent != c.hearing.Silent || !slices.Equal(h.Hears, c.hearing.Hears) {
				c.hearing = &h
				r.handleLocked(queue.Hearing{Link: c.id, Hearing: h})
			}
		}
		if l, ok := c.anyLink.(sharedLink); ok {
			if t := l.Texts(); t != c.texts {
				c.texts = t
				r.handleLocked(queue.Texts{Link: c.id, Texts: t})
			}
		}
		if l, ok := c.anyLink.(*bundleLink); ok && !slices.Equal(l.Carries(), c.carries) {
			c.carries = l.Carries()
			r.carryOut(r.letters.Handle(r.cfg.Now(), queue.Carries{Link: c.id, Sites: c.carries}))
		}
	}
}

// Plan sets the planned contacts with other sites. Letters may be held for them.
func (r *Relay) Plan(contacts []queue.Contact) { r.handle(queue.Plan{Contacts: contacts}) }

// WatchLocations says that somebody looks at locations. Those of other sites then come for some minutes.
func (r *Relay) WatchLocations() { r.handle(queue.WatchLocations{}) }

// sync reads from the record what other sites are owed, and queues it.
func (r *Relay) sync() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	out, err := r.letters.Sync(r.cfg.Now())
	r.carryOut(out)
	return err
}

// propose brings into the record what is due, one command at a time for each neighbour.
func (r *Relay) propose(ctx context.Context) {
	var inFlight sync.WaitGroup
	defer inFlight.Wait()
	tick := jobs.NewTicker(ctx, syncEvery) // on a busy site, a timer that each event restarts would never fire
	for {
		p, wakeAt := r.nextProposal()
		if p != nil {
			inFlight.Go(func() { r.settle(ctx, p) })
			continue
		}
		wait := untilNextEvent
		if !wakeAt.IsZero() {
			wait = max(wakeAt.Sub(r.cfg.Now()), time.Millisecond)
		}
		timer := time.NewTimer(wait)
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-r.wakeProposer:
		case <-timer.C:
			r.handle(queue.Tick{})
		case <-tick.Next():
			r.handle(r.tickInput())
		}
		timer.Stop()
	}
}

// tickInput returns the input for time that has passed. Any input lets time pass, so with other nodes we
// use the occasion to report which sites they reach.
func (r *Relay) tickInput() queue.Input {
	if r.cfg.Elsewhere == nil {
		return queue.Tick{}
	}
	return queue.Elsewhere{Sites: r.cfg.Elsewhere()}
}

func (r *Relay) nextProposal() (*queue.Proposal, time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Next(r.cfg.Now())
}

// settle commits a proposal and gives the queues the result, so that they can answer the neighbour.
func (r *Relay) settle(ctx context.Context, p *queue.Proposal) {
	err := r.commitLetters(ctx, p)
	if err != nil && ctx.Err() == nil {
		r.log.WarnContext(ctx, "what came from other sites waits", "error", err)
	}
	r.mu.Lock()
	if x, ok := p.Payload.(state.RelayTaking); ok && err == nil {
		r.traffic.TakenLetters += uint64(len(x.Letters))
	}
	r.carryOut(r.letters.Settled(r.cfg.Now(), p, err))
	r.mu.Unlock()
	jobs.Poke(r.spaceFreed)
	if err := r.sync(); err != nil && ctx.Err() == nil {
		r.log.WarnContext(ctx, "what other sites are owed cannot be read", "error", err)
	}
}

func (r *Relay) commit(ctx context.Context, p *queue.Proposal) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	cmd, err := r.cfg.Record.Command(p.Type, fusion.ID{}, "relay", p.Payload)
	if err != nil {
		return err
	}
	res, err := r.cfg.Record.Propose(ctx, cmd)
	if err := errors.Join(err, res.Err()); err != nil {
		return fmt.Errorf("bring into the record: %w", err)
	}
	return nil
}
