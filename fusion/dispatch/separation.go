package dispatch

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// With security.separate_admins, handing out a password, a code or a key takes a second person, since the
// administrator could use it too.

// Refusals of an administrator whose duties are separated.
var (
	ErrUnapproved = fusion.E(fusion.NotAllowed, "approval_needed", "the audit administrator must approve this first")
	ErrSeparate   = fusion.E(fusion.NotAllowed, "admin_separate",
		"an administrator keeps a unit of their own, and has no group, no phone and no role that listens")
)

// OnlyAdministers reports whether a user administers, and has no role that listens.
func OnlyAdministers(u state.User) bool {
	rights := identity.RightsOf(u.Roles)
	return rights.Administer() && !rights.Overhear()
}

// MayReadCodesOf reports whether the actor may read the codes of an invitation that a user has made. A separate
// administrator may read only those of their own invitations, since the audit administrator sees who made these.
func (a *Actor) MayReadCodesOf(author string) bool {
	return !a.Unapproved && (!a.Separated || !OnlyAdministers(a.User) || author == a.User.Name)
}

// checkSeparation refuses a command that would let an administrator listen (mixes), or that gives somebody access
// without approval. Shutting somebody out needs no approval. Every command is checked, also those of imports.
func (a *Actor) checkSeparation(t command.Type, payload any) error {
	if !a.Separated {
		return nil
	}
	isOwn := func(n fusion.Number) bool { return n == a.Unit.Number && OnlyAdministers(a.User) }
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
	case state.SharingChange:
		needsApproval = x.Shared
	case state.Group:
		needsApproval = x.Open
	case state.PeopleMerge:
		mixes, needsApproval = isOwn(x.From) || isOwn(x.Into), true
	case state.ExtensionChange:
		mixes, needsApproval = isOwn(x.Extension.Unit), x.Secret != nil
	case state.Contact, state.Position, state.PhoneInviting, state.MumbleDevice, state.SituationLink, state.ProgramKey,
		state.TAKDevice, state.SiteInvitation, state.JoinToken:
		needsApproval = true
	}
	switch {
	case mixes:
		return ErrSeparate
	case needsApproval && a.Unapproved:
		return ErrUnapproved
	}
	return nil
}
