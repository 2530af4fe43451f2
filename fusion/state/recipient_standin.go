package state

import (
	"strconv"

	"github.com/guantong-net/guantong/fusion"
)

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

// askToStandIn makes a recipient the deputy of another one, the principal. It reports whether r has changed.
func (l *recipientList) askToStandIn(r *Recipient, principal Recipient) bool {
	if !principal.MustConfirm {
		return false
	}
	changed := !r.MustConfirm
	if changed {
		r.Rule, r.MustConfirm = principal.Rule, true
	}
	names := principal.Name
	if r.StandIn.Open {
		names = fusion.Shorten(r.StandIn.For+"、"+names, MaxName)
	}
	r.StandIn = StandIn{For: names, Round: r.StandIn.Round + 1, Open: true, Calls: r.Calls}
	for i := range r.Attempts {
		r.Attempts[i].StandIn = false // earlier attempts didn't name this principal
	}
	l.progress.StandIns = true
	return true
}

// agree notes the deputy's agreement, if the deputy was told of the request.
func (r *Recipient) agree(told bool, at Millis) bool {
	if !told || !r.StandIn.Open {
		return false
	}
	r.StandIn.Open, r.StandIn.Agreed = false, at
	return true
}

// answersStandIn reports whether a confirmation by a medium answers the request. A dispatcher sees the
// request while speaking with the deputy.
func (r Recipient) answersStandIn(m Medium) bool {
	text, call := r.Last(ByText), r.Last(ByCall)
	return m == ByOperator || (m == ByCall && call.StandIn) ||
		(m == ByText && text.StandIn && text.Outcome == AttemptSent)
}
