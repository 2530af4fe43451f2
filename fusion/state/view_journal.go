package state

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// These queries read the site's history, the newest first: messages, alerts, recorded bursts, calls and handovers.
// Those with a limit return one page, for a client. Code that needs a whole list uses the iterators in view_walk.go.

// MessageFilter selects messages. Zero fields match all.
type MessageFilter struct {
	With      fusion.Number // sender or recipient
	Since     Millis        // HLC time at or after
	Before    Millis        // HLC time before
	BeforeHLC uint64        // with BeforeSeq: continues a list after this message
	BeforeSeq uint64
	Limit     int // 0: DefaultLimit
	// Flash takes only flash messages. A page without Since seeks them among MaxLimit messages: see MessagePage.
	Flash bool
}

// Messages lists a page of messages by their hybrid logical clocks, the newest first.
func (v *View) Messages(f MessageFilter) ([]Message, error) {
	list, _, err := v.MessagePage(f)
	return list, err
}

// MessagePage is Messages for a caller who continues the list. Unless the list has ended, last is the last message
// that was read, also if the filter passed it over. So a page may be short or empty, and still have a next one.
func (v *View) MessagePage(f MessageFilter) (list []Message, last *Message, _ error) {
	if f.Since > 0 {
		return v.messagePage(f, Unbounded)
	}
	return v.messagePage(f, MaxLimit)
}

// messagePage reads at most maxSearched messages to fill a page.
func (v *View) messagePage(f MessageFilter, maxSearched int) (out []Message, last *Message, _ error) {
	prefix := table.MessageTime.Key()
	if f.With != 0 {
		prefix = table.Mailbox.Of(f.With)
	}
	// The scan runs backwards, from the highest possible key below the filter's upper bound.
	var from kv.Key
	switch {
	case f.BeforeHLC != 0 && f.BeforeSeq != 0:
		from = slices.Clone(prefix).U64(f.BeforeHLC).U64(f.BeforeSeq - 1)
	case f.BeforeHLC != 0:
		from = slices.Clone(prefix).U64(f.BeforeHLC - 1).U64(math.MaxUint64)
	case f.Before > 0:
		from = slices.Clone(prefix).U64(uint64(f.Before)<<HLCCounterBits - 1).U64(math.MaxUint64)
	}
	err := v.try(func(r kv.Source) {
		searched := 0
		kv.Scan(r, prefix, from, kv.Descending, func(k kv.Key, id []byte) bool {
			// The key ends with the message's HLC and its Seq.
			hlc := k[:len(k)-u64Octets].LastU64()
			tooOld := hlc>>HLCCounterBits < uint64(max(f.Since, 0))
			if tooOld {
				return false
			}
			key := table.Message.OfID(fusion.ID(id))
			if !f.Flash || isFlash(r, key) {
				m, _ := kv.Get[Message](r, key)
				out = append(out, m)
			}
			if searched++; searched == maxSearched || len(out) == clampLimit(f.Limit) {
				m, _ := kv.Get[Message](r, key)
				last = &m
			}
			return last == nil
		})
	})
	if err != nil {
		return nil, nil, err
	}
	return out, last, nil
}

// isFlash decodes only a message's precedence, since most messages are passed over.
func isFlash(r kv.Source, message kv.Key) bool {
	var m struct {
		Precedence fusion.Precedence `json:"precedence"`
	}
	data, err := r.Get(message)
	if err == nil && data != nil {
		err = command.UnmarshalLoose(data, &m)
	}
	r.Fail(err)
	return data != nil && m.Precedence.Above(fusion.Immediate)
}

// Message returns a message.
func (v *View) Message(id fusion.ID) (Message, error) {
	return one[Message](v, table.Message.OfID(id), "message_unknown", "message")
}

// Receipts lists the receipts of a message by recipient. Members of a group have one only after they have
// received the message.
func (v *View) Receipts(message fusion.ID) ([]Receipt, error) {
	return all[Receipt](v, table.Receipt.OfID(message))
}

// Receipt returns the receipt of one recipient.
func (v *View) Receipt(message fusion.ID, recipient fusion.Number) (Receipt, error) {
	return one[Receipt](v, ReceiptKey(message, recipient), "receipt_unknown", "receipt")
}

// Unsigned lists the messages that a unit or position still has to sign for, the oldest first.
func (v *View) Unsigned(n fusion.Number) ([]Message, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Message) {
		kv.Scan(r, table.Unsigned.Of(n), nil, kv.Ascending, func(_ kv.Key, id []byte) bool {
			m, _ := kv.Get[Message](r, table.Message.OfID(fusion.ID(id)))
			out = append(out, m)
			return true
		})
		return out
	})
}

// OpenAlerts lists the alerts that aren't cleared.
func (v *View) OpenAlerts() ([]Alert, error) { return kv.Ask(v.r, OpenAlerts) }

func OpenAlerts(r kv.Source) []Alert {
	out := []Alert{}
	for _, k := range kv.Keys(r, table.AlertOpen.Key(), kv.NoLimit) {
		a, _ := kv.Get[Alert](r, table.Alert.OfID(k.LastID()))
		out = append(out, a)
	}
	return out
}

// AlertFilter selects alerts. Zero fields match all.
type AlertFilter struct {
	From, To Millis    // raised in [From, To)
	Before   fusion.ID // continues a list: older than this one, the last one seen
	Limit    int       // 0: DefaultLimit
}

// Alerts lists alerts, the newest first.
func (v *View) Alerts(f AlertFilter) ([]Alert, error) {
	return newest(v, table.AlertTime.Key(), span{f.From, f.To, f.Before, f.Limit}, v.Alert, func(a Alert) Millis { return a.Raised }, nil)
}

// recentAlerts is more than a county raises in a night.
const recentAlerts = 2000

// RecentAlerts returns those of the latest alerts whose IDs fit.
func (v *View) RecentAlerts(fits func(fusion.ID) bool) ([]Alert, error) {
	return kv.Ask(v.r, func(r kv.Source) (found []Alert) {
		left := recentAlerts
		kv.Scan(r, table.AlertTime.Key(), nil, true, func(k kv.Key, _ []byte) bool {
			if fits(k.LastID()) {
				a, _ := kv.Get[Alert](r, table.Alert.OfID(k.LastID()))
				found = append(found, a)
			}
			left--
			return left > 0
		})
		return found
	})
}

// Alert returns an alert.
func (v *View) Alert(id fusion.ID) (Alert, error) {
	return one[Alert](v, table.Alert.OfID(id), "alert_unknown", "alert")
}

// BurstFilter selects bursts. Zero fields match all.
type BurstFilter struct {
	Group    fusion.Number
	Talker   fusion.Number
	From, To Millis    // the start lies in [From, To)
	Before   fusion.ID // continues a list: older than this one, the last one seen
	Limit    int       // 0: DefaultLimit
}

// Bursts lists recorded bursts by their start, the newest first.
func (v *View) Bursts(f BurstFilter) ([]Burst, error) {
	index := table.BurstTime.Key()
	switch {
	case f.Group != 0:
		index = table.BurstGroup.Of(f.Group)
	case f.Talker != 0:
		index = table.BurstTalker.Of(f.Talker)
	}
	return newest(v, index, span{f.From, f.To, f.Before, f.Limit}, v.Burst, func(b Burst) Millis { return b.Start },
		func(b Burst) bool { return f.Talker == 0 || b.Talker == f.Talker })
}

// Burst returns a recorded burst.
func (v *View) Burst(id fusion.ID) (Burst, error) {
	return one[Burst](v, table.Burst.OfID(id), "burst_unknown", "burst")
}

// CallFilter selects calls. Zero fields match all.
type CallFilter struct {
	Number     fusion.Number // caller, callee or position
	Result     string        // "missed", …
	Unreturned bool          // only missed calls of people whom nobody has called back
	From, To   Millis        // the start lies in [From, To)
	Before     fusion.ID     // continues a list: older than this one, the last one seen
	Limit      int           // 0: DefaultLimit
}

// Calls lists calls by their start, the newest first.
func (v *View) Calls(f CallFilter) ([]CallRecord, error) {
	return newest(v, table.CallTime.Key(), span{f.From, f.To, f.Before, f.Limit}, v.Call, func(c CallRecord) Millis { return c.Start }, func(c CallRecord) bool {
		named := f.Number == 0 || c.From == f.Number || c.To == f.Number || c.Position == f.Number
		return named && (f.Result == "" || c.Result == f.Result) && (!f.Unreturned || c.IsUnreturned())
	})
}

// Call returns a call.
func (v *View) Call(id fusion.ID) (CallRecord, error) {
	return one[CallRecord](v, table.Call.OfID(id), "call_unknown", "call")
}

// Handovers lists the shift changes of a position, the newest first. If before isn't zero, the list continues after
// that handover.
func (v *View) Handovers(position fusion.Number, before fusion.ID, limit int) ([]Handover, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Handover) {
		pastCursor := before.IsZero()
		kv.Each(r, table.Handover.Of(position), nil, kv.Descending, func(_ kv.Key, h Handover) bool {
			if pastCursor {
				out = append(out, h)
			}
			pastCursor = pastCursor || h.ID == before
			return len(out) < clampLimit(limit)
		})
		return out
	})
}

// Displaced returns the user whom a command has just replaced at a position, if that isn't the occupant whom
// the command's sender expected. Otherwise it returns "".
func (v *View) Displaced(position fusion.Number, command fusion.ID, expected string) (string, error) {
	last, err := v.Handovers(position, fusion.ID{}, 1)
	if err != nil || len(last) == 0 || last[0].ID != command || last[0].From == expected {
		return "", err
	}
	return last[0].From, nil
}

// span selects the part [from, to) of a time index.
type span struct {
	from, to Millis
	before   fusion.ID // if not zero, only objects older than this one are selected
	limit    int
}

// newest lists the objects of a time index, the newest first. load reads an object, and timeOf returns its
// time in the index. keep filters the objects, and may be nil.
func newest[T any](v *View, index kv.Key, s span, load func(fusion.ID) (T, error), timeOf func(T) Millis, keep func(T) bool) ([]T, error) {
	var start kv.Key
	if !s.before.IsZero() {
		last, err := load(s.before)
		if err != nil {
			return nil, err
		}
		start = slices.Clone(index).Time(int64(timeOf(last))).ID(s.before)
	} else if s.to > 0 {
		start = slices.Clone(index).Time(int64(s.to))
	}
	out := []T{}
	err := v.try(func(r kv.Source) {
		kv.Scan(r, index, start, kv.Descending, func(k kv.Key, _ []byte) bool {
			if string(k) == string(start) && !s.before.IsZero() {
				return true // skip the object that the caller has already
			}
			// The object's time follows the index's prefix in the key.
			if Millis(k[len(index):len(index)+u64Octets].LastU64()) < s.from {
				return false
			}
			x, err := load(k.LastID())
			r.Fail(err)
			if err == nil && (keep == nil || keep(x)) {
				out = append(out, x)
			}
			return err == nil && len(out) < clampLimit(s.limit)
		})
	})
	return out, err
}

// u64Octets is the size of a time, a stamp or a sequence number in a key.
const u64Octets = 8
