package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A plan's step sends a message, and a call list brings the same text to people without a connected page.
// When such a person confirms the call list, that counts as signing for the message.

// stepMessagesKey holds the IDs of the messages whose text a step's call list brings to people without a
// page.
func stepMessagesKey(notice fusion.ID) kv.Key { return listKey(notice, "M") }

// linkCallList links a step's call list (o.Notice) to its messages (o.Objects), and signs for the people who
// have confirmed already.
func (c *change) linkCallList(o StepOutcome) {
	if len(o.Objects) == 0 || o.Notice.IsZero() || !kv.Has(c, noticeKey(o.Notice)) {
		return
	}
	c.Save(stepMessagesKey(o.Notice), o.Objects)
	for _, r := range kv.List[Recipient](c, listKey(o.Notice, recipientTag)) {
		if r.Confirmed.At != 0 && c.Roomy() {
			c.signStepMessages(o.Notice, r.Unit)
		}
	}
}

// signStepMessages signs for a person who has confirmed a step's call list. The system signs: pages would
// count a dispatcher who entered the confirmation as having signed too.
func (c *change) signStepMessages(notice fusion.ID, unit fusion.Number) {
	defer func(by string) { c.cmd.By = by }(c.cmd.By)
	c.cmd.By = "system"
	messages, _ := kv.Get[[]fusion.ID](c, stepMessagesKey(notice))
	for _, id := range messages {
		if m, _, err := c.receiptFor(id, unit); err == nil && m.Sign {
			x := ReceiptChange{Message: id, Recipient: unit, State: Signed}
			c.tryKeepingAuditTarget(func() error { return c.addReceipt(x) })
		}
	}
}

// unsignStepMessages takes back the signatures that signStepMessages gave. The person's own signature stays.
func (c *change) unsignStepMessages(notice fusion.ID, unit fusion.Number) {
	messages, _ := kv.Get[[]fusion.ID](c, stepMessagesKey(notice))
	for _, id := range messages {
		m, r, err := c.receiptFor(id, unit)
		if err != nil || r.State != Signed || r.Steps[len(r.Steps)-1].By != "system" {
			continue
		}
		r.Steps = r.Steps[:len(r.Steps)-1]
		if len(r.Steps) == 0 { // a group's member had no receipt before
			r.Steps = []ReceiptStep{{State: Accepted, At: m.At}}
		}
		r.State = r.Steps[len(r.Steps)-1].State
		if slices.Contains(m.To, unit) {
			c.Set(tUnsigned.Of(unit).U64(m.Seq), m.ID[:])
		}
		c.putReceipt(m, r)
	}
}
