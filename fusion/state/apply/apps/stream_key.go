package apps

import (
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// addStreamKey stores the key with which a drone or an encoder sends video, under the hash of its secret.
func addStreamKey(c *apply.Change, x state.StreamKey) error {
	c.Target = x.Name
	if err := state.CheckName("source's name", x.Name); err != nil {
		return err
	}
	all := kv.List[state.StreamKey](c, table.StreamKey.Key())
	switch {
	case len(x.Hash) != sha256.Size:
		return refuse.Bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case kv.Has(c, table.StreamKey.Named(string(x.Hash))):
		return refuse.Conflict("token_known", "the secret was used before")
	case slices.ContainsFunc(all, func(k state.StreamKey) bool { return k.Name == x.Name }):
		return refuse.Conflict("source_name_taken", "a source with this name has a key already")
	case len(all) >= state.MaxStreamKeys:
		return refuse.Conflict("too_many_stream_keys", "there are %d keys: revoke one first", state.MaxStreamKeys)
	}
	x.Groups = state.SortedOnce(x.Groups)
	for _, n := range x.Groups {
		if !kv.Has(c, table.Group.Of(n)) {
			return refuse.Missing("group_unknown", "no group %s", n)
		}
	}
	x.ID, x.By, x.At = c.Cmd.ID, c.Cmd.By, c.At()
	c.MadeObject = true
	c.Save(table.StreamKey.Named(string(x.Hash)), x)
	return nil
}

func revokeStreamKey(c *apply.Change, k state.IDKey) error {
	c.Target = k.ID.String()
	for _, x := range kv.List[state.StreamKey](c, table.StreamKey.Key()) {
		if x.ID == k.ID {
			c.Target = x.Name
			c.Delete(table.StreamKey.Named(string(x.Hash)))
			c.LeaveTombstone(x.ID) // a repeated request would make the same key again
			return nil
		}
	}
	return refuse.Missing("stream_key_unknown", "there is no such key")
}
