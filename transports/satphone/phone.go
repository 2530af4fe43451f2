package satphone

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/warthog618/sms"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
)

// Config configures a Phone.
type Config struct {
	Name string // the trunk for outgoing calls; also shown to people
	Port string // where the phone is connected; only shown to people
	// Open opens the port to the modem, and is called again after the phone was disconnected or has hung.
	// Closing the port must end a pending Read.
	Open func(ctx context.Context) (io.ReadWriteCloser, error)
	// Reset switches the power off and on if a modem hangs and doesn't recover. It may be nil.
	Reset func(ctx context.Context) error
	// Sound opens the audio port for one call: PCM, 16 kHz, mono, signed 16 bit, little-endian, in real time.
	// If it is nil, there are no calls.
	Sound func(ctx context.Context) (Sound, error)
	PIN   string // of the card; tried once
	// Peers are the phones of other sites. Lowest is the least urgent level of relay packets that are sent
	// there.
	Peers  []Peer
	Lowest fusion.Precedence
	Clear  bool // the station's licence forbids encryption
	Keys   bool // callers press * to talk and # to stop; else they just speak

	Events   switchboard.LineEvents
	Incoming switchboard.Incoming
	// Message accepts a received text, which is then deleted from the card. After an error it stays there,
	// unless the error means that the text can never be accepted (fusion.BadRequest, NotAllowed, Conflict).
	// The sender's number may be forged.
	Message func(ctx context.Context, from, text string, at time.Time) error

	NewID func() fusion.ID
	Log   *slog.Logger
}

// Condition is the state of a phone.
type Condition string

// The conditions.
const (
	Unplugged Condition = "unplugged" // the port is not there
	Mute      Condition = "mute"      // the port is there, but the modem doesn't answer
	Cardless  Condition = "no_card"   // no card, or its PIN is wrong
	Searching Condition = "no_network"
	Ready     Condition = "ready"
)

// Values of Status.Signal.
const (
	maxSignal     = 31
	signalUnknown = 99
)

// Status is what a console shows of a phone.
type Status struct {
	Name      string
	Condition Condition
	Signal    int       // 0 to 31 (3GPP 27.007 §8.5): from -113 dBm, in steps of 2 dB; 99: not known
	Since     time.Time // when the phone became ready, or stopped being ready
	InCall    bool
	CardBusy  bool // received texts can't be read yet
	Waiting   int  // texts
	Sent      uint64
	Received  uint64
	Refused   uint64 // received texts that were refused for good
	Resets    uint64 // how often the modem hung
	Bad       uint64 // unreadable PDUs, and packets from unknown numbers
	Fault     string

	Incomplete int // received texts that wait for further parts
	Missed     transports.MissedCall
}

// Phone is one satellite phone, or another modem with AT commands, at this machine. It is a switchboard.Dialler with
// one line. It is safe for concurrent use.
type Phone struct {
	cfg          Config
	log          *slog.Logger
	tap          capture.Tap
	heard        transports.Ear
	poke         chan struct{}
	readyChanged chan struct{} // signals that the phone became ready, or stopped being ready
	encoder      *sms.Encoder  // only for the session's goroutine, like pinPending
	pinPending   bool          // the PIN was entered, and the card hasn't accepted it yet

	mu      sync.Mutex
	status  Status
	call    *line // nil: none
	outbox  outgoingTexts
	stopped bool
	links   []*link // to each peer; nil if there is no link
}

// New returns a phone that queues texts. Run starts it.
func New(cfg Config) *Phone {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Phone{cfg: cfg, log: cfg.Log.With("phone", cfg.Name), poke: make(chan struct{}, 1),
		readyChanged: make(chan struct{}, 1), links: make([]*link, len(cfg.Peers)),
		encoder: sms.NewEncoder(sms.AsSubmit), status: Status{Name: cfg.Name, Condition: Unplugged, Signal: signalUnknown}}
}

// Status returns the phone's current state.
func (p *Phone) Status() Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.status
	s.Waiting, s.InCall = p.outbox.Len(), p.call != nil
	return s
}

func (p *Phone) updateStatus(f func(*Status)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	wasReady := p.status.Condition == Ready
	f(&p.status)
	if isReady := p.status.Condition == Ready; isReady != wasReady {
		p.status.Since = time.Now()
		jobs.Poke(p.readyChanged)
	}
}

func (p *Phone) wake() { jobs.Poke(p.poke) }

const (
	reopenAfter      = time.Second
	maxReopenAfter   = 10 * time.Second
	steadyAfter      = time.Minute // after a session of this length, earlier failures are forgotten
	hangsBeforeReset = 2           // silent sessions in a row before the modem's power is reset
)

// Run talks to the modem until ctx ends. The texts that still wait then fail with ErrStopped.
func (p *Phone) Run(ctx context.Context) error {
	defer p.finish()
	hung := 0
	backoff := jobs.Backoff{First: reopenAfter, Longest: maxReopenAfter}
	backoff.Reconnect(ctx, steadyAfter, func() {
		port, err := p.cfg.Open(ctx)
		if err == nil {
			began := time.Now()
			err = p.serve(ctx, p.tap.Port(port, capture.Stream{SecretAfter: "+CPIN="}))
			if time.Since(began) > steadyAfter {
				hung = 0
			}
		}
		p.sessionEnded(ctx, err)
		p.expire(time.Now())
		if errors.Is(err, errHung) {
			p.updateStatus(func(s *Status) { s.Resets++ })
			hung++
			if hung >= hangsBeforeReset && p.cfg.Reset != nil {
				hung = 0
				if err := p.cfg.Reset(ctx); err != nil && ctx.Err() == nil {
					p.log.WarnContext(ctx, "a modem that hangs could not be reset", "error", err)
				}
			}
		}
	})
	return nil
}

// sessionEnded records why a session is over.
func (p *Phone) sessionEnded(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	was := Condition("")
	p.updateStatus(func(s *Status) {
		was = s.Condition
		s.Fault, s.Signal = err.Error(), signalUnknown
		switch {
		case errors.Is(err, errHung):
			s.Condition = Mute
		case !errors.Is(err, errRestart) && s.Condition != Cardless:
			s.Condition = Unplugged
		}
	})
	if was != Unplugged && was != Mute {
		p.log.WarnContext(ctx, "a satellite phone is gone", "error", err)
	}
}

func (p *Phone) finish() {
	p.mu.Lock()
	p.stopped = true
	left := p.outbox.RemoveAll()
	p.mu.Unlock()
	for _, m := range left {
		m.done(ErrStopped)
	}
}

// serve runs one session, until the port fails or the modem hangs.
func (p *Phone) serve(ctx context.Context, port io.ReadWriteCloser) error {
	ctx, cancel := context.WithCancel(ctx)
	s := &session{Phone: p,
		modem: modem{port: port, ear: &p.heard, lines: make(chan string, 64), readErr: make(chan error, 1)}}
	var closing sync.WaitGroup
	closing.Go(func() { <-ctx.Done(); _ = port.Close() }) // ends read, and a write that hangs
	closing.Go(func() { s.read(ctx) })
	err := s.run(ctx)
	if c := p.currentCall(); c != nil {
		p.endCall(c, switchboard.Failed)
	}
	cancel()
	closing.Wait()
	return err
}
