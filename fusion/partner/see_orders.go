package partner

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// openMessages is what the inbox has open for a group or a unit.
type openMessages struct {
	orders []state.Message // that stand
	later  []state.Message // that may have corrected those
	others []state.Message
}

func (s *survey) openIn(n fusion.Number) (open openMessages) {
	items, err := inbox.OpenIn(s.view, n, s.now)
	s.note(err)
	seen := map[fusion.ID]bool{}
	isOurOrder := func(it inbox.Item) bool { return it.Kind == inbox.Order && !it.Marked }
	for _, it := range items {
		if it.Message != nil && isOurOrder(it) {
			open.orders, seen[it.ID] = append(open.orders, *it.Message), true
		}
	}
	for _, it := range items {
		for _, l := range it.Later {
			if !isOurOrder(it) || seen[l.ID] {
				continue
			}
			if m, err := s.view.Message(l.ID); s.note(err) {
				open.later, seen[l.ID] = append(open.later, m), true
			}
		}
	}
	for _, it := range items {
		if it.Message != nil && !seen[it.ID] {
			open.others = append(open.others, *it.Message)
		}
	}
	return open
}

// A partner may work where an order holds, so it learns that there is a message even if it may not read it.
const (
	// "An order from before the disclosure still stands in this group: telephone at once."
	withheldOrder = "【特急】本组有一条撤离令仍在执行。它早于共享起点，内容未共享，请立即电话核实。"
	// "A flash message from before the disclosure may have corrected the order: telephone at once."
	withheldLater = "【特急】这条消息早于共享起点，内容未共享。它可能更正了此前的命令，请立即电话核实。"
)

// openInGroup has a group's standing orders, and what followed them. Of those from before the disclosure, the partner
// reads only the orders, and only if the disclosure says so.
func (s *survey) openInGroup(group fusion.ID) (orders, others []DisclosedMessage) {
	n := s.Groups[group]
	open, scopes := s.openIn(n), s.scopesOf(state.DisclosedMessages)
	reused, err := s.view.NumberWasOfGroup(n)
	reused = !s.note(err) || reused
	covering := func(m state.Message) []scope {
		if reused && m.At < s.Since[group] { // an earlier group had the same number
			return nil
		}
		return slices.DeleteFunc(slices.Clone(scopes), func(x scope) bool {
			return !slices.Contains(x.Groups, n) || !x.admitsMark(m.Exercise)
		})
	}
	readsOrder := false
	for _, m := range open.orders {
		x, by := s.groupMessage(m, group), covering(m)
		if slices.ContainsFunc(by, func(d scope) bool { return d.EarlierOrders || m.At >= d.Since }) {
			orders, readsOrder = append(orders, x), true
		} else if len(by) > 0 {
			orders = append(orders, standIn(x, withheldOrder))
		}
	}
	for _, m := range open.later {
		x := s.groupMessage(m, group)
		isNews := m.From != s.Partner.Unit && (!x.Guest || s.readsGuest(m.From)) // it knows its own
		if s.shows(m, x) {
			orders = append(orders, x)
		} else if readsOrder && isNews && len(covering(m)) > 0 {
			orders = append(orders, standIn(x, withheldLater))
		}
	}
	for _, m := range open.others {
		if x := s.groupMessage(m, group); s.shows(m, x) {
			others = append(others, x)
		}
	}
	return orders, others
}

// standIn returns word of a message in place of that message.
func standIn(x DisclosedMessage, text string) DisclosedMessage {
	return DisclosedMessage{ID: x.ID.Derive("withheld"), Group: x.Group, Name: "值班室", Text: text, At: x.At,
		Flash: true, Exercise: x.Exercise, StandsFor: x.ID}
}

// shows reports whether a disclosure covers a group's message. x is that message as the partner would get it.
func (s *survey) shows(m state.Message, x DisclosedMessage) bool {
	n := s.Groups[x.Group]
	covers := func(d scope) bool { return d.Has(state.DisclosedMessages) && d.showsMessage(m, n) }
	return slices.Contains(m.To, n) && m.At >= s.Since[x.Group] && slices.ContainsFunc(s.scopes, covers) &&
		(!x.Guest || s.readsGuest(m.From)) && (x.Guest || !s.callsItsOrderOff(m))
}

// callsItsOrderOff finds our desk's call-off of this partner's order, which still stands for the partner's people.
func (s *survey) callsItsOrderOff(m state.Message) bool {
	if m.CallsOff.IsZero() {
		return false
	}
	order, err := s.view.Message(m.CallsOff)
	return err == nil && order.From == s.Partner.Unit
}
