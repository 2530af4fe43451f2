package state

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file derives a Message (see model.go) from its command, finds messages by when they came to this site, and names
// the states of receipts. A message is late if it came long after its stamp, as over a link that was down.

// MessageOf returns the message that a command will post, without its Seq.
func MessageOf(cmd command.Command) (Message, error) {
	var m Message
	if cmd.Type != command.MessagePost {
		return m, refuse.Bad("not_a_message", "the command is of type %d", cmd.Type)
	}
	if err := command.UnmarshalLoose(cmd.Payload, &m); err != nil {
		return m, refuse.Bad("bad_payload", "%v", err)
	}
	m.ID, m.By, m.Seq, m.Expired, m.Keep = cmd.ID, cmd.By, 0, false, false
	m.HLC = cmp.Or(m.HLC, cmd.HLC)
	m.At = cmp.Or(m.At, Millis(cmd.At))
	m.Verdict = cmp.Or(m.Verdict, VerdictOn(cmd, cmd.ID))
	m.Plea = PleaOf(m)
	isUnclear := m.Verdict == VerdictUnclear && slices.Contains(m.To, DutyRoom(m.From))
	if m.Outside == nil && (isUnclear || m.Verdict == VerdictRequest) {
		m.Unclear = &Unclear{}
	}
	return m, nil
}

// MessageBySeq returns the message that this site accepted under a sequence number.
func MessageBySeq(r kv.Source, seq uint64) (Message, bool) {
	return kv.Get[Message](r, table.Message.OfID(kv.IDAt(r, table.MessageSeq.Seq(seq))))
}

func LateMessagesKey(to fusion.Number) kv.Key { return table.MessageCame.Named("l").Number(to) }

// LateMessagesTo visits the messages to a group, unit or position that came long after their stamps, the last to come
// first. It omits those that MustBeHeeded: MessagesToHeed has them.
func (v *View) LateMessagesTo(to fusion.Number) iter.Seq2[Message, error] {
	return walk(v, LateMessagesKey(to), nil, kv.Descending, loadMessage)
}

// MessagesByArrival visits all messages, the last to come first.
func (v *View) MessagesByArrival() iter.Seq2[Message, error] {
	return walk(v, table.MessageSeq.Key(), nil, kv.Descending, loadMessage)
}

func loadMessage(s kv.Source, _ kv.Key, id []byte) (Message, bool) {
	return kv.Get[Message](s, table.Message.OfID(fusion.ID(id)))
}

// MessageCame returns when this site learned of a message, for reviews. The message's own times may be from another
// site's clock, or from a clock that was ahead. The result is 0 for most of our own messages, and for those that an
// older release stored.
func (v *View) MessageCame(id fusion.ID) (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, MessageCameKey(id))
	return at, err
}

// EachMessageCame visits the messages that have a MessageCame, in that order, until visit returns false.
func (v *View) EachMessageCame(from Millis, visit func(came Millis, m Message) bool) error {
	return oldest(v, MessagesCameKey(), from, table.Message.OfID, visit)
}

// FileCame returns when the last part of another site's attachment arrived. It is 0 for our own attachments, and for
// those that an older release stored.
func (v *View) FileCame(hash string) (Millis, error) {
	f, _, err := kv.Find[StoredFile](v.r, table.File.Named(hash))
	return f.Came, err
}

// MaxFileName limits the octets of an attachment's name, as file systems do.
const MaxFileName = 255

// Long reports whether release 0.1 would refuse the message's text.
func (m Message) Long() bool { return len(m.Text) > MaxText }

var receiptNames = [...]string{Accepted: "accepted", Delivered: "delivered", Read: "read", Signed: "signed"}

// Valid reports whether s is one of the four states.
func (s ReceiptState) Valid() bool { return s >= Accepted && s <= Signed }

// String returns the state's name.
func (s ReceiptState) String() string {
	if !s.Valid() {
		return fmt.Sprintf("receipt(%d)", uint8(s))
	}
	return receiptNames[s]
}

// MarshalText writes the state's name.
func (s ReceiptState) MarshalText() ([]byte, error) {
	if !s.Valid() {
		return nil, fmt.Errorf("state: no receipt state %d", uint8(s))
	}
	return []byte(s.String()), nil
}

// UnmarshalText reads the state's name.
func (s *ReceiptState) UnmarshalText(text []byte) error {
	for i, name := range receiptNames {
		if i > 0 && name == string(text) {
			*s = ReceiptState(i)
			return nil
		}
	}
	return fmt.Errorf("%.20q is no state of a receipt: use delivered, read or signed", text)
}

func MessageCameKey(id fusion.ID) kv.Key { return table.MessageCame.Named("m").ID(id) }
func MessagesCameKey() kv.Key            { return table.MessageCame.Named("t") }

func ReceiptBatchesKey() kv.Key { return table.Tree.Named("K") } // message → batch of its recipients
