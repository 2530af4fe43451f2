package state

import (
	"iter"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// deskReader returns the field that names the first dispatcher who read a message, or nil if it has none.
func (m Message) deskReader() *string {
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

// WaitsForReader reports whether a message needs a human, and no dispatcher has read it. A text from outside
// needs one unless it is routine, which its gateway makes it only if it was understood.
func (m Message) WaitsForReader() bool {
	return m.deskReader() != nil && !m.ReadAtDesk() && (m.Outside == nil || m.Precedence != fusion.Routine)
}

// ReadAtDesk reports whether a dispatcher has read a plea, an unclear text or a text from outside.
func (m Message) ReadAtDesk() bool {
	reader := m.deskReader()
	return reader != nil && *reader != ""
}

// unreadKeys returns a message's keys in the indexes of unread texts. The one by writer came with the verdicts.
func (m Message) unreadKeys() []kv.Key {
	keys := []kv.Key{tUnreadText.Seq(m.Seq)}
	if m.Verdict != "" && m.From != 0 {
		keys = append(keys, tUnreadOf.Of(m.From).U64(m.Seq))
	}
	return keys
}

// readAtDesk notes that a dispatcher has read a message, so that the other desks stop announcing it. Other
// readers don't count: a group's phones confirm whatever they display.
func (c *change) readAtDesk(m Message, r ReceiptState) {
	if reader, _ := kv.Get[User](c, tUser.Named(c.cmd.By)); r < Read || !reader.dispatches() {
		return
	}
	c.markRead(m, c.cmd.By)
}

func (c *change) markRead(m Message, by string) {
	if m.Plea == nil { // a plea is read by its own button, and not in its thread
		c.forgetUnopened(m)
	}
	if reader := m.deskReader(); reader != nil && *reader == "" {
		*reader = by
		c.Delete(m.unreadKeys()...)
		c.saveMessage(m)
	}
}

// UnreadTexts gives a page of AllUnreadTexts. It begins after the message with that Seq.
func (v *View) UnreadTexts(after uint64, limit int) ([]Message, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Message) {
		kv.Scan(r, tUnreadText.Key(), tUnreadText.Seq(after+1), ascending, func(_ kv.Key, id []byte) bool {
			m, _ := kv.Get[Message](r, tMessage.OfID(fusion.ID(id)))
			out = append(out, m)
			return len(out) < clampLimit(limit)
		})
		return out
	})
}

// AllUnreadTexts visits the messages that wait for a dispatcher, the oldest first. An error ends it.
func (v *View) AllUnreadTexts() iter.Seq2[Message, error] { return v.messagesIn(tUnreadText.Key()) }

// UnreadTextsOf is AllUnreadTexts for one writer. It lacks those from before VerdictSince.
func (v *View) UnreadTextsOf(writer fusion.Number) iter.Seq2[Message, error] {
	return v.messagesIn(tUnreadOf.Of(writer))
}

// UnreadWriters returns everybody who has UnreadTextsOf, for marking a long list.
func (v *View) UnreadWriters() (map[fusion.Number]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Number]bool {
		writers := map[fusion.Number]bool{}
		for _, k := range kv.Keys(r, tUnreadOf.Key(), noLimit) {
			writers[k[:len(k)-u64Octets].LastNumber()] = true
		}
		return writers
	})
}

// messagesIn reads an index whose values are the IDs of messages. The loop's body may make other queries.
func (v *View) messagesIn(index kv.Key) iter.Seq2[Message, error] {
	load := func(r kv.Source, _ kv.Key, id []byte) (Message, bool) {
		return kv.Get[Message](r, tMessage.OfID(fusion.ID(id)))
	}
	return func(yield func(Message, error) bool) {
		if err := eachInBatches(v, index, index, load, func(_ kv.Key, m Message) bool { return yield(m, nil) }); err != nil {
			yield(Message{}, err)
		}
	}
}
