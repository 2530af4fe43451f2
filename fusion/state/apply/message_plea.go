package apply

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// No call for help may go unread. So a new message that reaches a dispatcher's desk is sorted by its verdict: a plea
// reads like distress, a request or an unclear text needs a human, and most others only count as unopened.

// awaitReader notes that a new message waits for a dispatcher. Call it before the message is indexed.
func (c *Change) awaitReader(m *state.Message) {
	m.Plea, m.Unclear = nil, nil
	to := c.deskRecipients(*m)
	if len(to) == 0 && !c.isDistressBetweenPeople(*m) {
		return
	}
	byDispatcher := c.isByDispatcher(*m)
	if byDispatcher && !c.byPhone { // but one who writes on a phone may be in the field, and need help
		return
	}
	toDutyRoom := slices.ContainsFunc(to, func(n fusion.Number) bool { return state.KindOf(c, n) != "group" })
	fromDesk := m.Position != 0 && !c.byPhone
	// Another site's order often names a danger, but is no plea. It sounds at the consoles anyway.
	isOrder := m.Verdict != "" && fromDesk && !toDutyRoom && m.Precedence.Above(fusion.Immediate)
	if !isOrder {
		m.Plea = state.PleaOf(*m)
	}
	needsNoReader := m.Verdict == state.VerdictUnderstood && !fromDesk
	if m.Plea != nil || needsNoReader { // a plea waits for a dispatcher already
		return
	}
	isRequest := m.Verdict == state.VerdictRequest && !isOrder
	unclearForDutyRoom := m.Verdict == state.VerdictUnclear && toDutyRoom && !fromDesk && !isCodedReport(m.Text)
	switch {
	case isRequest || unclearForDutyRoom:
		m.Unclear = &state.Unclear{}
	case !byDispatcher:
		c.noteUnopened(*m, to)
	}
}

// isDistressBetweenPeople reports whether a message that reaches no desk is still a plea. It isn't if a dispatcher or
// the system wrote it, since their warnings describe dangers too.
func (c *Change) isDistressBetweenPeople(m state.Message) bool {
	user, _, _ := strings.Cut(c.Cmd.By, "@")
	return m.Verdict == state.VerdictDistress && m.Outside == nil && (m.Position == 0 || c.byPhone) && user != "system" &&
		!c.IsTerminal()
}

// deskRecipients returns the recipients through which a message reaches this site's desks: groups, positions and
// dispatchers. A text from outside has none, since Message.Outside tracks whether it was read.
func (c *Change) deskRecipients(m state.Message) []fusion.Number {
	if c.IsTerminal() || m.Outside != nil {
		return nil
	}
	here := c.Self().Number
	return slices.DeleteFunc(slices.Clone(m.To), func(to fusion.Number) bool {
		kind := state.KindOf(c, to)
		ownPosition := kind == "position" && to.Site() == here
		return kind != "group" && !ownPosition && !c.isDispatchersUnit(to)
	})
}

// mayReadAtDesk reports whether a number may give a receipt for a message that waits for any dispatcher, although
// the message didn't go to it.
func (c *Change) mayReadAtDesk(m state.Message, n fusion.Number) bool {
	if m.DeskReader() != nil {
		return state.KindOf(c, n) != ""
	}
	return c.isDispatchersUnit(n) && !c.isByDispatcher(m) && len(c.deskRecipients(m)) > 0
}

// isByDispatcher reports whether a dispatcher of this site wrote a message.
func (c *Change) isByDispatcher(m state.Message) bool {
	return (m.Position != 0 && m.Position.Site() == c.Self().Number) || c.isDispatchersUnit(m.From)
}

func (c *Change) isDispatchersUnit(n fusion.Number) bool {
	return slices.ContainsFunc(state.UsersOfUnit(c, n), state.User.Dispatches)
}
