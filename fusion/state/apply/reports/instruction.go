package reports

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A dispatcher who takes a report over may add a note (批示), which may be an order to evacuate. So the report's
// sender also gets the note as a message, which is announced and waits for a signature. Both sites make that
// message under the same ID, so its receipts return like any others.

// instructSender addresses the note to the unit or the duty room that has reported, and returns the message's ID,
// or zero.
func instructSender(c *apply.Change, r state.Report) fusion.ID {
	to := r.Unit
	if to == 0 && state.IsUpgraded(c) && !apply.MayRun04(c, r.Site) {
		to = fusion.NewNumber(r.Site, 0) // that site's duty room
	}
	if to == 0 || !hasNoteToSend(*r.Receipt) {
		return fusion.ID{}
	}
	writer, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	m := r.Instruction(*r.Receipt, "")
	m.From, m.Position, m.To = writer.Unit, c.DeskOf(c.Cmd.By).Number, []fusion.Number{to}
	if !c.PostOwn(&m) {
		return fusion.ID{}
	}
	if r.Unit != 0 { // a site needs no op for the message, since the report's receipt brings the note
		c.RelayMessage(m)
	}
	return m.ID
}

// instructionToSite returns our message with a report's note, if that is for another site's duty room.
func instructionToSite(c *apply.Change, r state.Report) (state.Message, bool) {
	if r.Unit != 0 || r.Receipt == nil {
		return state.Message{}, false
	}
	return kv.Get[state.Message](c, table.Message.OfID(r.Receipt.Message))
}

// noteWriter returns the unit of the site above that has written a note, or 0.
func noteWriter(c *apply.Change, x reportReceiptOp, o *op.Op) fusion.Number {
	if x.Writer == 0 || x.Writer.Site() != o.Origin {
		return 0
	}
	c.AssumeSender(x.Writer, o)
	if u, there := kv.Get[state.Unit](c, table.Unit.Of(x.Writer)); !there || u.Revoked {
		return 0
	}
	return x.Writer
}

// instructDutyRoom gives our dispatchers the note of the site above, once. writer may be 0.
func instructDutyRoom(c *apply.Change, r state.Report, receipt state.ReportReceipt, writer fusion.Number) {
	m := r.Instruction(receipt, r.ToName+" ")
	if !hasNoteToSend(receipt) || kv.Has(c, table.Message.OfID(m.ID)) {
		return
	}
	if m.From = writer; writer == 0 {
		// "Please answer by telephone or with a follow-up, not to this message."
		m.From, m.Text = instructionUnit(c), fusion.Shorten(m.Text+"请用电话或续报回复，不要回复本消息。", state.MaxText)
	}
	m.To = dutyRecipients(c, fusion.NewNumber(c.Self().Number, 0))
	// Notes arrive in any order after a restore, and "stay" must not look newer than "leave".
	m.At = min(max(receipt.At, 0), c.At())
	m.HLC = uint64(m.At) << 16 // the milliseconds stand above a 16-bit counter
	c.PostOwn(&m)
}

// instructWithoutReport passes on the note to a report that we have lost in a restore. It reports whether the
// receipt has a note, and comes from the site above.
func instructWithoutReport(c *apply.Change, x reportReceiptOp, receipt state.ReportReceipt, o *op.Op) bool {
	if !hasNoteToSend(receipt) || !slices.Contains(state.SitesAbove(c, c.Self().Number), o.Origin) {
		return false
	}
	lost := state.Report{ID: x.Report, ToName: c.PeerOf(o.Origin).Name, Exercise: o.Exercise}
	lost.Form.Title = cmp.Or(x.Title, "本站已查不到的一份报告") // "a report that this site no longer has"
	instructDutyRoom(c, lost, receipt, noteWriter(c, x, o))
	return true
}

// noteForLog returns the note as the end of a line of the duty log.
func noteForLog(c *apply.Change, receipt state.ReportReceipt) string {
	if !hasNoteToSend(receipt) {
		return ""
	}
	return fusion.Shorten("。批示："+receipt.Note, state.MaxText/2) // ". Instruction: "
}

// hasNoteToSend reports whether a receipt has a note that is to be sent as a message.
func hasNoteToSend(receipt state.ReportReceipt) bool {
	return !state.Blank(receipt.Note)
}

// instructionUnitName is the name of the message's sender if the site above hasn't named the note's writer.
const instructionUnitName = "上级批示" // "instruction from above"

// instructionUnit finds or makes the unit named instructionUnitName. It returns 0 if no number is free.
func instructionUnit(c *apply.Change) fusion.Number {
	key := table.Report.Named("instruction")
	n, _ := kv.Get[fusion.Number](c, key)
	if u, _ := kv.Get[state.Unit](c, table.Unit.Of(n)); !u.Revoked && u.Name == instructionUnitName {
		return n
	}
	defer func(target string) { c.Target = target }(c.Target)
	n = c.HighestFreeNumber()
	if c.SetUnit(state.Unit{Number: n, Name: instructionUnitName, Kind: state.GatewayUnit}) != nil {
		return 0
	}
	c.Save(key, n)
	return n
}

// dutyRecipients returns the recipients of a message to the duty room: a position, and the dispatchers if
// nobody sits at any.
func dutyRecipients(c *apply.Change, from fusion.Number) []fusion.Number {
	return slices.Compact(slices.Sorted(slices.Values(c.FitReaders(c.DutyReaders(from), state.MaxRecipients))))
}
