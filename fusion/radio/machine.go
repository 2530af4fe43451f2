package radio

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Act is a kind of Action.
type Act uint8

// The kinds of Action. Each comment names the fields of Action that the kind uses.
const (
	Ask   Act = iota // request the floor of Route's group for Burst; Emergency
	LetGo            // release the floor of Route's group, or cancel the request
	Shut             // tell the radio side that its talker isn't heard; Cause
	// Key the transmitter for Stream, or change over to it, then call Keyed, KeyLater or KeyFailed.
	KeyUp
	LetOut   // Stream has ended: send the rest of it, then call Drained
	KeyDown  // take the transmitter off the air, then call Unkeyed
	SpeakNow // the lead time is over: send the speech of Stream from its first packet on
	Flush    // Route's group hears the radio side from now on; kept speech goes first
)

// Action is one thing that the caller must do.
type Action struct {
	Act       Act
	Route     int // index in Config.Routes
	Burst     fusion.ID
	Stream    int
	Emergency bool
	Cause     string
}

// Gate says what to do with speech from the radio side.
type Gate uint8

// The states of the gate.
const (
	Drop Gate = iota
	Keep      // keep it until we know whether the group will hear it
	Pass      // give it to the group of the returned route, after the kept speech
)

// rxState is the state of the radio side.
type rxState uint8

const (
	rxIdle       rxState = iota // no carrier
	rxOwn                       // our own transmission, or a talker whom another gateway brings already
	rxMaybeEcho                 // perhaps an echo of a transmission that has just ended
	rxRequesting                // the floor was requested
	rxTalking                   // the group hears the talker
	rxRefused                   // the talker isn't heard for now
)

// txState is the state of the transmitter.
type txState uint8

const (
	txOff      txState = iota
	txKeying           // KeyUp was ordered
	txLead             // on the air, but speech doesn't get through yet
	txSending          // speech is sent
	txDraining         // the stream has ended, and the rest of it is sent
	txTail             // everything is sent, and the carrier stays for a moment
	txUnkeying         // KeyDown was ordered
)

// stream is one burst of a group that reaches the channel.
type stream struct {
	id            int
	info          voice.Info
	route         int
	hasSpeech     bool      // speech has come in a codec that the channel takes
	since         time.Time // when its first speech came
	ended         time.Time // when the burst ended; zero: it continues
	retryAt       time.Time // when the transmitter may be tried for it again after a failure
	sentElsewhere bool      // another of our gateways sends it to the net
}

// Machine decides for one channel. The caller passes the time in. Each method returns the actions to take,
// which are valid until the next call. Deadline says when to call Tick. Calls must not be concurrent.
type Machine struct {
	cfg     Config
	now     time.Time
	actions []Action
	up      bool
	count   counts

	rx                     rxState
	call                   Call
	route                  int       // the route of the current or last talker
	floorRequestID         fusion.ID // the ID of the floor request
	talkerStopped          bool      // the talker stopped before the floor answered
	rxDeadline             time.Time // when the state changes by itself; zero: never
	carrierSince           time.Time
	refusal                string // the cause why the talker isn't heard
	awaitsFreeFloor        bool   // the refused or interrupted talker gets the floor when it is free
	beganDuringOtherSpeech bool   // the talker began during the speech of somebody else
	newID                  func() fusion.ID

	tx           txState
	streams      []stream
	newestStream int       // the ID of the latest stream
	txStreamID   int       // the stream that is sent
	alreadyKeyed bool      // the transmitter was already on the air when keyed for this stream
	leadEnds     time.Time // when speech gets through after keying
	txDeadline   time.Time // like rxDeadline, for tx
	unkeyedAt    time.Time // when we last stopped sending

	unreached        bool // what is sent doesn't arrive
	lastCountsAsSent bool // the present or last transmission

	hangRoute int // the route that spoke last; it has the channel until hangUntil, for an answer
	hangUntil time.Time

	sentByOthers map[string]bool      // nets to which another of our gateways is sending
	busy         map[string]bool      // nets on which a modem hears others
	lastUsed     map[string]time.Time // when a net was last in use by us or by a talker from another gateway
	echoDelay    time.Duration        // how long our own speech takes to return by another gateway
}

// counts are the counters of a channel.
type counts struct{ bursts, refused, echoes, sent, failed uint64 }

// NewMachine makes the machine of a channel from a checked Config. newID makes the IDs of bursts.
func NewMachine(cfg Config, newID func() fusion.ID) *Machine {
	return &Machine{cfg: cfg.withDefaults(), newID: newID, sentByOthers: make(map[string]bool),
		busy: make(map[string]bool), lastUsed: make(map[string]time.Time)}
}

// beginInput sets the clock, and clears the actions of the previous input.
func (m *Machine) beginInput(now time.Time) {
	m.now = now
	m.actions = m.actions[:0]
}

func (m *Machine) emit(a Action) { m.actions = append(m.actions, a) }

// Up says whether the gateway can carry speech. If it can't, nobody there is heard and nothing is sent.
func (m *Machine) Up(now time.Time, on bool) []Action {
	m.beginInput(now)
	m.up = on
	if !on {
		if m.wantsOrHasFloor() {
			m.emit(Action{Act: LetGo, Route: m.route})
		}
		m.resetRx()
		if m.keyedOrKeying() {
			m.unkey()
		}
	}
	m.chooseBurst()
	return m.actions
}

// Gate says what to do with speech from the radio side now, and which route it belongs to.
func (m *Machine) Gate() (Gate, int) {
	switch m.rx {
	case rxMaybeEcho, rxRequesting:
		return Keep, m.route
	case rxTalking:
		return Pass, m.route
	}
	return Drop, m.route
}

// Deadline returns when Tick must be called. Zero means not before the next input.
func (m *Machine) Deadline() time.Time {
	at := soonest(m.rxDeadline, m.txDeadline)
	if m.tx == txOff { // a burst may wait for a time limit to pass
		for i := range m.streams {
			s := &m.streams[i]
			if s.hasSpeech && !s.ended.IsZero() {
				at = soonest(at, s.ended.Add(m.cfg.Wait))
			}
			if s.retryAt.After(m.now) {
				at = soonest(at, s.retryAt)
			}
		}
		if len(m.streams) > 0 && m.hangUntil.After(m.now) {
			at = soonest(at, m.hangUntil)
		}
	}
	return at
}

// soonest returns the earlier time. Zero means never.
func soonest(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// Tick handles timers that are due.
func (m *Machine) Tick(now time.Time) []Action {
	m.beginInput(now)
	if due(m.rxDeadline, now) {
		m.rxDeadline = time.Time{}
		m.classifyCarrier()
	}
	if due(m.txDeadline, now) {
		m.txDeadline = time.Time{}
		m.handleTxTimer()
	}
	m.chooseBurst()
	return m.actions
}

func due(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }
