package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A call list outlasts its order. It must not send people to a place that a later order has ruled out.

// LaterOrders are the messages of the orders that followed one, the newest first.
type LaterOrders []laterOrder

type laterOrder struct {
	Message
	sameOpenGroup bool // both orders went to one open group, whose listeners needn't be members
}

// OrdersAfter returns the orders that followed one. It reads none of their long lists.
func (v *View) OrdersAfter(order fusion.ID) (LaterOrders, error) {
	if order.IsZero() {
		return nil, nil
	}
	return kv.Ask(v.r, func(s kv.Source) (later LaterOrders) {
		var ids []fusion.ID
		kv.Scan(s, tRollCall.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
			if k.LastID() != order {
				ids = append(ids, k.LastID())
			}
			return k.LastID() != order
		})
		first, _ := kv.Get[Message](s, tMessage.OfID(OrderMessageID(order)))
		isSameOpenGroup := func(to fusion.Number) bool {
			g, _ := kv.Get[Group](s, tGroup.Of(to))
			return g.Open && slices.Contains(first.To, to)
		}
		for _, id := range ids {
			for _, copyID := range OrderMessageIDs(id) {
				m, there := kv.Get[Message](s, tMessage.OfID(copyID))
				if !there {
					break
				}
				later = append(later, laterOrder{m, slices.ContainsFunc(m.To, isSameOpenGroup)})
			}
		}
		return later
	})
}

// LatestFor returns the text of the newest later order that is meant for a person on a call list, or "".
func (later LaterOrders) LatestFor(v *View, list Notice, unit fusion.Number) string {
	includes := func(to fusion.Number) bool {
		_, isMember, _ := kv.Find[Member](v.r, memberKey(to, unit))
		return isMember || to == unit
	}
	for _, m := range later {
		isMeant := m.sameOpenGroup || slices.ContainsFunc(m.To, includes)
		if u, _ := v.Unit(unit); u.IsPartners() { // it is in no open group, but reads the disclosed ones
			isMeant = slices.ContainsFunc(m.To, includes) || v.deviceReads(unit, m.Message)
		}
		if (m.Exercise == "") == (list.Exercise == "") && isMeant {
			return m.Text
		}
	}
	return ""
}

// WithLatestOrder returns a call list's text, followed by a later order if there is one.
func WithLatestOrder(text, latest string) string {
	if latest == "" {
		return text
	}
	return "原命令：" + text + "。注意，最新命令：" + latest // "the original order: … Note the latest order: …"
}

// retellCallLists makes pages read the call lists of earlier orders again, since their texts have changed.
func (c *change) retellCallLists() {
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		if n, _ := kv.Get[Notice](c, noticeKey(k.LastID())); orderOf(c, n).Order != "" {
			c.emit("own_notice", n.ID.String(), Concerned{Notice: n.ID})
		}
	}
}
