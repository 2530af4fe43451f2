package state

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// programKeySubject declares the lasting keys of programs and encoders.
func programKeySubject() subject {
	return subject{
		commands: commands{
			command.ProgramKeyAdd: onCommand[ProgramKey]{
				run: (*change).addProgramKey, audit: "key.add",
				usesNew: func(k ProgramKey) bool { return k.RightsOnly },
			},
			command.ProgramKeyRevoke: onCommand[IDKey]{
				run: (*change).revokeProgramKey, audit: "key.revoke", reserve: wholeReserve,
			},
		},
	}
}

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

const maxProgramKeys = 500

func (c *change) addProgramKey(k ProgramKey) error {
	rights := strings.Join(k.Rights, " ")
	_, err := c.user(k.User)
	if err := cmp.Or(checkName("key's name", k.Name), checkText(rights+k.Address), err); err != nil {
		return err
	}
	c.target = k.Name
	switch {
	case len(k.Hash) != sha256.Size:
		return bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case k.Expires != 0 && k.Expires <= c.at():
		return bad("bad_end", "the key would have ended already")
	case kv.Has(c, tProgramKey.Named(string(k.Hash))):
		return conflict("token_known", "the secret was used before")
	case len(kv.Keys(c, tProgramKey.Key(), noLimit)) >= maxProgramKeys:
		return conflict("too_many_keys", "the site has %d keys: revoke one first", maxProgramKeys)
	}
	c.detail = fmt.Sprintf("account: %s; rights: %s; encoder: %t", k.User, cmp.Or(rights, "-"), k.Encoder)
	if k.RightsOnly {
		c.detail += "; not in the account's groups"
	}
	if k.Address != "" {
		c.detail += "; address: " + k.Address
	}
	k.ID, k.By, k.At = c.cmd.ID, c.cmd.By, c.at()
	c.Save(tProgramKey.Named(string(k.Hash)), k)
	return nil
}

func (c *change) revokeProgramKey(x IDKey) error {
	for _, k := range kv.List[ProgramKey](c, tProgramKey.Key()) {
		if k.ID != x.ID {
			continue
		}
		c.target, c.detail = k.Name, "account: "+k.User
		c.Delete(tProgramKey.Named(string(k.Hash)))
		c.leaveTombstone(k.ID)
		u, err := c.user(k.User)
		if err == nil {
			c.saveUser(u, u) // its event makes every node check the user's connections
		}
		return err
	}
	return missing("key_unknown", "there is no such key")
}

// ProgramKeys lists the keys, the newest first.
func (v *View) ProgramKeys() ([]ProgramKey, error) {
	list, err := all[ProgramKey](v, tProgramKey.Key())
	slices.SortFunc(list, func(a, b ProgramKey) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// ProgramKeyByID returns a key that hasn't been revoked.
func (v *View) ProgramKeyByID(id fusion.ID) (ProgramKey, error) {
	list, err := all[ProgramKey](v, tProgramKey.Key())
	i := slices.IndexFunc(list, func(k ProgramKey) bool { return k.ID == id })
	if err != nil || i < 0 {
		return ProgramKey{}, cmp.Or(err, missing("key_unknown", "there is no such key"))
	}
	return list[i], nil
}

// ProgramKey returns the key whose secret has this hash.
func (v *View) ProgramKey(hash []byte) (ProgramKey, error) {
	return one[ProgramKey](v, tProgramKey.Named(string(hash)), "key_unknown", "key")
}
