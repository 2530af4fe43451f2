package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Older sites and field terminals know only dialled numbers. For them one unit, the spokesperson, speaks for all people
// with an undialled ID, whose names go into the text.
const spokespersonName = "手机用户（请在组内回复）"

func spokespersonKey() kv.Key { return tEdit.Named("I") }

// personalOp is the payload of an op about one person.
type personalOp interface{ person() fusion.Number }

func (x unitOp) person() fusion.Number    { return x.Number }
func (x messageOp) person() fusion.Number { return x.From }
func (x mailOp) person() fusion.Number    { return x.From }
func (x receiptOp) person() fusion.Number { return x.Recipient }
func (x alertOp) person() fusion.Number   { return x.Unit }
func (x burstOp) person() fusion.Number   { return x.Talker }
func (x fixOp) person() fusion.Number     { return x.Unit }

// sendBySpokesperson serves the neighbours that couldn't read an op, and returns the other sites.
func (c *change) sendBySpokesperson(l ledger.Letter, payload any, to []fusion.Site) []fusion.Site {
	x, personal := payload.(personalOp)
	if !personal || !x.person().Undialled() {
		return to
	}
	older := slices.DeleteFunc(slices.Clone(to), c.readsUndialled)
	switch x.(type) {
	case unitOp: // an older site keeps it for its upgrade
		return slices.DeleteFunc(to, fusion.Site.Terminal)
	case fixOp:
		return without(to, older...)
	}
	if len(older) == 0 {
		return to
	}
	spokesperson := c.ensureSpokesperson()
	if spokesperson == 0 {
		return to
	}
	c.tellUnit(spokesperson, min(l.Op.Precedence, uint8(fusion.Flash)), older)
	l.Op.ID = twinID(l.Op.ID)
	c.send(l, c.spokenBy(spokesperson, x), older)
	return without(to, older...)
}

func (c *change) readsUndialled(s fusion.Site) bool {
	return !s.Terminal() && (!kv.Has(c, tPeer.OfSite(s)) || !mayRun02(c, s))
}

// spokesperson returns 0 if there is none. An administrator may have given its number to somebody else.
func (c *change) spokesperson() fusion.Number {
	n, _ := kv.Get[fusion.Number](c, spokespersonKey())
	if u, _ := kv.Get[Unit](c, tUnit.Of(n)); u.Name == spokespersonName && !u.Revoked {
		return n
	}
	return 0
}

// ensureSpokesperson makes the unit if it is missing. It returns 0 if no number is free.
func (c *change) ensureSpokesperson() fusion.Number {
	if n := c.spokesperson(); n != 0 {
		return n
	}
	defer func(target string) { c.target = target }(c.target)
	n := c.highestFreeNumber()
	if c.setUnit(Unit{Number: n, Name: spokespersonName, Kind: GatewayUnit, Org: c.self().Name}) != nil {
		return 0
	}
	c.Save(spokespersonKey(), n)
	return n
}

func (c *change) spokenBy(spokesperson fusion.Number, payload personalOp) any {
	u, _ := kv.Get[Unit](c, tUnit.Of(payload.person()))
	signed := func(text string) string {
		if named := "【" + cmp.Or(u.Label(), payload.person().String()) + "】" + text; len(named) <= MaxText {
			return named
		}
		return text
	}
	switch x := payload.(type) {
	case messageOp:
		x.From, x.Text = spokesperson, signed(x.Text)
		return x
	case mailOp:
		x.From, x.Text = spokesperson, signed(x.Text)
		return x
	case alertOp:
		x.Unit, x.Text = spokesperson, signed(x.Text)
		return x
	case burstOp:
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
func (c *change) originalOf(id fusion.ID) fusion.ID {
	if m, _ := kv.Get[Message](c, tMessage.OfID(twinID(id))); m.From.Undialled() {
		return m.ID
	}
	return id
}

// passOnFromSpokesperson gives the duty room an answer to the spokesperson, which nobody else would read.
func (c *change) passOnFromSpokesperson(m *Message) {
	spokesperson := c.spokesperson()
	if spokesperson == 0 || !slices.Contains(m.To, spokesperson) {
		return
	}
	to := c.fitReaders(slices.Concat(m.To, c.dutyReaders(spokesperson)), MaxRecipients)
	m.To, m.DutyRoom = slices.Compact(slices.Sorted(slices.Values(to))), true
	*m = c.forDutyRoom(*m, []fusion.Number{spokesperson})
}
