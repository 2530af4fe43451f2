package api

import (
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// lockRoutes serves the users whose log-ins were refused.
type lockRoutes struct {
	base
	throttle   *identity.Throttle
	loginRules identity.Rules
}

func (s *lockRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /locks", handler: listOf(s, s.listRefused, nil, nil), right: identity.AdminUsers,
				summary: "The users who are locked, or whose last log-ins were refused."},
			{pattern: "DELETE /locks/{name}", handler: answer(s.unlockUser), right: identity.AdminUsers,
				summary: "Unlock a user."},
		},
	}
}

func (s *lockRoutes) listRefused(v *state.View) ([]wire.RefusedLogin, error) {
	return refusedLogins(v, s.loginRules, s.now())
}

// refusedLogins lists the users who were refused within a day, and haven't logged in since.
func refusedLogins(v *state.View, rules identity.Rules, now time.Time) (list []wire.RefusedLogin, _ error) {
	logins, err := v.RefusedLogins()
	for _, l := range logins {
		if u, err := v.User(l.User); err == nil && !u.Disabled && msOf(now)-l.RefusedAt < state.RefusalMemory {
			list = append(list, wire.RefusedLogin{User: l.User, Refusals: l.Refusals, At: l.RefusedAt,
				Locked: rules.Locked(l, now), Admin: identity.RightsOf(u.Roles).Administer()})
		}
	}
	return list, err
}

func (s *lockRoutes) unlockUser(r *http.Request) (empty, error) {
	name := r.PathValue("name")
	if _, err := s.change(r, command.LoginUnlock, state.NameKey{Name: name}); err != nil {
		return empty{}, err
	}
	s.throttle.Clear(name)
	s.audit.Action(actorOf(r), "user.unlock", name, "")
	return empty{}, nil
}
