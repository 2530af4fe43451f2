package thin

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// End is one end of a path.
type End interface {
	Receive(now time.Time, frame []byte) [][]byte // returns the messages that are complete now
	Next(now time.Time, room int) []byte          // returns a frame of at most room octets to send, or nil
	Due(now time.Time) (time.Time, bool)          // returns when Next will have a frame; false: never
}

// Config configures a Path. Its zero values mean no delay, no loss and full duplex.
type Config struct {
	Rate       int64 // bit/s
	Delay      time.Duration
	HalfDuplex bool    // when both ends send at the same time, both frames are lost
	Loss       float64 // share of frames that get lost
	Burst      float64 // probability that the frame after a lost one is lost too; 0: as Loss
	Alter      float64 // share of frames in which an octet is changed
	Rand       *rand.Rand
}

type event struct {
	to    int
	at    time.Time
	frame []byte // nil: lost
}

// span is a time during which something was on the air.
type span struct{ from, until time.Time }

// Path connects two ends. Set End before Run.
type Path struct {
	cfg  Config
	End  [2]End
	Now  time.Time
	Down bool // every frame is lost
	// Delivered is called with each message that End[to] returns, and Sent with each frame that End[from]
	// begins to send.
	Delivered func(to int, now time.Time, message []byte)
	Sent      func(from int, now time.Time, frame []byte)
	Octets    [2]uint64 // that each end has sent

	busyUntil        [2]time.Time
	lastTransmission [2]span
	collided         [2]bool // the end's last transmission collided with one of the other end
	inLossBurst      [2]bool
	inFlight         []event // sorted by time of arrival
}

// New returns a path whose time begins at now.
func New(cfg Config, now time.Time) *Path {
	cfg.Burst = cmp.Or(cfg.Burst, cfg.Loss)
	return &Path{cfg: cfg, Now: now, busyUntil: [2]time.Time{now, now}}
}

// Run advances the time to until.
func (p *Path) Run(until time.Time) {
	for {
		at, what := p.next()
		if at.After(until) {
			p.Now = until
			return
		}
		if at.After(p.Now) {
			p.Now = at
		}
		if what == arrival {
			p.arrive()
		} else {
			p.transmit(what)
		}
	}
}

// arrival is the event that a frame arrives. The events 0 and 1 mean that this end transmits.
const arrival = 2

// next returns the earliest event. An arrival comes before a transmission at the same time.
func (p *Path) next() (at time.Time, what int) {
	at, what = p.Now.Add(1<<62), arrival // the far future, if nothing is due
	if len(p.inFlight) > 0 {
		at = p.inFlight[0].at
	}
	for i, e := range p.End {
		due, ok := e.Due(p.Now)
		if !ok {
			continue
		}
		if due.Before(p.busyUntil[i]) {
			due = p.busyUntil[i]
		}
		if due.Before(at) {
			at, what = due, i
		}
	}
	return at, what
}

// transmit lets an end send a frame.
func (p *Path) transmit(from int) {
	f := p.End[from].Next(p.Now, 1<<16)
	if f == nil {
		if due, ok := p.End[from].Due(p.Now); ok && !due.After(p.Now) {
			panic("thin: an end that says that it is due, and sends nothing")
		}
		return
	}
	if p.Sent != nil {
		p.Sent(from, p.Now, f)
	}
	p.Octets[from] += uint64(len(f))
	ends := p.Now.Add(time.Duration(len(f)) * 8 * time.Second / time.Duration(p.cfg.Rate))
	p.busyUntil[from] = ends
	other := p.lastTransmission[1-from]
	lost := p.lose(from) || p.Down
	if p.cfg.HalfDuplex && p.Now.Before(other.until) {
		lost, p.collided[1-from] = true, true
	}
	p.lastTransmission[from], p.collided[from] = span{p.Now, ends}, false
	e := event{to: 1 - from, at: ends.Add(p.cfg.Delay), frame: f}
	if lost {
		e.frame = nil
	}
	at := len(p.inFlight)
	for at > 0 && p.inFlight[at-1].at.After(e.at) {
		at--
	}
	p.inFlight = slices.Insert(p.inFlight, at, e)
}

func (p *Path) arrive() {
	e := p.inFlight[0]
	p.inFlight = p.inFlight[1:]
	from := 1 - e.to
	// The collision flag applies only if this frame is the sender's last transmission.
	collided := p.collided[from] && p.Now.Equal(p.lastTransmission[from].until.Add(p.cfg.Delay))
	if e.frame == nil || collided || p.Down {
		return
	}
	if p.cfg.Alter > 0 && p.cfg.Rand.Float64() < p.cfg.Alter {
		e.frame = append([]byte(nil), e.frame...)
		e.frame[p.cfg.Rand.IntN(len(e.frame))] ^= byte(1 + p.cfg.Rand.IntN(255))
	}
	for _, m := range p.End[e.to].Receive(p.Now, e.frame) {
		if p.Delivered != nil {
			p.Delivered(e.to, p.Now, m)
		}
	}
}

// lose decides at random whether a frame is lost. Loss is the share of lost frames, and Burst determines how
// many are lost in a row.
func (p *Path) lose(from int) bool {
	if p.cfg.Loss <= 0 {
		return false
	}
	// A run of losses begins with this chance, so that in the long run the share Loss is lost.
	chance := p.cfg.Loss * (1 - p.cfg.Burst) / (1 - p.cfg.Loss)
	if p.inLossBurst[from] {
		chance = p.cfg.Burst
	}
	p.inLossBurst[from] = p.cfg.Rand.Float64() < chance
	return p.inLossBurst[from]
}
