package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// envelopeSubject declares the encrypted letters from sticks. The record has no key, so the relay opens them.
func envelopeSubject() subject {
	return subject{
		commands: commands{
			command.EnvelopePass: onCommand[EnvelopePassing]{
				run: (*change).passEnvelopes, isNew: true, class: Holdable, reserve: envelopeReserve,
			},
		},
		ops: ops{
			op.EnvelopePassed: onOp[Envelope]{claim: Envelope.claim, fromSite: (*change).takeEnvelope},
		},
		retention: retainBy(messageAge, (*change).forgetEnvelopes, envelopesBefore),
	}
}

// Limits of envelopes.
const (
	MaxSealed    = op.MaxCircular - 4<<10 // octets of an Envelope's letter
	MaxEnvelopes = 64                     // in one command
	maxWrapped   = 256                    // octets of an Envelope's key
)

// Envelope is a letter's bundle, encrypted for one site: see package envelope.
type Envelope struct {
	Key    []byte   `cbor:"1,keyasint"` // wrapped for that site
	Sealed []byte   `cbor:"2,keyasint"`
	Class  op.Class `cbor:"3,keyasint"` // of the letter, for thin links
}

func (e Envelope) claim(o crossing) op.Claim {
	if e.Class != op.Help && e.Class != op.Words {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: e.Class, Subject: envelopeRef(o.ID)}
}

func (e Envelope) check() error {
	if len(e.Key) > maxWrapped || len(e.Sealed) > MaxSealed {
		return bad("bad_payload", "an envelope has at most %d octets", MaxSealed)
	}
	return nil
}

// AddressedEnvelope is an Envelope with what a site must know to pass it on.
type AddressedEnvelope struct {
	Letter     fusion.ID         `json:"letter"` // the same on every stick
	To         fusion.Site       `json:"to"`     // may be this site
	Precedence fusion.Precedence `json:"precedence"`
	Lifetime   uint32            `json:"lifetime,omitempty"` // seconds; 0: no limit
	Envelope   Envelope          `json:"envelope"`
}

// EnvelopePassing passes on envelopes from a stick.
type EnvelopePassing struct {
	From      fusion.Site         `json:"from"` // wrote the stick
	Envelopes []AddressedEnvelope `json:"envelopes"`
}

// envelopeReserve lets a command use the disk's reserve if it has only flash letters.
func envelopeReserve(cmd command.Command) ReserveUse {
	x, _ := payload[EnvelopePassing](cmd) // an unreadable one is refused, and takes no room
	for _, e := range x.Envelopes {
		if !e.Precedence.Above(fusion.Immediate) {
			return NoReserve
		}
	}
	return WholeReserve
}

// KeptEnvelope waits for the relay to open it.
type KeptEnvelope struct {
	Envelope Envelope    `cbor:"1,keyasint"`
	From     fusion.Site `cbor:"2,keyasint"` // passed it on, or wrote the stick
	Came     Millis      `cbor:"3,keyasint"`
}

func envelopesKey() kv.Key                { return tCircular.Named("e") } // ID → KeptEnvelope
func envelopeRef(letter fusion.ID) string { return "envelope " + letter.String() }

func (c *change) passEnvelopes(x EnvelopePassing) error {
	if len(x.Envelopes) > MaxEnvelopes {
		return bad("bad_payload", "at most %d envelopes at once", MaxEnvelopes)
	}
	for _, e := range x.Envelopes {
		if err := e.Envelope.check(); err != nil {
			return err
		}
		switch {
		case !e.Precedence.Valid() || !e.To.Valid():
			return bad("bad_payload", "an envelope needs a site and a precedence")
		case e.To == c.self().Number:
			c.Save(envelopesKey().ID(e.Letter), KeptEnvelope{e.Envelope, x.From, c.at()})
		default:
			c.sendEnvelope(e)
		}
	}
	return nil
}

func (c *change) sendEnvelope(e AddressedEnvelope) {
	about := envelopeRef(e.Letter)
	o := op.Op{ID: c.answerID(about + " to " + siteName(e.To)), Type: op.EnvelopePassed, Precedence: uint8(e.Precedence),
		Lifetime: e.Lifetime}
	c.send(ledger.Letter{Op: o, About: about, Fleeting: true}, e.Envelope, []fusion.Site{e.To})
}

func (c *change) takeEnvelope(e Envelope, o *op.Op, _ uint64) error {
	if !isUpgraded(c) {
		return errNeedsUpgrade
	}
	if err := e.check(); err != nil {
		return err
	}
	c.Save(envelopesKey().ID(o.ID), KeptEnvelope{e, o.Origin, c.at()})
	return nil
}

// envelopesBefore lists old envelopes. Few are kept at any time, since only those stay that can't be opened.
func envelopesBefore(r kv.Source, until Millis, limit int) (old []kv.Key) {
	for _, k := range kv.Keys(r, envelopesKey(), noLimit) {
		if e, _ := kv.Get[KeptEnvelope](r, k); e.Came < until && len(old) < limit {
			old = append(old, k)
		}
	}
	return old
}

func (c *change) forgetEnvelopes(until Millis, limit *int) {
	old := envelopesBefore(c, until, *limit)
	*limit -= len(old)
	c.Delete(old...)
}

// Envelopes lists the IDs of the envelopes that wait to be opened.
func (v *View) Envelopes() ([]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) (ids []fusion.ID) {
		for _, k := range kv.Keys(r, envelopesKey(), noLimit) {
			ids = append(ids, k.LastID())
		}
		return ids
	})
}

// Envelope returns one that waits to be opened, and whether it does.
func (v *View) Envelope(id fusion.ID) (KeptEnvelope, bool, error) {
	return kv.Find[KeptEnvelope](v.r, envelopesKey().ID(id))
}

// PassesOn reports whether an envelope with a letter is on its way from here to a site.
func (v *View) PassesOn(letter fusion.ID, to fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return owes(r, to, envelopeRef(letter)) })
}

// WithoutEnvelopes returns the members that can neither open an envelope nor pass one on.
func (v *View) WithoutEnvelopes() (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) (old tree.Set) {
		t := treeOf(r)
		for s := range t.Members.All() {
			// Either of the two may be behind, since a stick may be all that crosses.
			e := entryOf(r, t, s)
			if max(e.Version, releaseOf(r, s).Version) <= PreviousVersion || e.Box == (tree.Key{}) {
				old.Add(s)
			}
		}
		return old
	})
}
