package state

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// streamKeySubject declares the keys with which drones and encoders send pictures.
func streamKeySubject() subject {
	return subject{
		commands: commands{
			command.StreamKeyAdd: onCommand[StreamKey]{run: (*change).addStreamKey, audit: "stream_key.add"},
			command.StreamKeyRevoke: onCommand[IDKey]{
				run: (*change).revokeStreamKey, audit: "stream_key.revoke", reserve: wholeReserve,
			},
		},
	}
}

// MaxStreamKeys limits a site's stream keys.
const MaxStreamKeys = 200

// StreamKey lets one drone or encoder send its pictures, and do nothing else. ID, By and At are set by Apply.
type StreamKey struct {
	ID     fusion.ID       `json:"id"`
	Name   string          `json:"name"`             // the source's name
	Groups []fusion.Number `json:"groups,omitempty"` // the groups that may watch, besides dispatchers
	Hash   []byte          `json:"-" cbor:"hash"`    // see StreamKeyHash
	By     string          `json:"by"`               // the user who made it
	At     Millis          `json:"at"`               // when it was made
}

// StreamKeyHash returns the hash by which the record knows a key. People type keys, so case and spaces don't count.
func StreamKeyHash(key string) []byte {
	hash := sha256.Sum256([]byte(strings.ToLower(strings.Join(strings.Fields(key), ""))))
	return hash[:]
}

func (c *change) addStreamKey(x StreamKey) error {
	c.target = x.Name
	if err := checkName("source's name", x.Name); err != nil {
		return err
	}
	all := kv.List[StreamKey](c, tStreamKey.Key())
	switch {
	case len(x.Hash) != sha256.Size:
		return bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case kv.Has(c, tStreamKey.Named(string(x.Hash))):
		return conflict("token_known", "the secret was used before")
	case slices.ContainsFunc(all, func(k StreamKey) bool { return k.Name == x.Name }):
		return conflict("source_name_taken", "a source with this name has a key already")
	case len(all) >= MaxStreamKeys:
		return conflict("too_many_stream_keys", "there are %d keys: revoke one first", MaxStreamKeys)
	}
	x.Groups = sortedOnce(x.Groups)
	for _, n := range x.Groups {
		if !kv.Has(c, tGroup.Of(n)) {
			return missing("group_unknown", "no group %s", n)
		}
	}
	x.ID, x.By, x.At = c.cmd.ID, c.cmd.By, c.at()
	c.madeObject = true
	c.Save(tStreamKey.Named(string(x.Hash)), x)
	return nil
}

func (c *change) revokeStreamKey(k IDKey) error {
	c.target = k.ID.String()
	for _, x := range kv.List[StreamKey](c, tStreamKey.Key()) {
		if x.ID == k.ID {
			c.target = x.Name
			c.Delete(tStreamKey.Named(string(x.Hash)))
			c.leaveTombstone(x.ID) // a repeated request would make the same key again
			return nil
		}
	}
	return missing("stream_key_unknown", "there is no such key")
}

// StreamKeys lists the keys, the newest first.
func (v *View) StreamKeys() ([]StreamKey, error) {
	list, err := all[StreamKey](v, tStreamKey.Key())
	slices.SortFunc(list, func(a, b StreamKey) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// StreamKey returns the key that has this hash.
func (v *View) StreamKey(hash []byte) (StreamKey, error) {
	return one[StreamKey](v, tStreamKey.Named(string(hash)), "stream_key_unknown", "key")
}
