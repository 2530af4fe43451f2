package live

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Link connects this node to the others of its site, by one path (a QUIC connection) to each. It also picks
// the arbiter; an epoch numbers an arbiter's period. It is safe for concurrent use.
type Link struct {
	cfg      Config
	topics   map[string]Handler               // don't change after Run
	handlers []Handler                        // in the order of registration
	routes   atomic.Pointer[map[string]route] // how each node is reached: directly, or through a third one

	mu              sync.Mutex
	peers           map[string]*peer // the other nodes of this site, by ID
	arbiter         Arbiter
	leaderlessSince time.Time // since when there is no leader; zero while there is one
	outdatedSince   time.Time // since when another node reports a later epoch than ours; zero if none does
	term            uint64    // this node's Raft term when it was last checked
	leads           bool      // whether this node was the Raft leader then
	followedEpoch   uint64    // the epoch of the arbiter that this node followed last
	startedAt       time.Time
	bootID          uint64 // random; lets the receivers of heartbeats notice a restart
	beatsSent       uint64 // heartbeats sent so far

	pathAccepted chan struct{} // wakes a node that was alone
	inbox        inbox         // what waits to be passed to the handlers
	strayed      atomic.Uint64 // frames that were unreadable or couldn't be delivered
}

// New returns a Link. Add the topics before Run.
func New(cfg Config) *Link {
	cfg.defaults()
	l := &Link{cfg: cfg, topics: make(map[string]Handler), peers: make(map[string]*peer), inbox: inbox{wake: make(chan struct{}, 1)}}
	l.pathAccepted = make(chan struct{}, 1)
	l.routes.Store(&map[string]route{})
	l.startedAt, l.bootID = cfg.Now(), l.randomNumber()
	l.leaderlessSince = l.startedAt
	return l
}

// Topic registers the handler of a topic. Call it before Run.
func (l *Link) Topic(name string, h Handler) *Topic {
	l.topics[name] = h
	l.handlers = append(l.handlers, h)
	return &Topic{link: l, name: name}
}

// Topic sends messages to the same topic on other nodes.
type Topic struct {
	link *Link
	name string
}

// Send sends a message to a node, in order. It drops the message if the node isn't up. It doesn't block.
func (t *Topic) Send(node string, body []byte) {
	t.link.mu.Lock()
	defer t.link.mu.Unlock()
	if p := t.link.peers[node]; p != nil && p.up {
		t.link.post(p, t.name, body)
	}
}

// Broadcast sends a message to every node that is up.
func (t *Topic) Broadcast(body []byte) {
	t.link.mu.Lock()
	defer t.link.mu.Unlock()
	for _, p := range t.link.peers {
		if p.up {
			t.link.post(p, t.name, body)
		}
	}
}

// Run runs the link until ctx ends.
func (l *Link) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	running.Go(func() { l.dispatch(ctx) })
	running.Go(func() { l.accept(ctx, &running) })
	ticker := jobs.NewTicker(ctx, l.cfg.Beat/2) // Beat is the time between heartbeats
	for sendBeats := false; ; sendBeats = !sendBeats {
		l.tick(ctx, &running, sendBeats)
		select {
		case <-ctx.Done():
			l.closePaths()
			return nil
		case <-ticker.NextEvery(l.tickPeriod()):
		case <-l.pathAccepted:
		}
	}
}

// tickPeriod lets a node sleep that leads a site without other nodes.
func (l *Link) tickPeriod() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.peers) == 0 && l.leads && l.arbiter == (Arbiter{Node: l.cfg.Self, Term: l.term}) {
		return time.Second
	}
	return l.cfg.Beat / 2
}

// closePaths closes all paths, so that their goroutines end.
func (l *Link) closePaths() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.peers {
		if p.path != nil {
			p.path.close("the node stops")
		}
	}
}

func (l *Link) accept(ctx context.Context, running *sync.WaitGroup) {
	for {
		path, err := l.cfg.Port.Accept(ctx)
		if err != nil {
			if ctx.Err() == nil {
				l.cfg.Log.Error("no more paths are accepted", "error", err)
			}
			return
		}
		l.mu.Lock()
		l.adoptPath(ctx, running, l.peer(path.Node()), path)
		first := len(l.peers) == 1
		l.mu.Unlock()
		if first {
			jobs.Poke(l.pathAccepted)
		}
	}
}

// tick dials nodes without a path, resends unacknowledged messages, and updates who is up. Every second tick
// sends heartbeats.
func (l *Link) tick(ctx context.Context, running *sync.WaitGroup, sendBeats bool) {
	term, leads := l.cfg.Standing() // in Raft
	nodes := l.cfg.Nodes()
	now := l.cfg.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if term != l.term || leads != l.leads {
		l.term, l.leads = term, leads
		sendBeats = true // tell the others at once
	}
	for id, address := range nodes {
		if id != l.cfg.Self {
			l.peer(id).address = address
		}
	}
	for id, p := range l.peers {
		_, isMember := nodes[id]
		l.dropIfLost(p, now)
		if !isMember && !p.up && p.path == nil {
			delete(l.peers, id)
			continue
		}
		// Only the node with the lower name dials, so that there aren't two paths. It also dials if a path is
		// silent: the other process may have restarted, which QUIC would notice only after seconds.
		weDial := isMember && l.cfg.Self < id
		dialDue := !l.pathAlive(p, now) && !p.dialing && !now.Before(p.redialAt)
		if weDial && dialDue && ctx.Err() == nil {
			p.dialing = true
			address := p.address
			running.Go(func() { l.dial(ctx, running, p, address) })
		}
	}
	l.reroute(now)
	l.chooseArbiter(now)
	for _, p := range l.peers {
		l.resend(p, now)
		if sendBeats {
			l.beat(p, now)
		}
	}
}

// pathAlive reports whether there is a path to p that brought a heartbeat recently, or has just been opened.
// cfg.Lost is the length of silence after which a node counts as down.
func (l *Link) pathAlive(p *peer, now time.Time) bool {
	return p.path != nil && (now.Sub(p.heardDirectly) <= l.cfg.Lost || now.Sub(p.opened) <= l.cfg.Lost)
}

const redialDelay = 200 * time.Millisecond

func (l *Link) dial(ctx context.Context, running *sync.WaitGroup, p *peer, address string) {
	dialCtx, cancel := context.WithTimeout(ctx, 2*time.Second)
	path, err := l.cfg.Port.Dial(dialCtx, address, p.id)
	cancel()
	l.mu.Lock()
	defer l.mu.Unlock()
	p.dialing = false
	if err != nil {
		p.redialAt = l.cfg.Now().Add(redialDelay)
		l.cfg.Log.Debug("a node is not reached", "node", p.id, "error", err)
		return
	}
	l.adoptPath(ctx, running, p, path)
}

// adoptPath makes path the one to p and serves it. A new path replaces the old one, since the other end saw a
// reason to open it. The caller holds l.mu.
func (l *Link) adoptPath(ctx context.Context, running *sync.WaitGroup, p *peer, path Path) {
	if ctx.Err() != nil || p.id == l.cfg.Self {
		_ = path.Close("not wanted")
		return
	}
	if p.path != nil {
		p.path.close("replaced")
	}
	queues := newPathQueues(ctx, path)
	p.path, p.opened = queues, l.cfg.Now()
	p.heardDirectly, p.hearsUs = time.Time{}, false
	running.Go(func() {
		queues.serve(l)
		l.mu.Lock()
		defer l.mu.Unlock()
		if p.path == queues {
			p.path, p.redialAt = nil, l.cfg.Now().Add(redialDelay)
			l.reroute(l.cfg.Now())
		}
	})
	l.beat(p, l.cfg.Now())
}

// peer returns the entry of a node and creates it if necessary. The caller holds l.mu.
func (l *Link) peer(id string) *peer {
	p := l.peers[id]
	if p == nil {
		p = &peer{id: id, localID: l.randomNumber()}
		l.peers[id] = p
	}
	return p
}

// randomNumber returns a random ID for this process, or for a session with another node. It is never 0.
func (l *Link) randomNumber() uint64 {
	var b [8]byte
	if _, err := l.cfg.Rand.Read(b[:]); err != nil {
		l.cfg.Log.Error("no random numbers", "error", err)
	}
	return max(1, binary.BigEndian.Uint64(b[:]))
}

// countStray counts a dropped frame.
func (l *Link) countStray(err error) {
	l.strayed.Add(1)
	if err != nil && !errors.Is(err, context.Canceled) {
		l.cfg.Log.Debug("a frame was dropped", "error", err)
	}
}
