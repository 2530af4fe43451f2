package state

import (
	"iter"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MustBeHeeded reports whether no chatter may bury a message: it is to be signed for, is flash, or is an order's.
func (m Message) MustBeHeeded() bool {
	return m.Sign || m.Precedence.Above(fusion.Immediate) || !m.Order.IsZero()
}

// heededKeys returns a message's keys in tHeeded, and in the index of call-offs.
func (c *change) heededKeys(m Message) (keys []kv.Key) {
	if !m.MustBeHeeded() || !c.clusterReached(OrdersStandSince) {
		return nil
	}
	stamp := max(m.HLC, uint64(m.Came)<<hlcCounterBits)
	for _, to := range m.To {
		keys = append(keys, tHeeded.Of(to).U64(stamp).U64(m.Seq))
		if !m.CallsOff.IsZero() && c.clusterReached(DurationsSince) {
			keys = append(keys, callOffsKey(to).U64(m.Seq))
		}
	}
	return keys
}

// CallOffsTo visits the messages that call an order off for a group or unit, the last to come first.
func (v *View) CallOffsTo(to fusion.Number) iter.Seq2[Message, error] {
	return walk(v, callOffsKey(to), nil, descending, loadHeeded(to))
}

func (c *change) indexHeeded(m Message) {
	for _, k := range c.heededKeys(m) {
		c.Set(k, m.ID[:])
	}
}

// MessagesToHeed visits the messages to a group, unit or position that MustBeHeeded, and were stamped or came
// since a time, in that order. It includes expired ones, and reads no receipts.
func (v *View) MessagesToHeed(to fusion.Number, since Millis) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		prefix, err := kv.Ask(v.r, func(s kv.Source) kv.Key { return heededIndex(s, to) })
		if err != nil {
			yield(Message{}, err)
			return
		}
		walk(v, prefix, fromStamp(prefix, since), ascending, loadHeeded(to))(yield)
	}
}

// heededSince is MessagesToHeed within a query.
func heededSince(s kv.Source, to fusion.Number, since Millis) (list []Message) {
	prefix, load := heededIndex(s, to), loadHeeded(to)
	kv.Scan(s, prefix, fromStamp(prefix, since), ascending, func(k kv.Key, id []byte) bool {
		if m, counts := load(s, k, id); counts {
			list = append(list, m)
		}
		return true
	})
	return list
}

// heededIndex falls back to the whole mailbox, whose keys have the same form.
func heededIndex(s kv.Source, to fusion.Number) kv.Key {
	if ordersIndexed(s) {
		return tHeeded.Of(to)
	}
	return tMailbox.Of(to)
}

func fromStamp(prefix kv.Key, since Millis) kv.Key {
	return slices.Clone(prefix).U64(uint64(max(since, 0)) << hlcCounterBits)
}

func loadHeeded(to fusion.Number) func(kv.Source, kv.Key, []byte) (Message, bool) {
	return func(s kv.Source, _ kv.Key, id []byte) (Message, bool) {
		m, there := kv.Get[Message](s, tMessage.OfID(fusion.ID(id)))
		return m, there && m.MustBeHeeded() && slices.Contains(m.To, to)
	}
}
