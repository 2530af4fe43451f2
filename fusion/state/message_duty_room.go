package state

import (
	"iter"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Three kinds of message wait until a dispatcher has read them: texts from outside, pleas, and unclear texts. This file
// has their marks, and lists the unread ones.

// Outside marks a message that came as a text by SMS, satellite telephone or Beidou. It may be a call for help,
// so it is accepted from anybody. The message's From is 0 if the sender has no unit.
type Outside struct {
	Number string `json:"number"`         // as the network gave it; anybody can fake it
	Name   string `json:"name,omitempty"` // everybody with that number in the address book
	// Texts counts the texts in the message. There are several only in a flood, maybe of several strangers.
	Texts  int    `json:"texts,omitempty"`
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

// Plea marks a message to the desks that reads like a call for help. People who type one choose no precedence.
type Plea struct {
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

// Unclear marks a text that a dispatcher must read, but that is no plea: a request for supplies, or a text to the duty
// room that wasn't wholly understood.
type Unclear struct {
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

// PleaOf returns a Plea if a message's words call for help, and otherwise nil. A message without a verdict is also a
// plea if the duty room must sign for it. A text from outside is never a plea, since Outside marks it already.
func PleaOf(m Message) *Plea {
	if m.Outside == nil && (m.InDistress() || (m.Verdict == "" && m.DutyRoom && m.Sign)) {
		return &Plea{}
	}
	return nil
}

// DeskReader returns the field that names the first dispatcher who read a message, or nil if it has none.
func (m Message) DeskReader() *string {
	switch {
	case m.Outside != nil:
		return &m.Outside.ReadBy
	case m.Plea != nil:
		return &m.Plea.ReadBy
	case m.Unclear != nil:
		return &m.Unclear.ReadBy
	}
	return nil
}

// WaitsForReader reports whether a message needs a human, and no dispatcher has read it. A routine text from outside
// needs none: its gateway gives that precedence only to texts that were understood.
func (m Message) WaitsForReader() bool {
	return m.DeskReader() != nil && !m.ReadAtDesk() && (m.Outside == nil || m.Precedence != fusion.Routine)
}

// ReadAtDesk reports whether a dispatcher has read a plea, an unclear text or a text from outside.
func (m Message) ReadAtDesk() bool {
	reader := m.DeskReader()
	return reader != nil && *reader != ""
}

// IsSignedByTaking reports whether the dispatcher who takes a text thereby signs for the whole duty room. That never
// holds for an order, since each person on its list must confirm it.
func (m Message) IsSignedByTaking() bool {
	return m.Sign && m.DutyRoom && m.DeskReader() != nil && m.Order.IsZero()
}

// UnreadTexts returns at most limit of AllUnreadTexts, beginning after the message with that Seq.
func (v *View) UnreadTexts(after uint64, limit int) ([]Message, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Message) {
		kv.Scan(r, table.UnreadText.Key(), table.UnreadText.Seq(after+1), kv.Ascending, func(_ kv.Key, id []byte) bool {
			m, _ := kv.Get[Message](r, table.Message.OfID(fusion.ID(id)))
			out = append(out, m)
			return len(out) < clampLimit(limit)
		})
		return out
	})
}

// AllUnreadTexts visits the messages that wait for a dispatcher, the oldest first. An error ends it.
func (v *View) AllUnreadTexts() iter.Seq2[Message, error] {
	return v.messagesIn(table.UnreadText.Key())
}

// UnreadTextsOf is AllUnreadTexts for one writer. It lacks the texts that release 0.3 or earlier has stored.
func (v *View) UnreadTextsOf(writer fusion.Number) iter.Seq2[Message, error] {
	return v.messagesIn(table.UnreadOf.Of(writer))
}

// UnreadWriters returns the writers of unread texts, so that a long list of people can be marked with one query.
func (v *View) UnreadWriters() (map[fusion.Number]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Number]bool {
		writers := map[fusion.Number]bool{}
		for _, k := range kv.Keys(r, table.UnreadOf.Key(), kv.NoLimit) {
			writers[k[:len(k)-u64Octets].LastNumber()] = true
		}
		return writers
	})
}

// messagesIn reads an index whose values are the IDs of messages. The loop's body may make other queries.
func (v *View) messagesIn(index kv.Key) iter.Seq2[Message, error] {
	load := func(r kv.Source, _ kv.Key, id []byte) (Message, bool) {
		return kv.Get[Message](r, table.Message.OfID(fusion.ID(id)))
	}
	return func(yield func(Message, error) bool) {
		if err := eachInBatches(v, index, index, load, func(_ kv.Key, m Message) bool { return yield(m, nil) }); err != nil {
			yield(Message{}, err)
		}
	}
}

// UnopenedThread counts the messages that came since a dispatcher last read a thread to its end. No list of words
// knows every call for help, so any message that waits long is worth a look.
type UnopenedThread struct {
	To     fusion.Number `json:"to"`             // a group, a position or a dispatcher
	From   fusion.Number `json:"from,omitempty"` // 0 for a group, whose senders share one thread
	Count  int           `json:"count"`          // how many messages wait
	Since  Millis        `json:"since"`          // when the first one came
	Latest Millis        `json:"latest"`         // when the last one came
	Seq    uint64        `json:"seq"`            // of the last one
}

// UnopenedThreads lists the threads whose last message no dispatcher has read.
func (v *View) UnopenedThreads() ([]UnopenedThread, error) {
	return all[UnopenedThread](v, table.Unopened.Key())
}
