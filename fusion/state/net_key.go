package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A net key encrypts what a Beidou card or a radio sends to several neighbours at once. The record never has it in the
// clear: the sender derives it from its own secret, and each holder gets it wrapped under the key of their pair.

// NetKey is one of this site's net keys.
type NetKey struct {
	ID      fusion.ID                   `cbor:"1,keyasint"`
	Wrapped map[fusion.Site]NetKeyBytes `cbor:"2,keyasint"`           // for each holder
	Needed  bool                        `cbor:"3,keyasint,omitempty"` // a device waits for it, so it may cross thin links
}

// NetKeyBytes has the size of a net key.
type NetKeyBytes [16]byte

// HeldNetKey is a neighbour's net key, as it is wrapped for this site.
type HeldNetKey struct {
	ID      fusion.ID   `cbor:"1,keyasint"`
	Wrapped NetKeyBytes `cbor:"2,keyasint"`
	Needed  bool        `cbor:"3,keyasint,omitempty"` // as in NetKey
}

// MaxNetKeys is how many net keys of one site are kept. It needs one for its children and one for each device, and
// earlier ones until all holders have the new ones.
const MaxNetKeys = 8

// Holders returns the sites that are given the key.
func (k NetKey) Holders() (sites tree.Set) {
	for s := range k.Wrapped {
		sites.Add(s)
	}
	return sites
}

// NetKeyKind is the kind of object in a NetKeyRef.
const NetKeyKind = "netkey"

// NetKeyRef names a net key in the ledger.
func NetKeyRef(id fusion.ID) string { return NetKeyKind + " " + id.String() }

// NetKeys lists this site's net keys, the newest last.
func (v *View) NetKeys() ([]NetKey, error) {
	list, _, err := kv.Find[[]NetKey](v.r, NetKeysKey())
	return list, err
}

// HasNetKey reports whether a site has acknowledged one of our net keys.
func (v *View) HasNetKey(s fusion.Site, k NetKey) (bool, error) {
	_, holds := k.Wrapped[s]
	return kv.Ask(v.r, func(r kv.Source) bool { return holds && !ledger.Waits(r, s, NetKeyRef(k.ID)) })
}

// HeldNetKeys lists the net keys that a neighbour has given us, the newest last.
func (v *View) HeldNetKeys(from fusion.Site) ([]HeldNetKey, error) {
	list, _, err := kv.Find[[]HeldNetKey](v.r, HeldNetKeysKey(from))
	return list, err
}

// NetKeysKey keeps the list of View.NetKeys.
func NetKeysKey() kv.Key { return table.Circular.Named("K") }

// HeldNetKeysKey keeps a list of View.HeldNetKeys.
func HeldNetKeysKey(from fusion.Site) kv.Key { return table.Circular.Named("k").Site(from) }
