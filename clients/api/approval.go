package api

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// An administrator who hands out a password, a code or a key could use it too. With security.separate_admins that
// takes a second person: the audit administrator approves, checks each hand-out afterwards, and can hand out nothing.

const approvalTime = 30 * time.Minute

var (
	errUnapproved = fusion.E(fusion.NotAllowed, "approval_needed", "the audit administrator must approve this first")
	errSeparate   = fusion.E(fusion.NotAllowed, "admin_separate",
		"an administrator keeps a unit of their own, and has no group, no phone and no role that listens")
)

func (s *Server) approvalSubject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /approvals", handler: listOf(s, s.approvals, nil, nil), right: identity.ReadAudit,
				summary: "The system and security administrators, and until when each may hand out access."},
			{pattern: "POST /approvals", handler: withBody(s.approve), right: identity.ReadAudit, limit: 1 << 10,
				summary: "Let another administrator hand out access for 30 minutes, or end that. It is needed with " +
					"`security.separate_admins`."},
			{pattern: "GET /approvals/handouts", handler: listOf(s, (*state.View).HandOuts, nil, nil),
				right:   identity.ReadAudit,
				summary: "The oldest 500 audit entries by which access was handed out, and which nobody has checked."},
			{pattern: "POST /approvals/handouts", handler: withBody(s.checkHandOuts), right: identity.ReadAudit,
				limit: 16 << 10, summary: "Say that up to 500 hand-outs have reached the right people."},
		},
	}
}

func onlyAdministers(u state.User) bool {
	rights := identity.RightsOf(u.Roles)
	return rights.Administer() && !rights.Overhear()
}

// approvedUntil returns the end of a running approval, or 0.
func (s *Server) approvedUntil(l state.Login) state.Millis {
	if at := time.UnixMilli(int64(l.ApprovedAt)); s.deps.Now().Sub(at).Abs() < approvalTime {
		return msOf(at.Add(approvalTime))
	}
	return 0
}

func (s *Server) approvals(v *state.View) (list []wire.AdminApproval, _ error) {
	users, err := v.Users()
	for _, u := range filter(users, onlyAdministers) {
		rights := identity.RightsOf(u.Roles)
		if !u.Disabled && (rights.Has(identity.AdminUsers) || rights.Has(identity.AdminObjects)) {
			l, loginErr := v.Login(u.Name)
			list, err = append(list, wire.AdminApproval{User: u.Name, Until: s.approvedUntil(l)}), cmp.Or(err, loginErr)
		}
	}
	return list, err
}

func (s *Server) approve(r *http.Request, q state.Approval) (empty, error) {
	if q.User == callerOf(r).user.Name {
		return empty{}, errUnapproved
	}
	return s.do(r, command.AdminApprove, q)
}

func (s *Server) checkHandOuts(r *http.Request, q state.HandOutCheck) (empty, error) {
	return s.do(r, command.HandOutCheck, q)
}

// checkSeparation checks each command of a caller, also those of imports. Shutting somebody out needs no approval.
func (c *caller) checkSeparation(t command.Type, payload any) error {
	if !c.rules.SeparateAdmins {
		return nil
	}
	isOwn := func(n fusion.Number) bool { return n == c.unit.Number && onlyAdministers(c.user) }
	var mixes, needsApproval bool
	switch x := payload.(type) {
	case state.UserChange:
		rights := identity.RightsOf(x.User.Roles)
		mixes, needsApproval = rights.Administer() && rights.Overhear() && !x.User.Disabled,
			!x.User.Disabled || x.Secret != nil
	case state.Member:
		needsApproval = t == command.MemberSet // the member may be the telephone on the administrator's desk
		mixes = needsApproval && isOwn(x.Unit)
	case state.MembersMove:
		mixes, needsApproval = x.To != 0 && slices.ContainsFunc(x.Units, isOwn), x.To != 0
	case state.Group:
		needsApproval = x.Open
	case state.PeopleMerge:
		mixes, needsApproval = isOwn(x.From) || isOwn(x.Into), true
	case state.ExtensionChange:
		mixes, needsApproval = isOwn(x.Extension.Unit), x.Secret != nil
	case state.Contact, state.Position, state.PhoneInviting, state.MumbleDevice, state.SituationLink, state.ProgramKey,
		state.TAKDevice:
		needsApproval = true
	}
	switch {
	case mixes:
		return errSeparate
	case needsApproval && c.unapproved:
		return errUnapproved
	}
	return nil
}

// checkAdminUnit keeps an administrator from acting as somebody else's unit.
func (s *Server) checkAdminUnit(u state.User) error {
	if !s.cfg.Rules.SeparateAdmins {
		return nil
	}
	return s.deps.Record.View(func(v *state.View) error {
		old, _ := v.User(u.Name)
		moves := onlyAdministers(old) && old.Unit != u.Unit
		others, err := v.UsersOf(u.Unit)
		mixes := func(o state.User) bool { return o.Name != u.Name && onlyAdministers(o) != onlyAdministers(u) }
		if moves || (!u.Disabled && slices.ContainsFunc(others, mixes)) {
			return errSeparate
		}
		return err
	})
}
