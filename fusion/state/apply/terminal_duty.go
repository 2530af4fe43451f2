package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A message from a field terminal or a smartphone may be a call for help, so it must not be lost. If a recipient can't
// get it, the duty room stands in: the message goes to the dispatchers instead, with a note that says so.

// postOrPassOn accepts a terminal's message, and tells the terminal if the duty room has stood in.
func (c *Change) postOrPassOn(m state.Message, o *op.Op, checkFiles func(state.Message) error) error {
	m, refusal, err := c.readdress(m)
	if err != nil {
		return err
	}
	if err := c.acceptMessage(m, checkFiles); err != nil || refusal == nil {
		return err
	}
	c.tellRefused(o, fusion.E(fusion.FaultOf(refusal), fusion.ReasonOf(refusal), "%s%v", state.FrozenPassedOnTag, refusal))
	return nil
}

// postForPhone accepts a phone's message. The phone reads in the message itself whether the duty room has stood in.
func (c *Change) postForPhone(m state.Message) error {
	if err := c.checkMessage(&m); err != nil {
		return err
	}
	m, _, err := c.readdress(m)
	if err != nil {
		return err
	}
	c.byPhone = true
	defer func() { c.byPhone = false }()
	return c.acceptMessage(m, c.CheckFiles)
}

// readdress replaces the recipients that can't get a message by the duty room, and returns the refusal for
// the first of them. The message may be a call for help whose group has ended while it waited for a link.
func (c *Change) readdress(m state.Message) (_ state.Message, refusal, err error) {
	// Add the duty room if the text asks for help or no recipient can read it, and no desk would see it.
	needsDesk := m.NeedsDesk() || !slices.ContainsFunc(m.To, c.mayReadText)
	if needsDesk && len(c.deskRecipients(m)) == 0 && len(c.DutyReaders(m.From)) > 0 {
		m.To = append(m.To, state.DutyRoom(m.From))
	}
	var reached, missed []fusion.Number
	for _, to := range m.To {
		if to == state.DutyRoom(m.From) {
			continue
		}
		if err := c.checkTerminalRecipient(m.From, to); err != nil {
			missed, refusal = append(missed, to), cmp.Or(refusal, err)
		} else {
			reached = append(reached, to)
		}
	}
	m.DutyRoom = len(reached) < len(m.To) // the duty room was addressed, or stands in for somebody
	m.PassedOn = len(missed) > 0
	if !m.DutyRoom {
		return m, nil, nil
	}
	readers := c.DutyReaders(m.From)
	if len(readers) == 0 {
		noReader := refuse.Missing("no_position", "the site has no position or dispatcher to read the message")
		return m, refusal, cmp.Or(refusal, noReader)
	}
	maxReaders := max(state.MaxRecipients-len(reached), 1)
	m.To = append(reached, c.FitReaders(readers, maxReaders)...)
	return c.forDutyRoom(m, missed), refusal, nil
}

// mayReadText is false for a unit of this site without an account or a terminal, such as a radio.
func (c *Change) mayReadText(to fusion.Number) bool {
	u, there := kv.Get[state.Unit](c, table.Unit.Of(to))
	return !there || to.Site() != c.Self().Number || state.HasTerminal(c, u) || state.DevicesOf(c, u).Has(state.HasAccount)
}

// SignAsDutyRoom tells a terminal that a dispatcher has taken over the report in its message. The terminal can't
// see that in other receipts, since it doesn't know who is a dispatcher.
func (c *Change) SignAsDutyRoom(message fusion.ID) {
	m, there := kv.Get[state.Message](c, table.Message.OfID(message))
	if !there {
		return
	}
	steps := []state.ReceiptStep{{State: state.Signed, At: c.At()}}
	c.receiptToTerminal(m, state.Receipt{Message: m.ID, Recipient: state.DutyRoom(m.From), State: state.Signed, Steps: steps})
}

// checkTerminalRecipient returns why a recipient can't get the message of a terminal or a phone, or nil.
func (c *Change) checkTerminalRecipient(from, to fusion.Number) error {
	if c.mayWriteToFarDutyRoom(from, to) {
		return nil
	}
	if state.KindOf(c, to) == "" {
		return c.unknownRecipient(to)
	}
	if g, _ := kv.Get[state.Group](c, table.Group.Of(to)); c.hasEnded(g) {
		return refuse.Missing("recipient_unknown", "group %s has ended", to)
	}
	if u, _ := kv.Get[state.Unit](c, table.Unit.Of(to)); u.Kind == state.PhoneUnit &&
		state.DevicesOf(c, u) == state.HasExtension {
		return refuse.Missing("recipient_unknown", "%s is a telephone, which shows no text", to)
	}
	return cmp.Or(c.checkTerminalMember(from, to), state.CheckReachable(to))
}

// DutyReaders returns the first position where somebody sits. If all are vacant, it returns the first one and the
// dispatchers themselves.
func (c *Change) DutyReaders(from fusion.Number) (to []fusion.Number) {
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if p.Number.Site() != from.Site() {
			continue
		}
		if p.Occupant != "" {
			return []fusion.Number{p.Number}
		}
		if len(to) == 0 {
			to = append(to, p.Number)
		}
	}
	for _, user := range kv.List[state.User](c, table.User.Key()) {
		u, there := kv.Get[state.Unit](c, table.Unit.Of(user.Unit))
		dispatches := !user.Disabled && slices.Contains(user.Roles, fusion.Dispatcher)
		if dispatches && there && !u.Revoked && u.Number.Addressable() && u.Number != from {
			to = append(to, u.Number)
		}
	}
	return to
}

// forDutyRoom makes a message stand out until it is signed for, and says for whom it was meant. A coded report
// stays as it is, since it is filed and shown anyway. So does an understood text that was meant for the duty room.
func (c *Change) forDutyRoom(m state.Message, missed []fusion.Number) state.Message {
	if isCodedReport(m.Text) || (m.Verdict == state.VerdictUnderstood && len(missed) == 0) {
		return m
	}
	m.Sign = true
	if fusion.Immediate.Above(m.Precedence) {
		m.Precedence = fusion.Immediate
	}
	if len(missed) == 0 {
		return m
	}
	// Only a group that has ended is called by its name. Other recipients are given by number: their name may
	// be hidden from the sender, and the desk knows it.
	name := cmp.Or(c.endedGroupName(missed[0]), missed[0].String())
	// "[Couldn't be delivered to <name>; passed on to the duty room]"
	if text := "【发往 " + name + " 未能送达，转值班室】" + m.Text; len(text) <= state.MaxText {
		m.Text = text
	}
	return m
}

// hastenAnswer sends a dispatcher's message as flash if it goes to a terminal with an open alert. On a thin link a
// routine answer can wait for a quarter of an hour.
func (c *Change) hastenAnswer(m *state.Message) {
	if len(m.To) != 1 || !c.isOurTerminal(m.To[0]) || !c.isByDispatcher(*m) {
		return
	}
	isTheirs := func(a state.Alert) bool { return a.Unit == m.To[0] }
	if fusion.Flash.Above(m.Precedence) && slices.ContainsFunc(state.OpenAlerts(c), isTheirs) {
		m.Precedence = fusion.Flash
		if !state.IsUpgraded(c) {
			m.Lifetime = min(m.Lifetime, oldUrgentLife) // or the terminal would refuse it
		}
	}
}
