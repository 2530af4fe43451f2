package switchboard

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/budget"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Talks is the conversations that the switchboard opens and joins: a talk.Exchange.
type Talks interface {
	Join(context.Context, fusion.Talk, talk.Leg, talk.JoinOptions) (talk.Seat, error)
	OpenCall(id fusion.ID, halfDuplex bool) fusion.Talk
	CloseCall(t fusion.Talk, cause string)
}

// Config sets the switchboard's times and limits. Zero fields take the defaults in brackets.
type Config struct {
	Unanswered time.Duration `yaml:"unanswered"` // how long a unit rings [45 s]
	DutyAfter  time.Duration `yaml:"duty_after"` // after this the duty phone rings too [15 s]
	Overflow   time.Duration `yaml:"overflow"`   // after this the call goes to the next position [60 s]
	Greet      time.Duration `yaml:"-"`          // after this a waiting caller's line is answered, and hears why it waits [20 s]
	Retry      time.Duration `yaml:"-"`          // time between attempts for emergency calls that wait for a trunk [5 s]
	Queue      int           `yaml:"-"`          // new calls that may wait at one position [20]
	PickUp     string        `yaml:"-"`          // the code with which telephones pick up colleagues' calls; empty: none
	Calls      int           `yaml:"-"`          // live calls at once, besides those taken over from other nodes [500]
}

func (c Config) withDefaults() Config {
	setDefault := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	setDefault(&c.Unanswered, 45*time.Second)
	setDefault(&c.DutyAfter, 15*time.Second)
	setDefault(&c.Overflow, 60*time.Second)
	setDefault(&c.Greet, 20*time.Second)
	setDefault(&c.Retry, 5*time.Second)
	if c.Queue <= 0 {
		c.Queue = 20
	}
	if c.Calls <= 0 {
		c.Calls = 500
	}
	return c
}

// Deps is what the switchboard needs.
type Deps struct {
	// OnPhone reports whether a unit has a smartphone's page open. It may be nil.
	OnPhone func(fusion.Number) bool

	Talks     Talks
	Dialler   Dialler
	Directory Directory
	Fence     Fence // nil: there are no exercises
	Ties      Ties  // nil: there are no other sites
	Log       *slog.Logger
	NewID     func() fusion.ID
	Record    func(state.CallRecord) // stores a call's record; it may take its time

	// Lines returns how many lines a trunk has (0: unknown), and what other nodes hold of them. It may be nil, and
	// must not wait.
	Lines func(trunk string) (int, budget.Counts)

	// Dialling is called before a trunk is dialled, so that other nodes learn of the line before the exchange does.
	// It may be nil.
	Dialling func()

	// Abandoned is told of a telephone's emergency call that ended unanswered. It may be nil, and must not wait.
	Abandoned func(Call)

	// Voicemail begins a message to a site that couldn't be called. It may take its time, and may be nil.
	Voicemail func(Voicemail) Recording

	// TakeUp takes over a line of a node that is gone, with the result of its Carrier. It returns the line
	// once the far end has agreed. If it is nil, lines end with their node.
	TakeUp func(ctx context.Context, carried string) (Line, error)
}

// Switchboard serves all calls of a node. It implements Incoming and LineEvents. All methods are safe for
// concurrent use.
type Switchboard struct {
	cfg    Config
	deps   Deps
	ctx    context.Context // ends with Close
	cancel context.CancelFunc

	mu              sync.Mutex
	calls           map[fusion.ID]*liveCall
	lines           map[Line]*party
	outgoingByClass map[string]int             // number of outgoing calls for each class of service
	emergencyQueues map[string]*emergencyQueue // emergency calls that wait for a trunk, by emergency number
	watchers        jobs.Watchers[func(Call)]
	changes         []Call // changes to report once the lock is free
	reporting       bool   // a goroutine is reporting them
	closed          bool
	dialing         int                     // Dial calls that haven't returned
	early           map[Line]*earlyEvents   // events of lines that Dial hasn't returned yet
	afterDial       []func(context.Context) // pickups that may be for such a line
	wg              sync.WaitGroup

	refused map[refusedCall]time.Time // when recordMissed last recorded each caller
}

// earlyEvents is what a line did before Dial returned it.
type earlyEvents struct {
	rang, answered, ended bool
	cause                 Cause
}

// New makes a switchboard without calls.
func New(cfg Config, d Deps) *Switchboard {
	if d.Fence == nil {
		d.Fence = noFence{}
	}
	if d.Ties == nil {
		d.Ties = noTies{}
	}
	s := &Switchboard{
		cfg: cfg.withDefaults(), deps: d, calls: make(map[fusion.ID]*liveCall), lines: make(map[Line]*party),
		outgoingByClass: make(map[string]int), emergencyQueues: make(map[string]*emergencyQueue), early: make(map[Line]*earlyEvents),
		refused: make(map[refusedCall]time.Time),
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s
}

// Close ends all calls and accepts no more.
func (s *Switchboard) Close() {
	s.cancel()
	s.locked(func() {
		for _, c := range s.calls {
			s.finish(c, Normal)
		}
		s.closed = true
	})
	s.wg.Wait()
}

// locked runs f under the lock, and then calls the watchers without it, in the order of events. If another
// goroutine is already calling them, it reports these changes too.
func (s *Switchboard) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	if s.reporting {
		return
	}
	s.reporting = true
	for len(s.changes) > 0 {
		s.reportChanges()
	}
	s.reporting = false
}

// reportChanges reports the new changes. The caller holds the lock, which is released meanwhile.
func (s *Switchboard) reportChanges() {
	changes := s.changes
	s.changes = nil
	watchers := slices.Collect(s.watchers.All)
	s.mu.Unlock()
	defer s.mu.Lock()
	for _, c := range changes {
		for _, w := range watchers {
			w(c)
		}
	}
}

// background runs something slow without the lock. The caller holds the lock.
func (s *Switchboard) background(f func(ctx context.Context)) {
	run := func() {
		ctx, cancel := context.WithTimeout(s.ctx, 2*s.cfg.Unanswered)
		defer cancel()
		f(ctx)
	}
	if s.closed { // Close has stopped waiting
		go run()
		return
	}
	s.wg.Go(run)
}

// Calls lists the live calls, oldest first.
func (s *Switchboard) Calls() []Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := make([]Call, 0, len(s.calls))
	for _, c := range s.calls {
		if !c.pickup {
			list = append(list, c.Call)
		}
	}
	slices.SortFunc(list, func(a, b Call) int { return a.Started.Compare(b.Started) })
	return list
}

// Call returns one live call.
func (s *Switchboard) Call(id fusion.ID) (Call, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.calls[id]
	if c == nil {
		return Call{}, false
	}
	return c.Call, true
}

// Subscribe calls f with each change of a call. The last change has StatusEnded. f must not block.
func (s *Switchboard) Subscribe(f func(Call)) (cancel func()) {
	return s.watchers.Add(&s.mu, f)
}

// newCall adds a new call. The lock is held, as in everything below.
func (s *Switchboard) newCall(from Caller, status Status) *liveCall {
	now := time.Now()
	c := &liveCall{Call: Call{ID: s.deps.NewID(), Status: status, From: from, Since: now, Started: now}}
	if from.Trunk == "" { // a caller from outside knows of no exercise, and may really need help
		c.Exercise = s.deps.Fence.Exercise()
	}
	s.calls[c.ID] = c
	return c
}

// addLine adds a line to a call.
func (s *Switchboard) addLine(c *liveCall, line Line) *party {
	p := &party{line: line, call: c}
	s.lines[line] = p
	return p
}

func (s *Switchboard) setStatus(c *liveCall, status Status) {
	c.Status, c.Since = status, time.Now()
	s.publish(c)
}

// publish reports a call's new state to the watchers.
func (s *Switchboard) publish(c *liveCall) {
	c.Rev++
	c.Away = c.whyAway()
	s.planVideo(c)
	// Other nodes learn whether the call needs a line of this node, and how to take that line over.
	c.Lined, c.Carried = c.needsLine(), c.takeoverState()
	s.changes = append(s.changes, c.Call)
	if c.robot != nil {
		c.robot.Changed(c.Call)
	}
}

// setTimeout runs f under the lock after d, unless the call has ended or got a newer timeout.
func (s *Switchboard) setTimeout(c *liveCall, d time.Duration, f func()) {
	if c.timer != nil {
		c.timer.Stop()
	}
	var t *time.Timer
	t = time.AfterFunc(d, func() {
		s.locked(func() {
			if c.timer == t && c.Status != StatusEnded {
				f()
			}
		})
	})
	c.timer = t
}

// nextPhase is called when a call is rerouted. It stops the call's timers, and invalidates its background
// work.
func (s *Switchboard) nextPhase(c *liveCall) {
	for _, t := range []*time.Timer{c.timer, c.consoleCheck, c.greetingTimer} {
		if t != nil {
			t.Stop()
		}
	}
	c.timer, c.consoleCheck, c.greetingTimer = nil, nil, nil
	s.leaveEmergencyQueue(c, false)
	s.sendVoicemail(c)
	c.phase++
}

// finish ends a call with all its lines, once.
func (s *Switchboard) finish(c *liveCall, cause Cause) {
	if c.Status == StatusEnded {
		return
	}
	if c.voicemail != nil {
		cause = NoWay // however the caller has ended the recording
	}
	s.nextPhase(c)
	c.Cause = cause
	if c.referrer != nil {
		tellReferrer(c.referrer, NoAnswer)
	}
	for _, p := range c.parties() {
		s.drop(p, cause)
	}
	s.closeTalk(c, string(cause))
	s.releaseClassSlot(c)
	delete(s.calls, c.ID)
	if c.pickup { // a failed pickup is no missed call, and watchers don't know of it
		c.Status = StatusEnded
		return
	}
	rec := c.record(time.Now())
	s.setStatus(c, StatusEnded)
	if c.turnedAway() {
		s.logMissed(c.From, string(cause))
	}
	s.reportAbandoned(c.Call)
	// A robot's tries on a full trunk come by the hundred, and would read as if people were busy.
	robotFoundTrunkFull := c.robot != nil && c.foundNoLine
	if !robotFoundTrunkFull {
		s.background(func(context.Context) { s.deps.Record(rec) })
	}
}

// releaseClassSlot stops counting a call against the limit of its class of service.
func (s *Switchboard) releaseClassSlot(c *liveCall) {
	if c.class == "" {
		return
	}
	s.outgoingByClass[c.class]--
	if s.outgoingByClass[c.class] == 0 {
		delete(s.outgoingByClass, c.class)
	}
	c.class = ""
}

// closeTalk ends a call's conversation.
func (s *Switchboard) closeTalk(c *liveCall, cause string) {
	if t := c.Talk; !t.IsZero() {
		c.Talk = fusion.Talk{}
		s.background(func(context.Context) { s.deps.Talks.CloseCall(t, cause) })
	}
}

// drop hangs up one line.
func (s *Switchboard) drop(p *party, cause Cause) {
	if p.gone {
		return
	}
	p.gone = true
	delete(s.lines, p.line)
	s.unseat(p)
	line := p.line
	s.background(func(context.Context) { line.Hang(cause) })
}

func (s *Switchboard) unseat(p *party) {
	if p.seat == nil {
		return
	}
	seat := p.seat
	p.seat = nil
	p.line.Sit(nil, false)
	seat.Leave()
}

// seat moves a line into a conversation.
func (s *Switchboard) seat(p *party, t fusion.Talk, opt talk.JoinOptions, fullDuplex bool) error {
	s.unseat(p)
	seat, err := s.deps.Talks.Join(s.ctx, t, p.leg(), opt)
	if err != nil {
		return err
	}
	p.seat = seat
	p.line.Play(Silence)
	p.line.Sit(seat, fullDuplex)
	if p.call.Exercise != "" && p.call.robot == nil { // a robot announces the exercise itself
		p.line.Play(InExercise)
	}
	return nil
}

// callOptions returns the options with which a line joins a call's conversation.
func (s *Switchboard) callOptions(p *party) talk.JoinOptions {
	from := p.line.Caller()
	opt := talk.JoinOptions{Name: from.Name, Via: "phone", MayTalk: true, Mark: talk.CallMark(p.call.Exercise)}
	if from.Unit == 0 {
		opt.Via = "outside"
	}
	if owner := p.leg().Unit(); owner != from.Unit { // we have dialled the outside number of one of our people
		opt.Name = s.deps.Directory.Name(owner)
	}
	opt.Name = cmp.Or(opt.Name, from.Digits)
	return opt
}

// find returns a live call, or an error.
func (s *Switchboard) find(id fusion.ID) (*liveCall, error) {
	if c := s.calls[id]; c != nil {
		return c, nil
	}
	return nil, fusion.E(fusion.NotFound, "call_unknown", "no such call")
}

// withCall runs f on a live call under the lock.
func (s *Switchboard) withCall(id fusion.ID, f func(*liveCall) error) (err error) {
	s.locked(func() {
		var c *liveCall
		if c, err = s.find(id); err == nil {
			err = f(c)
		}
	})
	return err
}
