package state

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Every member of the tree can write to another one's duty room, without knowing its positions or people.

// isFarDutyRoom reports whether a number is the duty room of another member that takes messages for it.
func (c *change) isFarDutyRoom(n fusion.Number) bool {
	s := n.Site()
	return n.Valid() && n == DutyRoom(n) && s != c.self().Number &&
		memberOf(c, s).Site != 0 && !mayRun03(c, s)
}

// mayWriteToFarDutyRoom keeps people whom no dispatcher has vouched for with their own duty room.
func (c *change) mayWriteToFarDutyRoom(from, to fusion.Number) bool {
	u, _ := kv.Get[Unit](c, tUnit.Of(from))
	return c.isFarDutyRoom(to) && !u.SelfNamed
}

// addressOurDutyRoom gives another member's message for our duty room to those who read it now.
func (c *change) addressOurDutyRoom(m *Message, from fusion.Site) error {
	ours := fusion.NewNumber(c.self().Number, 0)
	if !slices.Contains(m.To, ours) || memberOf(c, from).Site == 0 {
		return nil
	}
	readers := c.dutyReaders(ours)
	others := slices.DeleteFunc(slices.Clone(m.To), func(n fusion.Number) bool { return n == ours })
	if len(readers) == 0 {
		return missing("no_position", "the site has no position or dispatcher to read the message")
	}
	m.To, m.DutyRoom = sortedOnce(append(others, c.fitReaders(readers, max(MaxRecipients-len(others), 1))...)), true
	chosen := m.Precedence
	if *m = c.forDutyRoom(*m, nil); m.Position != 0 { // a desk has chosen its precedence, unlike people in the field
		m.Precedence = chosen
	}
	return nil
}

// farReader returns the recipient for whom another site's number gives a receipt.
func (c *change) farReader(m Message, n fusion.Number, s fusion.Site) (fusion.Number, error) {
	if c.isTerminal() { // there the duty room's receipt means that a report was taken over
		return n, nil
	}
	err := c.checkSentTo(m, n, s)
	if room := fusion.NewNumber(s, 0); err != nil && slices.Contains(m.To, room) {
		return room, nil
	}
	return n, err
}

// Outside marks a message that came as a text by SMS, satellite telephone or Beidou. It may be a call for help,
// so it is accepted from anybody. The message's From is 0 if the sender has no unit.
type Outside struct {
	Number string `json:"number"`         // as the network gave it; anybody can fake it
	Name   string `json:"name,omitempty"` // everybody with that number in the address book
	// Texts counts the texts in the message. There are several only in a flood, maybe of several strangers.
	Texts  int    `json:"texts,omitempty"`
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

const (
	// A flood is floodMessages unread messages in a row from one unit, or from strangers, within floodSpan.
	floodMessages = 10
	floodSpan     = Millis(10 * time.Minute / time.Millisecond)
	maxGathered   = 6000 // octets of a message that gathers texts
)

// acceptOutside checks a text from outside, and reports whether it was added to an earlier message. The sender
// may have been deleted or revoked while a node held the text.
func (c *change) acceptOutside(m *Message) (gathered bool, err error) {
	x := Outside{Number: m.Outside.Number, Name: m.Outside.Name, Texts: 1}
	if err := cmp.Or(checkLabel("sender's number", x.Number), checkLabel("sender's name", x.Name)); err != nil {
		return false, err
	}
	m.Outside = &x
	if from, there := kv.Get[Unit](c, tUnit.Of(m.From)); !there || from.Revoked {
		m.From = 0
	}
	// In a flood, the text is appended to the last message if it fits and is addressed and marked alike.
	last, flood := c.floodFrom(m.From)
	fits := len(last.Text)+len(m.Text) < maxGathered
	alike := slices.Equal(last.To, m.To) && last.Precedence == m.Precedence && last.Exercise == m.Exercise
	if !flood || !fits || !alike {
		return false, nil
	}
	c.index().Remove(last.Seq, last.Text)
	last.Text += "\n" + m.Text
	last.Outside.Texts++
	if last.Verdict != "" {
		last.Verdict = last.Verdict.graver(m.Verdict)
	}
	c.index().Add(last.Seq, last.Text)
	c.saveMessage(last)
	return true, nil
}

// floodFrom returns the latest message of a unit, or of strangers (0), and whether it is part of a flood.
func (c *change) floodFrom(unit fusion.Number) (last Message, flood bool) {
	var ids []fusion.ID
	kv.Scan(c, tMailbox.Of(unit), nil, descending, func(_ kv.Key, id []byte) bool {
		ids = append(ids, fusion.ID(id))
		return len(ids) < floodMessages
	})
	for _, id := range slices.Backward(ids) {
		last, _ = kv.Get[Message](c, tMessage.OfID(id))
		if last.Outside == nil || last.Outside.ReadBy != "" || c.at()-last.At > floodSpan {
			return last, false
		}
	}
	return last, len(ids) == floodMessages
}

func (c *change) saveMessage(m Message) {
	c.Save(tMessage.OfID(m.ID), m)
	c.emit("message", m.ID.String(), m)
}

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

// UnreadTextsOf is AllUnreadTexts for one writer. It lacks those that release 0.3 or earlier has stored.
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

func (t UnopenedThread) key() kv.Key { return tUnopened.Of(t.To).Number(t.From) }

// noteUnopened counts a new message in its threads. A coded report isn't counted, since it is filed and shown anyway.
func (c *change) noteUnopened(m Message, recipients []fusion.Number) {
	if isCodedReport(m.Text) {
		return
	}
	for _, to := range recipients {
		t := UnopenedThread{To: to, Since: c.at()}
		if !kv.Has(c, tGroup.Of(to)) {
			t.From = m.From
		}
		if old, there := kv.Get[UnopenedThread](c, t.key()); there {
			t = old
		}
		t.Count, t.Latest, t.Seq = t.Count+1, c.at(), m.Seq
		c.Save(t.key(), t)
	}
}

func isCodedReport(text string) bool {
	_, coded := report.Parse(strings.TrimSpace(text))
	return coded
}

// forgetUnopened ends the count of the threads in which nothing has come after a message.
func (c *change) forgetUnopened(m Message) {
	for _, to := range m.To {
		for _, t := range []UnopenedThread{{To: to}, {To: to, From: m.From}} {
			if old, there := kv.Get[UnopenedThread](c, t.key()); there && old.Seq <= m.Seq {
				c.Delete(t.key())
			}
		}
	}
}

// UnopenedThreads lists the threads whose last message no dispatcher has read.
func (v *View) UnopenedThreads() ([]UnopenedThread, error) {
	return all[UnopenedThread](v, tUnopened.Key())
}
