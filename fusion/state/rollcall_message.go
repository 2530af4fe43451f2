package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// IsOrder reports whether a message is the text of an order, among the latest orders and roll-calls up to limit.
// It decodes no lists, since every recipient's device may ask at once.
func (v *View) IsOrder(m Message, limit int) (bool, error) {
	if !m.Sign || m.Precedence != fusion.Flash {
		return false, nil
	}
	return kv.Ask(v.r, func(r kv.Source) (is bool) {
		kv.Scan(r, tRollCall.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
			is, limit = slices.Contains(OrderMessageIDs(k.LastID()), m.ID), limit-1
			return !is && limit > 0
		})
		return is
	})
}

// FlashesAfter lists the flash messages that followed an order in a group, among its latest MaxLimit messages. Any of
// them may have corrected it, so they go wherever the order is shown again.
func (v *View) FlashesAfter(order Millis, group fusion.Number) ([]Message, error) {
	list, err := v.Messages(MessageFilter{With: group, Since: order, Limit: MaxLimit})
	return slices.DeleteFunc(list, func(m Message) bool {
		return m.At <= order || !m.Precedence.Above(fusion.Immediate)
	}), err
}
