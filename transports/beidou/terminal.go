package beidou

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
	"github.com/guantong-net/guantong/transports/outbox"
)

// Config configures a Terminal.
type Config struct {
	Name string // name of the gateway, shown to people
	Port string // name of its port, shown to people
	// Open opens the port to the terminal. It is called again whenever the terminal was unplugged. Closing
	// the port must end a pending Read.
	Open    func(ctx context.Context) (io.ReadWriteCloser, error)
	Dialect Dialect
	Bits    int    // size of a message, if it differs from what the terminal reports; 0: as reported
	Cards   *Cards // shared by all terminals of the machine
	Now     func() time.Time
	Log     *slog.Logger
	// Peers are the cards of our other sites and field terminals. Their messages in the coding Code are
	// packets of the relay, and Bearer makes links to them.
	Peers []Peer
	// Announced is the card that other sites were told to write to; 0: none.
	Announced Number
	// Broadcast is the address at which a command card reaches all its subordinate cards (通播);
	// 0: the one that the card reports.
	Broadcast Number
	// Clear says that the station's licence forbids encryption.
	Clear bool
	// IsHandset finds the cards of known people. All that they send is passed on, in whatever coding or
	// sentence. It may be nil.
	IsHandset func(Number) bool
	// Profile chooses the envelope of our texts to handsets, unless Profiles has another for one.
	Profile  Profile
	Profiles map[Number]Profile
	// Help is called for each call for help, whose text may be empty and whose place may be nil. It must not
	// block. If it is nil, Words is called instead.
	Help func(from Number, text string, lat, lon *float64)
	// Words is called for each text, and Located for each position with its time. They must not block. May be
	// nil.
	Words   func(from Number, text string)
	Located func(Report, time.Time)
	// Time gets the satellites' time, and must not block. If it is nil, the terminal isn't asked for that.
	Time func(time.Time)
}

// Condition is the state of a terminal.
type Condition string

// The conditions.
const (
	Unplugged Condition = "unplugged" // there is no port
	Mute      Condition = "mute"      // there is a port, but nothing answers
	Cardless  Condition = "no_card"
	Doubled   Condition = "doubled" // another terminal here has a card with the same number
	Ready     Condition = "ready"
	Held      Condition = "held" // it doesn't send at present; Why has the reason
)

// works tells whether the terminal has a known card that no other terminal here has.
func (c Condition) works() bool { return c == Ready || c == Held }

// Status is what a console shows about a terminal.
type Status struct {
	Name      string
	Condition Condition
	Why       Reason // the reason for Held
	Card      Card
	Beams     Beams
	Next      time.Time // when the card may send
	Waiting   int       // messages
	Sent      uint64    // messages sent
	Received  uint64
	Refused   uint64    // messages that the terminal refused to send
	Unsent    int       // attempts since the last sent message that have failed without a reason
	Bad       uint64    // lines without a valid sentence
	Strange   uint64    // messages in the coding Code from cards that are neither peers nor handsets
	Overheard uint64    // messages for other cards
	Heard     time.Time // when the terminal last said anything
	Since     time.Time // since when it has been ready, or not
	Fault     string
}

// Terminal is a Beidou terminal at this machine. It is safe for concurrent use.
type Terminal struct {
	cfg  Config
	log  *slog.Logger
	poke chan struct{} // wakes the session when a message is queued
	tap  capture.Tap
	ear  transports.Ear

	mu          sync.Mutex
	status      Status
	reported    Card // as the terminal reports it; see usableCard
	selfCheck   selfCheck
	sizes       sizeFinder
	outbox      outbox.Queue[*queued] // the messages that wait until the card may send (a slot)
	inFlight    *queued               // the message whose first part the terminal has, without an answer yet
	textLeftAt  time.Time             // when a part of a text last left
	stopped     bool
	noBroadcast bool                   // the system has refused a broadcast
	links       map[Number]*link       // links to the peers, while it can send
	lastForeign map[Number]lastForeign // by handset
	lastProfile map[Number]Profile     // the form in which each handset last wrote
	changed     chan struct{}          // signals Bearer that the condition has changed
}

// New returns a terminal. It accepts messages, but does nothing before Run.
func New(cfg Config) *Terminal {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.IsHandset == nil {
		cfg.IsHandset = func(Number) bool { return false }
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Terminal{cfg: cfg, log: cfg.Log.With("terminal", cfg.Name), poke: make(chan struct{}, 1),
		changed: make(chan struct{}, 1), status: Status{Name: cfg.Name, Condition: Unplugged},
		lastForeign: make(map[Number]lastForeign), lastProfile: make(map[Number]Profile)}
}

// Status returns the terminal's status.
func (t *Terminal) Status() Status {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.status
	s.Waiting = t.outbox.Len()
	if s.Condition.works() {
		s.Next = t.cfg.Cards.next(s.Card.Number, s.Card.Period)
	}
	return s
}

// Send queues a message; the most urgent one is sent first. After an error Done isn't called. Calling
// cancel removes the message and passes ErrTakenBack to Done, unless the terminal has it already. If the queue
// is full, a less urgent message makes room, and its Done gets ErrFull.
func (t *Terminal) Send(m Message) (cancel func(), err error) {
	q := &queued{Message: m, since: t.cfg.Now()}
	evicted, err := t.enqueue(q)
	if err != nil {
		return nil, err
	}
	if evicted != nil {
		evicted.done(ErrFull)
	}
	return func() { t.takeBack(q) }, nil
}

// enqueue adds a message to the outbox. It returns the message that had to make room, or nil.
func (t *Terminal) enqueue(q *queued) (evicted *queued, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped {
		return nil, ErrStopped
	}
	evicted, fits := t.outbox.MakeRoom(q.Level, maxWaiting, func(x *queued) bool { return x == t.inFlight })
	if !fits {
		return nil, ErrFull
	}
	t.outbox.Add(q.Level, q)
	t.wake()
	return evicted, nil
}

func (t *Terminal) takeBack(q *queued) {
	t.mu.Lock()
	removed := q != t.inFlight && t.outbox.Remove(q)
	if q == t.inFlight {
		q.cancelled = true
	}
	t.mu.Unlock()
	if removed {
		q.done(ErrTakenBack)
	}
}

func (t *Terminal) wake() { jobs.Poke(t.poke) }

const (
	reopenAfter    = time.Second // first pause before the port is reopened
	maxReopenAfter = 10 * time.Second
)

// work runs sessions with the terminal until ctx ends. Messages that still wait then get ErrStopped.
func (t *Terminal) work(ctx context.Context) {
	defer t.finish()
	backoff := jobs.Backoff{First: reopenAfter, Longest: maxReopenAfter}
	backoff.Reconnect(ctx, maxReopenAfter, func() {
		port, err := t.cfg.Open(ctx)
		if err == nil {
			err = t.serve(ctx, t.tap.Port(port, capture.Stream{}))
			t.cfg.Cards.release(t)
		}
		t.markUnplugged(ctx, err)
	})
}

// markUnplugged resets the status after the port has failed. The message in flight stays in the outbox for
// the next session, unless its sender has taken it back.
func (t *Terminal) markUnplugged(ctx context.Context, err error) {
	t.mu.Lock()
	if q := t.inFlight; q != nil && q.cancelled && t.outbox.Remove(q) {
		defer q.done(ErrTakenBack) // runs after the unlock
	}
	defer t.mu.Unlock()
	was := t.status.Condition
	t.setCondition(Unplugged)
	t.status.Card, t.status.Beams, t.status.Fault = Card{}, nil, ""
	t.reported, t.inFlight = Card{}, nil
	t.signalChange()
	if err != nil && ctx.Err() == nil {
		t.status.Fault = err.Error()
		if was != Unplugged {
			t.log.WarnContext(ctx, "a Beidou terminal is gone", "error", err)
		}
	}
}

// setCondition sets the condition. The caller holds mu.
func (t *Terminal) setCondition(c Condition) {
	if (c == Ready) != (t.status.Condition == Ready) {
		t.status.Since = t.cfg.Now()
	}
	t.status.Condition = c
}

func (t *Terminal) finish() {
	t.mu.Lock()
	t.stopped = true
	left := t.outbox.RemoveAll()
	t.mu.Unlock()
	for _, q := range left {
		q.done(ErrStopped)
	}
}

func (q *queued) done(err error) {
	if q.Done != nil {
		q.Done(err)
	}
}

// These errors end a session. The port is then reopened.
var (
	errSilent = errors.New("beidou: the terminal does not answer")
	errGone   = errors.New("beidou: the port is gone")
)

// serve runs one session, until the port is closed or fails.
func (t *Terminal) serve(ctx context.Context, port io.ReadWriteCloser) error {
	ctx, cancel := context.WithCancel(ctx)
	s := &session{Terminal: t, port: port, reports: make(chan any, 16), readErr: make(chan error, 1)}
	var workers sync.WaitGroup
	workers.Go(func() { <-ctx.Done(); _ = port.Close() }) // this ends both a pending read and a blocked write
	workers.Go(func() { s.readErr <- s.read(ctx) })
	err := s.run(ctx)
	cancel()
	workers.Wait()
	return err
}
