package notices

import (
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file joins call lists to orders and to the messages of plans. A call list brings such a text by telephone to
// people who have no client connected. If they confirm the call, that counts as signing for the message.
// An order, such as one to evacuate, is stored as a RollCall. A call-off withdraws it.

// stopCallLists ends the calls for an order that is called off.
func stopCallLists(c *apply.Change, r state.RollCall) {
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID()))
		if !c.Roomy() {
			continue
		}
		switch {
		case state.OrderOfCallList(c, n) == r.ID:
			StopNotices(c, []fusion.ID{n.ID})
		case n.Kind == state.WarningCancelled || n.Kind == state.WarningExpired:
			// An all-clear is shown with the remark that the order still stands, so clients must load it again.
			c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID})
		}
	}
}

// telephoneCallOff begins call lists that tell an order's call-off to the people who were telephoned for the order.
func telephoneCallOff(c *apply.Change, r state.RollCall, text string) {
	part := 0
	for units := range slices.Chunk(apply.TelephonedFor(c, r.ID, c.Self().Number), state.MaxNamed) {
		part++
		BeginNotice(c, state.Notice{ID: r.ID.Derive("call-off list " + strconv.Itoa(part)), Kind: state.CallList,
			CallsOff: r.ID,
			Title:    fusion.Shorten(text, state.MaxText), Exercise: r.Exercise, Rules: []state.CallRule{apply.CallOffRule()},
			Audience: state.Audience{Units: units, NamedOnly: true}}, state.Notice{})
	}
}

// StopNotices stops the texts and calls of notices. A failure doesn't refuse the command.
func StopNotices(c *apply.Change, ids []fusion.ID) {
	for _, id := range ids {
		c.TryKeepingAuditTarget(func() error { return endNotice(c, state.NoticeEnding{ID: id, Cause: state.NoticeStopped}) })
	}
}

// SignStepMessages signs the messages of a plan's step for a person who has confirmed its call list. The signer is
// "system", or clients would count a dispatcher who entered the confirmation as having signed too.
func SignStepMessages(c *apply.Change, notice fusion.ID, unit fusion.Number) {
	defer func(by string) { c.Cmd.By = by }(c.Cmd.By)
	c.Cmd.By = "system"
	messages, _ := kv.Get[[]fusion.ID](c, StepMessagesKey(notice))
	for _, id := range messages {
		if m, _, err := c.ReceiptFor(id, unit); err == nil && m.Sign {
			x := state.ReceiptChange{Message: id, Recipient: unit, State: state.Signed}
			c.TryKeepingAuditTarget(func() error { return c.AddReceipt(x) })
		}
	}
}

// unsignStepMessages takes back the signatures that SignStepMessages gave. The person's own signature stays.
func unsignStepMessages(c *apply.Change, notice fusion.ID, unit fusion.Number) {
	messages, _ := kv.Get[[]fusion.ID](c, StepMessagesKey(notice))
	for _, id := range messages {
		m, r, err := c.ReceiptFor(id, unit)
		if err != nil || r.State != state.Signed || r.Steps[len(r.Steps)-1].By != "system" {
			continue
		}
		r.Steps = r.Steps[:len(r.Steps)-1]
		if len(r.Steps) == 0 { // a group's member had no receipt before
			r.Steps = []state.ReceiptStep{{State: state.Accepted, At: m.At}}
		}
		r.State = r.Steps[len(r.Steps)-1].State
		if slices.Contains(m.To, unit) {
			c.Set(table.Unsigned.Of(unit).U64(m.Seq), m.ID[:])
		}
		c.PutReceipt(m, r)
	}
}

// StepMessagesKey holds the IDs of the messages whose text a step's call list brings.
func StepMessagesKey(notice fusion.ID) kv.Key { return state.ListKey(notice, "M") }
