package api

import (
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

var errKeyInvalid = fusion.E(fusion.NotAllowed, "login",
	"this API key is unknown, revoked or expired, or its user is disabled")

// programKeyRoutes serves API keys.
type programKeyRoutes struct {
	base
	keys *account.Keys
}

func (s *programKeyRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /keys", handler: listOf(s, (*state.View).ProgramKeys, nil, nil), right: identity.AdminUsers,
				summary: "The API keys of programs and encoders, the newest first."},
			{pattern: "GET /keys/rights/{name}", handler: answer(s.listKeyRights), right: identity.AdminUsers,
				summary: "The rights that an API key of this user may have."},
			{pattern: "POST /keys",
				handler: withKey(s, asActor2(s.keys.Add)),
				right:   identity.AdminUsers, limit: 4 << 10,
				summary: "Make an API key that acts as a user, with some of the user's rights. The reply shows its " +
					"secret once; send that as the bearer token."},
			{pattern: "DELETE /keys/{id}", handler: s.byID(command.ProgramKeyRevoke), right: identity.AdminUsers,
				summary: "Revoke an API key. Its connections end at once."},
		},
	}
}

func (s *programKeyRoutes) listKeyRights(r *http.Request) (page[string], error) {
	rights, err := s.keys.PossibleRights(r.PathValue("name"))
	return pageOf(rights.Names()), err
}

// findKey refuses with the reason of errLogin, which clients act on, and names the cause for people.
func (cs *callers) findKey(secret, address string) (*identity.Session, error) {
	hash := sha256.Sum256([]byte(secret))
	k, err := getObject(cs, (*state.View).ProgramKey, hash[:])
	if err != nil {
		return nil, errKeyInvalid
	}
	if k.Address != "" && k.Address != address {
		return nil, fusion.E(fusion.NotAllowed, "login", "this API key is bound to another address than %s", address)
	}
	return cs.keySessions.Of(k), nil
}

// limitToKey leaves a caller only the rights of its key.
func (cs *callers) limitToKey(v *state.View, c *caller) error {
	k, err := v.ProgramKey(c.session.ProgramKey)
	if k.Expires != 0 && k.Expires <= msOf(cs.now()) {
		return errLogin
	}
	c.Rights, c.Key, c.encoder = c.Rights.Only(k.Rights), k.ID, k.Encoder
	c.rightsOnly = k.RightsOnly && !k.Encoder
	return err
}

// admitKey keeps a key away from its user's credentials and approvals, and an encoder from all but WHIP and alerts.
func (c *caller) admitKey(rt route) error {
	method, path, _ := strings.Cut(rt.pattern, " /")
	first, _, _ := strings.Cut(path, "/")
	forPeople := isMutating(method) &&
		slices.Contains([]string{"me", "logout", "mumble", "tak", "phones", "approvals", "signoffs", "disclosures"}, first)
	if forPeople || (c.encoder && first != "whip" && rt.pattern != "POST /alerts") {
		return fusion.E(fusion.NotAllowed, "not_for_key", "this API key may not do that")
	}
	if c.rightsOnly && !c.hasRightFor(rt) {
		return fusion.E(fusion.NotAllowed, "not_for_key",
			"this API key has only its ticked rights: make one that may also act in its user's groups")
	}
	return nil
}

// hasRightFor reports whether a key's rights cover a route. A route that names no right is open to any member, so it
// needs the right to be in every group, or to read them all. A call for help is never refused.
func (c *caller) hasRightFor(rt route) bool {
	switch {
	case rt.right != "", c.May(identity.TalkAnywhere), rt.pattern == "GET /me", rt.pattern == "POST /alerts":
		return true
	}
	return c.May(identity.ReplayAll) && strings.HasPrefix(rt.pattern, "GET ") && rt.pattern != "GET /ws"
}

// checkKeySessions ends the connections of some users' keys, if those are no longer valid.
func (cs *callers) checkKeySessions(concerns func(user string) bool) {
	for _, session := range cs.keySessions.All() {
		if concerns(session.User) {
			_ = cs.refresh(&caller{session: session}) // it ends an invalid session
		}
	}
}
