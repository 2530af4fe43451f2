package matter

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// Kind says why something needs a human.
type Kind string

// The kinds of a matter's parts.
const (
	SOS        Kind = "sos"
	Plea       Kind = "plea"       // a text with words of distress
	Casualties Kind = "casualties" // a report of dead, missing, trapped or injured people
	Zone       Kind = "zone"       // people are in a danger zone
	Support    Kind = "support"    // a person has set the status "needs support"
	CallOff    Kind = "call_off"   // another site hasn't got the call-off of our order
	Text       Kind = "text"       // any other text that a dispatcher must read
	MissedCall Kind = "missed_call"
	Report     Kind = "report" // any other report that nobody has taken over
	Said       Kind = "said"   // whatever else a person in danger has written or spoken
)

// These kinds are never stored in a matter. The queue reads them from other objects, which have their own state.
const (
	Order       Kind = "order"        // people have yet to confirm an order to evacuate
	HeldWarning Kind = "held_warning" // a received warning goes out only when a dispatcher has decided
	Signoff     Kind = "signoff"      // a warning or a response level waits for its signer, or was rejected
	Overdue     Kind = "overdue"      // people haven't confirmed an order, a warning or a call list in time
	Unconfirmed Kind = "unconfirmed"  // a warning or a call list has people to call, or people whom nothing reaches
	DarkSite    Kind = "dark_site"    // another site has fallen silent
	Deadline    Kind = "deadline"     // one of our own reports is due
	Standing    Kind = "standing"     // an order asks nobody any more, and waits to be called off
)

// byUrgency lists the kinds. The stored order of the open matters follows from it: see Place.
var byUrgency = []Kind{
	SOS, Plea, Casualties, Zone, Support,
	Order, CallOff, HeldWarning, Signoff, Text, MissedCall, Overdue, Unconfirmed, DarkSite, Report, Deadline, Standing,
	Said,
}

func (k Kind) rank() int { return slices.Index(byUrgency, k) }

// RisksLife reports whether a life is known to be at risk.
func (k Kind) RisksLife() bool { return k.rank() <= Support.rank() }

// Place says where something stands in the queue.
type Place struct {
	Kind            Kind
	Taken, Exercise bool
	Time            state.Millis
	Key             string
}

// Compare puts risks to life first, and within each half the untaken before the taken. It then sorts by kind, puts real
// things before an exercise's, and at last sorts by time.
func (p Place) Compare(q Place) int {
	return cmp.Or(cmp.Compare(p.urgency(), q.urgency()), cmp.Compare(max(p.Time, 0), max(q.Time, 0)),
		cmp.Compare(p.Key, q.Key))
}

// String sorts as Compare does.
func (p Place) String() string { return fmt.Sprintf("%03d%016d%s", p.urgency(), max(p.Time, 0), p.Key) }

func (p Place) urgency() int {
	rank := p.Kind.rank()
	if p.Taken {
		rank += len(byUrgency)
	}
	if !p.Kind.RisksLife() {
		rank += len(byUrgency)
	}
	if p.Exercise {
		return 2*rank + 1
	}
	return 2 * rank
}
