package state

import (
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A notice has a list with one Recipient for each person who must get it. This file has that row, with its evidence
// (Proof) and the texts and calls that were tried (Attempt), and the sums over many rows (Tally). A "page" here is a
// client: the console, or the web page on a smartphone.

// Recipient is one person on a notice's list, with the evidence of how far the notice got. The sites above have
// the same, but without the attempts.
type Recipient struct {
	Site fusion.Site   `json:"site" cbor:"1,keyasint"`                     // the site that lists the person
	Unit fusion.Number `json:"unit" cbor:"2,keyasint"`                     // the person's number
	Name string        `json:"name" cbor:"3,keyasint"`                     // the person's name
	Duty string        `json:"duty,omitempty" cbor:"4,keyasint,omitempty"` // the person's duty (职务)
	// Division is the code of the person's division.
	Division warning.Division `json:"division,omitempty" cbor:"5,keyasint,omitempty"`
	Why      Why              `json:"why" cbor:"6,keyasint"`                      // why the person is on the list
	Part     int              `json:"part,omitempty" cbor:"7,keyasint,omitempty"` // the part of the warning that applies
	// Rule counts from 1 in the notice's rules at the recipient's site; 0: the person isn't called.
	Rule        int  `json:"rule,omitempty" cbor:"8,keyasint,omitempty"`
	MustConfirm bool `json:"must_confirm,omitempty" cbor:"9,keyasint,omitempty"` // reaching the person isn't enough

	Listed    Millis `json:"listed" cbor:"10,keyasint"`                      // when the person was listed
	Sent      Proof  `json:"sent,omitzero" cbor:"11,keyasint,omitzero"`      // it has left for the person
	Delivered Proof  `json:"delivered,omitzero" cbor:"12,keyasint,omitzero"` // it has reached the person's device
	Read      Proof  `json:"read,omitzero" cbor:"13,keyasint,omitzero"`      // the person has read or heard it
	Confirmed Proof  `json:"confirmed,omitzero" cbor:"14,keyasint,omitzero"` // the person has confirmed it

	Answers Answers `json:"answers,omitzero" cbor:"60,keyasint,omitzero"` // what the person has said besides
	// UnreadText: a text of the person waits for a dispatcher. It isn't stored, so only lists have it, and no event.
	UnreadText bool `json:"unread_text,omitempty" cbor:"-"`

	Deputy  fusion.Number `json:"deputy,omitempty" cbor:"15,keyasint,omitempty"`  // was called since the person didn't answer
	Covered Millis        `json:"covered,omitempty" cbor:"16,keyasint,omitempty"` // the deputy has confirmed
	Overdue Millis        `json:"overdue,omitempty" cbor:"17,keyasint,omitempty"` // when the person missed the deadline
	Calling bool          `json:"calling,omitempty" cbor:"18,keyasint,omitempty"` // a call is under way
	Taken   Taking        `json:"taken,omitzero" cbor:"19,keyasint,omitzero"`     // a dispatcher has taken over calling

	Texts    int       `json:"texts,omitempty" cbor:"20,keyasint,omitempty"`    // attempts by text, and by call
	Calls    int       `json:"calls,omitempty" cbor:"21,keyasint,omitempty"`    // attempts by call
	Attempts []Attempt `json:"attempts,omitempty" cbor:"22,keyasint,omitempty"` // the latest ones
	// Version grows with each change. It is a stamp, so that it also grows after a restore from a backup.
	Version uint64 `json:"-" cbor:"23,keyasint,omitempty"`
	Change  uint64 `json:"-" cbor:"24,keyasint,omitempty"` // its number among this site's changes of the list

	Unreachable Obstacle `json:"unreachable,omitempty" cbor:"25,keyasint,omitempty"` // why nothing reaches the person
	Unplaced    int      `json:"unplaced,omitempty" cbor:"26,keyasint,omitempty"`    // those of the calls that failed
	// StandIn is the request to act for somebody else.
	StandIn StandIn `json:"stand_in,omitzero" cbor:"27,keyasint,omitzero"`

	Renumbered Renumbering `json:"-" cbor:"28,keyasint,omitzero"`

	// At a township, CountedAt is its county if that lists the person too. At a county, Township is where they live.
	CountedAt fusion.Site `json:"-" cbor:"29,keyasint,omitempty"`
	Township  fusion.Site `json:"-" cbor:"30,keyasint,omitempty"`
}

// Reached reports whether the notice has arrived at the person's page, telephone or radio.
func (r Recipient) Reached() bool { return r.Delivered.At != 0 }

// Settled reports whether nothing more needs to be done for the person, also as a deputy.
func (r Recipient) Settled() bool { return r.Answered() && !r.StandIn.Open }

// Answered reports whether the person or their deputy has confirmed, or the person is reached if that is enough.
func (r Recipient) Answered() bool {
	return r.Confirmed.At != 0 || r.Covered != 0 || (r.Reached() && !r.MustConfirm) || r.Why == MergedAway
}

// OnCallList reports whether the person is still to be called.
func (r Recipient) OnCallList() bool { return r.Rule != 0 && !r.Settled() }

// Late reports whether the person is overdue and still hasn't confirmed.
func (r Recipient) Late() bool { return r.Overdue != 0 && !r.Answered() }

// Last returns the latest attempt by a medium, or the zero Attempt.
func (r Recipient) Last(m Medium) Attempt {
	for _, a := range slices.Backward(r.Attempts) {
		if a.Means == m {
			return a
		}
	}
	return Attempt{}
}

// Why says why somebody is a recipient.
type Why string

// The reasons.
const (
	InArea      Why = "area"    // by division or location
	MaybeInArea Why = "unknown" // nothing shows that the person is outside
	ByName      Why = "named"   // as a unit, or as a member of a group
	GotEarlier  Why = "earlier" // the person got a message that this one replaces
	AsDeputy    Why = "deputy"
	MergedAway  Why = "merged" // the row no longer counts, since the person has another
)

// Medium is a kind of means by which a notice reaches somebody.
type Medium string

// The media.
const (
	ByPage     Medium = "page"     // the console or the phone page
	ByApp      Medium = "app"      // a Mumble app
	ByText     Medium = "text"     // SMS or Beidou
	ByCall     Medium = "call"     // a spoken call
	ByRadio    Medium = "radio"    // an announcement in a talk group
	ByOperator Medium = "operator" // a dispatcher has spoken with the person
	BySite     Medium = "site"     // another site, which has the person on its list too
	ByOutlet   Medium = "outlet"   // broadcast, webhook or CAP, which reach no particular person
)

// Proof is one step of the evidence.
type Proof struct {
	At    Millis `json:"at" cbor:"1,keyasint"`                       // when it happened
	Means Medium `json:"means" cbor:"2,keyasint"`                    // how it happened
	Via   string `json:"via,omitempty" cbor:"3,keyasint,omitempty"`  // the gateway, the group or the dispatcher
	Note  string `json:"note,omitempty" cbor:"4,keyasint,omitempty"` // free text
}

// Taking says that a dispatcher has taken over calling a person. The system doesn't call meanwhile.
type Taking struct {
	By   string        `json:"by" cbor:"1,keyasint"`   // the dispatcher's user
	Unit fusion.Number `json:"unit" cbor:"2,keyasint"` // the dispatcher's unit
	At   Millis        `json:"at" cbor:"3,keyasint"`   // when the dispatcher took over
}

// Attempt is one text, call, announcement or publication. A node claims it in the record before it begins.
type Attempt struct {
	ID      fusion.ID  `json:"id" cbor:"1,keyasint"`                          // of a call, also its ID at the switchboard
	Means   Medium     `json:"means" cbor:"2,keyasint"`                       // how it is sent
	Via     string     `json:"via,omitempty" cbor:"3,keyasint,omitempty"`     // the gateway, the outlet or the group
	Node    string     `json:"node" cbor:"4,keyasint"`                        // the node that makes it
	Began   Millis     `json:"began" cbor:"5,keyasint"`                       // when it began
	Ended   Millis     `json:"ended,omitempty" cbor:"6,keyasint,omitempty"`   // when it ended
	Outcome AttemptEnd `json:"outcome,omitempty" cbor:"7,keyasint,omitempty"` // empty while it is under way
	Detail  string     `json:"detail,omitempty" cbor:"8,keyasint,omitempty"`  // further text about the outcome
	// Reason is the code of the failure, or why a call that was answered didn't say the text: NoSpeech or CutShort.
	Reason  string `json:"reason,omitempty" cbor:"9,keyasint,omitempty"`
	StandIn bool   `json:"stand_in,omitempty" cbor:"10,keyasint,omitempty"` // it asks the person to stand in
	// OldNumbers says that the person's telephone numbers were changed after it began.
	OldNumbers bool `json:"old_numbers,omitempty" cbor:"11,keyasint,omitempty"`
}

// UnderWay reports whether the attempt has begun and not ended.
func (a Attempt) UnderWay() bool { return !a.ID.IsZero() && a.Outcome == "" }

// NoSpeech is the Reason of an attempt whose text couldn't be read out.
const NoSpeech = "no_speech"

// AttemptEnd is the outcome of an attempt.
type AttemptEnd string

// The outcomes.
const (
	AttemptSent        AttemptEnd = "sent"
	AttemptFailed      AttemptEnd = "failed"
	AttemptPostponed   AttemptEnd = "postponed"   // the gateway was busy or cut off; it doesn't count as a try
	AttemptInterrupted AttemptEnd = "interrupted" // its node failed, so the outcome is unknown
	AttemptConfirmed   AttemptEnd = "confirmed"
	AttemptAnswered    AttemptEnd = "answered" // without a confirmation
	AttemptNoAnswer    AttemptEnd = "no_answer"
	AttemptBusy        AttemptEnd = "busy"
	AttemptTakenOver   AttemptEnd = "taken_over"
	AttemptDropped     AttemptEnd = "dropped" // it was no longer needed
)

// LineTaken is the reason of a call that was postponed while it rang, for a call of higher precedence. Unlike other
// postponed attempts it stays in the record, since the person may have heard it ring.
const LineTaken = "line_taken"

func (e AttemptEnd) Valid() bool {
	return slices.Contains([]AttemptEnd{AttemptSent, AttemptFailed, AttemptPostponed, AttemptInterrupted, AttemptConfirmed,
		AttemptAnswered, AttemptNoAnswer, AttemptBusy, AttemptTakenOver, AttemptDropped}, e)
}

// Tally counts recipients. Each step includes those who got further.
type Tally struct {
	Listed      int `json:"listed" cbor:"1,keyasint,omitempty"`                 // all recipients
	Sent        int `json:"sent" cbor:"2,keyasint,omitempty"`                   // it has left for them
	Delivered   int `json:"delivered" cbor:"3,keyasint,omitempty"`              // it has reached their device
	Read        int `json:"read" cbor:"4,keyasint,omitempty"`                   // they have read or heard it
	Confirmed   int `json:"confirmed" cbor:"5,keyasint,omitempty"`              // they have confirmed it
	MustConfirm int `json:"must_confirm" cbor:"6,keyasint,omitempty"`           // they are asked to confirm
	ToCall      int `json:"to_call" cbor:"7,keyasint,omitempty"`                // on the call list, including the next two
	Calling     int `json:"calling" cbor:"8,keyasint,omitempty"`                // they are being called now
	Overdue     int `json:"overdue" cbor:"9,keyasint,omitempty"`                // they have missed the deadline
	Unreachable int `json:"unreachable,omitempty" cbor:"10,keyasint,omitempty"` // nothing reaches them
	Bounced     int `json:"bounced,omitempty" cbor:"11,keyasint,omitempty"`     // are both sent and unreachable
	Withheld    int `json:"withheld,omitempty" cbor:"12,keyasint,omitempty"`    // not told: a newer warning applies
}

// Counts returns pointers to all counts, in the order of the fields.
func (t *Tally) Counts() []*int {
	return []*int{&t.Listed, &t.Sent, &t.Delivered, &t.Read, &t.Confirmed, &t.MustConfirm, &t.ToCall, &t.Calling, &t.Overdue,
		&t.Unreachable, &t.Bounced, &t.Withheld}
}

// Add adds another tally, multiplied by times; -1 subtracts it.
func (t *Tally) Add(other Tally, times int) {
	theirs := other.Counts()
	for i, n := range t.Counts() {
		*n += *theirs[i] * times
	}
}

// Tally counts this one recipient. The zero Recipient counts nothing.
func (r Recipient) Tally() (t Tally) {
	if r.Why == MergedAway {
		return t
	}
	counts := t.Counts()
	// The conditions are in the order of counts.
	for i, is := range []bool{
		r.Unit != 0,                           // Listed
		r.Sent.At != 0,                        // Sent
		r.Reached(),                           // Delivered
		r.Read.At != 0,                        // Read
		r.Confirmed.At != 0,                   // Confirmed
		r.MustConfirm,                         // MustConfirm
		r.OnCallList(),                        // ToCall
		r.Calling || r.Taken.By != "",         // Calling
		r.Late(),                              // Overdue
		r.Unreachable != "",                   // Unreachable
		r.Unreachable != "" && r.Sent.At != 0, // Bounced
		r.Unreachable == WarnedAgain,          // Withheld
	} {
		if is {
			*counts[i] = 1
		}
	}
	return t
}

// SiteTally counts the recipients at one site. It is small, so it arrives before the evidence itself.
type SiteTally struct {
	Site    fusion.Site `json:"site" cbor:"1,keyasint"` // the site's number
	Name    string      `json:"name" cbor:"2,keyasint"` // the site's name
	Came    Millis      `json:"came" cbor:"3,keyasint"` // when the site got the notice
	Version uint64      `json:"-" cbor:"4,keyasint"`
	Tally   `cbor:"5,keyasint"`
	// Cause says why the notice has ended at a site below.
	Cause NoticeEnd `json:"cause,omitempty" cbor:"6,keyasint,omitempty"`
	// Twins counts a township's recipients whom its county lists too. Only the township's own counts include them.
	Twins Tally `json:"twins,omitzero" cbor:"20,keyasint,omitzero"`
}

// PlaceTally counts the recipients in one division.
type PlaceTally struct {
	Division warning.Division `json:"division"` // empty: neither the people nor their site have one
	Tally
}

// Obstacle says why a notice can't reach a person.
type Obstacle string

// The obstacles.
const (
	NoAddress    Obstacle = "no_address"    // the address book has no number
	Offline      Obstacle = "offline"       // no page, app or extension has answered, and there is no mobile number
	PersonGone   Obstacle = "gone"          // the person was revoked or deleted, and has no mobile number
	NoGateway    Obstacle = "no_gateway"    // there is a number, but no gateway for texts and no trunk
	NotCalled    Obstacle = "not_called"    // only a call could reach the person, and no rule calls them
	LinesBusy    Obstacle = "lines_busy"    // only a call can reach the person, and it waits behind others
	CallsPaused  Obstacle = "calls_paused"  // a dispatcher has taken the calling over, and noted no result
	TextFailed   Obstacle = "text_failed"   // the gateway or the network refused the text
	GatewayDown  Obstacle = "gateway_down"  // the text waits for a gateway that is cut off
	CallFailed   Obstacle = "call_failed"   // the telephone never rang
	NoAnswer     Obstacle = "no_answer"     // each telephone has rung, or was busy
	Unspoken     Obstacle = NoSpeech        // a call was answered, but played only the built-in sentence
	CutShort     Obstacle = "cut_short"     // a call was answered, but ended before its text did
	GatewaysShut Obstacle = "gateways_shut" // the exercise has ended, so its cancellation can't leave
	WarnedAgain  Obstacle = "warned_again"  // a newer warning is in force, so the end of the older one isn't told

	TerminalSilent Obstacle = "terminal_silent" // the message waits for a field terminal that hasn't answered
)

// Obstacles returns only the counts of unreachable people. The tallies that sites send upwards lack these counts, so
// a site above works them out from the Recipient rows that it gets.
func (t Tally) Obstacles() Tally {
	return Tally{Unreachable: t.Unreachable, Bounced: t.Bounced, Withheld: t.Withheld}
}

// FindRecipient returns a person's row. If two entries of the person were merged (PeopleMerge), it returns the row
// that still counts.
func FindRecipient(s kv.Source, notice fusion.ID, site fusion.Site, unit fusion.Number) (Recipient, bool) {
	r, there := kv.Get[Recipient](s, RecipientKey(notice, site, unit))
	if r.Why != MergedAway {
		return r, there
	}
	for _, n := range SamePerson(s, unit) {
		if r, there = kv.Get[Recipient](s, RecipientKey(notice, site, n)); there && r.Why != MergedAway {
			return r, true
		}
	}
	return Recipient{}, false
}

// ListedAs returns the number under which a notice lists one of this site's people. That is a former number if the
// notice ended before the person's entries were merged.
func (v *View) ListedAs(notice fusion.ID, unit fusion.Number) fusion.Number {
	all := v.SamePerson(unit)
	if len(all) == 1 {
		return unit
	}
	site, _ := v.Site()
	for _, n := range all {
		if r, listed, _ := v.Recipient(notice, site.Number, n); listed {
			return r.Unit
		}
	}
	return unit
}

// StandIn is the request that a deputy act for people who don't answer. The deputy's own confirmation doesn't
// answer it: only one that follows a text, call or page with the request does.
type StandIn struct {
	For    string `json:"for" cbor:"1,keyasint"`                        // their names
	Round  int    `json:"round" cbor:"2,keyasint"`                      // grows with each person who is added
	Open   bool   `json:"open,omitempty" cbor:"3,keyasint,omitempty"`   // the deputy still has to agree
	Agreed Millis `json:"agreed,omitempty" cbor:"4,keyasint,omitempty"` // when the deputy did
	Calls  int    `json:"-" cbor:"5,keyasint,omitempty"`                // the deputy's calls before the request
}

// StandInID returns the ID under which pages show one round of a request, as if it were a notice.
func StandInID(notice fusion.ID, round int) fusion.ID {
	return notice.Derive("stand in " + strconv.Itoa(round))
}

// agree notes the deputy's agreement, if the deputy was told of the request.
func (r *Recipient) agree(told bool, at Millis) bool {
	if !told || !r.StandIn.Open {
		return false
	}
	r.StandIn.Open, r.StandIn.Agreed = false, at
	return true
}
