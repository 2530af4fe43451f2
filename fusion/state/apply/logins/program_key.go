package logins

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

const maxProgramKeys = 500

// addProgramKey stores an API key, with which a program acts for a user, under the hash of its secret.
func addProgramKey(c *apply.Change, k state.ProgramKey) error {
	rights := strings.Join(k.Rights, " ")
	_, err := c.User(k.User)
	if err := cmp.Or(state.CheckName("key's name", k.Name), state.CheckText(rights+k.Address), err); err != nil {
		return err
	}
	c.Target = k.Name
	switch {
	case len(k.Hash) != sha256.Size:
		return refuse.Bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case k.Expires != 0 && k.Expires <= c.At():
		return refuse.Bad("bad_end", "the key would have ended already")
	case kv.Has(c, table.ProgramKey.Named(string(k.Hash))):
		return refuse.Conflict("token_known", "the secret was used before")
	case len(kv.Keys(c, table.ProgramKey.Key(), kv.NoLimit)) >= maxProgramKeys:
		return refuse.Conflict("too_many_keys", "the site has %d keys: revoke one first", maxProgramKeys)
	}
	c.Detail = fmt.Sprintf("account: %s; rights: %s; encoder: %t", k.User, cmp.Or(rights, "-"), k.Encoder)
	if k.RightsOnly {
		c.Detail += "; not in the account's groups"
	}
	if k.Address != "" {
		c.Detail += "; address: " + k.Address
	}
	k.ID, k.By, k.At = c.Cmd.ID, c.Cmd.By, c.At()
	c.Save(table.ProgramKey.Named(string(k.Hash)), k)
	return nil
}

func revokeProgramKey(c *apply.Change, x state.IDKey) error {
	for _, k := range kv.List[state.ProgramKey](c, table.ProgramKey.Key()) {
		if k.ID != x.ID {
			continue
		}
		c.Target, c.Detail = k.Name, "account: "+k.User
		c.Delete(table.ProgramKey.Named(string(k.Hash)))
		c.LeaveTombstone(k.ID)
		u, err := c.User(k.User)
		if err == nil {
			c.SaveUser(u, u) // its event makes every node check the user's connections
		}
		return err
	}
	return refuse.Missing("key_unknown", "there is no such key")
}
