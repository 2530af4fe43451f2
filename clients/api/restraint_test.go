package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// strictSite is a site with rules, and a clock that the test moves.
type strictSite struct {
	*apitest.House
	t     *testing.T
	ahead *atomic.Int64
}

func newStrictSite(t *testing.T, rules identity.Rules) strictSite {
	t.Parallel()
	ahead := new(atomic.Int64)
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	return strictSite{phoneSite(t, apitest.Options{Config: api.Config{Rules: rules}, Now: now}), t, ahead}
}

func (s strictSite) pass(d time.Duration)     { s.ahead.Add(int64(d)) }
func (s strictSite) token(user string) string { return login(s.t, s.House, user).Token() }

// want sends a request, such as `POST /alerts {}`. The reply must begin with the status and contain all texts.
func (s strictSite) want(token, request, status string, texts ...string) string {
	s.t.Helper()
	parts := strings.SplitN(request+" ", " ", 3)
	r := must[*http.Request](s.t)(
		http.NewRequestWithContext(s.t.Context(), parts[0], s.URL+"/api/v1"+parts[1], strings.NewReader(parts[2])))
	r.Header.Set("Authorization", "Bearer "+token)
	code, reply := doRequest(s.t, s.House, r)
	lacks := func(text string) bool { return !strings.Contains(reply, text) }
	if !strings.HasPrefix(strconv.Itoa(code), status) || slices.ContainsFunc(texts, lacks) {
		s.t.Fatalf("%s: %d %.900s, want %s %q", request, code, reply, status, texts)
	}
	return reply
}

func logInWith(user, password string) string {
	return fmt.Sprintf(`POST /login {"user":%q,"password":%q}`, user, password)
}

const renewal = `POST /me/renew {"password":"` + apitest.Password + `"}`

func (s strictSite) setRoles(name string, roles ...fusion.Role) {
	u := must[state.User](s.t)(userOf(s.House, name))
	u.Roles = roles
	s.Do(command.UserSet, state.UserChange{User: u})
}

func TestALockStopsAnAdministratorButNoTalkAndNoCallForHelp(t *testing.T) {
	s := newStrictSite(t, identity.Rules{LockTries: 3, LockTime: 24 * time.Hour})
	dave := s.token("dave")
	for _, user := range []string{"dave", "dora", "alice"} {
		for range 3 {
			s.want("", logInWith(user, "guessed"), "403", "wrong_password")
		}
	}
	s.pass(time.Minute)
	s.want("", logInWith("dave", apitest.Password), "403", "user_locked")
	s.want(dave, "POST /alerts {}", "2")
	s.want(s.token("alice"), "POST /alerts {}", "2")
	s.want(s.token("dora"), "GET /contacts/export", "403", "user_locked")
	desk := openRaw(t, s.House, "dora", "")
	desk.say(`{"t":"join","talk":"11001"}`)
	desk.say(`{"t":"press","talks":["11001"]}`)
	desk.until(func(f rawFrame) bool { return f.Talker == 12004 })

	s.want(dave, "GET /locks", "2", `"user":"dave","refusals":3`, `"locked":true`)
	s.want(dave, "DELETE /locks/dora", "2")
	s.want(s.token("dora"), "GET /contacts/export", "2")
	s.pass(25 * time.Hour)
	s.want(s.token("dave"), "GET /audit?kind=user.lock", "2", `"target":"dave"`)
}

func TestAnIdleAdministratorGivesThePasswordAgain(t *testing.T) {
	s := newStrictSite(t, identity.Rules{Idle: 10 * time.Minute})
	dave, dora := s.token("dave"), s.token("dora")
	s.pass(6 * time.Minute)
	s.want(dave, "POST /me/active", "2")
	s.pass(6 * time.Minute)
	s.want(dave, "GET /users", "2")
	s.pass(6 * time.Minute)
	s.want(dave, "POST /me/active", "2", "session_idle")
	s.want(dave, "GET /users", "403", "session_idle")
	s.want(dave, "POST /alerts {}", "2")
	s.want(dora, "GET /contacts/export", "2")
	s.want(dave, renewal, "2")
	s.want(dave, "GET /users", "2")
}

func TestADispatcherOnDutyOutlastsTwelveHours(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora := s.token("dora")
	s.want(s.token("dave"), "POST /me/overtime", "403")
	for range 13 * 60 / 4 {
		s.pass(4 * time.Minute)
		s.want(dora, "POST /me/overtime", "2")
	}
	s.want(dora, "GET /me", "2", "talk_anywhere", "session_overtime")
	s.want(dora, renewal, "2")
	s.want(dora, "GET /contacts/export", "2")
}

func TestPasswordsAndSecondFactorsFollowTheRules(t *testing.T) {
	s := newStrictSite(t, identity.Rules{SecondFactor: "staff", PasswordKinds: 3, PasswordHistory: 2,
		PasswordAge: 90 * 24 * time.Hour})
	dave := s.token("dave")
	change := func(old, fresh string) string {
		return fmt.Sprintf(`POST /me/password {"old":%q,"new":%q}`, old, fresh)
	}
	s.want(dave, "GET /users", "403", "password_expired")
	s.want(s.token("dora"), "GET /me", "2", "talk_anywhere", `"warn"`, "password_expired")
	for _, weak := range []string{"abcabcdeab", "Li13912345670", "Admin@2026!"} {
		s.want(dave, change(apitest.Password, weak), "400", `"password_`)
	}
	s.want(dave, change(apitest.Password, "River-rises-7"), "2")
	s.want(dave, change("River-rises-7", "River-falls-8"), "2")
	s.want(dave, change("River-falls-8", "River-rises-7"), "400", "password_former")
	s.want(dave, "GET /users", "403", "second_factor_needed")
	var key account.TOTPReply
	_ = json.Unmarshal([]byte(s.want(dave, `POST /me/totp {"password":"River-falls-8"}`, "2")), &key)
	s.want(dave, `POST /me/totp/confirm {"code":"`+must[string](t)(totp.GenerateCode(key.Secret, time.Now()))+`"}`, "2")
	s.want(dave, "GET /audit?kind=user", "2", "password changed", "second factor added")
	s.want(dave, `DELETE /me/totp {"password":"River-falls-8"}`, "403", "second_factor_needed")
}

func TestAdministratorsWorkOnlyFromTheirAddresses(t *testing.T) {
	s := newStrictSite(t, identity.Rules{AdminAddresses: []string{"127.0.9.0/24"}})
	s.want("", logInWith("dave", apitest.Password), "403", "admin_address")
	s.setRoles("dora", fusion.Dispatcher, fusion.SecurityAdmin)
	s.want(s.token("dora"), "GET /users", "403", "admin_address")
	s.want(s.token("dora"), "GET /me", "2", "talk_anywhere")
	inside := api.Config{Rules: identity.Rules{AdminAddresses: []string{"127.0.0.1", "::1"}}}
	s.House = apitest.New(t, apitest.Options{Config: inside})
	s.want(s.token("dave"), "GET /users", "2")
}
