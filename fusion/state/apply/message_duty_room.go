package apply

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file handles messages for a duty room: those from other sites of the tree, which needn't know its positions;
// texts from "outside" (SMS, satellite telephone, Beidou); and the note of what no dispatcher has read yet.

// isFarDutyRoom reports whether a number is the duty room of another site of the tree that accepts messages for it.
func (c *Change) isFarDutyRoom(n fusion.Number) bool {
	s := n.Site()
	return n.Valid() && n == state.DutyRoom(n) && s != c.Self().Number &&
		state.MemberOf(c, s).Site != 0 && !state.MayRun03(c, s)
}

// mayWriteToFarDutyRoom is false for a self-named person, who may write only to their own site's duty room.
func (c *Change) mayWriteToFarDutyRoom(from, to fusion.Number) bool {
	u, _ := kv.Get[state.Unit](c, table.Unit.Of(from))
	return c.isFarDutyRoom(to) && !u.SelfNamed
}

// CopyToDutyRoom sends our message to the duty room of a site that hasn't been sent it. Our own copy stays as it is.
func (c *Change) CopyToDutyRoom(m state.Message, s fusion.Site) {
	room := fusion.NewNumber(s, 0)
	if _, sent := CarriageOf(c, m.ID, s); !sent && c.isFarDutyRoom(room) {
		m.To, m.Sign = []fusion.Number{room}, false
		c.TellUnit(m.From, uint8(m.Precedence), []fusion.Site{s})
		c.sendMessage(m, []fusion.Site{s})
	}
}

// wasCopiedTo reports whether a site was sent a message by CopyToDutyRoom.
func (c *Change) wasCopiedTo(m state.Message, s fusion.Site) bool {
	reaches := func(to fusion.Number) bool { return to.Site() == s || c.SharedWith(to, s) }
	_, sent := CarriageOf(c, m.ID, s)
	return sent && state.IsUpgraded(c) && (m.DutyRoom || m.DeskReader() != nil) && !slices.ContainsFunc(m.To, reaches)
}

// followsSOS reports whether another site's message for our duty room is from somebody whose SOS is open here. It is
// then read with that SOS, and needs no receipt of its own.
func (c *Change) followsSOS(m state.Message) bool {
	if !state.IsUpgraded(c) || m.Position != 0 || !slices.Equal(m.To, []fusion.Number{fusion.NewNumber(c.Self().Number, 0)}) {
		return false
	}
	return slices.ContainsFunc(state.OpenAlerts(c), func(a state.Alert) bool { return a.IsFollowedBy(m) })
}

// addressOurDutyRoom replaces our duty room, as a recipient of another site's message, by those who are on duty now.
func (c *Change) addressOurDutyRoom(m *state.Message, from fusion.Site, followsSOS bool) error {
	ours := fusion.NewNumber(c.Self().Number, 0)
	if !slices.Contains(m.To, ours) || state.MemberOf(c, from).Site == 0 {
		return nil
	}
	readers := c.DutyReaders(ours)
	others := slices.DeleteFunc(slices.Clone(m.To), func(n fusion.Number) bool { return n == ours })
	if len(readers) == 0 {
		return refuse.Missing("no_position", "the site has no position or dispatcher to read the message")
	}
	m.To, m.DutyRoom = state.SortedOnce(append(others,
		c.FitReaders(readers, max(state.MaxRecipients-len(others), 1))...)), true
	if followsSOS {
		return nil
	}
	chosen := m.Precedence
	*m = c.forDutyRoom(*m, nil) // may raise the precedence
	if m.Position != 0 {        // a dispatcher has chosen the precedence on purpose, unlike people in the field
		m.Precedence = chosen
	}
	return nil
}

// FitReaders cuts the duty room's readers to the room left in a message's list of recipients, and logs a cut.
func (c *Change) FitReaders(readers []fusion.Number, room int) []fusion.Number {
	if len(readers) <= room {
		return readers
	}
	// "No position is taken. A message for the duty room listed only some dispatchers; others see it at the console."
	c.NoteCut("", "席位无人值守。发给值班室的消息最多列出 %d 个接收方，其余调度员请在调度台查看。", state.MaxRecipients)
	return readers[:room]
}

// farReader returns the recipient that a receipt from number n of site s counts for: n, or that site's duty room.
func (c *Change) farReader(m state.Message, n fusion.Number, s fusion.Site) (fusion.Number, error) {
	if c.IsTerminal() { // there the duty room's receipt means that a report was taken over
		return n, nil
	}
	err := c.checkSentTo(m, n, s)
	if room := fusion.NewNumber(s, 0); err != nil && (slices.Contains(m.To, room) || c.wasCopiedTo(m, s)) {
		return room, nil
	}
	return n, err
}

const (
	// A flood is floodMessages unread messages in a row from one unit, or from strangers, within floodSpan.
	floodMessages = 10
	floodSpan     = state.Millis(10 * time.Minute / time.Millisecond)
	maxGathered   = 6000 // octets of a message that gathers texts
)

// acceptOutside checks a text from outside, and reports whether it was added to an earlier message. The sender
// may have been deleted or revoked while a node held the text.
func (c *Change) acceptOutside(m *state.Message) (gathered bool, err error) {
	x := state.Outside{Number: m.Outside.Number, Name: m.Outside.Name, Texts: 1}
	if err := cmp.Or(state.CheckLabel("sender's number", x.Number), state.CheckLabel("sender's name", x.Name)); err != nil {
		return false, err
	}
	m.Outside = &x
	if from, there := kv.Get[state.Unit](c, table.Unit.Of(m.From)); !there || from.Revoked {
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
		last.Verdict = last.Verdict.Graver(m.Verdict)
	}
	c.index().Add(last.Seq, last.Text)
	c.saveMessage(last)
	return true, nil
}

// floodFrom returns the latest message of a unit, or of strangers (0), and whether it is part of a flood.
func (c *Change) floodFrom(unit fusion.Number) (last state.Message, flood bool) {
	var ids []fusion.ID
	kv.Scan(c, table.Mailbox.Of(unit), nil, kv.Descending, func(_ kv.Key, id []byte) bool {
		ids = append(ids, fusion.ID(id))
		return len(ids) < floodMessages
	})
	for _, id := range slices.Backward(ids) {
		last, _ = kv.Get[state.Message](c, table.Message.OfID(id))
		if last.Outside == nil || last.Outside.ReadBy != "" || c.At()-last.At > floodSpan {
			return last, false
		}
	}
	return last, len(ids) == floodMessages
}

// unreadKeys returns a message's keys in the indexes of unread texts. The index by writer needs a verdict.
func unreadKeys(m state.Message) []kv.Key {
	keys := []kv.Key{table.UnreadText.Seq(m.Seq)}
	if m.Verdict != "" && m.From != 0 {
		keys = append(keys, table.UnreadOf.Of(m.From).U64(m.Seq))
	}
	return keys
}

// readAtDesk notes that a dispatcher has read a message, so that the other desks stop announcing it. Other
// readers don't count: a group's phones confirm whatever they display.
func (c *Change) readAtDesk(m state.Message, r state.ReceiptState) {
	if reader, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By)); r < state.Read || !reader.Dispatches() {
		return
	}
	c.markRead(m, c.Cmd.By)
}

// signsByTaking reports whether the command's author, by reading a text, signs for it in the name of all desks.
func (c *Change) signsByTaking(m state.Message) bool {
	if !m.IsSignedByTaking() || !state.IsUpgraded(c) {
		return false
	}
	reader, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	return reader.Dispatches()
}

// excuseDesks notes that no position or dispatcher has to sign for a message any more.
func (c *Change) excuseDesks(m state.Message) {
	for _, to := range m.To {
		if state.KindOf(c, to) == "position" || c.isDispatchersUnit(to) {
			c.Delete(table.Unsigned.Of(to).U64(m.Seq))
		}
	}
}

// MarkReadElsewhere notes that another site's dispatcher has read a message for our desks.
func (c *Change) MarkReadElsewhere(m state.Message, by string) {
	c.excuseDesks(m)
	c.markRead(m, by)
}

func (c *Change) markRead(m state.Message, by string) {
	if m.Plea == nil { // a plea is read by a button of its own, which doesn't open its thread
		c.forgetUnopened(m)
	}
	if reader := m.DeskReader(); reader != nil && *reader == "" {
		*reader = by
		c.Delete(unreadKeys(m)...)
		c.saveMessage(m)
	}
}

func unopenedThreadKey(t state.UnopenedThread) kv.Key { return table.Unopened.Of(t.To).Number(t.From) }

// noteUnopened counts a new message in the threads that no dispatcher has opened since. A report in short form isn't
// counted, since it is filed and shown anyway.
func (c *Change) noteUnopened(m state.Message, recipients []fusion.Number) {
	if isCodedReport(m.Text) {
		return
	}
	for _, to := range recipients {
		t := state.UnopenedThread{To: to, Since: c.At()}
		if !kv.Has(c, table.Group.Of(to)) {
			t.From = m.From
		}
		if old, there := kv.Get[state.UnopenedThread](c, unopenedThreadKey(t)); there {
			t = old
		}
		t.Count, t.Latest, t.Seq = t.Count+1, c.At(), m.Seq
		c.Save(unopenedThreadKey(t), t)
	}
}

func isCodedReport(text string) bool {
	_, coded := report.Parse(strings.TrimSpace(text))
	return coded
}

// forgetUnopened resets the count of a message's threads, unless a later message has come.
func (c *Change) forgetUnopened(m state.Message) {
	for _, to := range m.To {
		for _, t := range []state.UnopenedThread{{To: to}, {To: to, From: m.From}} {
			if old, there := kv.Get[state.UnopenedThread](c, unopenedThreadKey(t)); there && old.Seq <= m.Seq {
				c.Delete(unopenedThreadKey(t))
			}
		}
	}
}
