package state

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// StreamKey lets one drone or encoder send its pictures, and do nothing else. ID, By and At are set by Apply.
type StreamKey struct {
	ID     fusion.ID       `json:"id"`
	Name   string          `json:"name"`             // the source's name
	Groups []fusion.Number `json:"groups,omitempty"` // the groups that may watch, besides dispatchers
	Hash   []byte          `json:"-" cbor:"hash"`    // see StreamKeyHash
	By     string          `json:"by"`               // the user who made it
	At     Millis          `json:"at"`               // when it was made
}

// MaxStreamKeys limits a site's stream keys.
const MaxStreamKeys = 200

// StreamKeyHash returns the hash by which the record knows a key. People type keys, so case and spaces don't count.
func StreamKeyHash(key string) []byte {
	hash := sha256.Sum256([]byte(strings.ToLower(strings.Join(strings.Fields(key), ""))))
	return hash[:]
}

// StreamKeys lists the keys, the newest first.
func (v *View) StreamKeys() ([]StreamKey, error) {
	list, err := all[StreamKey](v, table.StreamKey.Key())
	slices.SortFunc(list, func(a, b StreamKey) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// StreamKey returns the key that has this hash.
func (v *View) StreamKey(hash []byte) (StreamKey, error) {
	return one[StreamKey](v, table.StreamKey.Named(string(hash)), "stream_key_unknown", "key")
}
