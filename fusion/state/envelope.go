package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A USB stick may bring letters for other sites than the one that reads it. They come in envelopes, which only their
// destination can decrypt. A site forwards envelopes for other sites, and stores those for itself until its relay has
// opened them.

// Envelope is a letter's bundle, encrypted for one site: see package envelope.
type Envelope struct {
	Key    []byte   `cbor:"1,keyasint"` // the key to Sealed, encrypted for that site
	Sealed []byte   `cbor:"2,keyasint"`
	Class  op.Class `cbor:"3,keyasint"` // of the letter, for thin links
}

// Limits of envelopes.
const (
	MaxSealed    = op.MaxCircular - 4<<10 // octets of an Envelope's letter
	MaxEnvelopes = 64                     // in one command
)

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

// KeptEnvelope waits for the relay to open it.
type KeptEnvelope struct {
	Envelope Envelope    `cbor:"1,keyasint"`
	From     fusion.Site `cbor:"2,keyasint"` // passed it on, or wrote the stick
	Came     Millis      `cbor:"3,keyasint"`
}

// Envelopes lists the IDs of the envelopes that wait to be opened.
func (v *View) Envelopes() ([]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) (ids []fusion.ID) {
		for _, k := range kv.Keys(r, EnvelopesKey(), kv.NoLimit) {
			ids = append(ids, k.LastID())
		}
		return ids
	})
}

// Envelope returns an envelope that waits to be opened, and whether there is one.
func (v *View) Envelope(id fusion.ID) (KeptEnvelope, bool, error) {
	return kv.Find[KeptEnvelope](v.r, EnvelopesKey().ID(id))
}

// PassesOn reports whether an envelope with a letter is on its way from here to a site.
func (v *View) PassesOn(letter fusion.ID, to fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return Owes(r, to, EnvelopeRef(letter)) })
}

// WithoutEnvelopes returns the tree's members that can neither open an envelope nor pass one on: their release is too
// old, or they have published no key for encryption (Box).
func (v *View) WithoutEnvelopes() (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) (old tree.Set) {
		t := TreeOf(r)
		for s := range t.Members.All() {
			// The tree's entry or the reported release may be outdated, since sticks may be the only link.
			e := EntryOf(r, t, s)
			if max(e.Version, releaseOf(r, s).Version) <= PreviousVersion || e.Box == (tree.Key{}) {
				old.Add(s)
			}
		}
		return old
	})
}

func EnvelopesKey() kv.Key { return table.Circular.Named("e") } // ID → KeptEnvelope

// EnvelopeRef names a letter's envelope in the ledger.
func EnvelopeRef(letter fusion.ID) string { return "envelope " + letter.String() }
