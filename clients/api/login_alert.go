package api

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
)

// loginAlertText tells the dispatcher why the person doesn't answer at a console.
const loginAlertText = "从登录页求救：本人无法登录，请电话联系"

// alertWithoutSession raises the alert of a user who is locked, disabled, at a wrong address, or has no one-time code.
// A right and a wrong password get the same reply, work and delays, so that a lock still stops guessing.
func (s *loginRoutes) alertWithoutSession(r *http.Request, q wire.LoginAlert) (empty, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return empty{}, err
	}
	name := strings.ToLower(strings.TrimSpace(q.User))
	if len(name) > 64 {
		return empty{}, bad("bad_login", "the user name is too long")
	}
	source, address := sourceOf(r.RemoteAddr), addressOf(r.RemoteAddr)
	if wait := s.throttle.Allow(source+" alert", name); wait > 0 { // refused log-ins don't delay it
		return empty{}, dispatch.Throttled(wait)
	}
	user, unit, secret, err := s.credentials.Lookup(name)
	if err != nil {
		return empty{}, err
	}
	matches, err := s.hasher.Verify(r.Context(), secret.Password, q.Password, s.throttle.Known(source, name))
	if err != nil {
		return empty{}, err
	}
	ctx := context.WithoutCancel(r.Context())
	s.tasks.Go(func() {
		if !matches {
			s.audit.Login(cmp.Or(user.Name, "(unknown)"), address, account.ErrWrongPassword)
			return
		}
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		c, call := &dispatch.Actor{User: user, Unit: unit, Address: address}, dispatch.Alert{Text: loginAlertText}
		if user.Disabled || unit.Revoked {
			s.help.Hear(help.Call{Device: "ended user " + name, Unit: unit.Number, Claims: "已停用账号 " + name,
				Key: true, Note: loginAlertText}) // "disabled account"
		} else if _, err := s.alerts.Raise(ctx, c, s.newID(), call); err != nil {
			s.log.Warn("an alert from the log-in page sounds, but is not recorded", "user", name, "error", err)
		}
		s.audit.Action(c, "login.alert", name, "")
	})
	return empty{}, nil
}

// alertOfEndedPhone tells the phone nothing about the site, not even what has become of its alert.
func (s *phoneRoutes) alertOfEndedPhone(
	r *http.Request, id fusion.ID, q wire.PhoneAlert,
) (wire.PhoneAlertReply, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return wire.PhoneAlertReply{}, err
	}
	call, err := s.enrolments.CallOf(actorOf(r), id, q)
	if err != nil {
		return wire.PhoneAlertReply{}, err
	}
	raised, err := s.help.HearAndStore(r.Context(), call)
	return wire.PhoneAlertReply{Raised: raised}, err
}
