package state

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Plea marks a message to the desks that reads like a call for help. People who type one choose no precedence.
type Plea struct {
	ReadBy string `json:"read_by,omitempty"` // the dispatcher who read it first
}

// helpWords matches calls for help, such as 救命 ("help"), 被困 ("trapped"), 受伤 ("injured") or SOS.
// allClear matches phrases that deny them, such as 无人被困 ("nobody is trapped"). Every node must mark
// the same messages, so other words need a new cluster version.
var (
	helpWords = regexp.MustCompile(`(?i)救[命救我人]|求[救助援]|请求[支增救]援|快来人|被[困埋淹]|[困埋]在|出不[来去]了?|落水|` +
		`冲走|[压卡]住了|[受重]伤|骨折|[腿脚手臂膊]断了|流血|[昏晕]倒|昏迷|叫不醒|没有?呼吸|失[踪联]|塌了|决口|溃[堤坝]|着火|` +
		`压在[下里底]|[房屋]子?倒了|快不行了|没气了|水[已都快]*(淹|漫|涨)?到(脖子|胸口|腰|二楼|屋顶)|` +
		`救\s+命|\bs[. ]?o[. ]?s\b|\bhelp\b`)
	allClear = regexp.MustCompile(
		`(没有|未发现|未|无)(人员?|群众)?(被困|被埋|被淹|落水|[受重]伤|失[踪联]|决口|溃[堤坝])|被困(人员|群众)已(全部)?(救出|解救|转移)`)
)

// pleaOf marks a message by its words, or because the duty room got it for lack of a group.
func pleaOf(m Message) *Plea {
	sentToDutyRoom := m.DutyRoom && m.Sign
	if m.Outside == nil && (sentToDutyRoom || m.HasHelpWords()) {
		return &Plea{}
	}
	return nil
}

// HasHelpWords reports whether a message's text reads like a call for help.
func (m Message) HasHelpWords() bool {
	return (mayHaveHelpWords(m.Text) && helpWords.MatchString(allClear.ReplaceAllString(m.Text, ""))) ||
		deniesExercise(m.Text)
}

// mayHaveHelpWords spares most messages the slow patterns. Every phrase of helpWords must pass it.
func mayHaveHelpWords(text string) bool {
	for _, mark := range "救求快困埋淹出落冲压卡伤骨断血倒昏叫呼失塌决溃火气脖胸腰楼顶oOpP" {
		if strings.ContainsRune(text, mark) {
			return true
		}
	}
	return false
}

// CallsForHelp reports whether a message that isn't accepted yet has such words, or is meant for the duty room.
func (m Message) CallsForHelp() bool {
	return m.HasHelpWords() || slices.Contains(m.To, DutyRoom(m.From))
}

// awaitReader notes that a new message waits for a dispatcher. Call it before the message is indexed.
func (c *change) awaitReader(m *Message) {
	m.Plea = nil
	to := c.deskRecipients(*m)
	if len(to) == 0 {
		return
	}
	byDispatcher := c.isByDispatcher(*m)
	if !byDispatcher || c.byPhone { // a commander in the field may need help like anybody else
		m.Plea = pleaOf(*m)
	}
	if !byDispatcher && m.Plea == nil {
		c.noteUnopened(*m, to)
	}
}

// deskRecipients returns the recipients by which a message comes to this site's desks: groups, positions and
// dispatchers. Texts from outside have none, since they have their own mark.
func (c *change) deskRecipients(m Message) []fusion.Number {
	if clusterVersion(c) < OutsideSince || c.isTerminal() || m.Outside != nil {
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
	if m.Outside != nil || m.Plea != nil {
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

// readAtDesk notes that a dispatcher has read a message, so that the other desks stop announcing it. Other
// readers don't count: a group's phones confirm whatever they display.
func (c *change) readAtDesk(m Message, r ReceiptState) {
	if reader, _ := kv.Get[User](c, tUser.Named(c.cmd.By)); r < Read || !reader.dispatches() {
		return
	}
	if m.Plea == nil { // a plea is read by its own button, and not in its thread
		c.forgetUnopened(m)
	}
	switch {
	case m.Outside != nil && m.Outside.ReadBy == "":
		m.Outside.ReadBy = c.cmd.By
	case m.Plea != nil && m.Plea.ReadBy == "":
		m.Plea.ReadBy = c.cmd.By
	default:
		return
	}
	c.Delete(tUnreadText.Seq(m.Seq))
	c.saveMessage(m)
}

// waitsForReader reports whether a message may call for help, and no dispatcher has read it. A text from
// outside may call for help unless it is routine: a bare "received".
func (m Message) waitsForReader() bool {
	return (m.Plea != nil && m.Plea.ReadBy == "") ||
		(m.Outside != nil && m.Outside.ReadBy == "" && m.Precedence != fusion.Routine)
}

// ReadAtDesk reports whether a dispatcher has read a plea or a text from outside.
func (m Message) ReadAtDesk() bool {
	return (m.Plea != nil && m.Plea.ReadBy != "") || (m.Outside != nil && m.Outside.ReadBy != "")
}

// UnreadTexts lists the pleas and the texts from outside that no dispatcher has read, the oldest first.
// It begins after the message with that Seq.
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
