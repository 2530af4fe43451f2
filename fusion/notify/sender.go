package notify

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	// WriteAs commits a command. It returns when this node has applied it.
	WriteAs(ctx context.Context, t command.Type, id fusion.ID, by, from string, payload any) error
	// WriteOrHold commits a command that only adds something, or holds it on this node's disk.
	WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Deps are the dependencies of a Sender.
type Deps struct {
	Node       string
	Record     Record
	Means      Means
	Leads      func() bool
	Alive      func(node string) bool        // another node of the site can be reached
	Listening  func(unit fusion.Number) bool // a page of the unit is connected, at any node
	Registered func(unit fusion.Number) bool // its extension can ring
	// Raise raises an alert without waiting: escalation.Alarms.RaiseOf. May be nil.
	Raise func(device, key string, alert func() state.Alert)
	// Push sends a push message to the unit's phones. It doesn't wait for them.
	Push  func(ctx context.Context, unit fusion.Number, notice fusion.ID, text, exercise string)
	Store func(io.Reader) (hash string, err error) // stores a file at this node
	NewID func() fusion.ID
	Now   func() time.Time   // the wall clock, which may jump
	Jumps func() clock.Jumps // of that clock; it may be nil
	Log   *slog.Logger
	// OtherClocks returns the times of the other nodes and of the sites above. May be nil.
	OtherClocks func() []time.Time
	// ClocksAbove returns the clocks of the sites above, and AskClocks has them read anew. Both may be nil.
	ClocksAbove func() []clocks.SiteTimes
	AskClocks   func()
}

// Sender brings notices to people. Every node runs one.
type Sender struct {
	cfg          Config
	deps         Deps
	findings     *Batcher
	numbers      numberIndex
	terminals    *terminals
	texterList   atomic.Pointer[[]Texter]
	asyncCommits jobs.Group // findings that gateways report by callbacks
	numberPauses sync.Map   // the last NumberPause, by gateway
	wakeRounds   chan struct{}
	wakeLister   chan struct{}
	stale        atomic.Bool // a notice itself or the set of field terminals has changed

	peopleChanged atomic.Bool // since the lister has last looked

	lackLines  atomic.Bool
	dueOutside atomic.Int32
	callLimit  int // for this round's claims, so that two nodes don't both take the last free line

	// Only the goroutine of the rounds uses these.
	began            time.Time
	reviewed         time.Time
	site             fusion.Site
	notices          []*openNotice        // the open ones, the most urgent first
	unreachableSince map[string]time.Time // by node
	remoteTextAt     map[string]time.Time // when another node last began a text, by gateway
	lastFailure      string               // why the last round failed
	attempts         sync.WaitGroup

	mu       sync.Mutex
	running  map[fusion.ID]*attempt // this node's, until the record has their outcome
	gateways map[string]*gateway
	stats    Stats

	receiving sync.Mutex // two sources may bring the same warning at once
	unlisted  unlisted

	lives lives

	rosters    dutyroster.Cache
	tests      [2]*runningTest // the latest test call and test text; only the rounds use them
	stopsTests atomic.Bool
}

// New makes a Sender.
func New(cfg Config, d Deps) *Sender {
	s := &Sender{cfg: cfg, deps: d, wakeRounds: make(chan struct{}, 1), wakeLister: make(chan struct{}, 1),
		unreachableSince: make(map[string]time.Time),
		remoteTextAt:     make(map[string]time.Time), running: make(map[fusion.ID]*attempt), gateways: make(map[string]*gateway)}
	s.terminals = &terminals{record: d.Record, from: cfg.Unit, newID: d.NewID}
	s.SetTexters(d.Means.Texters)
	s.findings = NewBatcher(func(ctx context.Context, x state.Findings) error {
		return d.Record.WriteOrHold(ctx, command.NoticeFind, d.NewID(), x)
	})
	return s
}

// SetTexters replaces Means.Texters, also for the notices that are under way.
func (s *Sender) SetTexters(list []Texter) {
	list = append([]Texter{s.terminals}, list...)
	s.texterList.Store(&list)
	s.numbers.stale.Store(true)
}

func (s *Sender) texters() []Texter { return *s.texterList.Load() }

// Follow takes an event of the record, so that the Sender acts on it at once. It doesn't block.
func (s *Sender) Follow(e state.Event) {
	if e.Type == "unit" || e.Type == "contact" {
		s.numbers.stale.Store(true)
		s.peopleChanged.Store(true)
	}
	switch x := e.Data.(type) {
	case state.Notice, state.Peer:
		s.stale.Store(true)
		jobs.Poke(s.wakeLister)
		jobs.Poke(s.wakeRounds)
	case state.NoticeProgress:
		if jobs.Poke(s.wakeRounds); len(x.Recipients) == 0 { // another site has told something
			jobs.Poke(s.wakeLister)
		}
	case state.NoticeOutlet:
		jobs.Poke(s.wakeRounds)
	}
}

const (
	roundEvery = time.Second           // deadlines are as exact as this
	roundPause = 25 * time.Millisecond // lets changes gather
	// reviewEvery is the interval of the steps that scan all recipients. Texts are sent in every round.
	reviewEvery = roundEvery / 2
	// followerWait is how much later than the leader another node acts. It thus does only what the leader can't.
	followerWait = 2 * time.Second
)

// Run works until ctx ends.
func (s *Sender) Run(ctx context.Context) error {
	s.began = time.Now()
	s.stale.Store(true)
	var loops sync.WaitGroup
	loops.Go(func() { (&lister{Sender: s, known: make(map[fusion.ID]*listing)}).run(ctx) })
	loops.Go(func() { s.report(ctx) })
	loops.Go(func() { s.followOrders(ctx) })
	jobs.Poke(s.wakeRounds)
	for range jobs.EveryOrPoked(ctx, roundEvery, s.wakeRounds) {
		s.logNewFailure(ctx, &s.lastFailure, "warnings are held up", s.round(ctx))
		jobs.Pause(ctx, roundPause)
	}
	loops.Wait()
	s.attempts.Wait()
	s.asyncCommits.Close()
	return s.asyncCommits.Wait(context.WithoutCancel(ctx))
}

// logNewFailure logs a failure, unless it is the same as the last one.
func (s *Sender) logNewFailure(ctx context.Context, last *string, what string, err error) {
	reason := ""
	if err != nil {
		reason = fusion.ReasonOf(err)
	}
	if reason != "" && reason != *last && ctx.Err() == nil {
		s.deps.Log.WarnContext(ctx, what, "error", err)
	}
	*last = reason
}

// round is one pass of the Sender's loop: it reads the open notices, and starts the texts and calls that are due.
func (s *Sender) round(ctx context.Context) error {
	if err := s.refresh(); err != nil {
		return err
	}
	s.count()
	s.supervise(ctx)
	s.superviseTests(ctx)
	now := time.Now()
	if !s.deps.Leads() {
		now = now.Add(-followerWait)
	}
	// A step that fails doesn't keep the others from trying.
	err := cmp.Or(s.sendTexts(ctx, now), s.publish(ctx, now))
	if time.Since(s.reviewed) < reviewEvery {
		return err
	}
	s.reviewed = time.Now()
	return cmp.Or(err, s.placeCalls(ctx, now), s.releaseOrphans(ctx), s.keepDeadlines(ctx))
}

// commitTimeout limits how long a round waits for the record.
const commitTimeout = 10 * time.Second

func (s *Sender) write(ctx context.Context, t command.Type, payload any) error {
	return s.writeOnce(ctx, t, s.deps.NewID(), payload)
}

func (s *Sender) writeOnce(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	return s.deps.Record.WriteAs(ctx, t, id, "system", "", payload)
}
