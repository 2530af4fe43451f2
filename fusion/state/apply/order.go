package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// willBeCalledOff reports whether a new order stands until its call-off. No site tells of the end of its exercise.
// An older site can't call its order off, so our desk does.
func (c *Change) willBeCalledOff(r state.RollCall) bool {
	if !r.IsOrder() {
		return false
	}
	return r.GivenHere() ||
		(r.Exercise == "" && (state.IsUpgraded(c) || !state.MayRun03(c, r.Site)))
}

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
		if err := state.CheckLabel("confirmation", e.How); err != nil {
			return err
		}
		i := slices.IndexFunc(called, e.Same)
		if i < 0 {
			return refuse.Missing("not_on_the_list", "they are not on the order's list")
		}
		called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: c.At(), How: e.How})
	}
	c.saveLateConfirmations(old, called)
	return nil
}

// noteLateSignature is called for each stored receipt. A long list waits for the next Expire, since one command may
// bring hundreds of signatures, and each store sends the whole list to every desk.
func (c *Change) noteLateSignature(m state.Message, reached state.ReceiptState) {
	if reached != state.Signed || m.Order.IsZero() {
		return
	}
	k := state.RollCallKey(c, m.Order)
	if k == nil || kv.Has(c, append(state.OpenRollCallsKey(), k[1:]...)) || kv.Has(c, table.OrderDue.At(0, m.Order)) {
		return
	}
	switch r, _ := kv.Get[state.RollCall](c, k); {
	case !r.Stands(c.At()):
	case len(r.Called) > state.MaxRolled || !c.Roomy():
		c.tendSoon(r.ID)
	default:
		c.tickOffLateSignatures(r)
	}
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

// lateReply is an SMS that confirms a call list after its order's calling has ended.
type lateReply struct {
	order fusion.ID
	unit  fusion.Number
	at    state.Millis
}

// tickOffLateReplies stores each list once. A signature would hide that the proof is only a text.
func (c *Change) tickOffLateReplies(replies []lateReply) {
	for len(replies) > 0 && c.Roomy() {
		id := replies[0].order
		old, _ := state.FindRollCall(c, id)
		called := slices.Clone(old.Called)
		for _, x := range replies {
			if i := slices.IndexFunc(called, state.RollEntry{Unit: x.unit}.Same); x.order == id && i >= 0 &&
				!called[i].Voids(x.at) {
				called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: x.at, How: state.RollByText})
			}
		}
		if old.Stands(c.At()) {
			c.saveLateConfirmations(old, called)
		}
		replies = slices.DeleteFunc(replies, func(x lateReply) bool { return x.order == id })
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

// markOrderMessage names the order in a message that came before it, and reports whether there is one. It emits no
// event, since gateways would deliver the message again.
func (c *Change) markOrderMessage(message, order fusion.ID) bool {
	m, there := kv.Get[state.Message](c, table.Message.OfID(message))
	if there && m.Order.IsZero() {
		m.Order = order
		c.Save(table.Message.OfID(m.ID), m)
		c.IndexHeeded(m)
	}
	return there
}

// retellCallLists makes pages read the call lists of earlier orders again, since their texts have changed.
func (c *Change) retellCallLists() {
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID())); state.OrderOf(c, n).IsOrder() {
			c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID})
		}
	}
}
