package state

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Devices is the set of device kinds by which a unit can be reached.
type Devices uint8

// The kinds of device. Only an account shows messages.
const (
	HasAccount Devices = 1 << iota
	HasRadio           // it is a gateway's channel or a field terminal
	HasExtension
	HasMobile
)

// Has reports whether the set includes a kind of device.
func (d Devices) Has(device Devices) bool { return d&device != 0 }

func devicesOf(r kv.Source, u Unit) (d Devices) {
	if len(kv.Keys(r, tUserOfUnit.Of(u.Number), 1)) > 0 {
		d |= HasAccount
	}
	if u.Kind == GatewayUnit || hasTerminal(r, u) {
		d |= HasRadio
	}
	if kv.Has(r, tExtension.Of(u.Number)) {
		d |= HasExtension
	}
	if x, _ := kv.Get[Contact](r, tContact.Of(u.Number)); len(x.Mobiles) > 0 {
		d |= HasMobile
	}
	return d
}

// hasTerminal reports whether a unit is a field terminal, or a person for whom one is enrolled.
func hasTerminal(r kv.Source, u Unit) bool {
	if u.Kind == TerminalUnit || !u.Number.Valid() {
		return u.Kind == TerminalUnit
	}
	p, _ := kv.Get[Peer](r, tPeer.OfSite(u.Number.Terminal()))
	return p.enrolled()
}

// HasTerminal reports whether a unit is a field terminal, or has one.
func (v *View) HasTerminal(u Unit) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return hasTerminal(r, u) })
}

// Devices returns the devices of one of this site's units.
func (v *View) Devices(u Unit) (Devices, error) {
	return kv.Ask(v.r, func(r kv.Source) Devices { return devicesOf(r, u) })
}

// Missed lists the people to whom their own site can't show a message, with the devices that they have.
type Missed map[fusion.Number]Devices

type missedOp struct {
	Message fusion.ID `cbor:"1,keyasint"`
	People  Missed    `cbor:"2,keyasint"`
	// Carriage is RefusedThere if the site shows it to nobody, and Arrived if that has changed.
	Carriage CarriageState `cbor:"3,keyasint,omitempty"`
}

// maxMissed limits the people in one op. The message's site names further ones when their receipts are overdue.
const maxMissed = MaxRolled

func missedKey(message fusion.ID, s fusion.Site) kv.Key { return tMissed.OfID(message).Site(s) }

// knowsDeliveries reports whether both this site and another one know the ops about orders and missed people.
func (c *change) knowsDeliveries(s fusion.Site) bool {
	return !mayRun02(c, s)
}

// ownRecipients lists this site's units that some numbers stand for, except revoked ones.
func (c *change) ownRecipients(to []fusion.Number) (units []Unit) {
	numbers, self := slices.Clone(to), c.self().Number
	for _, n := range to {
		for _, k := range kv.Keys(c, tMember.Of(n), noLimit) {
			numbers = append(numbers, k.LastNumber())
		}
	}
	slices.Sort(numbers)
	for _, n := range slices.Compact(numbers) {
		if u, there := kv.Get[Unit](c, tUnit.Of(n)); there && n.Site() == self && !u.Revoked {
			units = append(units, u)
		}
	}
	return units
}

// tellMissed tells the site of an urgent message which of our people won't see it. Field terminals aren't
// listed: they get the message in a mailOp.
func (c *change) tellMissed(m Message) {
	home := m.From.Site()
	ordinary := !m.Sign && !m.Precedence.Above(fusion.Immediate)
	if ordinary || !c.knowsDeliveries(home) {
		return
	}
	x := missedOp{Message: m.ID, People: Missed{}}
	for _, u := range c.ownRecipients(m.To) {
		if d := devicesOf(c, u); !d.Has(HasAccount) && !hasTerminal(c, u) && len(x.People) < maxMissed {
			x.People[u.Number] = d
		}
	}
	if len(x.People) > 0 {
		c.sendMissed(x, m.Exercise, home)
	}
}

func (c *change) sendMissed(x missedOp, exercise string, home fusion.Site) {
	about := "missed " + x.Message.String()
	if x.Carriage != "" {
		about += "/carriage"
	}
	o := op.Op{ID: c.ownOpID(about, home), Type: op.MessageMissed, Precedence: uint8(fusion.Immediate),
		Lifetime: c.urgentLife(), Exercise: exercise}
	c.send(ledger.Letter{Op: o, About: about}, x, []fusion.Site{home})
}

func (c *change) takeMissed(x missedOp, o *op.Op, _ uint64) error {
	if len(x.People) > maxMissed {
		return bad("bad_payload", "%d people were missed", len(x.People))
	}
	if !kv.Has(c, tMessage.OfID(x.Message)) {
		return nil // it was a warning's flash message, or is deleted
	}
	c.noteRefusal(x, o.Origin)
	c.noteMissed(x.Message, o.Origin, x.People)
	return nil
}

// noteMissed adds what a site says of its own people.
func (c *change) noteMissed(message fusion.ID, s fusion.Site, people Missed) {
	all := Missed{}
	known, _ := kv.Get[Missed](c, missedKey(message, s))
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

// Missed returns the people at other sites who aren't shown one of our messages, as far as those sites have said.
func (v *View) Missed(message fusion.ID) (Missed, error) {
	return kv.Ask(v.r, func(r kv.Source) Missed {
		all := Missed{}
		for _, some := range kv.List[Missed](r, tMissed.OfID(message)) {
			maps.Copy(all, some)
		}
		return all
	})
}
