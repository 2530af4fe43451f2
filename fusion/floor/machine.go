package floor

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A new arbiter doesn't know who is talking. It first waits (settles) until the nodes have reported the bursts
// that are on the air, by the input Carry, so that it doesn't grant the floor twice.
// The input Rejoined starts such a wait again. Meet reports a burst that another site has granted.

// Machine is the floor control server of one floor (3GPP TS 24.380): a state machine that turns inputs into
// outputs by the table in table.go.
type Machine struct {
	cfg   Config
	epoch uint64
	state State

	seats           []*seat // in order of joining
	byID            map[fusion.ID]*seat
	mixed           bool    // legs of different groups have joined
	hold            holding // the burst that has the floor; its seat is nil if there is none
	queue           []entry
	alarms          []alarm
	tail            tail
	missed          missedBurst
	pendingEndCause EndCause // why the burst ends after the grace time
	broadcasting    bool     // a broadcast has begun, so the call ends when the floor is free again

	// The deadlines of the timers (§11.1.3); zero: not running.
	t1EndOfMedia  time.Time // no packet has come from the talker
	t2TalkLimit   time.Time // the burst has lasted too long
	talkWarningAt time.Time // the talker is warned of that limit
	t3Grace       time.Time // a revoked talker is no longer heard
	t4Inactivity  time.Time // the floor has been idle for too long
	settleUntil   time.Time // a new arbiter stops waiting for reports

	seq      uint16 // message sequence number (§8.2.3.10)
	arrivals uint64 // numbers the queued requests
	strays   uint64 // inputs from seats that hadn't joined

	// The input that is being handled.
	now     time.Time
	in      Input
	seat    *seat // the seat of in.Seat
	reqRank rank  // the priority with which it asks for the floor
	out     []Output

	trace func(m *Machine, from State, on Kind, r *row, outputs []Output) // for tests
}

type holding struct {
	Holding
	rank rank
	seat *seat
}

// alarm is an emergency that isn't over. It outlives the legs of its unit.
type alarm struct {
	unit fusion.Number
	seat fusion.ID // set if the unit is unknown
}

// tail is the last burst, whose last packets may still come.
type tail struct {
	seat, burst fusion.ID
	until       time.Time
	endReported bool // its site has reported the end
}

// missedBurst is the burst that was on the air when the last arbiter was lost.
type missedBurst struct {
	burst fusion.ID
	unit  fusion.Number
}

// Holding describes one use of the floor, from grant to release.
type Holding struct {
	Seat       fusion.ID
	Unit       fusion.Number
	Group      fusion.Number // the talker's group
	Burst      fusion.ID
	Precedence fusion.Precedence
	Emergency  bool
	BreakIn    bool
	Yields     bool        // it gives way to anybody who presses a key
	Site       fusion.Site // the site that granted it, if another one
	Since      time.Time   // when it was granted
}

// New makes a floor without participants. Epoch numbers the arbiter (the Raft term): the higher one counts.
func New(cfg Config, epoch uint64) *Machine {
	return &Machine{cfg: cfg, epoch: epoch, byID: make(map[fusion.ID]*seat)}
}

// Resume makes the floor of a new arbiter. Until Settle, or for cfg.Settle at the most, it accepts Carry
// reports and grants emergencies only. Other requests wait.
func Resume(cfg Config, epoch uint64, now time.Time) *Machine {
	m := New(cfg, epoch)
	m.now = now
	m.state = Initialising
	m.settleUntil = now.Add(cfg.Settle)
	return m
}

// Settling reports whether a new arbiter still waits for reports. It may do so while somebody talks.
func (m *Machine) Settling() bool { return !m.settleUntil.IsZero() }

// Settle ends the wait of a new arbiter: all nodes have reported. The result is valid until the next call.
func (m *Machine) Settle(now time.Time) []Output {
	m.begin(now)
	m.runTimers()
	if m.Settling() {
		m.setInput(Input{Kind: Settled})
		m.stopTimer(Settled)
		m.fire(Settled)
		m.runTimers()
	}
	return m.out
}

// Await makes the floor wait for reports again, at the latest until the given time. It is called when a node
// is back, because that node may have a burst on the air that another arbiter granted. The result is valid
// until the next call.
func (m *Machine) Await(now, until time.Time) []Output {
	m.begin(now)
	m.runTimers()
	m.setInput(Input{Kind: Rejoined})
	m.fire(Rejoined)
	if m.settleUntil.After(until) {
		m.settleUntil = until
	}
	m.runTimers()
	return m.out
}

// Missing names the burst that was on the air at a node which hasn't reported to the new arbiter. While the
// floor waits, the burst's unit may continue by another leg (Input.Resume) before anybody else.
func (m *Machine) Missing(burst fusion.ID, unit fusion.Number) { m.missed = missedBurst{burst, unit} }

// Alarm adds emergencies that an earlier arbiter knew.
func (m *Machine) Alarm(units ...fusion.Number) {
	for _, u := range units {
		if a := (alarm{unit: u}); u != 0 && !slices.Contains(m.alarms, a) {
			m.alarms = append(m.alarms, a)
		}
	}
}

// Handle takes one input and returns what to do, in order. Due timers run first. An input from a seat that
// hasn't joined is ignored and counted (Strays). Time never goes back: an earlier now counts as the last one.
// The result is valid until the next call.
func (m *Machine) Handle(now time.Time, in Input) []Output {
	m.begin(now)
	m.runTimers()
	if !m.prepare(in) {
		m.strays++
		return m.out
	}
	m.fire(in.Kind)
	m.runTimers()
	return m.out
}

// Tick runs the due timers. The result is valid until the next call.
func (m *Machine) Tick(now time.Time) []Output {
	m.begin(now)
	m.runTimers()
	return m.out
}

// setInput makes in the input that is being handled, as yet without a seat or a rank.
func (m *Machine) setInput(in Input) {
	m.in = in
	m.seat = nil
	m.reqRank = rank{}
}

func (m *Machine) begin(now time.Time) {
	if now.After(m.now) {
		m.now = now
	}
	m.out = m.out[:0]
}

// prepare prepares an input for the guards. It returns false if the input must be ignored, mostly because its
// seat hasn't joined. For EmergencyClear it already ends the emergencies, so that the guards see the new
// ranks.
func (m *Machine) prepare(in Input) bool {
	if in.Kind > Close {
		return false // the kinds after Close, such as timers, come only from the machine itself
	}
	m.setInput(in)
	switch in.Kind {
	case Join:
		return !in.Who.ID.IsZero()
	case ForceClear, Close:
		return true
	case EmergencyClear:
		m.clearAlarms()
		return true
	}
	m.seat = m.byID[in.Seat]
	if m.seat == nil {
		return false
	}
	switch in.Kind {
	case Request, BreakIn, EmergencyRaise, Carry, Meet:
		m.computeRank()
	}
	return true
}

// computeRank computes the request's effective priority (§4.1.1.4).
func (m *Machine) computeRank() {
	if !m.in.Precedence.Valid() {
		m.in.Precedence = fusion.Routine
	}
	// A unit's open emergency marks all its requests, unless several people share the leg.
	m.reqRank = rank{
		emergency:  m.in.Emergency || m.in.Kind == EmergencyRaise || (!m.seat.Shared && m.hasEmergency(m.seat)),
		yields:     m.in.Yields,
		breakIn:    m.in.Kind == BreakIn && m.seat.Dispatcher,
		precedence: m.in.Precedence,
		user:       m.seat.Priority,
		group:      m.seat.GroupPriority,
	}
	if m.in.Kind == EmergencyRaise && m.in.Burst.IsZero() {
		if i := m.queueIndex(m.seat); i >= 0 { // its queued request becomes the emergency
			m.in.Burst, m.in.Precedence = m.queue[i].Burst, m.queue[i].Precedence
		}
	}
}

// fire runs the matching row of the table.
func (m *Machine) fire(on Kind) {
	from := m.state
	r := transitions.find(m, from, on)
	if r == nil || r.never { // never marks a combination that can't occur
		return
	}
	firstOutput := len(m.out)
	for i := range r.do {
		r.do[i].do(m)
	}
	if !r.stays {
		m.state = r.to
	}
	if m.trace != nil {
		m.trace(m, from, on, r, m.out[firstOutput:])
	}
}

// runTimers runs the due timers, the earliest first. If the floor has become idle while a new arbiter still waits
// for reports, it first returns to that wait.
func (m *Machine) runTimers() {
	for {
		if m.state == Idle && m.Settling() {
			m.setInput(Input{Kind: Rejoined})
			m.fire(Rejoined)
		}
		k, at := m.nextTimer()
		if at.IsZero() || at.After(m.now) {
			return
		}
		m.stopTimer(k)
		m.setInput(Input{Kind: k})
		m.fire(k)
	}
}

// nextTimer finds the timer that runs out first.
func (m *Machine) nextTimer() (k Kind, at time.Time) {
	consider := func(kind Kind, t time.Time) {
		if !t.IsZero() && (at.IsZero() || t.Before(at)) {
			k, at = kind, t
		}
	}
	consider(Settled, m.settleUntil)
	consider(StopTalkingGrace, m.t3Grace)
	consider(StopTalking, m.t2TalkLimit)
	consider(EndOfMedia, m.t1EndOfMedia)
	consider(TalkWarn, m.talkWarningAt)
	consider(Inactive, m.t4Inactivity)
	if m.cfg.QueueTimeout > 0 {
		for i := range m.queue {
			consider(QueueExpired, m.queue[i].expires(m.cfg.QueueTimeout))
		}
	}
	return k, at
}

func (m *Machine) stopTimer(k Kind) {
	switch k {
	case Settled:
		m.settleUntil = time.Time{}
	case StopTalkingGrace:
		m.t3Grace = time.Time{}
	case StopTalking:
		m.t2TalkLimit = time.Time{}
	case EndOfMedia:
		m.t1EndOfMedia = time.Time{}
	case TalkWarn:
		m.talkWarningAt = time.Time{}
	case Inactive:
		m.t4Inactivity = time.Time{}
	}
}

// Deadline says when to call Tick next; zero: no timer runs. Each call of Handle may change it.
func (m *Machine) Deadline() time.Time {
	_, at := m.nextTimer()
	return at
}

// emit adds an output.
func (m *Machine) emit(o Output) {
	o.Epoch = m.epoch
	m.out = append(m.out, o)
}

// after returns the deadline d from now, or the zero time (no timer) if d isn't positive.
func (m *Machine) after(d time.Duration) time.Time {
	if d <= 0 {
		return time.Time{}
	}
	return m.now.Add(d)
}
