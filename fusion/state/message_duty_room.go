package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Every member of the tree can write to another one's duty room, without knowing its positions or people.

// farDutyRoomSince is the cluster version that both sites need for it.
const farDutyRoomSince = 11

// isFarDutyRoom reports whether a number is the duty room of another member that takes messages for it.
func (c *change) isFarDutyRoom(n fusion.Number) bool {
	s := n.Site()
	return n.Valid() && n == DutyRoom(n) && c.clusterReached(farDutyRoomSince) && s != c.self().Number &&
		memberOf(c, s).Site != 0 && releaseOf(c, s).Version >= farDutyRoomSince
}

// mayWriteToFarDutyRoom keeps people whom no dispatcher has vouched for with their own duty room.
func (c *change) mayWriteToFarDutyRoom(from, to fusion.Number) bool {
	u, _ := kv.Get[Unit](c, tUnit.Of(from))
	return c.isFarDutyRoom(to) && !u.SelfNamed
}

// addressOurDutyRoom gives another member's message for our duty room to those who read it now.
func (c *change) addressOurDutyRoom(m *Message, from fusion.Site) error {
	ours := fusion.NewNumber(c.self().Number, 0)
	if !slices.Contains(m.To, ours) || !c.clusterReached(farDutyRoomSince) || memberOf(c, from).Site == 0 {
		return nil
	}
	readers := c.dutyReaders(ours)
	others := slices.DeleteFunc(slices.Clone(m.To), func(n fusion.Number) bool { return n == ours })
	if len(readers) == 0 {
		return missing("no_position", "the site has no position or dispatcher to read the message")
	}
	m.To, m.DutyRoom = sortedOnce(append(others, c.fitReaders(readers, max(MaxRecipients-len(others), 1))...)), true
	chosen := m.Precedence
	if *m = c.forDutyRoom(*m, nil); m.Position != 0 { // a desk has chosen its precedence, unlike people in the field
		m.Precedence = chosen
	}
	return nil
}

// farReader returns the recipient for whom another site's number gives a receipt.
func (c *change) farReader(m Message, n fusion.Number, s fusion.Site) (fusion.Number, error) {
	if c.isTerminal() { // there the duty room's receipt means that a report was taken over
		return n, nil
	}
	err := c.checkSentTo(m, n, s)
	if room := fusion.NewNumber(s, 0); err != nil && slices.Contains(m.To, room) && c.clusterReached(farDutyRoomSince) {
		return room, nil
	}
	return n, err
}
