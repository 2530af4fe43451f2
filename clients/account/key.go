package account

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"io"
	"net/netip"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Keys makes the API keys of programs.
type Keys struct {
	Record state.Record
	Commit *dispatch.Committer
	Secret dispatch.Secret
}

// KeyPrefix begins an API key's secret. No session's token has a dot.
const KeyPrefix = "gtk."

// PossibleRights returns the rights that a key of a user may have.
func (ks *Keys) PossibleRights(user string) (identity.Rights, error) {
	u, err := dispatch.Read(ks.Record, (*state.View).User, user)
	rights := identity.RightsOf(u.Roles)
	delete(rights, identity.AdminUsers) // it could make itself a successor
	return rights, err
}

// Add makes a key, and returns it with its secret, which the record doesn't keep.
func (ks *Keys) Add(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, q wire.ProgramKeyRequest,
) (none wire.ProgramKeyReply, _ error) {
	possible, err := ks.PossibleRights(q.User)
	if err != nil {
		return none, err
	}
	rights := possible.Only(q.Rights).Names()
	if len(rights) != len(q.Rights) {
		return none, fusion.E(fusion.BadRequest, "bad_rights", "a key of this user may have, each once: %v", possible.Names())
	}
	address, err := keyAddress(by, q)
	if err != nil {
		return none, err
	}
	var raw [32]byte
	_, _ = io.ReadFull(ks.Secret.Rand(request, "key of "+by.User.Name), raw[:]) // the stream is endless
	secret := KeyPrefix + base64.RawURLEncoding.EncodeToString(raw[:])
	hash := sha256.Sum256([]byte(secret))
	k := state.ProgramKey{Name: strings.TrimSpace(q.Name), User: q.User, Rights: rights, Encoder: q.Encoder,
		RightsOnly: q.RightsOnly, Expires: q.Expires, Address: address, Hash: hash[:]}
	// The key's ID hides the request's, which yields the secret.
	if err := ks.Commit.Propose(ctx, by, request.Derive("key"), command.ProgramKeyAdd, k); err != nil {
		return none, err
	}
	k, err = dispatch.Read(ks.Record, (*state.View).ProgramKey, k.Hash)
	return wire.ProgramKeyReply{Key: k, Secret: secret}, err
}

// keyAddress returns the only address from which a new key will work, or "" for any. A separate administrator
// sees the secret, so a key that can read must be bound to another machine.
func keyAddress(by *dispatch.Actor, q wire.ProgramKeyRequest) (string, error) {
	needed := by.Separated && !q.Encoder
	if q.Address == "" && !needed {
		return "", nil
	}
	a, err := netip.ParseAddr(strings.TrimSpace(q.Address))
	address := a.Unmap().WithZone("").String()
	if err != nil || (needed && address == by.Address) {
		return "", fusion.E(fusion.BadRequest, "key_address",
			"give the IP address of the program's machine, which is not your own")
	}
	return address, nil
}
