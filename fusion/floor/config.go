package floor

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// FloorKind says what kind of conversation uses the floor.
type FloorKind uint8

// The kinds of floor.
const (
	Group FloorKind = iota // a talk group (通话组) or a patch of several (派接)
	// Only those with MayTalk may request; one burst is one call; no queue (广播, TS 24.379 §4.12)
	Broadcast
	Private   // two units (单呼); the call ends when one leaves
	Temporary // a temporary group (临时组): ordinary rules, marked in the floor indicator
)

// Level is a criterion for the rank of a request, from the strongest to the weakest.
type Level uint8

// The levels of rank. Between equals the order of arrival decides.
const (
	ByEmergency  Level = iota // 紧急呼叫
	ByBreakIn                 // 强插
	ByPrecedence              // 紧急程度
	ByUser                    // the participant's own priority
	ByGroup                   // its group's priority
)

// Config has the settings of one floor. Zero values are not replaced by defaults, so begin with DefaultConfig.
// T1 to T9 are the timers of 3GPP TS 24.380.
type Config struct {
	Kind  FloorKind
	Group fusion.Number // the group; 0 for a call or a patch
	Home  fusion.Site   // the group's home site, which wins if two sites grant at once (Outranks)
	Self  fusion.Site   // this site

	TalkLimit   time.Duration // T2 (stop talking), from the first packet; 0: no limit
	TalkWarning time.Duration // warns the talker so long before the limit; 0: never
	// T3 (stop talking grace): how long a revoked talker is still heard; 0: cut at once.
	RevokeGrace time.Duration
	// T1 (end of RTP media): the floor is lost after so long without a packet; 0: never.
	EndOfMedia  time.Duration
	Tail        time.Duration // how long after a release packets still belong to the burst
	RetryAfter  time.Duration // T9: how long a talker who was stopped for length or by force must wait
	Inactivity  time.Duration // T4: an idle floor ends the call; 0: never
	Settle      time.Duration // a new arbiter's longest wait for the nodes' reports; only emergencies pass
	RevokeEvery time.Duration // T8: how often somebody who sends without permission is told

	QueueDepth   int           // how many may wait; 0: no queue
	QueueTimeout time.Duration // how long a request may wait, unless it is an emergency; 0: forever

	GroupPriority uint8 // for participants without their own; higher goes first
	// DenyAlone denies a request with OnlyOneParticipant if nobody else is there (§6.3.4.3.3). Off by default:
	// a burst is recorded and can be heard later.
	DenyAlone bool

	// The weakest level that interrupts a talker; weaker levels only order the queue.
	PreemptBy   Level
	PreemptFrom fusion.Precedence // the lowest precedence that interrupts a talker
}

// DefaultConfig has the settings of an ordinary talk group.
func DefaultConfig() Config {
	return Config{
		TalkLimit:   60 * time.Second,
		TalkWarning: 10 * time.Second,
		RevokeGrace: 500 * time.Millisecond,
		EndOfMedia:  4 * time.Second,
		Tail:        300 * time.Millisecond,
		RetryAfter:  2 * time.Second,
		Settle:      time.Second,
		RevokeEvery: time.Second,

		QueueDepth:   16,
		QueueTimeout: 60 * time.Second,

		PreemptBy:   ByPrecedence,
		PreemptFrom: fusion.Flash,
	}
}

// Participant describes one seat at the floor: one leg (支路) of a unit, and what it may do.
type Participant struct {
	ID   fusion.ID     // the seat; a unit with two devices has two
	Unit fusion.Number // 0 when unknown (a call from outside)
	// The device, if it may have several seats; in a patch they count as one participant.
	Terminal fusion.ID
	Group    fusion.Number // the group that the leg joined; matters in a patch

	Priority      uint8 // the user's, 0 to 255; higher goes first (§8.2.3.2)
	GroupPriority uint8 // the group's; 0: that of Config

	MayTalk bool // may request the floor
	// May take the floor in an emergency even without MayTalk (a listener of a broadcast group)
	MayEmergency bool
	ReceiveOnly  bool // can't talk, whatever its rights
	Dispatcher   bool // may break in (强插)
	Monitor      bool // hears without being listed, and talks only by breaking in (监听)
	// Several people talk through this leg, as in a radio net: each request says whether it is an emergency.
	Shared bool

	// Site is the other site that this seat represents, or 0 for an ordinary leg. Such a seat doesn't request
	// the floor; it reports what its site has granted, by the input Meet.
	Site fusion.Site
}
