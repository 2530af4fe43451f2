package notify

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Means are this node's channels to people and other systems. Any of them may be missing. They are called from
// many goroutines.
//
// An error with the fault fusion.Busy or fusion.CutOff means that nothing has left, and that the same may be
// tried again later. Any other error is kept as evidence, so its text must contain no secret.
type Means struct {
	Texters   []Texter // the best first
	Caller    Caller
	Announcer Announcer
	Outlets   []Outlet
	// NoTrunk reports whether the Caller reaches only extensions in the given exercise (empty: real calls).
	NoTrunk func(exercise string) bool
	// OutsideLines returns how many calls to mobiles the site may make at once. Nil: only Config.Lines limits them.
	OutsideLines func() int
	// Outages returns the gateways that don't work now. Nil: all do.
	Outages func() Outages
	// NoSpeech reports that texts can't be read out.
	NoSpeech func() bool
	// TestCall makes a call that says that it is a test, instead of its Speech.
	TestCall func(context.Context, Call) (Outcome, error)
}

// Person is somebody to reach.
type Person struct {
	Unit    fusion.Number // if it is InBook, the person has only Mobiles
	Name    string
	Mobiles []string // from the address book, as dialled
}

// OutOfReach is the reason of a Texter's error with the fault Busy if only this handset is off. The gateway then goes
// on at its pace, and the text is tried again after outOfReachPause, for as long as it is wanted.
const OutOfReach = "out_of_reach"

const outOfReachPause = 20 * time.Second

// Standby is a Texter that another node may have at present. This node then leaves its texts to that one.
type Standby interface{ Elsewhere() bool }

func isElsewhere(t Texter) bool {
	s, ok := t.(Standby)
	return ok && s.Elsewhere()
}

// Texter sends short texts through one gateway: a modem, an HTTP gateway, Beidou.
type Texter interface {
	// Name is the gateway's name in the configuration. The evidence shows it.
	Name() string
	// Address returns the number under which the gateway reaches a person, and how many characters a text may
	// have. The number is empty if it can't reach them, or if it isn't part of the exercise (empty: none).
	Address(p Person, exercise string) (number string, characters int)
	// Send returns when the text has been sent, has failed, or ctx has ended.
	Send(ctx context.Context, t Text) error
}

// Text is a short text for one number.
type Text struct {
	ID       fusion.ID // the same if the text is tried again
	To, Text string    // the text of an exercise is marked already
	Level    fusion.Precedence
	Exercise string
	Expires  time.Time
	// Delivered is called at most once, also after Send has returned, if the network reports on the text.
	Delivered func(ok bool)
	// Undelivered may be called instead of Delivered(false), with the network's reason. It may be nil.
	Undelivered func(words string)

	// The rest is for gateways that send only approved templates. All of it may be empty.
	Purpose Purpose
	Parts   map[string]string           // by the names in Purpose.Parts
	Within  func(characters int) string // words the text anew for less room
	// Essentials are words that the text must keep, such as what to do. A gateway that has no room for them refuses
	// the text, unless SendCut is set: then it sends what fits, and returns ErrCut.
	Essentials []string
	SendCut    bool

	wording shortWording // the parts of a notice's Text
	brief   bool         // see isBrief
}

// ErrCut means that a text has left without some of its essentials, so that it doesn't count as sent.
var ErrCut = fusion.E(fusion.BadRequest, "sms_cut", "")

// Caller makes telephone calls that speak a text and ask for a key.
type Caller interface {
	// Call returns when the call has ended or was taken over. It hangs up when ctx ends.
	Call(ctx context.Context, c Call) (Outcome, error)
	// TakeOver stops the speech of one of this node's calls, and connects the person with a dispatcher's unit.
	TakeOver(ctx context.Context, call fusion.ID, user string, unit fusion.Number) error
}

// Call is one spoken call.
type Call struct {
	ID     fusion.ID
	Unit   fusion.Number // called if Digits is empty
	Digits string        // an outside number
	Speech
	Ring     time.Duration // how long it may ring
	Answered func()        // is called when somebody picks up
	Heard    func()        // is called when the speech has been played to its end for the first time
	Unspoken func()        // is called before the ringing, if a built-in sentence replaces the speech

	// Confirmed and Said are called as soon as the keys are pressed, by the goroutine of Caller.Call.
	Confirmed   func()
	Said        func(state.Statement)
	Unfinished  func(moved int) // the call has ended within a number, which may lack digits
	AsksAnswers bool            // the person has a duty, so the call may ask for more than a confirmation
}

// Speech is what a call or an announcement says.
type Speech struct {
	Text      string // for the speech program; that of an exercise is marked already
	Recording string // the hash of a stored file that a dispatcher recorded, or empty; it is preferred to Text
	Level     fusion.Precedence
	Exercise  string
	GivesWay  bool // an announcement lets the dispatchers talk first, whatever its Level
}

// Outcome is how a call ended.
type Outcome string

// The outcomes.
const (
	Confirmed Outcome = "confirmed" // the person pressed the key
	Answered  Outcome = "answered"  // somebody or something picked up, but pressed no key
	NoAnswer  Outcome = "no_answer"
	Busy      Outcome = "busy"
	TakenOver Outcome = "taken_over" // a dispatcher speaks with the person now
)

// Announcer speaks in talk groups, and so on their radios.
type Announcer interface {
	// Announce returns when the speech has ended, with the units that were in the conversation.
	Announce(ctx context.Context, id fusion.ID, group fusion.Number, s Speech) (heard []fusion.Number, err error)
}

// Outlet takes a whole warning for the public or for another system: emergency broadcast, a webhook, CAP.
type Outlet interface {
	// Name is the outlet's name in the configuration. Outlets of the same name at several nodes are one.
	Name() string
	// Takes reports whether the outlet is meant for a warning, by its scope, colour or exercise (empty: none).
	Takes(w warning.Warning, exercise string) bool
	// Publish returns the references by which the warning can be withdrawn, such as each EBMID. They are kept
	// also if it returns an error.
	Publish(ctx context.Context, p Publication) (references []string, err error)
}

// Publication is a message for an outlet. It issues, updates or cancels a warning.
type Publication struct {
	ID       fusion.ID // the same if it is tried again
	Warning  warning.Warning
	Exercise string
	// Earlier are this outlet's references for the messages that this one replaces.
	Earlier   []string
	Recording string // as in Speech
	// AlsoReplaces are earlier messages that the outlet may hold and Warning doesn't refer to, newest first.
	AlsoReplaces []warning.ID
	LiftingWords string // what a lifting says beyond the warning that it ends
}

// Received is a warning from outside.
type Received struct {
	Warning warning.Warning
	Source  string        // the intake's name in the configuration
	By      string        // the user who handed it in; empty: the system
	Notes   warning.Notes // what the reader mended or assumed
	// Hold sees the notice before it is stored, and keeps it back by returning an error. It may be nil.
	Hold func(state.Notice) error

	Settings   SourceSettings
	Polled     bool      // we fetched it, so nobody has addressed it to this site
	SourceTime time.Time // the present time by the source's clock; zero: unknown
}

// Taken says what became of a received warning: it is distributed, or set aside as an arrival.
type Taken struct {
	ID       fusion.ID // of the message in the record
	Repeated bool      // it was there already

	Aside state.ArrivalState // empty: it is distributed
	Why   state.ArrivalReason
}
