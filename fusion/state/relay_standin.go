package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Older sites and field terminals know only dialled numbers. For them one unit, the stand-in, speaks for all people
// with an undialled ID, whose names go into the text.
const standInName = "手机用户（请在组内回复）"

func standInKey() kv.Key { return tEdit.Named("I") }

// personalOp is the payload of an op about one person.
type personalOp interface{ person() fusion.Number }

func (x unitOp) person() fusion.Number    { return x.Number }
func (x messageOp) person() fusion.Number { return x.From }
func (x mailOp) person() fusion.Number    { return x.From }
func (x receiptOp) person() fusion.Number { return x.Recipient }
func (x alertOp) person() fusion.Number   { return x.Unit }
func (x burstOp) person() fusion.Number   { return x.Talker }
func (x fixOp) person() fusion.Number     { return x.Unit }

// sendByStandIn serves the neighbours that couldn't read an op, and returns the other sites.
func (c *change) sendByStandIn(l ledger.Letter, payload any, to []fusion.Site) []fusion.Site {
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
	standIn := c.standIn()
	if standIn == 0 {
		return to
	}
	c.tellUnit(standIn, min(l.Op.Precedence, uint8(fusion.Flash)), older)
	l.Op.ID = twinID(l.Op.ID)
	c.send(l, c.spokenBy(standIn, x), older)
	return without(to, older...)
}

func (c *change) readsUndialled(s fusion.Site) bool {
	return !s.Terminal() && (!kv.Has(c, tPeer.OfSite(s)) || releaseOf(c, s).Version >= UndialledSince)
}

// standIn makes the unit if it is missing. It returns 0 if no number is free.
func (c *change) standIn() fusion.Number {
	n, _ := kv.Get[fusion.Number](c, standInKey())
	if u, _ := kv.Get[Unit](c, tUnit.Of(n)); u.Name == standInName && !u.Revoked {
		return n
	}
	defer func(target string) { c.target = target }(c.target)
	n = c.highestFreeNumber()
	if c.setUnit(Unit{Number: n, Name: standInName, Kind: GatewayUnit, Org: c.self().Name}) != nil {
		return 0
	}
	c.Save(standInKey(), n)
	return n
}

func (c *change) spokenBy(standIn fusion.Number, payload personalOp) any {
	u, _ := kv.Get[Unit](c, tUnit.Of(payload.person()))
	signed := func(text string) string {
		if named := "【" + cmp.Or(u.Name, payload.person().String()) + "】" + text; len(named) <= MaxText {
			return named
		}
		return text
	}
	switch x := payload.(type) {
	case messageOp:
		x.From, x.Text = standIn, signed(x.Text)
		return x
	case mailOp:
		x.From, x.Text = standIn, signed(x.Text)
		return x
	case alertOp:
		x.Unit, x.Text = standIn, signed(x.Text)
		return x
	case burstOp:
		x.Talker = standIn
		return x
	case receiptOp:
		x.Recipient = standIn
		return x
	}
	return nil
}

// twinID turns an op's ID into that of the stand-in's op, and back.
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

// passOnFromStandIn gives the duty room an answer to the stand-in, which nobody else would read.
func (c *change) passOnFromStandIn(m *Message) {
	standIn, there := kv.Get[fusion.Number](c, standInKey())
	if !there || !slices.Contains(m.To, standIn) {
		return
	}
	to := slices.Concat(m.To, c.dutyReaders(standIn))
	m.To, m.DutyRoom = slices.Compact(slices.Sorted(slices.Values(to[:min(len(to), MaxRecipients)]))), true
	*m = c.forDutyRoom(*m, []fusion.Number{standIn})
}
