package switchboard

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Status is the state of a call.
type Status string

// The states of a call.
const (
	StatusRinging  Status = "ringing"  // a unit is being called
	StatusQueued   Status = "queued"   // it waits at a position, or for a trunk to an emergency number
	StatusDialling Status = "dialling" // we are calling somebody, outside or for a console
	StatusAnswered Status = "answered"
	StatusHeld     Status = "held"
	StatusInGroup  Status = "in_group" // its line is in a talk group
	StatusEnded    Status = "ended"
)

// Call is one live call, as clients see it.
type Call struct {
	ID       fusion.ID
	Status   Status
	From     Caller
	To       fusion.Number // the unit, extension or group that was called, or 0
	Digits   string        // the number that was dialled outside
	Position fusion.Number // the position whose queue it is in, or was
	Group    fusion.Number // the group that it is in
	By       string        // the user who made or serves it
	ByUnit   fusion.Number
	Talk     fusion.Talk // join it to speak; zero until somebody answers, and in a group
	Floor    bool        // half-duplex: press a key to talk (单呼)
	Since    time.Time   // when its status began
	Started  time.Time
	Answered time.Time // zero: never
	Cause    Cause     // set when the call has ended
	Rev      uint64    // increases with every change
	Lined    bool      // the call depends on a telephone line of this node
	Carried  string    // what another node needs to take over that line (Carrier); empty if none can
	Exercise string    `json:",omitempty"` // the exercise (演练) that it belongs to

	Owner fusion.Number `json:",omitempty"` // the person whose number Digits is

	Emergency string `json:",omitempty"` // the emergency number that was dialled, also if this site answers it

	Away Away `json:",omitempty"` // why the other party doesn't hear now

	Keying  Keying `json:",omitempty"` // how its line takes the floor of Group
	Returns bool   `json:",omitempty"` // a dispatcher has brought it into Group, and gets it back from there

	Video Video `json:",omitzero"`

	consoleGone bool // its dispatcher's console was closed before the call ended
}

// endsWithNode reports whether the call ends with its node.
func (c Call) endsWithNode() bool { return c.Lined && c.Carried == "" }

// Outside reports whether the caller's identity is unproved (未鉴权).
func (c Call) Outside() bool { return c.From.Unit == 0 && c.From.Digits != "" }

// record returns what is kept of the call.
func (c Call) record(now time.Time) state.CallRecord {
	r := state.CallRecord{
		ID: c.ID, From: c.From.Unit, FromName: c.From.Name, Outside: c.Outside(), To: c.To, ToDigits: c.Digits, Position: c.Position,
		By: c.By, Start: state.MillisOf(c.Started), Answered: state.MillisOf(c.Answered), End: state.MillisOf(now),
		Result: c.result(), Exercise: c.Exercise,
		// These calls don't count as returning a missed call: in a call into a group, such as a roll-call,
		// nobody asks why the person had called. A call that broke off may have ended before that question.
		NoCallBack: c.Group != 0 || c.brokeOff() || c.Cause == NodeLost || c.Cause == Failed,
	}
	if r.FromName == "" {
		r.FromName = c.From.Digits
	} else if c.Outside() {
		digits := " <" + c.From.Digits + ">"
		r.FromName = fusion.Shorten(r.FromName, max(0, state.MaxName-len(digits))) + digits
	}
	r.FromName = fusion.Shorten(r.FromName, state.MaxName)
	return r
}

// result names the call's outcome. A call is "missed" if its caller may still need help, so that dispatchers call
// back.
func (c Call) result() string {
	callerIsDispatcher := c.From.Unit == c.ByUnit
	noLinkForOurCaller := c.Cause == NoWay && c.From.Site == 0
	switch {
	case c.brokeOff() && !callerIsDispatcher:
		return "missed"
	case !c.Answered.IsZero() && c.Cause == Failed && c.By != "system": // the system would call again
		return "failed"
	case !c.Answered.IsZero():
		return "answered"
	case c.turnedAway():
		return "missed"
	case c.Cause == BusyHere:
		return "busy"
	case c.Cause == Failed || c.Cause == NotFound || c.Cause == Overloaded || noLinkForOurCaller:
		return "failed"
	case c.Cause == Refused || c.Cause == NotAllowed:
		return "refused"
	}
	return "missed"
}

// brokeOff reports whether a call is ending before its caller may have finished: on hold, without its console, or with
// its node, link or far end. It needs the status that the call had before it ended.
func (c Call) brokeOff() bool {
	forDispatchers := c.From.Trunk != "" || c.Position != 0
	lost := c.Status == StatusAnswered && (c.Cause == NodeLost || c.Cause == NoWay || c.Cause == Failed) && forDispatchers
	return c.Status == StatusHeld || c.consoleGone || lost
}

// liveCall is a call with everything that serves it. The switchboard's lock guards it.
type liveCall struct {
	Call

	// The call's parties.
	calling, called *party         // the caller's line, and the line that was called, if any
	ringing         []*party       // other lines that ring for it, such as the duty phone's
	robot           Robot          // serves the call instead of a console, or nil
	voicemail       *voicemailSeat // nil unless the caller is leaving a message

	// The call's purpose, which decides whether it gets the last free line of a trunk.
	emergency *emergencyCall // for a call to an emergency number
	test      bool           // its robot only tests the line
	rollCall  bool           // it calls somebody for a roll-call
	invited   bool           // it brings somebody into a conference
	class     string         // the class of service whose limit it counts against
	personal  bool           // an answer counts as the called person's, so no colleague is rung instead
	pickup    bool           // it only serves to pick up another call; watchers aren't told of it

	// phase increases whenever the call is rerouted. Background work of an earlier phase drops its result.
	phase         int
	timer         *time.Timer // the current phase's timeout, such as for an unanswered call
	greetingTimer *time.Timer // answers the line of a waiting caller

	// The console that serves it.
	hadConsole   bool        // a console served it at first, rather than a program
	consoleCheck *time.Timer // checks whether that is still there
	failedChecks int         // how often in a row it wasn't

	// Transfers and forwarding.
	returnTo     fusion.Number // the position that it returns to if nobody takes a transfer
	referrer     *party        // the telephone that transferred it, until somebody takes the call
	recall       fusion.Number // the referrer's number after it has hung up; it is called back if nobody takes the call
	forwardCount int           // how often telephones have forwarded it

	// Dialling out.
	trunk       string   // by which it was last dialled
	foundNoLine bool     // that trunk was full
	dialling    []string // the trunks of the lines that Dial hasn't returned yet

	// Taking its line over from a node that is gone.
	adopting bool // that is under way
	adopted  bool // that is done
}

// party is one telephone line of a call.
type party struct {
	line     Line
	call     *liveCall
	seat     talk.Seat
	answered bool
	gone     bool
	trunk    string // by which it was dialled
	away     Away   // as the line has said
	holds    bool   // the far end has put us on hold

	forwardedFrom fusion.Number // the telephone that was forwarded to this line, for a waiting call
}

// dialledUnit returns the line's telephone, or the one that was forwarded to this line.
func (p *party) dialledUnit() fusion.Number {
	if p.forwardedFrom != 0 {
		return p.forwardedFrom
	}
	return p.line.Unit()
}

// parties returns the lines that haven't ended.
func (c *liveCall) parties() (list []*party) {
	for _, p := range append([]*party{c.calling, c.called, c.referrer}, c.ringing...) {
		if p != nil && !p.gone {
			list = append(list, p)
		}
	}
	return list
}

// whyAway says why the far end of the call doesn't hear now.
func (c *liveCall) whyAway() Away {
	for _, p := range []*party{c.calling, c.called} {
		switch {
		case p == nil:
		case p.away != "":
			return p.away
		case p.holds:
			return AwayHolding
		}
	}
	return ""
}

// needsLine reports whether the call depends on a line of this node. Lines that only ring for it don't count.
func (c *liveCall) needsLine() bool {
	callerConnected := c.calling != nil && !c.calling.gone
	calledConnected := c.called != nil && c.called.answered && !c.called.gone
	return c.adopting || c.robot != nil || callerConnected || calledConnected
}

// takeoverState returns what another node needs to take over the call's only answered line, or "".
func (c *liveCall) takeoverState() string {
	if c.adopting {
		return c.Carried
	}
	if c.robot != nil || c.voicemail != nil { // it ends with this node, and the line would hear only silence
		return ""
	}
	all := c.parties()
	if c.waits() && c.calling != nil { // lines that ring for it are dialled again
		all = []*party{c.calling}
	}
	oneAnsweredLine := len(all) == 1 && all[0].answered && !all[0].gone
	beingPutThrough := c.Status == StatusRinging || (c.Status == StatusDialling && !c.waits())
	if !oneAnsweredLine || beingPutThrough {
		return ""
	}
	if l, ok := all[0].line.(Carrier); ok {
		return l.Carry()
	}
	return ""
}

// isRinging reports whether a telephone rings for the call.
func (c *liveCall) isRinging(unit fusion.Number) bool {
	return slices.ContainsFunc(c.ringing, func(p *party) bool {
		return !p.gone && (p.line.Unit() == unit || p.forwardedFrom == unit)
	})
}
