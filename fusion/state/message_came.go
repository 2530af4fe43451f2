package state

import (
	"iter"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A review asks when this site learned of a message. Another site's has only its writer's time. Our own are filed by
// their stamps, which stand still in the future after a clock was set back.

func messageCameKey(id fusion.ID) kv.Key { return tMessageCame.Named("m").ID(id) }
func messagesCameKey() kv.Key            { return tMessageCame.Named("t") }

func lateMessagesKey(to fusion.Number) kv.Key { return tMessageCame.Named("l").Number(to) }

// lateKeys files an ordinary message by its arrival, if that is far from its place in a mailbox.
func (m Message) lateKeys() (keys []kv.Key) {
	if !m.MustBeHeeded() && m.Came-Millis(m.HLC>>hlcCounterBits) > maxClockAhead {
		for _, to := range m.To {
			keys = append(keys, lateMessagesKey(to).U64(m.Seq))
		}
	}
	return keys
}

// LateMessagesTo visits the ordinary messages to a group, unit or position that came long after their stamps, the
// last to come first. MessagesToHeed has the others.
func (v *View) LateMessagesTo(to fusion.Number) iter.Seq2[Message, error] {
	return walk(v, lateMessagesKey(to), nil, descending, loadMessage)
}

// MessagesByArrival visits all messages, the last to come first.
func (v *View) MessagesByArrival() iter.Seq2[Message, error] {
	return walk(v, tMessageSeq.Key(), nil, descending, loadMessage)
}

func loadMessage(s kv.Source, _ kv.Key, id []byte) (Message, bool) {
	return kv.Get[Message](s, tMessage.OfID(fusion.ID(id)))
}

func (c *change) noteMessageCame(m Message) {
	ours, filedAhead := m.From.Site() == c.self().Number, Millis(m.HLC>>hlcCounterBits)-m.At > maxClockAhead
	if (ours && !filedAhead) || c.isTerminal() {
		return
	}
	c.forgetMessageCame(m.ID)
	c.Save(messageCameKey(m.ID), c.at())
	c.Set(messagesCameKey().Time(int64(c.at())).ID(m.ID), kv.Present)
}

func (c *change) forgetMessageCame(id fusion.ID) {
	if at, there := kv.Get[Millis](c, messageCameKey(id)); there {
		c.Delete(messageCameKey(id), messagesCameKey().Time(int64(at)).ID(id))
	}
}

// MessageCame returns when a message came. It is 0 for most of ours, and for those that an older release took.
func (v *View) MessageCame(id fusion.ID) (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, messageCameKey(id))
	return at, err
}

// EachMessageCame visits the messages that have such a time, in that order, until visit returns false.
func (v *View) EachMessageCame(from Millis, visit func(came Millis, m Message) bool) error {
	return oldest(v, messagesCameKey(), from, tMessage.OfID, visit)
}

// noteFileCame dates an attachment, which a thin link brings long after its message.
func (c *change) noteFileCame(hash string) {
	if f, there := kv.Get[storedFile](c, tFile.Named(hash)); there {
		f.Came = c.at()
		c.Save(tFile.Named(hash), f)
	}
}

// FileCame returns when another site's attachment was all here. It is 0 for ours, and if an older release took it.
func (v *View) FileCame(hash string) (Millis, error) {
	f, _, err := kv.Find[storedFile](v.r, tFile.Named(hash))
	return f.Came, err
}
