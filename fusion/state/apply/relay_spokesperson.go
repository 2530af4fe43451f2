package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Older sites and field terminals know only dialled numbers. So one unit, the spokesperson, speaks to them for all
// people with an undialled ID, whose names go into the text.

// spokespersonName says: "Smartphone user (please reply in the group)".
const spokespersonName = "手机用户（请在组内回复）"

func spokespersonKey() kv.Key { return table.Edit.Named("I") }

// personalOp is the payload of an op about one person.
type personalOp interface{ Person() fusion.Number }

func (x unitOp) Person() fusion.Number    { return x.Number }
func (x receiptOp) Person() fusion.Number { return x.Recipient }
func (x BurstOp) Person() fusion.Number   { return x.Talker }
func (x fixOp) Person() fusion.Number     { return x.Unit }

// sendBySpokesperson sends an op in the spokesperson's name to the sites that need that, and returns the other sites.
func (c *Change) sendBySpokesperson(l ledger.Letter, payload any, to []fusion.Site) []fusion.Site {
	x, personal := payload.(personalOp)
	if !personal || !x.Person().Undialled() {
		return to
	}
	older := slices.DeleteFunc(slices.Clone(to), c.readsUndialled)
	switch x.(type) {
	case unitOp: // an older site keeps the op unread until its upgrade
		return slices.DeleteFunc(to, fusion.Site.Terminal)
	case fixOp:
		return state.Without(to, older...)
	}
	if len(older) == 0 {
		return to
	}
	spokesperson := c.ensureSpokesperson()
	if spokesperson == 0 {
		return to
	}
	c.TellUnit(spokesperson, min(l.Op.Precedence, uint8(fusion.Flash)), older)
	l.Op.ID = twinID(l.Op.ID)
	c.Send(l, c.spokenBy(spokesperson, x), older)
	return state.Without(to, older...)
}

func (c *Change) readsUndialled(s fusion.Site) bool {
	return !s.Terminal() && (!kv.Has(c, table.Peer.OfSite(s)) || !state.MayRun02(c, s))
}

// spokesperson returns 0 if there is none. An administrator may have given its number to somebody else.
func (c *Change) spokesperson() fusion.Number {
	n, _ := kv.Get[fusion.Number](c, spokespersonKey())
	if u, _ := kv.Get[state.Unit](c, table.Unit.Of(n)); u.Name == spokespersonName && !u.Revoked {
		return n
	}
	return 0
}

// ensureSpokesperson makes the unit if it is missing. It returns 0 if no number is free.
func (c *Change) ensureSpokesperson() fusion.Number {
	if n := c.spokesperson(); n != 0 {
		return n
	}
	defer func(target string) { c.Target = target }(c.Target)
	n := c.HighestFreeNumber()
	if c.SetUnit(state.Unit{Number: n, Name: spokespersonName, Kind: state.GatewayUnit, Org: c.Self().Name}) != nil {
		return 0
	}
	c.Save(spokespersonKey(), n)
	return n
}

func (c *Change) spokenBy(spokesperson fusion.Number, payload personalOp) any {
	u, _ := kv.Get[state.Unit](c, table.Unit.Of(payload.Person()))
	signed := func(text string) string {
		if named := "【" + cmp.Or(u.Label(), payload.Person().String()) + "】" + text; len(named) <= state.MaxText {
			return named
		}
		return text
	}
	switch x := payload.(type) {
	case state.MessageOp:
		x.From, x.Text = spokesperson, signed(x.Text)
		return x
	case state.MailOp:
		x.From, x.Text = spokesperson, signed(x.Text)
		return x
	case state.AlertOp:
		x.Unit, x.Text = spokesperson, signed(x.Text)
		return x
	case BurstOp:
		x.Talker = spokesperson
		return x
	case receiptOp:
		x.Recipient = spokesperson
		return x
	}
	return nil
}

// twinID turns an op's ID into that of the spokesperson's op, and back.
func twinID(id fusion.ID) fusion.ID {
	id[len(id)/2] ^= 0xFF
	return id
}

// originalOf returns the ID that a message has here, for the ID that it has at another site.
func (c *Change) originalOf(id fusion.ID) fusion.ID {
	if m, _ := kv.Get[state.Message](c, table.Message.OfID(twinID(id))); m.From.Undialled() {
		return m.ID
	}
	return id
}

// passOnFromSpokesperson adds the duty room to a message for the spokesperson, since no person reads for that unit.
func (c *Change) passOnFromSpokesperson(m *state.Message) {
	spokesperson := c.spokesperson()
	if spokesperson == 0 || !slices.Contains(m.To, spokesperson) {
		return
	}
	to := c.FitReaders(slices.Concat(m.To, c.DutyReaders(spokesperson)), state.MaxRecipients)
	m.To, m.DutyRoom = slices.Compact(slices.Sorted(slices.Values(to))), true
	*m = c.forDutyRoom(*m, []fusion.Number{spokesperson})
}
