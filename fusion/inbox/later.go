package inbox

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// After a cut link, texts arrive in any order, and an old "go back" could read as the latest word. So an item names the
// orders and flash messages that were written after it: they may have "overtaken" it.

// MaxLater limits the later texts that an item names.
const MaxLater = 5

// Later is an order or a flash message that followed an item. It isn't said to replace the item, since it may be
// about something else, and another site's clock may be wrong.
type Later struct {
	ID       fusion.ID // its message
	Order    fusion.ID // zero for a flash message
	At       state.Millis
	Text     string
	Groups   string // their names
	mark     string // of an order
	callsOff fusion.ID
	exercise string
	seq      uint64
}

func laterOf(it Item) Later {
	l := Later{ID: it.ID, Order: it.Order, At: it.At, Text: it.Text, Groups: strings.Join(it.GroupNames, "、"),
		mark: orderMark(it), exercise: it.Exercise, seq: it.seq()}
	if it.Message != nil {
		l.callsOff = it.Message.CallsOff
	}
	return l
}

// canBeOvertaken reports whether an item may tell people to leave or to return: it is a message or an all-clear.
func (it Item) canBeOvertaken() bool { return it.At != 0 && (it.IsMessage() || it.AllClear) }

// canOvertake holds for orders and flash messages. A teammate's call for help and a text from outside correct nothing.
func (it Item) canOvertake() bool {
	fromField := it.Message != nil && (it.Message.DutyRoom || it.Message.Outside != nil)
	return it.IsMessage() && it.Urgent && !it.ForOthers && !fromField
}

// follower converts l for state.Overtakers. IsOwn lets it overtake the person's earlier texts in any group.
func (l Later) follower() state.Follower {
	m := state.Message{ID: l.ID, Order: l.Order, CallsOff: l.callsOff, At: l.At, Seq: l.seq, Text: l.Text,
		Exercise: l.exercise}
	return state.Follower{Message: m, IsOwn: true}
}

// overtakers visits the indexes of the followers that may have overtaken the item, the newest first.
func (it Item) overtakers(oldestFirst []state.Follower) iter.Seq[int] {
	return state.Overtakers(state.Message{ID: it.ID, Order: it.Order, At: it.At, Seq: it.seq(), Text: it.Text,
		Exercise: it.Exercise, To: it.Groups}, oldestFirst)
}

// addLater names what followed each item, even if that was confirmed, has expired or was called off.
func (s *survey) addLater(oldestFirst []Item) {
	const clocksDiffer = state.Millis(3600e3)
	first := slices.IndexFunc(oldestFirst, Item.canBeOvertaken)
	if first < 0 {
		return
	}
	since := oldestFirst[first].At
	var texts []Later
	var followers []state.Follower
	for _, m := range s.heeded(since-clocksDiffer, since-clocksDiffer) {
		if m.At < since {
			continue
		}
		if it := s.message(m); it.canOvertake() {
			m.Order, m.Text = it.Order, it.Text
			texts = append(texts, laterOf(it))
			followers = append(followers, state.Follower{Message: m, IsOwn: slices.ContainsFunc(m.To, s.belongsTo)})
		}
	}
	state.DateCallOffs(followers)
	for i, it := range oldestFirst {
		if it.canBeOvertaken() {
			oldestFirst[i].Later, oldestFirst[i].MoreLater = newestAfter(it, followers, texts)
		}
	}
}

// belongsTo reports whether messages to a number are meant for the person. In an open group that takes a membership.
func (s *survey) belongsTo(n fusion.Number) bool {
	g, err := s.v.Group(n)
	if err != nil || !g.Open {
		return slices.Contains(s.mailboxes, n)
	}
	_, noMember := s.v.Member(n, s.vis.Unit.Number)
	return noMember == nil
}

// newestAfter returns the texts of an item's newest overtakers. The two lists match index by index.
func newestAfter(it Item, followers []state.Follower, texts []Later) (list []Later, more bool) {
	for i := range it.overtakers(followers) {
		if len(list) == MaxLater {
			return list, true
		}
		list = slices.Insert(list, 0, texts[i])
	}
	return list, false
}

// withLater adds a text to the newest few, unless it is among them.
func withLater(list []Later, l Later) (_ []Later, cut bool) {
	list = append(dispatch.Filter(list, func(old Later) bool { return old.ID != l.ID }), l)
	slices.SortStableFunc(list, func(a, b Later) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.seq, b.seq)) })
	return list[max(0, len(list)-MaxLater):], len(list) > MaxLater
}
