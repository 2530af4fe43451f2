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

// FlashesAfter lists the flash messages since a time, among the latest MaxLimit messages of a group or a unit. Any of
// them may have corrected an order, so they go wherever that is shown again.
func (v *View) FlashesAfter(at Millis, with fusion.Number) ([]Message, error) {
	list, err := v.Messages(MessageFilter{With: with, Since: at, Limit: MaxLimit, Flash: true})
	return slices.DeleteFunc(list, func(m Message) bool { return m.At <= at }), err
}
