package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// Plea marks a message to the desks that reads like a call for help. People who type one choose no precedence.
type Plea struct {
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

// Unclear marks a text to the duty room that wasn't wholly understood, and has no words of distress.
type Unclear struct {
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

// pleaOf marks a message by its words. One without a verdict is also marked if the duty room must sign for it.
func pleaOf(m Message) *Plea {
	if m.Outside == nil && (m.InDistress() || (m.Verdict == "" && m.DutyRoom && m.Sign)) {
		return &Plea{}
	}
	return nil
}

// awaitReader notes that a new message waits for a dispatcher. Call it before the message is indexed.
func (c *change) awaitReader(m *Message) {
	m.Plea, m.Unclear = nil, nil
	to := c.deskRecipients(*m)
	if len(to) == 0 && !c.isDistressBetweenPeople(*m) {
		return
	}
	byDispatcher := c.isByDispatcher(*m)
	if byDispatcher && !c.byPhone { // a commander in the field may need help like anybody else
		return
	}
	toDutyRoom := slices.ContainsFunc(to, func(n fusion.Number) bool { return kindOf(c, n) != "group" })
	fromDesk := m.Position != 0 && !c.byPhone
	// Another site's order may well name the danger, and sounds anyhow.
	if isOrder := m.Verdict != "" && fromDesk && !toDutyRoom && m.Precedence.Above(fusion.Immediate); !isOrder {
		m.Plea = pleaOf(*m)
	}
	switch {
	case m.Plea != nil, m.Verdict == VerdictUnderstood && !fromDesk:
	case m.Verdict == VerdictUnclear && toDutyRoom && !fromDesk && !isCodedReport(m.Text):
		m.Unclear = &Unclear{}
	case !byDispatcher:
		c.noteUnopened(*m, to)
	}
}

// isDistressBetweenPeople reports whether a message that comes to no desk is a plea all the same. It isn't if a desk
// wrote it, or a site itself, whose warnings to a person name the danger.
func (c *change) isDistressBetweenPeople(m Message) bool {
	user, _, _ := strings.Cut(c.cmd.By, "@")
	return m.Verdict == VerdictDistress && m.Outside == nil && (m.Position == 0 || c.byPhone) && user != "system" &&
		!c.isTerminal()
}

// deskRecipients returns the recipients by which a message comes to this site's desks: groups, positions and
// dispatchers. Texts from outside have none, since they have their own mark.
func (c *change) deskRecipients(m Message) []fusion.Number {
	if c.isTerminal() || m.Outside != nil {
		return nil
	}
	here := c.self().Number
	return slices.DeleteFunc(slices.Clone(m.To), func(to fusion.Number) bool {
		kind := kindOf(c, to)
		ownPosition := kind == "position" && to.Site() == here
		return kind != "group" && !ownPosition && !c.isDispatchersUnit(to)
	})
}

// mayReadAtDesk reports whether a number may give a receipt for a message that waits for any dispatcher, although
// the message didn't go to it.
func (c *change) mayReadAtDesk(m Message, n fusion.Number) bool {
	if m.deskReader() != nil {
		return kindOf(c, n) != ""
	}
	return c.isDispatchersUnit(n) && !c.isByDispatcher(m) && len(c.deskRecipients(m)) > 0
}

// isByDispatcher reports whether a dispatcher of this site wrote a message.
func (c *change) isByDispatcher(m Message) bool {
	return (m.Position != 0 && m.Position.Site() == c.self().Number) || c.isDispatchersUnit(m.From)
}

func (c *change) isDispatchersUnit(n fusion.Number) bool {
	return slices.ContainsFunc(usersOf(c, n), User.dispatches)
}

func (u User) dispatches() bool {
	return slices.Contains(u.Roles, fusion.Dispatcher) || slices.Contains(u.Roles, fusion.Commander)
}

// PleasIn returns the calls for help to this site among letters that a full disk has refused. A batch of
// letters may use the disk's reserve only as far as its least entitled letter may. Letters with a greater
// right are left out here, since they are tried again without that letter.
func (v *View) PleasIn(refused RelayTaking) (pleas []Message, _ error) {
	site, err := v.Site()
	if err != nil {
		return nil, err
	}
	least := refused.reserveUse()
	for _, letter := range refused.Letters {
		_, content, _ := op.Read(letter.Data) // an unreadable letter is no op
		o, isOp := content.(*op.Op)
		if !isOp || letter.Dest != site.Number || ReserveUseOfLetter(o) > least {
			continue
		}
		if o, _ = v.OpInside(o); o == nil {
			continue
		}
		x, isPlea := pleaIn(o)
		if !isPlea {
			continue
		}
		m := Message{ID: o.ID, From: o.Origin.Unit(), Text: x.Text, Exercise: o.Exercise}
		if !o.Origin.Terminal() { // we may not speak for another site's unit, so the text names it
			peer, _ := v.Peer(o.Origin)
			name, _ := v.NameOf(x.From)
			m.From, m.Outside = 0, &Outside{Number: x.From.String()}
			m.Text = "【" + peer.Name + " " + cmp.Or(name, x.From.String()) + "】" + x.Text
		}
		pleas = append(pleas, m)
	}
	return pleas, nil
}
