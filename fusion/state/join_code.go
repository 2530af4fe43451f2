package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A join code (接入码) is a token as people see it: that of a JoinToken for a node, or of a SiteInvitation for a site.

// JoinCodeID returns the ID of a code: the beginning of its hash.
func JoinCodeID(hash []byte) (id fusion.ID) {
	copy(id[:], hash)
	return id
}

var errCodeRevoked = fusion.E(fusion.NotAllowed, "token_revoked", "an administrator has revoked the code")

// Refusal says why the invitation can't be used at a time, or is nil.
func (x SiteInvitation) Refusal(now Millis) error {
	switch {
	case x.Hash == nil:
		return fusion.E(fusion.NotAllowed, "token_unknown", "no such invitation was made at this site")
	case x.Used != 0:
		return fusion.E(fusion.NotAllowed, "token_used", "the invitation was used before, for site %d", x.Site)
	case x.Revoked != 0:
		return errCodeRevoked
	case x.Expires <= now:
		return fusion.E(fusion.NotAllowed, "token_expired", "the invitation's time is over")
	}
	return nil
}

// Refusal says why the token can't be used at a time, or is nil.
func (t JoinToken) Refusal(now Millis) error {
	switch {
	case t.Hash == nil:
		return fusion.E(fusion.NotAllowed, "token_unknown", "no such token was made at this site")
	case t.Node != "":
		return fusion.E(fusion.NotAllowed, "token_used", "node %s used the token", t.Node)
	case t.Revoked != 0:
		return errCodeRevoked
	case t.Expires <= now:
		return fusion.E(fusion.NotAllowed, "token_expired", "the token's time is over")
	}
	return nil
}

func (x SiteInvitation) AfterJumps(js clock.Jumps) SiteInvitation {
	x.Expires = plusJumps(js, x.At, x.Expires)
	return x
}

func (t JoinToken) AfterJumps(js clock.Jumps) JoinToken {
	t.Expires = plusJumps(js, t.At, t.Expires)
	return t
}

// SiteInvitations lists the invitations that are remembered, also those that have ended.
func (v *View) SiteInvitations() ([]SiteInvitation, error) {
	return all[SiteInvitation](v, table.Invitation.Key())
}

// SiteInvitation returns the invitation with a hash.
func (v *View) SiteInvitation(hash []byte) (SiteInvitation, error) {
	return one[SiteInvitation](v, table.Invitation.Named(string(hash)), "token_unknown", "invitation")
}

// JoinTokens lists the nodes' tokens that are remembered, also those that have ended.
func (v *View) JoinTokens() ([]JoinToken, error) { return all[JoinToken](v, table.Token.Key()) }

// JoinToken returns the token with a hash.
func (v *View) JoinToken(hash []byte) (JoinToken, error) {
	return one[JoinToken](v, table.Token.Named(string(hash)), "token_unknown", "token")
}
