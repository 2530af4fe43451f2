package apply

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A recipient is "missed" if their site can't show them an urgent message, since they have neither an account nor a
// terminal. That site tells the sender's site which devices they do have, so that they can be reached another way.

type missedOp struct {
	Message fusion.ID    `cbor:"1,keyasint"`
	People  state.Missed `cbor:"2,keyasint"`
	// Carriage is RefusedThere if the site shows the message to nobody, and Arrived if that has changed.
	Carriage state.CarriageState `cbor:"3,keyasint,omitempty"`
}

// maxMissed limits the people in one op. The sender's site notices further ones when their receipts are overdue.
const maxMissed = state.MaxRolled

// tellMissed tells the site of an urgent message which of our people won't see it. Field terminals aren't
// listed: they get the message in a MailOp.
func (c *Change) tellMissed(m state.Message) {
	home := m.From.Site()
	ordinary := !m.Sign && !m.Precedence.Above(fusion.Immediate)
	if ordinary || !c.KnowsDeliveries(home) {
		return
	}
	x := missedOp{Message: m.ID, People: state.Missed{}}
	for _, u := range c.ownRecipients(m.To) {
		if d := state.DevicesOf(c, u); !d.Has(state.HasAccount) && !state.HasTerminal(c, u) && len(x.People) < maxMissed {
			x.People[u.Number] = d
		}
	}
	if len(x.People) > 0 {
		c.sendMissed(x, m.Exercise, home)
	}
}

func (c *Change) sendMissed(x missedOp, exercise string, home fusion.Site) {
	about := "missed " + x.Message.String()
	if x.Carriage != "" {
		about += "/carriage"
	}
	o := op.Op{ID: c.OwnOpID(about, home), Type: op.MessageMissed, Precedence: uint8(fusion.Immediate),
		Lifetime: c.UrgentLife(), Exercise: exercise}
	c.Send(ledger.Letter{Op: o, About: about}, x, []fusion.Site{home})
}

func (c *Change) takeMissed(x missedOp, o *op.Op, _ uint64) error {
	if len(x.People) > maxMissed {
		return refuse.Bad("bad_payload", "%d people were missed", len(x.People))
	}
	if !kv.Has(c, table.Message.OfID(x.Message)) {
		return nil // the op is about a warning's flash message, or the message is deleted
	}
	c.noteRefusal(x, o.Origin)
	c.noteMissed(x.Message, o.Origin, x.People)
	return nil
}

// noteMissed adds what a site says of its own people.
func (c *Change) noteMissed(message fusion.ID, s fusion.Site, people state.Missed) {
	all := state.Missed{}
	known, _ := kv.Get[state.Missed](c, missedKey(message, s))
	maps.Copy(all, known)
	for n, d := range people { // in any order: a map is encoded by the order of its keys
		if n.Site() == s {
			all[n] = d
		}
	}
	if !maps.Equal(all, known) {
		c.Save(missedKey(message, s), all)
	}
}

func missedKey(message fusion.ID, s fusion.Site) kv.Key { return table.Missed.OfID(message).Site(s) }

// KnowsDeliveries reports whether another site's release knows the ops about orders and missed people.
func (c *Change) KnowsDeliveries(s fusion.Site) bool {
	return !state.MayRun02(c, s)
}

// ownRecipients lists this site's units that some numbers stand for, except revoked ones.
func (c *Change) ownRecipients(to []fusion.Number) (units []state.Unit) {
	numbers, self := slices.Clone(to), c.Self().Number
	for _, n := range to {
		for _, k := range kv.Keys(c, table.Member.Of(n), kv.NoLimit) {
			numbers = append(numbers, k.LastNumber())
		}
	}
	slices.Sort(numbers)
	for _, n := range slices.Compact(numbers) {
		if u, there := kv.Get[state.Unit](c, table.Unit.Of(n)); there && n.Site() == self && !u.Revoked {
			units = append(units, u)
		}
	}
	return units
}
