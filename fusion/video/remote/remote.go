package remote

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/talk/branch"
	"github.com/guantong-net/guantong/fusion/video"
)

// ownSite stands for our own site in Neighbour.Site and video.Info.Site.
const ownSite fusion.Site = 0

// Neighbour identifies the other end: a node of this site, or another site.
type Neighbour struct {
	Node string
	Site fusion.Site // 0: a node of our site
}

// Way is the current link to a neighbour. Its methods may be called from any goroutine. They never wait, and
// call nothing of this package.
type Way interface {
	// Send sends a datagram and doesn't keep it. It returns false if there is no room now, and the datagram
	// is then offered again. If control is true, it is a short control message that must be sent even if
	// pictures have no room.
	Send(datagram []byte, control bool) bool
	// Room returns what pictures may use of the link now, without the share of speech.
	Room() bearer.Live
	// Delay returns the delay of the link in one direction.
	Delay() time.Duration
}

// Config is the configuration of an Exchange.
type Config struct {
	Self   fusion.Site
	Switch *video.Switch
	// The groups whose pictures are shared with a site; must not block.
	Shared func(with fusion.Site) []fusion.Number
	// Further groups that a source is being shown to in a conference (会商); must not block; nil: none.
	Shown func(source fusion.ID) []fusion.Number
	// The requests for cameras along the tree; must not block; nil: there is no tree.
	Watching func() branch.Watching
	// Whether this site has a group; must not block; nil: it has all.
	Has func(group fusion.Number) bool
	// Whether a site is a neighbour; must not block; nil: all are.
	Enrolled func(fusion.Site) bool
	Life     uint32 // identifies this run of the process, so that neighbours notice a restart
	Now      func() time.Time
	Log      *slog.Logger
}

// Exchange connects our switch with those of the neighbours. Its methods may be called from any goroutine.
// Locks are taken in this order: peer.controlMu or inbound.mu, a video.Source's lock, Exchange.mu, peer.mu.
type Exchange struct {
	cfg      Config
	wakeup   chan struct{}
	changed  chan struct{} // signals that stale was set
	stale    atomic.Bool   // the lists of sources for the neighbours must be updated
	encoders encoderCache
	requests requests
	watching atomic.Pointer[branch.Watching] // as the offers were last judged

	mu      sync.Mutex
	peers   map[Neighbour]*peer
	sources map[fusion.ID]*remoteSource
	listing listing // only for the goroutine that makes the lists
}

// New makes an Exchange. The caller must start Run.
func New(cfg Config) *Exchange {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Shared == nil {
		cfg.Shared = func(fusion.Site) []fusion.Number { return nil }
	}
	if cfg.Shown == nil {
		cfg.Shown = func(fusion.ID) []fusion.Number { return nil }
	}
	if cfg.Watching == nil {
		cfg.Watching = func() branch.Watching { return branch.Watching{} }
	}
	if cfg.Has == nil {
		cfg.Has = func(fusion.Number) bool { return true }
	}
	if cfg.Enrolled == nil {
		cfg.Enrolled = func(fusion.Site) bool { return true }
	}
	if cfg.Life == 0 {
		cfg.Life = max(uint32(cfg.Now().UnixMilli()), 1)
	}
	x := &Exchange{cfg: cfg, wakeup: make(chan struct{}, 1), changed: make(chan struct{}, 1),
		peers:   make(map[Neighbour]*peer),
		sources: make(map[fusion.ID]*remoteSource), requests: requests{at: make(map[fusion.Site]time.Time)}}
	x.watching.Store(new(branch.Watching))
	return x
}

// idleEvery is the time between two checks when nothing is being sent.
const idleEvery = 250 * time.Millisecond

// sleepEvery is the same without any stream.
const sleepEvery = time.Second

// Run sends what is due until ctx ends.
func (x *Exchange) Run(ctx context.Context) error {
	unsubscribe := x.cfg.Switch.Subscribe(x.Changed)
	defer unsubscribe()
	var listUpdater sync.WaitGroup
	listUpdater.Go(func() { x.runListUpdates(ctx) })
	t, idle := time.NewTimer(sleepEvery), jobs.NewTicker(ctx, sleepEvery)
	defer t.Stop()
	for {
		idleUntil := x.cfg.Now().Add(sleepEvery)
		if next := x.tick(); next.Before(idleUntil) {
			t.Reset(max(next.Sub(x.cfg.Now()), time.Millisecond))
		} else {
			t.Stop()
		}
		select {
		case <-ctx.Done():
			listUpdater.Wait()
			x.shutDown()
			return nil
		case <-t.C:
		case <-idle.Next():
		case <-x.wakeup:
		}
	}
}

// shutDown removes the remote sources from the switch and ends all streams to neighbours.
func (x *Exchange) shutDown() {
	x.mu.Lock()
	list := slices.Collect(maps.Values(x.sources))
	clear(x.sources)
	x.mu.Unlock()
	for _, src := range list {
		src.remove()
	}
	for _, p := range x.allPeers() {
		p.endStreams()
	}
}

// tick does what is due and returns when to call it again.
func (x *Exchange) tick() time.Time {
	now := x.cfg.Now()
	at := now.Add(sleepEvery)
	for _, p := range x.allPeers() {
		if next := p.tick(now); next.Before(at) {
			at = next
		}
	}
	return at
}

func (x *Exchange) allPeers() []*peer {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Collect(maps.Values(x.peers))
}

// Changed says that the switch's sources have changed, or whom they are shown to (Config.Shown). It takes no
// lock.
func (x *Exchange) Changed() {
	x.stale.Store(true)
	jobs.Poke(x.changed)
}

// Review says that Config.Watching may have a new answer. It takes no lock.
func (x *Exchange) Review() { jobs.Poke(x.changed) }

// From returns the neighbour that a source comes from, or came from last. The zero Neighbour means a source
// of this node, or an unknown one.
func (x *Exchange) From(id fusion.ID) Neighbour {
	x.mu.Lock()
	src := x.sources[id]
	var sender Neighbour
	if src != nil && src.lastSender != nil {
		sender = src.lastSender.neighbour
	}
	x.mu.Unlock()
	if !x.isRemote(id) {
		return Neighbour{}
	}
	return sender
}

func (x *Exchange) wake() { jobs.Poke(x.wakeup) }

// Up sets the link to a neighbour.
func (x *Exchange) Up(n Neighbour, w Way) {
	x.mu.Lock()
	p := x.peers[n]
	if p == nil {
		p = newPeer(x, n)
		x.peers[n] = p
	}
	x.mu.Unlock()
	x.Changed()
	p.up(w)
	x.updateAllSources()
	x.wake()
}

// Down says that a link is down. The latest of those that are still up is used.
func (x *Exchange) Down(n Neighbour, w Way) {
	if p := x.peer(n); p != nil && p.down(w) {
		x.updateAllSources()
	}
}

func (x *Exchange) peer(n Neighbour) *peer {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.peers[n]
}

// Hear handles a datagram from a neighbour and doesn't keep it. Several goroutines may call it for one
// neighbour.
func (x *Exchange) Hear(n Neighbour, datagram []byte) {
	if p := x.peer(n); p != nil {
		p.receive(datagram)
	}
}

// Status describes the connection to a neighbour.
type Status struct {
	Neighbour
	Up       bool
	Offered  int           // our sources that it knows
	Known    int           // its sources that we know
	Goes     int           // streams to it
	Comes    int           // streams from it
	Sent     uint64        // picture and repair datagrams sent, without retransmissions
	Mended   uint64        // lost datagrams that were restored from others
	Again    uint64        // datagrams sent again
	Missed   uint64        // datagrams that never arrived
	Strange  uint64        // datagrams that were unreadable or not requested
	Unsaid   uint64        // list entries that weren't sent because they are too long for a datagram
	Backlog  time.Duration // the longest among the streams to it
	RoomRate int64         // bit/s available for pictures
}

// Status lists all neighbours.
func (x *Exchange) Status() []Status {
	var out []Status
	for _, p := range x.allPeers() {
		out = append(out, p.status())
	}
	slices.SortFunc(out, func(a, b Status) int { return a.Neighbour.compare(b.Neighbour) })
	return out
}
