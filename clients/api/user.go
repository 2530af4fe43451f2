package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// userRoutes serves users.
type userRoutes struct {
	base
	users      *account.Users
	secret     dispatch.Secret
	sessions   *identity.Sessions
	loginRules identity.Rules
}

func (s *userRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /people", handler: listOf(s, people, seesLogin, personRow), query: "limit cursor q",
				summary: "The unit of each user. Use `limit` and `cursor` for pages, and `q` to search names and " +
					"numbers."},
			{pattern: "GET /users", handler: listOf(s, (*state.View).Users, nil, userRow),
				right: identity.AdminUsers, query: "limit cursor q",
				summary: "All users. Use `limit` and `cursor` for pages, and `q` to search names and numbers."},
			{pattern: "PUT /users/{name}", handler: withBody(s.putUser), right: identity.AdminUsers,
				summary: "Create or change a user. If the server has made a password, the reply shows it once."},
			{pattern: "DELETE /users/{name}", handler: answer(s.deleteUser), right: identity.AdminUsers,
				summary: "Delete a user, and end the user's sessions."},
		},
		events: eventRules{
			"user": seenIf(seesUser).deletionSeenBy(holderOf(identity.AdminUsers)),
		},
	}
}

// people tells which unit each user is, and nothing else of the users. Consoles need it for names.
func people(v *state.View) ([]wire.Person, error) {
	users, err := v.Users()
	out := make([]wire.Person, 0, len(users))
	for _, u := range users {
		out = append(out, wire.Person{User: u.Name, Unit: u.Unit})
	}
	return out, err
}

// putUser creates or changes a user. A new user without a password gets one, and a given password replaces
// the old one. Either must be changed at the first log-in.
func (s *userRoutes) putUser(r *http.Request, q wire.UserPut) (userReply, error) {
	name := r.PathValue("name")
	if q.User.Name != "" && q.User.Name != name {
		return userReply{}, bad("key_mismatch", "the address says %q, the body %q", name, q.User.Name)
	}
	q.User.Name = name
	if err := cmp.Or(s.users.CheckRoles(actorOf(r), q.User),
		s.users.CheckAdminUnit(q.User)); err != nil {
		return userReply{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return userReply{}, err
	}
	if err := s.loginRules.CheckPassword(q.Password, name); q.Password != "" && err != nil {
		return userReply{}, err
	}
	change := state.UserChange{User: q.User}
	generated := ""
	isNew := q.User.Revision == 0
	if isNew && q.Password == "" {
		if generated, err = identity.NewPassword(s.secret.Rand(id, "user")); err != nil {
			return userReply{}, err
		}
		q.Password = generated
	}
	if q.Password != "" {
		if change.Secret, err = s.users.NewSecret(r.Context(), q.Password, name); err != nil {
			return userReply{}, err
		}
		change.User.MustChange = true
	}
	if err := s.commit.Propose(r.Context(), actorOf(r), id, command.UserSet, change); err != nil {
		return userReply{}, err
	}
	u, err := view(s, func(v *state.View) (state.User, error) { return v.User(name) })
	if err != nil {
		return userReply{}, err
	}
	return userReply{User: u, Password: generated}, nil
}

// userReply is the user alone, unless the server has made a password.
type userReply wire.UserPut

func (userReply) forms() []any { return []any{state.User{}, wire.UserPut{}} }

func (x userReply) form() any {
	if x.Password == "" {
		return x.User
	}
	return wire.UserPut(x)
}

func (s *userRoutes) deleteUser(r *http.Request) (empty, error) {
	name := r.PathValue("name")
	if name == actorOf(r).User.Name {
		return empty{}, fusion.E(fusion.Conflict, "own_user", "you cannot delete yourself")
	}
	if _, err := s.change(r, command.UserDelete, state.NameKey{Name: name}); err != nil {
		return empty{}, err
	}
	s.sessions.EndUser(name, maxEpoch, "revoked") // maxEpoch ends all of the user's sessions
	return empty{}, nil
}

func seesUser(vis *visibility, u state.User) bool {
	return vis.May(identity.AdminUsers) || u.Name == vis.User.Name
}
