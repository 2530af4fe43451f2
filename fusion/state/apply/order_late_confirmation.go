package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An order (撤离令, to evacuate) has a list, a RollCall, of the people who must confirm it. The calling of these people
// ends after a while, but the order stands, which means that it must be obeyed, until it is called off or lapses. This
// file ticks off late confirmations: those that come after the calling has ended.

// confirmStandingOrder ticks people off on the list of an order that still stands, and takes their head counts.
func (c *Change) confirmStandingOrder(x state.OrderConfirmation) error {
	c.Target = x.Order.String()
	old, _ := state.FindRollCall(c, x.Order)
	if !old.Stands(c.At()) {
		return refuse.Conflict("roll_call_over", "the order no longer stands")
	}
	if len(x.Entries) > state.MaxOrdered {
		return refuse.Bad("bad_payload", "an order's list has at most %d entries", state.MaxOrdered)
	}
	called := slices.Clone(old.Called)
	for _, e := range x.Entries {
		if err := cmp.Or(state.CheckLabel("confirmation", e.How), checkCount(e.Moved)); err != nil {
			return err
		}
		i := slices.IndexFunc(called, e.Same)
		if i < 0 {
			return refuse.Missing("not_on_the_list", "they are not on the order's list")
		}
		called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: c.At(), How: e.How})
		if e.Counted != 0 {
			c.setCount(&called[i], e.Moved)
		}
	}
	c.saveLateConfirmations(old, called)
	return nil
}

// noteLateSignature ticks off somebody who signs for an order's message late. For a long list tendSoon leaves that to
// the next Expire command, the record's timed upkeep: one command may bring hundreds of signatures, and each save sends
// the whole list to every console.
func (c *Change) noteLateSignature(m state.Message, reached state.ReceiptState) {
	if reached != state.Signed || m.Order.IsZero() {
		return
	}
	// These tests use only keys, since a list is costly to decode.
	k := state.RollCallKey(c, m.Order)
	if unknownOrder := k == nil; unknownOrder || c.isStillCalling(k) || c.isTendedSoon(m.Order) {
		return
	}
	switch r, _ := kv.Get[state.RollCall](c, k); {
	case !r.Stands(c.At()): // too late: it was called off, or has lapsed
	case len(r.Called) > state.MaxRolled || !c.Roomy(): // longer than a plain roll-call: an order may have MaxOrdered
		c.tendSoon(r.ID)
	default:
		c.tickOffLateSignatures(r)
	}
}

// isStillCalling reports whether the list with a key is in the index of open lists. Its key there is the same but for
// the first byte, the table's, in place of which it has the index's prefix.
func (c *Change) isStillCalling(list kv.Key) bool {
	return kv.Has(c, append(state.OpenRollCallsKey(), list[1:]...))
}

func (c *Change) tickOffLateSignatures(old state.RollCall) {
	called := slices.Clone(old.Called)
	for _, id := range state.OrderMessageIDs(old.ID) {
		if kv.Has(c, table.Message.OfID(id)) {
			state.TickOffSigned(c, called, id)
		}
	}
	c.saveLateConfirmations(old, called)
}

// lateReply is an SMS that confirms a call list after its order's calling has ended. A call list is the notice that
// texts and rings the people who haven't confirmed an order.
type lateReply struct {
	order fusion.ID
	unit  fusion.Number
	at    state.Millis
}

// tickOffLateReplies saves each list once. A reply isn't turned into a signature, since an SMS is weaker proof.
func (c *Change) tickOffLateReplies(replies []lateReply) {
	for len(replies) > 0 && c.Roomy() {
		id := replies[0].order
		old, _ := state.FindRollCall(c, id)
		called := slices.Clone(old.Called)
		for _, x := range replies {
			i := slices.IndexFunc(called, state.RollEntry{Unit: x.unit}.Same)
			// A reply is void if it came before its unit's site got a new server (tree_replace.go).
			if x.order == id && i >= 0 && !called[i].Voids(x.at) {
				called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: x.at, How: state.RollByText})
			}
		}
		if old.Stands(c.At()) {
			c.saveLateConfirmations(old, called)
		}
		replies = slices.DeleteFunc(replies, func(x lateReply) bool { return x.order == id })
	}
	if len(replies) > 0 && state.IsUpgraded(c) {
		// "Too many late SMS confirmations came at once. Some aren't on their order's list; see its call list."
		c.NoteCut("", "同时收到的迟到短信确认过多，部分未能记入撤离令名单，请在相应的叫应记录中核对。")
	}
}

func (c *Change) saveLateConfirmations(old state.RollCall, called []state.RollEntry) {
	if !slices.Equal(old.Called, called) {
		r := old
		r.Called = called
		c.SaveRollCall(r)
		c.shareOrder(old, r)
	}
}
