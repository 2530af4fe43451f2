package state

import "slices"

// ObstaclesSince is the cluster version that added obstacles, requests to deputies, reasons of attempts, and
// silent sites.
const ObstaclesSince = 10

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

// forSitesAbove returns the recipient in the fields that the first release with notices knew, since that release
// can't read others. The obstacle travels as a failed attempt, which that release discards.
func (r Recipient) forSitesAbove() Recipient {
	r.Attempts, r.Change = nil, 0
	if r.Unreachable != "" {
		r.Attempts = []Attempt{{Outcome: AttemptFailed, Detail: string(r.Unreachable)}}
	}
	r.Calls -= r.Unplaced // calls that couldn't be placed don't count
	r.Unreachable, r.Unplaced, r.StandIn, r.Renumbered = "", 0, StandIn{}, Renumbering{}
	return r
}

// sentObstacle returns the obstacle that forSitesAbove has put among the attempts.
func (r Recipient) sentObstacle() Obstacle {
	if len(r.Attempts) != 1 || checkLabel("obstacle", r.Attempts[0].Detail) != nil {
		return ""
	}
	return Obstacle(r.Attempts[0].Detail)
}

// obstacles returns only the counts of unreachable people. Tallies between sites lack them, so the sites above
// count the recipients that they are sent.
func (t Tally) obstacles() Tally {
	return Tally{Unreachable: t.Unreachable, Bounced: t.Bounced, Withheld: t.Withheld}
}

func (t Tally) withoutObstacles() Tally {
	t.Unreachable, t.Bounced, t.Withheld = 0, 0, 0
	return t
}

func (x Findings) haveReasons() bool {
	return slices.ContainsFunc(x.Items, func(f Finding) bool { return f.Reason != "" })
}
