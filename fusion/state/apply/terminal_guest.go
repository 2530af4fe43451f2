package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A field terminal that can't reach its home site may link to another site of the tree. It is then a guest, and that
// site its host. The host forwards its letters home, but also shows its alerts and messages, since the home may be cut
// off. See "Field terminals" in ../DESIGN.md.

// isHost reports whether self is a terminal, and s a site other than its home.
func isHost(s, self fusion.Site) bool { return self.Terminal() && s != self.Home() }

// checkGuest refuses a terminal that its home doesn't list, or that an administrator has cut out here.
func (c *Change) checkGuest(p state.Peer) error {
	listed := state.GuestOf(c, p.Site)
	if listed.Site == 0 || !slices.Equal(listed.Key, p.Key) || state.IsCutHere(c, p) || len(p.Addresses)+len(p.Via) > 0 {
		return state.ErrNoMember
	}
	return nil
}

// greetGuest tells a guest what has become of its alerts. One of them may have come through its home.
func (c *Change) greetGuest(unit fusion.Number) {
	c.knowGuest(unit)
	for _, a := range state.OpenAlerts(c) {
		if a.Unit == unit {
			c.alertToTerminals(a)
		}
	}
}

// knowGuest stores a placeholder unit for a guest. Any definition from its home replaces it.
func (c *Change) knowGuest(unit fusion.Number) {
	if !kv.Has(c, table.Unit.Of(unit)) && CheckNumberFor(c, unit, "unit") == nil {
		c.Save(table.Copy.Of(unit), CopyOf{})
		c.saveForeignUnit(state.Unit{Number: unit, Name: fusion.Label(c.PeerOf(unit.Terminal()).Name, state.MaxName),
			Kind: state.TerminalUnit})
	}
}

// hostsTerminal reports whether we write to a unit's terminal ourselves, since its home can't.
func (c *Change) hostsTerminal(unit fusion.Number) bool {
	if !unit.Terminal().Terminal() {
		return false
	}
	p := c.neighbour(unit.Terminal())
	return p.IsGuest() && p.Enrolled() && c.At() < p.Since+state.Millis(state.GuestStays.Milliseconds())
}

// openGuestLetter shows a guest's alert or message that is on its way to its home.
func (c *Change) openGuestLetter(from, dest fusion.Site, content op.Content) {
	o, isOp := content.(*op.Op)
	if !isOp || !o.Origin.Terminal() || dest != o.Origin.Home() {
		return
	}
	if from == o.Origin {
		_ = c.meet(from) // its letters are shown even if we have too many peers to enrol it
	}
	if p := c.neighbour(o.Origin); p.IsGuest() && p.Enrolled() { // each letter prolongs its stay
		p.Since = c.At()
		c.savePeer(p)
	}
	own := *o
	own.Audience = []op.Sequence{{Site: c.Self().Number, Seq: o.SequenceAt(dest)}}
	switch o.Type {
	case op.AlertChanged:
		own.ID = o.ID.Derive("guest") // the home's own op about the alert must still count
	case op.MessageSent: // it keeps its ID, so that the home's copy isn't shown as a second message
	case op.ReceiptMade:
		c.receiptOfGuest(o)
		return
	default:
		return
	}
	c.Ledger().Deliver(&own)
}

// receiptOfGuest shows at once that a guest has got one of our messages. Its home will say the same.
func (c *Change) receiptOfGuest(o *op.Op) {
	x, err := state.OpPayload[receiptOp](o)
	if m, _ := kv.Get[state.Message](c, table.Message.OfID(x.Message)); err == nil &&
		slices.Contains(m.To, x.Recipient) && x.Recipient == o.Origin.Unit() {
		_ = c.takeReceipt(x, inHomesName(o), 0) // only the home site refuses a malformed receipt
	}
}

// takeHostsReading reports whether a receipt is from a host of our terminal. If the host's dispatcher has read the
// message, it counts as read here too.
func (c *Change) takeHostsReading(m state.Message, x receiptOp, from fusion.Site) bool {
	mayBeHost := !c.IsTerminal() && c.isOurTerminal(m.From) && state.MemberOf(c, from).Site != 0
	if !mayBeHost || !m.DutyRoom {
		return false
	}
	if c.checkSentTo(m, x.Recipient, from) == nil || slices.Contains(m.To, fusion.NewNumber(from, 0)) {
		return false // an ordinary receipt: the message was addressed to that reader, or to that site's duty room
	}
	if last := x.Steps[len(x.Steps)-1]; last.State >= state.Read {
		c.markRead(m, state.ForeignName(last.By, from))
	}
	return true
}

func (c *Change) isFromGuest(o *op.Op) bool {
	return o.Origin.Terminal() && o.Origin.Home() != c.Self().Number
}

// inHomesName returns a guest's op as if its home had sent it.
func inHomesName(o *op.Op) *op.Op {
	x := *o
	x.Origin = o.Origin.Home()
	return &x
}

// alertOfGuest sounds a guest's alert, as if its home had asked us to take it.
func (c *Change) alertOfGuest(x state.AlertOp, o *op.Op) error {
	if kv.Has(c, table.Alert.OfID(x.Alert)) {
		return nil
	}
	c.knowGuest(x.Unit)
	if x.Raised <= 0 {
		x.Raised = c.At()
	}
	return c.takeAlert(state.AlertOp{Alert: x.Alert, Unit: x.Unit, By: x.By, Text: x.Text, Lat: x.Lat, Lon: x.Lon,
		Raised: x.Raised},
		inHomesName(o), 0)
}

// messageOfGuest shows a guest's message in the groups that we share with its home. Our duty room stands in for
// everybody else.
func (c *Change) messageOfGuest(x state.MessageOp, o *op.Op) error {
	c.knowGuest(x.From)
	self, home := c.Self().Number, o.Origin.Home()
	here := slices.DeleteFunc(slices.Clone(x.To), func(to fusion.Number) bool {
		if state.KindOf(c, to) == "group" {
			return !c.SharedWith(to, home)
		}
		return to.Site() != self || state.KindOf(c, to) == ""
	})
	if len(here) < len(x.To) {
		here = append(here, fusion.NewNumber(self, 0))
		// "[Its terminal can't reach <home>; received on that site's behalf]"
		if text := "【终端连不上" + c.PeerOf(home).Name + "，由本站代收】" + report.Readable(x.Text); len(text) <= state.MaxText {
			x.Text = text
		}
	}
	if err := c.CheckAttachments(x.Attachments); err != nil {
		return err
	}
	c.AwaitFiles(state.Message{ID: o.ID, Attachments: x.Attachments, Precedence: o.Level()}, o.Origin)
	return c.takeMessage(state.MessageOp{From: x.From, To: here, Text: x.Text, Attachments: x.Attachments, Sign: x.Sign,
		Long: x.Long}, inHomesName(o), 0)
}

// mayHaveHosted reports whether a site may have got one of our alerts from the terminal itself.
func (c *Change) mayHaveHosted(a state.Alert, s fusion.Site) bool {
	return a.Device == state.TerminalDevice && a.Unit.Site() == c.Self().Number &&
		state.MemberOf(c, s).Site != 0
}
