package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// stepMessagesKey holds the IDs of the messages whose text a step's call list brings to people without a
// page.
func stepMessagesKey(notice fusion.ID) kv.Key { return listKey(notice, "M") }

// linkCallList makes the confirmations of a step's call list sign for its messages, also those that have
// come.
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
			c.withoutAudit(func() error { return c.addReceipt(x) })
		}
	}
}
