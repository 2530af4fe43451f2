package intersite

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
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

// Link is a link to a neighbour that carries live datagrams: a transports.Link with transports.Live.
type Link interface {
	Neighbour() fusion.Site
	Profile() bearer.Profile
	Remote() string
	SendLive(datagram []byte) error
	ReceiveLive(ctx context.Context) ([]byte, error)
	Done() <-chan struct{}
}

// Talks is the node's conversations: a talk.Exchange.
type Talks interface {
	JoinSite(ctx context.Context, group fusion.Number, of fusion.Site, name string, leg talk.SiteLeg) (talk.SiteSeat, error)
	Lanes(group fusion.Number) int // how many legs a site has there: several in a conference
	State(t fusion.Talk) (talk.State, bool)
	Subscribe(f func(talk.State)) (cancel func())
	Audience(group fusion.Number) (hearing int, attended bool)
	Pass(groups map[fusion.Number]talk.GroupConfig)
}

// Config configures a Bridge. Zero durations take the defaults named here.
type Config struct {
	Self fusion.Site
	Node string // this node's ID
	// Tell sends a message to the other nodes of this site, in order and without blocking. They pass it to
	// Nodes.Hear. It is nil if there are no other nodes.
	Tell func(message []byte)
	// Pass sends a call's datagram to the other nodes in the same way. They give it to Passed.Hear.
	Pass  func(datagram []byte)
	Talks Talks
	Calls Calls // may be nil
	// Map returns the tree of sites: the same pointer until something changes. It must not block. If it is nil,
	// there is no tree.
	Map func() *branch.Map
	// Shared lists the groups that are shared with a site outside the tree. It is called once a second and must not
	// block.
	Shared func(with fusion.Site) []fusion.Number
	// Holders returns the other sites in a conference of ours. It is called once a second and must not block.
	// It is nil without conferences.
	Holders func(group fusion.Number) []fusion.Site
	Name    func(fusion.Site) string
	Beside  Rider // uses the bandwidth that speech leaves; may be nil
	// Watched returns the sites whose cameras people at this node ask for. It must not block, and may be nil.
	Watched func() tree.Set
	Planned func()        // is called after each new plan; it must not block, and may be nil
	Beat    time.Duration // time between messages while speech may cross; default 500 ms
	// A neighbour that wasn't heard for so long is gone; a little longer on a slow link; default 1.5 s.
	Quiet time.Duration
	// Codec2 makes a decoder of Codec2 at 2400 bit/s, which calls heard on any goroutine, with 20 ms at
	// codec.PCMRate for each frame. If it is nil, this node can't hear or send Codec2.
	Codec2 func(heard func(pcm []int16)) (Decoder, error)
	Now    func() time.Time
	Log    *slog.Logger
}

// Bridge connects one node's conversations with other sites. Its methods are safe for concurrent use.
type Bridge struct {
	cfg     Config
	running sync.WaitGroup

	mu         sync.Mutex
	ctx        context.Context // the context of Run; nil before
	stopped    bool
	sessions   map[*session]bool
	lastNumber uint64                // number of the newest session
	nodeLinks  map[string][]linkInfo // links of the other nodes of this site

	announceMu sync.Mutex // locked before mu

	plan             atomic.Pointer[branch.Plan]
	audience         atomic.Pointer[interests] // this node's listeners
	watched          atomic.Pointer[tree.Set]  // see Config.Watched
	disputed         atomic.Pointer[tree.Set]  // the neighbours whose links say different things
	planWake         chan struct{}
	planStale        atomic.Bool
	interestsChanged atomic.Bool // on a link of this node, so the other nodes must be told
}

// New makes a node's Bridge.
func New(cfg Config) *Bridge {
	cfg.Beat = cmp.Or(cfg.Beat, 500*time.Millisecond)
	cfg.Quiet = cmp.Or(cfg.Quiet, 1500*time.Millisecond)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Map == nil {
		noTree := new(branch.Map)
		cfg.Map = func() *branch.Map { return noTree }
	}
	if cfg.Watched == nil {
		cfg.Watched = func() tree.Set { return tree.Set{} }
	}
	if cfg.Planned == nil {
		cfg.Planned = func() {}
	}
	b := &Bridge{cfg: cfg, sessions: make(map[*session]bool), nodeLinks: make(map[string][]linkInfo),
		planWake: make(chan struct{}, 1)}
	b.plan.Store(new(branch.Plan))
	b.audience.Store(new(interests))
	b.watched.Store(new(tree.Set))
	b.disputed.Store(new(tree.Set))
	return b
}

// Run works until ctx ends. Then bursts of other sites end here.
func (b *Bridge) Run(ctx context.Context) error {
	b.mu.Lock()
	b.ctx = ctx
	b.mu.Unlock()
	defer b.cfg.Talks.Subscribe(b.handleTalkState)()
	b.keepPlan(ctx)
	b.mu.Lock()
	b.stopped = true
	b.mu.Unlock()
	b.running.Wait()
	return nil
}

// Up uses a link until it ends, if its profile allows live speech. Before and after Run, it does nothing.
func (b *Bridge) Up(link Link) {
	b.mu.Lock()
	defer b.mu.Unlock()
	p := link.Profile()
	if b.ctx == nil || b.stopped || p.Live.Rate <= 0 {
		return
	}
	l := newSession(b, link, p)
	b.lastNumber++
	l.number = b.lastNumber
	b.sessions[l] = true
	ctx := b.ctx
	b.running.Go(func() {
		l.run(ctx)
		b.mu.Lock()
		delete(b.sessions, l)
		b.mu.Unlock()
		b.announceLinks() // its neighbour may have been named as silent
	})
}

func (b *Bridge) allSessions() []*session {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Collect(maps.Keys(b.sessions))
}

// handleTalkState reacts to a change in a group here: it wakes the planner, and tells the sessions how many listen.
func (b *Bridge) handleTalkState(s talk.State) {
	if s.Talk.Group == 0 {
		return
	}
	if _, shared := b.cfg.Map().Groups[s.Talk.Group]; shared {
		jobs.Poke(b.planWake)
	}
	for _, l := range b.allSessions() {
		if l.shares(s.Talk.Group) {
			l.post(event{group: s.Talk.Group, hearing: countListeners(s), hasHearing: true})
		}
	}
}

func countListeners(s talk.State) int { return max(len(s.Seats)-len(s.Deaf), 0) }

// Watching returns whose cameras are asked for across each link.
func (b *Bridge) Watching() branch.Watching { return b.plan.Load().Watching }

// Status describes how one link carries speech.
type Status struct {
	Site    fusion.Site
	Bearer  string
	Remote  string
	Live    bool // the neighbour answers, so shared groups are connected
	Groups  int
	Sends   int     // bursts that are being sent there
	Room    int     // how many bursts the link could carry
	Refused uint64  // messages and speech for groups that aren't shared
	Dropped uint64  // datagrams that had no room here, or came too fast
	Bad     uint64  // malformed datagrams
	Fullest float64 // largest part of the bearer's budget that was used in one second, including pictures
}

// Status lists the links that carry live speech.
func (b *Bridge) Status() []Status {
	var out []Status
	for _, l := range b.allSessions() {
		out = append(out, l.status())
	}
	slices.SortFunc(out, func(a, b Status) int { return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Bearer, b.Bearer)) })
	return out
}

// Partners returns the other sites in a group (not partners in the glossary's sense), and whether each is heard live.
// Outside the tree, two sites that aren't the group's home hear each other through the home site.
func (b *Bridge) Partners(group fusion.Number) map[fusion.Site]bool {
	out := make(map[fusion.Site]bool)
	home := group.Site()
	reached, missing := home == b.cfg.Self || b.converses(home), b.Misses(group)
	present, inTree := b.plan.Load().Present[group]
	for _, site := range b.cfg.Holders(group) {
		switch {
		case inTree:
			out[site] = present.Has(site)
		case home == b.cfg.Self:
			out[site] = b.converses(site)
		default:
			out[site] = reached && !slices.Contains(missing, site)
		}
	}
	return out
}
