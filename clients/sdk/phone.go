package sdk

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// InvitePhones makes an invitation with which phones enrol.
func (c *Client) InvitePhones(ctx context.Context, id fusion.ID, q wire.PhoneInvitationRequest) (wire.PhoneInvitation, error) {
	return post[wire.PhoneInvitation](ctx, c, "/phones/invitations", id, q)
}

// PhoneInvitations lists the invitations that the user may see.
func (c *Client) PhoneInvitations(ctx context.Context) ([]wire.PhoneInvitation, error) {
	return list[wire.PhoneInvitation](ctx, c, "/phones/invitations", nil, noLimit)
}

// EndPhoneInvitation revokes an invitation.
func (c *Client) EndPhoneInvitation(ctx context.Context, id fusion.ID) error {
	return c.delete(ctx, "/phones/invitations/"+id.String())
}

// EnrolPhone enrols this device with an invitation's code. Repeat it with the same ID if the answer was lost.
func (c *Client) EnrolPhone(ctx context.Context, id fusion.ID, q wire.PhoneRequest) (wire.PhoneReply, error) {
	return post[wire.PhoneReply](ctx, c, "/phones", id, q)
}

// LoginPhone begins a session with what EnrolPhone gave, or extends the present one.
func (c *Client) LoginPhone(ctx context.Context, p wire.PhoneReply) (wire.LoginReply, error) {
	out, err := post[wire.LoginReply](ctx, c, "/phones/session", fusion.ID{}, wire.PhoneLogin{ID: p.ID, Secret: p.Secret})
	if err == nil {
		c.SetToken(out.Token)
	}
	c.learnNodes(out.Nodes)
	return out, err
}

// Phones lists the enrolled phones that the user may see.
func (c *Client) Phones(ctx context.Context) ([]state.EnrolledPhone, error) {
	return list[state.EnrolledPhone](ctx, c, "/phones", nil, noLimit)
}

// RevokePhoneOwner revokes the member of a team who owns a phone, with all their phones.
func (c *Client) RevokePhoneOwner(ctx context.Context, phone fusion.ID) error {
	return c.delete(ctx, "/phones/owners/"+phone.String())
}

// RevokePhone ends a phone's enrolment and its sessions. Its owner stays.
func (c *Client) RevokePhone(ctx context.Context, id fusion.ID) error {
	return c.delete(ctx, "/phones/"+id.String())
}

// PhoneTelephone tells which telephone rings when this phone's page is silent.
func (c *Client) PhoneTelephone(ctx context.Context) (wire.PhoneTelephone, error) {
	return get[wire.PhoneTelephone](ctx, c, "/phones/telephone", nil)
}

// EnterTelephone sets the mobile number that rings when this phone's page is silent. An empty one removes it.
func (c *Client) EnterTelephone(ctx context.Context, number string) (wire.PhoneTelephone, error) {
	return put[wire.PhoneTelephone](ctx, c, "/phones/telephone", wire.PhoneTelephoneRequest{Number: number})
}

// PreviewEnrolment tells what a code leads to, and whom a name and a mobile find in the address book.
func (c *Client) PreviewEnrolment(ctx context.Context, q wire.PhoneRequest) (wire.PhonePreview, error) {
	return post[wire.PhonePreview](ctx, c, "/phones/preview", fusion.ID{}, q)
}

// TextProof has the person found texted the proof for EnrolPhone with the same ID.
func (c *Client) TextProof(ctx context.Context, id fusion.ID, q wire.PhoneRequest) error {
	_, err := post[struct{}](ctx, c, "/phones/proof", id, q)
	return err
}

// PersonalCodes lists the codes of an invitation for people in the address book.
func (c *Client) PersonalCodes(ctx context.Context, invitation fusion.ID) ([]wire.PersonalCode, error) {
	return list[wire.PersonalCode](ctx, c, "/phones/invitations/"+invitation.String()+"/codes", nil, noLimit)
}

// TextPersonalCode has one person texted their link.
func (c *Client) TextPersonalCode(ctx context.Context, invitation fusion.ID, q wire.CodeTextRequest) error {
	_, err := post[struct{}](ctx, c, "/phones/invitations/"+invitation.String()+"/texts", NewID(), q)
	return err
}

// Vet lets a self-named person in, or vouches for them.
func (c *Client) Vet(ctx context.Context, x state.Vetting) error {
	_, err := post[struct{}](ctx, c, "/people/vet", NewID(), x)
	return err
}

// MergePeople makes one person of two entries, and returns the one that stays.
func (c *Client) MergePeople(ctx context.Context, x state.PeopleMerge) (state.Unit, error) {
	return post[state.Unit](ctx, c, "/people/merge", NewID(), x)
}
