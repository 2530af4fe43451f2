package state

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An order, such as to evacuate, is stored as a RollCall whose field Order is set: a list of the people who must
// confirm it. It is open while they are being called, until RollCall.End. It stands, that is, people must obey it,
// until a dispatcher calls it off. See fusion/notify/order/DESIGN.md.

// IsOrder reports whether the list is an order's, and not that of a plain roll-call.
func (r RollCall) IsOrder() bool { return r.Order != "" }

// IsOpenOrder reports whether it is an order whose people are still being called.
func (r RollCall) IsOpenOrder() bool { return r.IsOrder() && r.End == 0 }

// Stands reports whether it is an order that people must still obey, whether or not they have confirmed it.
func (r RollCall) Stands(now Millis) bool {
	switch {
	case !r.IsOrder() || r.CalledOff != 0:
		return false
	case r.UntilCalledOff:
		return true
	}
	exerciseMayBeOver := r.Exercise != "" && r.End != 0
	return !exerciseMayBeOver && now-r.HereSince() < OrderLapsesAfter
}

// OrderLapsesAfter is how long an order stands if this site can't expect to be told when it is called off.
const OrderLapsesAfter = Millis(24 * 3600e3)

// GivenHere reports whether this site gave the order.
func (r RollCall) GivenHere() bool { return r.Site == 0 }

// IsPartnersOrder reports whether a message is an order that a partner gave in a joint group. It has no list.
func (m Message) IsPartnersOrder() bool { return !m.Order.IsZero() && m.Order == m.ID }

// UnderOrder reports whether an order stands for a person or a group, so that an all-clear mustn't send them back.
// exercise is the all-clear's mark. A real all-clear ignores the orders of exercises.
func (v *View) UnderOrder(n fusion.Number, exercise string, now Millis) (bool, error) {
	for r, err := range v.StandingOrdersOf(n, now) {
		if err != nil {
			return false, err
		}
		if r.Exercise == "" || exercise != "" {
			return true, nil
		}
	}
	// Partners' orders are found by their messages.
	return kv.Ask(v.r, func(s kv.Source) bool {
		groups := append(groupsOfUnit(s, n), n)
		orders := lastingPartnersOrders(s, groups, v.moment(now))
		for _, g := range groups {
			orders = append(orders, partnersOrdersSince(s, g, v.Ago(OrderLapsesAfter, now))...)
		}
		return slices.ContainsFunc(orders, func(m Message) bool { return m.Exercise == "" || exercise != "" })
	})
}

func groupsOfUnit(s kv.Source, unit fusion.Number) (groups []fusion.Number) {
	for _, k := range kv.Keys(s, table.Membership.Of(unit), kv.NoLimit) {
		groups = append(groups, k.LastNumber())
	}
	return groups
}

// OrderConfirmation records who has confirmed an order that still stands. It is needed once the calling has ended,
// since no node keeps the list in memory then.
type OrderConfirmation struct {
	Order   fusion.ID   `json:"order"`   // the order's ID
	Entries []RollEntry `json:"entries"` // who has confirmed, How, and Moved if Counted isn't 0
}

// HasList reports whether a message is the text of an order that has a list.
func (m Message) HasList() bool { return !m.Order.IsZero() && !m.IsPartnersOrder() }

// OrderCallOff calls an order off (解除), and tells its people. A repetition only goes on telling them.
type OrderCallOff struct {
	Order    fusion.ID     `json:"order"`              // the order's ID
	From     fusion.Number `json:"from"`               // the dispatcher's unit
	Position fusion.Number `json:"position,omitempty"` // the dispatcher's position
	Text     string        `json:"text"`               // what its people are told
}

// UntoldKey holds the work left on a call-off, while some of the order's people are still to be told.
func UntoldKey(order fusion.ID) kv.Key { return table.RollIndex.Named("t").ID(order) }

// CallOffID returns the ID of a message that calls an order off. Other sites know it by this ID alone.
func CallOffID(order fusion.ID, part int) fusion.ID {
	return order.Derive("call-off " + strconv.Itoa(part))
}

// CallOffUnfinished reports whether some of an order's people are still to be told of its call-off.
func (v *View) CallOffUnfinished(order fusion.ID) (bool, error) { return v.has(UntoldKey(order)) }

// OrderMessageID returns the ID of an order's message.
func OrderMessageID(order fusion.ID) fusion.ID { return order.Derive("message") }

// OrderMessageIDs returns the IDs of an order's message and of its possible copies. A message has at most MaxRecipients
// addresses, so further people outside the order's groups get copies of it.
func OrderMessageIDs(order fusion.ID) []fusion.ID {
	ids := []fusion.ID{OrderMessageID(order)}
	for i := range MaxOrdered/MaxRecipients + 1 {
		ids = append(ids, order.Derive("copy "+strconv.Itoa(i)))
	}
	return ids
}

// Addressees lists an order's groups, with those that were patched to them, and the people on its list.
func (r RollCall) Addressees(s kv.Source) []fusion.Number {
	m, _ := kv.Get[Message](s, table.Message.OfID(r.Message))
	numbers := slices.Concat(r.To(), m.To)
	for _, e := range r.Called {
		if e.Unit != 0 {
			numbers = append(numbers, SamePerson(s, e.Unit)...)
		}
	}
	return numbers
}

// TickOffSigned marks the entries as confirmed whose people have signed for the order's message. They may have done so
// while no node kept the list in memory.
func TickOffSigned(r kv.Source, entries []RollEntry, message fusion.ID) {
	for i := range entries {
		e := &entries[i]
		if e.State == RollAnswered {
			continue
		}
		if at, signed := SignatureOf(r, message, e.Unit); signed && !e.Voids(at) {
			e.State, e.At, e.How = RollAnswered, at, RollBySignature
		}
	}
}

// The keys of table.RollIndex. The IDs of an order's message and call lists are derived from the order's ID. So they
// can be indexed before they exist, needn't carry that ID between sites, and may arrive in any sequence.

func RollPlaceKey(id fusion.ID) kv.Key      { return table.RollIndex.Named("i").ID(id) }   // → its key in table.RollCall
func CallListLinkKey(list fusion.ID) kv.Key { return table.RollIndex.Named("l").ID(list) } // → the order's ID
func OpenRollCallsKey() kv.Key              { return table.RollIndex.Named("o") }          // start, ID → nothing
func OpenPlainKey() kv.Key                  { return table.RollIndex.Named("p") }          // the same, without orders
func StandingOrdersKey() kv.Key             { return table.RollIndex.Named("s") }          // start, ID → nothing
func LongestRollCallKey() kv.Key            { return table.RollIndex.Named("d") }          // → the longest End - Start
func IndexProgressKey() kv.Key              { return table.RollIndex.Named("f") }          // → IndexProgress

// CallOffsKey is followed by the Seq of a call-off's message, and leads to its ID.
func CallOffsKey(to fusion.Number) kv.Key { return table.RollIndex.Named("c").Number(to) }

// Under returns a list's key in an index that is sorted like table.RollCall.
func (r RollCall) Under(prefix kv.Key) kv.Key { return prefix.Time(int64(r.Start)).ID(r.ID) }

// RollCallKey returns a list's key in table.RollCall, or nil for an unknown ID.
func RollCallKey(s kv.Source, id fusion.ID) kv.Key {
	key, err := s.Get(RollPlaceKey(id))
	s.Fail(err)
	return key
}

// FindRollCall returns the roll-call or order with an ID.
func FindRollCall(s kv.Source, id fusion.ID) (r RollCall, there bool) {
	if k := RollCallKey(s, id); k != nil {
		return kv.Get[RollCall](s, k)
	}
	return r, false
}

// OpenRollCallKeys returns the keys in table.RollCall of the lists whose calling hasn't ended.
func OpenRollCallKeys(s kv.Source) []kv.Key {
	return RollCallKeysUnder(s, OpenRollCallsKey())
}

// StandingKeys is RollCallKeysUnder for several indexes of standing orders.
func StandingKeys(s kv.Source, prefixes ...kv.Key) (keys []kv.Key) {
	for _, prefix := range prefixes {
		keys = append(keys, RollCallKeysUnder(s, prefix)...)
	}
	return keys
}

// RollCallKeysUnder reads an index that is sorted like table.RollCall, and returns the lists' keys in that table.
func RollCallKeysUnder(s kv.Source, prefix kv.Key) []kv.Key {
	keys := kv.Keys(s, prefix, kv.NoLimit)
	for i, k := range keys {
		keys[i] = append(table.RollCall.Key(), k[len(prefix):]...)
	}
	return keys
}

// RollCallKeysSince returns the keys of the lists that began at or after a time.
func RollCallKeysSince(s kv.Source, start Millis) (keys []kv.Key) {
	kv.Scan(s, table.RollCall.Key(), table.RollCall.Key().Time(int64(start)), kv.Ascending, func(k kv.Key, _ []byte) bool {
		keys = append(keys, slices.Clone(k))
		return true
	})
	return keys
}

// SortedKeysOnce sorts keys in place, and drops duplicates.
func SortedKeysOnce(keys []kv.Key) []kv.Key {
	slices.SortFunc(keys, func(a, b kv.Key) int { return bytes.Compare(a, b) })
	return slices.CompactFunc(keys, func(a, b kv.Key) bool { return bytes.Equal(a, b) })
}

// StartIn returns the time in a key of table.RollCall.
func StartIn(k kv.Key) Millis { return Millis(k[:1+u64Octets].LastU64()) }

// IndexProgress says how far the lists and messages of release 0.3 or earlier have been indexed.
type IndexProgress struct {
	NextList    kv.Key `cbor:"1,keyasint,omitempty"` // in table.RollCall
	NextMessage kv.Key `cbor:"2,keyasint,omitempty"` // in table.MessageSeq
	Done        bool   `cbor:"3,keyasint,omitempty"`
	KeptFrom    Millis `cbor:"4,keyasint,omitempty"` // see View.RollCallsKeptFrom
}

// SortedOnce returns the numbers in order, without duplicates.
func SortedOnce(numbers []fusion.Number) []fusion.Number {
	return slices.Compact(slices.Sorted(slices.Values(numbers)))
}
