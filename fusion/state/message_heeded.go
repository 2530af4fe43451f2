package state

import (
	"iter"
	"slices"
	"sort"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file finds the messages that a person must not miss, and those that overtake them. A text may be shown or read
// out late, and must not send people to a place that a later text has ruled out. So inboxes and call lists collect a
// person's later texts (followers), and Overtakers picks those that may supersede it.

// MustBeHeeded reports whether a message is too important to get lost among later ones: it must be signed for, has
// flash precedence or above, or is an order's text.
func (m Message) MustBeHeeded() bool {
	return m.Sign || m.Precedence.Above(fusion.Immediate) || !m.Order.IsZero()
}

// CallOffsTo visits the messages that call an order off for a group or unit, the last to come first.
func (v *View) CallOffsTo(to fusion.Number) iter.Seq2[Message, error] {
	return walk(v, CallOffsKey(to), nil, kv.Descending, loadHeeded(to))
}

// MessagesToHeed visits the messages to a group, unit or position that MustBeHeeded, and were stamped or came
// since a time, in that order. It includes expired ones, and reads no receipts.
func (v *View) MessagesToHeed(to fusion.Number, since Millis) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		prefix, err := kv.Ask(v.r, func(s kv.Source) kv.Key { return table.Heeded.Of(to) })
		if err != nil {
			yield(Message{}, err)
			return
		}
		walk(v, prefix, fromStamp(prefix, since), kv.Ascending, loadHeeded(to))(yield)
	}
}

// heededSince is MessagesToHeed within a query.
func heededSince(s kv.Source, to fusion.Number, since Millis) (list []Message) {
	prefix, load := table.Heeded.Of(to), loadHeeded(to)
	kv.Scan(s, prefix, fromStamp(prefix, since), kv.Ascending, func(k kv.Key, id []byte) bool {
		if m, counts := load(s, k, id); counts {
			list = append(list, m)
		}
		return true
	})
	return list
}

// fromStamp returns the key from which to scan an index that is sorted by stamp, to begin at a time.
func fromStamp(prefix kv.Key, since Millis) kv.Key {
	return slices.Clone(prefix).U64(uint64(max(since, 0)) << HLCCounterBits)
}

func loadHeeded(to fusion.Number) func(kv.Source, kv.Key, []byte) (Message, bool) {
	return func(s kv.Source, _ kv.Key, id []byte) (Message, bool) {
		m, there := kv.Get[Message](s, table.Message.OfID(fusion.ID(id)))
		return m, there && m.MustBeHeeded() && slices.Contains(m.To, to)
	}
}

// Follower is a message that a person has got, and that may overtake earlier ones.
type Follower struct {
	Message
	IsOwn bool // it is addressed to the person; if they only listen in its group, it overtakes only texts there

	orderAt Millis // for a call-off: when its order was given, or 0 if that was before all followers
}

// DateCallOffs notes for each call-off when its order was given, which Overtakers needs.
func DateCallOffs(oldestFirst []Follower) {
	given := make(map[fusion.ID]Millis)
	for _, f := range oldestFirst {
		if !f.Order.IsZero() {
			given[f.Order] = f.At
		}
	}
	for i, f := range oldestFirst {
		oldestFirst[i].orderAt = given[f.CallsOff]
	}
}

// Overtakers visits the indexes of the followers that may have overtaken a text, the newest first. A follower with the
// same words counts only if a different one came between them.
func Overtakers(text Message, oldestFirst []Follower) iter.Seq[int] {
	return func(yield func(int) bool) {
		first := sort.Search(len(oldestFirst), func(i int) bool { return oldestFirst[i].At >= text.At })
		// Skip ahead to the first follower that can overtake the text and has other words.
		for first < len(oldestFirst) && (oldestFirst[first].Text == text.Text || !oldestFirst[first].follows(&text)) {
			first++
		}
		for i := len(oldestFirst) - 1; i >= first; i-- {
			if oldestFirst[i].follows(&text) && !yield(i) {
				return
			}
		}
	}
}

// follows reports whether f can overtake a text: it is newer, is meant for the same person, and both are real or both
// belong to an exercise. The call-off of an earlier order can't overtake a later order, since people would think that
// the later order has ended.
func (f *Follower) follows(text *Message) bool {
	isNewer := f.At > text.At || (f.At == text.At && text.Seq != 0 && f.Seq > text.Seq)
	isSame := f.ID == text.ID || (!f.Order.IsZero() && f.Order == text.Order)
	isMeant := f.IsOwn || slices.ContainsFunc(f.To, func(n fusion.Number) bool { return slices.Contains(text.To, n) })
	callsOffEarlier := !text.Order.IsZero() && !f.CallsOff.IsZero() && f.CallsOff != text.Order && f.orderAt < text.At
	return isNewer && !isSame && !callsOffEarlier && isMeant && (f.Exercise == "") == (text.Exercise == "")
}
