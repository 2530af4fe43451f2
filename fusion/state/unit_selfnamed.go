package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Anybody with a team's code can type any name. Such a person is self-named (自报) until a dispatcher vouches for them.

const selfNamedMark = "（自报）" // "(self-named)"

// Label returns the name that others are shown. Other sites know a unit only by this.
func (u Unit) Label() string {
	if !u.SelfNamed {
		return u.Name
	}
	return strings.ToValidUTF8(u.Name[:min(len(u.Name), MaxName-len(selfNamedMark))], "") + selfNamedMark
}

// OpenTo reports whether a unit may join the group without being a member.
func (g Group) OpenTo(u Unit) bool { return g.Open && !u.SelfNamed }

// Arrival is when a self-named person enrolled. It is also counted, so that no other site's clock matters.
type Arrival struct {
	At          Millis          `cbor:"1,keyasint"`
	NextEvent   uint64          `cbor:"2,keyasint"`
	NextMessage uint64          `cbor:"3,keyasint"`
	Groups      []fusion.Number `cbor:"4,keyasint"` // of the invitation
}

func selfNamedKey(n fusion.Number) kv.Key { return tPhone.Named("n").Number(n) }

// ArrivalOf returns zero unless the unit is self-named.
func (v *View) ArrivalOf(n fusion.Number) (Arrival, error) {
	a, _, err := kv.Find[Arrival](v.r, selfNamedKey(n))
	return a, err
}

// Vetting admits a self-named person to the groups that they wait for, and rejects their claim to be somebody else.
type Vetting struct {
	Unit  fusion.Number `json:"unit"`            // the self-named person
	Vouch bool          `json:"vouch,omitempty"` // the name is true: the mark and the limits end
}

func (c *change) vet(x Vetting) error {
	defer func() { c.target = x.Unit.String() }()
	u, err := c.ownPerson(x.Unit)
	if err != nil {
		return err
	}
	for _, user := range usersOfUnit(c, u.Number) {
		for _, p := range phonesOf(c, user.Name) {
			if err := c.admitPhone(p, u.Number); err != nil {
				return err
			}
		}
	}
	if !x.Vouch || !u.SelfNamed {
		return nil
	}
	u.SelfNamed, c.detail = false, u.Name
	c.Delete(selfNamedKey(u.Number))
	return c.storeUnit(u)
}

// admitPhone ends a phone's wait for a dispatcher, and says whose it is.
func (c *change) admitPhone(p EnrolledPhone, owner fusion.Number) error {
	var arrival Arrival
	if p.Waits {
		arrival, _ = kv.Get[Arrival](c, selfNamedKey(p.Unit))
	}
	p.Unit, p.Waits, p.Claim = owner, false, 0
	c.savePhone(p)
	return c.joinTeam(owner, arrival.Groups)
}

// A message makes its sender known to its recipients while it is among the sender's recentMessages, or at most
// recentSpan older than the newest of them. So no search reads a whole mailbox.
const (
	recentMessages = 100
	recentSpan     = Millis(72 * 3600_000)
)

// acquainted reports whether a self-named person may know of another unit: a teammate, a dispatcher, or somebody
// who has recently written to them.
func acquainted(r kv.Source, self, other fusion.Number) bool {
	other = currentNumber(r, other)
	own, known := []fusion.Number{self}, false
	for _, k := range kv.Keys(r, tMembership.Of(self), noLimit) {
		own = append(own, k.LastNumber())
		known = known || kv.Has(r, memberKey(k.LastNumber(), other))
	}
	dispatches := func(u User) bool { return slices.Contains(u.Roles, fusion.Dispatcher) }
	if known || self == other || slices.ContainsFunc(usersOfUnit(r, other), dispatches) {
		return true
	}
	return wroteRecently(r, other, own)
}

func wroteRecently(r kv.Source, sender fusion.Number, to []fusion.Number) (wrote bool) {
	var newest Millis
	read := 0
	kv.Scan(r, tMailbox.Of(sender), nil, descending, func(_ kv.Key, id []byte) bool {
		m, _ := kv.Get[Message](r, tMessage.OfID(fusion.ID(id)))
		at := Millis(m.HLC >> hlcCounterBits)
		newest = max(newest, at)
		if read++; read > recentMessages && newest-at > recentSpan {
			return false
		}
		wrote = m.From == sender && slices.ContainsFunc(m.To, func(n fusion.Number) bool { return slices.Contains(to, n) })
		return !wrote
	})
	return wrote
}

// MayContact returns why a unit may not write to, call or ask after a number, or nil.
func (v *View) MayContact(from Unit, to fusion.Number) (refusal error) {
	err := v.try(func(r kv.Source) { refusal = mayContact(r, from, to) })
	return cmp.Or(err, refusal)
}

func mayContact(r kv.Source, from Unit, to fusion.Number) error {
	if from.SelfNamed && (kv.Has(r, tUnit.Of(to)) || kv.Has(r, formerOwnerKey(to))) && !acquainted(r, from.Number, to) {
		return fusion.E(fusion.NotAllowed, "self_named",
			"until a dispatcher vouches for you, you reach only your groups, their members and the duty room")
	}
	return nil
}
