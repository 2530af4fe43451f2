package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// ProgramKey lets a program act as a user without a log-in. ID, By and At are set by Apply.
type ProgramKey struct {
	ID      fusion.ID `json:"id"`                // names the key when it is revoked
	Name    string    `json:"name"`              // says what the key is for
	User    string    `json:"user"`              // the user that it acts as
	Rights  []string  `json:"rights,omitempty"`  // they count only while the user has them
	Encoder bool      `json:"encoder,omitempty"` // it may only send pictures by WHIP
	Expires Millis    `json:"expires,omitempty"` // 0: never
	Address string    `json:"address,omitempty"` // it works only from this IP address; "": from any
	Hash    []byte    `json:"-" cbor:"hash"`     // SHA-256 of the secret
	By      string    `json:"by"`                // the user who made it
	At      Millis    `json:"at"`                // when it was made
	// RightsOnly keeps it from what its user may do without any right, such as reading and talking in their groups.
	RightsOnly bool `json:"rights_only,omitempty"`
}

// ProgramKeys lists the keys, the newest first.
func (v *View) ProgramKeys() ([]ProgramKey, error) {
	list, err := all[ProgramKey](v, table.ProgramKey.Key())
	slices.SortFunc(list, func(a, b ProgramKey) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// ProgramKeyByID returns a key that hasn't been revoked.
func (v *View) ProgramKeyByID(id fusion.ID) (ProgramKey, error) {
	list, err := all[ProgramKey](v, table.ProgramKey.Key())
	i := slices.IndexFunc(list, func(k ProgramKey) bool { return k.ID == id })
	if err != nil || i < 0 {
		return ProgramKey{}, cmp.Or(err, refuse.Missing("key_unknown", "there is no such key"))
	}
	return list[i], nil
}

// ProgramKey returns the key whose secret has this hash.
func (v *View) ProgramKey(hash []byte) (ProgramKey, error) {
	return one[ProgramKey](v, table.ProgramKey.Named(string(hash)), "key_unknown", "key")
}
