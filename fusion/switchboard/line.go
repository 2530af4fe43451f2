package switchboard

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Caller says who is at the other end of a line.
type Caller struct {
	Unit   fusion.Number // the authenticated extension, or 0
	Name   string        // the display name; unproved if Unit is 0
	Digits string        // the caller ID; unproved if Unit is 0 (shown as 未鉴权)
	Trunk  string        // the trunk by which the call came, or empty
	Addr   string        // network address, for the audit log

	Withheld bool `json:",omitempty"` // only we and emergency services may see the number

	Site     fusion.Site `json:",omitempty"` // for a tie line: the other site, which vouches for Unit
	Exercise string      `json:",omitempty"` // for a tie line: the call's exercise there
}

// Cause says why a line ended or was refused. Transports translate it (SIP: 200 BYE, 486, 480, 403, 404, 488,
// 503, 603).
type Cause string

// The causes.
const (
	Normal     Cause = "normal"
	BusyHere   Cause = "busy"
	NoAnswer   Cause = "no_answer"
	NotAllowed Cause = "not_allowed"
	NotFound   Cause = "not_found"
	Refused    Cause = "refused"
	Overloaded Cause = "overloaded"
	Failed     Cause = "failed"
	NodeLost   Cause = "node_lost" // the server with the line is gone
	Moved      Cause = "moved"     // another node has the line now; the far end isn't told
	Forwarded  Cause = "forwarded" // the far end was forwarded to another number (Forwarder)
	Elsewhere  Cause = "elsewhere" // somebody else has taken the call
	NoWay      Cause = "no_way"    // no link carries speech to the other site
)

// Tone is what a line hears while it is in no conversation.
type Tone string

// The tones and spoken prompts.
const (
	Silence     Tone = ""
	RingBack    Tone = "ring_back"
	Waiting     Tone = "waiting"      // 您好，请稍候，正在为您转接值班席位 (please wait for the duty desk)
	TrunkBusy   Tone = "trunk_busy"   // 线路繁忙，请不要挂机，正在继续为您接通 (lines are busy, don't hang up)
	OnHold      Tone = "on_hold"      // 通话已保持，请稍候 (on hold, please wait)
	NotInGroup  Tone = "not_in_group" // 您无权加入该通话组 (you may not join this group)
	GroupJoined Tone = "group_joined" // 已加入通话组，按星号键讲话，按井号键释放 (* to talk, # to release)

	LeaveMessage Tone = "leave_message" // 到对方站点的链路不通，请留言 (no link leads there; leave a message)

	// InExercise is heard even if somebody talks, and the next prompt waits for its end.
	InExercise Tone = "exercise" // 这是演练 (this is an exercise)

	ConferenceJoined  Tone = "conference_joined"  // 已进入会商，可以直接讲话，按星号键举手 (* raises your hand)
	ConferenceOver    Tone = "conference_over"    // 会商已结束 (the conference has ended)
	ConferenceRemoved Tone = "conference_removed" // 您已被请出会商 (you were removed)
)

// Line is one telephone line of a call, implemented by a transport. Its talk.Leg plays the tones for grant,
// deny and queue itself on Indicate. Methods are safe for concurrent use, and don't block unless they take a
// context.
type Line interface {
	talk.Leg
	ID() fusion.ID
	Caller() Caller
	// Ringing tells the far end that the call rings here (180).
	Ringing()
	// Answer answers the call (200 OK). An error means that the caller has gone.
	Answer(ctx context.Context) error
	// Play plays a tone until the next Play, or until a stream begins.
	Play(Tone)
	// Sit sets the seat for the line's keys (* and #, voice activation) and speech; nil removes it. Full
	// duplex means that speech needs no key.
	Sit(seat talk.Seat, fullDuplex bool)
	// Hang ends the call.
	Hang(Cause)
}

// HalfDuplexLine is a Line whose far end can't talk while it receives, such as a radio. A console talks to it by the
// key, since the noise of an open microphone would silence it.
type HalfDuplexLine interface{ HalfDuplex() }

// Keying is how the far end of a line takes the floor in a talk group.
type Keying string

// The ways to take the floor.
const (
	OwnKey   Keying = ""         // by a talk key of its own, or there is no floor
	StarKey  Keying = "star"     // by the keys * and #
	ByVoice  Keying = "voice"    // by speaking
	Yielding Keying = "yielding" // by speaking, and only until somebody presses a key: it may never fall silent
)

// KeyingLine is a Line whose far end may talk without the keys * and #.
type KeyingLine interface{ Keying() Keying }

func keyingOf(line Line) Keying {
	switch l := line.(type) {
	case KeyingLine:
		return l.Keying()
	case HalfDuplexLine:
		return OwnKey
	}
	return StarKey
}

// Carrier is implemented by a Line that another node can take over when this one fails.
type Carrier interface {
	// Carry returns what Deps.TakeUp of another node needs, or "" if no node can take the line over. It is
	// called whenever something changes at the line, and must not block.
	Carry() string
}

// LineEvents tells the switchboard what the far end of a line does.
type LineEvents interface {
	// Answered says that an outgoing line was answered, or, if early, that it rings (180, 183).
	Answered(line Line, early bool)
	// Held says that the far end put us on hold, or ended that.
	Held(line Line, held bool)
	// Transfer says that the far end wants to transfer the call to these digits (REFER).
	Transfer(line Line, digits string)
	// Ended says that the line has ended, whoever ended it. It is called exactly once for each line that the
	// switchboard got.
	Ended(line Line, cause Cause)
}

// Dialler makes calls. Its errors are *fusion.Error.
type Dialler interface {
	// Dial calls an extension (by its unit's number), or digits by a trunk. It returns the line while it
	// still rings. Later events come by LineEvents.
	Dial(ctx context.Context, to Target) (Line, error)
	// Registered reports whether the extension can be reached now.
	Registered(unit fusion.Number) bool
}

// Target is what to dial: a Unit, or Digits by a Trunk.
type Target struct {
	Unit    fusion.Number
	Digits  string
	Trunk   string
	From    string // the caller ID to show
	Hasty   bool   // there are other trunks, so give this one up after some seconds without a response
	Patient bool   // it may ring without a time limit
	// Automatic says that no person makes the call, so it mustn't take a trunk's last line.
	Automatic bool
	Video     bool // offer video, if the line is a VideoLine

	tieFrom *Caller // the caller, if Unit is at another site
}

// Incoming gets every new call from the transports. It must not block. It refuses a call with line.Hang.
type Incoming interface {
	Incoming(line Line, digits string)
}
