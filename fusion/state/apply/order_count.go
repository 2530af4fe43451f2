package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A person on the list (RollCall) of an order to evacuate may say how many people they have moved to safety. Their
// entry keeps the latest head count, which can be corrected while the order is in force. A count confirms the order.

// countOp is a head count on its way to the site that gave the order.
type countOp struct {
	_       struct{} `cbor:",toarray"`
	Unit    fusion.Number
	Moved   int
	Counted state.Millis
}

func hasCount(e state.RollEntry) bool { return e.Counted != 0 || e.Moved != 0 }

func confirmationUsesNew(x state.OrderConfirmation) bool {
	return slices.ContainsFunc(x.Entries, hasCount)
}

func checkCount(moved int) error { return state.Statement{Moved: &moved}.Check() }

// setCount makes a head count the entry's latest, also after the clock was set back.
func (c *Change) setCount(e *state.RollEntry, moved int) {
	e.Moved, e.Counted = moved, max(c.At(), e.Counted+1)
}

// CountByCallList passes the head count of an answer to an order's call list on to that order.
func (c *Change) CountByCallList(list state.Notice, x state.Answering) {
	if x.Said.Moved == nil || !state.IsUpgraded(c) {
		return
	}
	order := state.OrderOf(c, list)
	i := slices.IndexFunc(order.Called, state.RollEntry{Unit: state.CurrentNumber(c, x.Unit)}.Same)
	if i < 0 || !order.Stands(c.At()) {
		return
	}
	called, how := slices.Clone(order.Called), state.TickByCallList(state.Proof{At: c.At(), Means: x.Means})
	called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: c.At(), How: how})
	c.setCount(&called[i], *x.Said.Moved)
	c.saveLateConfirmations(order, called)
}

// takeCounts enters the head counts of another site's people into our order's list.
func takeCounts(r state.RollCall, counts []countOp, from fusion.Site) {
	for _, x := range counts {
		if i := slices.IndexFunc(r.Called, state.RollEntry{Unit: x.Unit}.Same); i >= 0 && x.Unit.Site() == from {
			// The signature travels by itself, and may come later.
			r.Called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: x.Counted, How: state.RollBySignature})
			r.Called[i].TakeCount(state.RollEntry{Moved: x.Moved, Counted: x.Counted})
		}
	}
}
