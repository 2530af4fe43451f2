package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// partnerSubject declares partners, and what is disclosed to them.
func partnerSubject() subject {
	return subject{
		commands: commands{
			command.PartnerAdd: onCommand[Partner]{run: (*change).addPartner, audit: "partner.add"},
			command.PartnerRemove: onCommand[IDKey]{
				run: (*change).removePartner, audit: "partner.remove", reserve: wholeReserve,
			},
			command.PartnerBind: onCommand[PartnerBinding]{
				run: (*change).bindPartner, audit: "partner.bind",
			},
			command.PartnerMove: onCommand[PartnerAddresses]{
				run: (*change).movePartner, isNew: true, audit: "partner.move", class: Housekeeping,
			},
			command.PartnerRefuse: onCommand[PartnerRefusal]{
				run: (*change).notePartnerRefusal, audit: "partner.refuse", class: Housekeeping,
			},
			command.DisclosureAsk: onCommand[Disclosure]{
				run: (*change).askDisclosure, audit: "partner.ask",
				usesNew: func(d Disclosure) bool { return d.EarlierOrders },
			},
			command.DisclosureApprove: onCommand[DisclosureApproval]{
				run: (*change).approveDisclosure, audit: "partner.approve",
			},
			command.DisclosureWithdraw: onCommand[IDKey]{
				run: (*change).withdrawDisclosure, audit: "partner.withdraw", reserve: wholeReserve,
				class: Holdable, // a node without a quorum serves partners, so it must be able to stop
			},
		},
		lifetimes: retainBy(currentMoment, (*change).expireDisclosures, expiredDisclosures),
	}
}

const (
	// MaxPartners limits a site's partners.
	MaxPartners = 32
	// PartnerOrg is the organisation of the units under which partners write.
	PartnerOrg = "协同单位"

	maxPartnerAddresses = 8
)

// PartnerKind says how a partner connects.
type PartnerKind string

// The kinds of partner.
const (
	PartnerAccount PartnerKind = "account" // people or programs with a secret
	PartnerSite    PartnerKind = "site"    // a site of another tree
)

// Partner (协同单位) is somebody outside the tree, who sees only what is disclosed to them. It isn't a user, so no
// ordinary route knows its secret.
type Partner struct {
	ID   fusion.ID     `json:"id"`
	Name string        `json:"name"` // the partner's name
	Kind PartnerKind   `json:"kind"` // how it connects
	Unit fusion.Number `json:"unit"` // the sender of its messages here
	By   string        `json:"by"`   // the user who added it
	At   Millis        `json:"at"`   // when it was added

	AcceptedBy string          `json:"accepted_by,omitempty"` // the site that took our invitation, as it calls itself
	Refused    *PartnerRefusal `json:"refused,omitempty"`     // the latest refusal, with the count of all

	Salt    []byte       `json:"-" cbor:"salt"`               // makes the IDs that it sees; never leaves the site
	Hash    []byte       `json:"-" cbor:"hash,omitempty"`     // SHA-256 of the secret that we gave it
	KeyHash []byte       `json:"-" cbor:"key_hash,omitempty"` // SHA-256 of the key of the site that took the invitation
	Dial    *PartnerDial `json:"-" cbor:"dial,omitempty"`     // set if it has invited us
}

// PartnerDial is what we need to connect to a site that has invited us.
type PartnerDial struct {
	Addresses []string `json:"addresses"` // host:port of each node
	Pin       []byte   `json:"pin"`       // its public key
	Secret    string   `json:"secret"`    // from the invitation
	Key       string   `json:"key"`       // our own, which the first connection binds to the invitation
}

func (c *change) addPartner(p Partner) error {
	if err := p.check(); err != nil {
		return err
	}
	c.target, c.detail = p.Name, string(p.Kind)
	others := kv.List[Partner](c, tPartner.Key())
	if len(others) >= MaxPartners {
		return conflict("too_many_partners", "a site has at most %d partners: remove one first", MaxPartners)
	}
	if slices.ContainsFunc(others, p.repeats) {
		return conflict("partner_known", "another partner has this name or invitation")
	}
	p.ID, p.Unit, p.By, p.At = c.cmd.ID, c.highestFreeNumber(), c.cmd.By, c.at()
	p.AcceptedBy, p.Refused, p.KeyHash = "", nil, nil
	if err := c.storeUnit(Unit{Number: p.Unit, Name: p.Name, Kind: GatewayUnit, Org: PartnerOrg}); err != nil {
		return err
	}
	c.target, c.madeObject = p.Name, true
	c.Save(tPartner.OfID(p.ID), p)
	return nil
}

func (p Partner) check() error {
	switch {
	case p.Kind != PartnerAccount && p.Kind != PartnerSite:
		return bad("bad_partner", "a partner is an account or a site")
	case len(p.Salt) != sha256.Size, p.Dial == nil && len(p.Hash) != sha256.Size:
		return bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case p.Dial != nil && (p.Kind != PartnerSite || len(p.Hash) != 0 || len(p.Dial.Addresses) > maxPartnerAddresses):
		return bad("bad_partner", "only a site invites, with at most %d addresses", maxPartnerAddresses)
	}
	return checkName("partner's name", p.Name)
}

func (p Partner) repeats(other Partner) bool {
	if p.Dial != nil && other.Dial != nil && p.Dial.Secret == other.Dial.Secret {
		return true
	}
	return p.Name == other.Name || (p.Dial == nil && bytes.Equal(p.Hash, other.Hash))
}

// removePartner keeps the partner's unit, revoked, so that its messages keep their sender.
func (c *change) removePartner(k IDKey) error {
	p, err := c.partner(k.ID)
	if err != nil {
		return err
	}
	for _, d := range openDisclosures(c) {
		if d.Partner == p.ID {
			c.endDisclosure(d, c.cmd.By, "已移除该单位，共享停止")
		}
	}
	if u, there := kv.Get[Unit](c, tUnit.Of(p.Unit)); there && u.Org == PartnerOrg {
		u.Revoked = true
		if err := c.storeUnit(u); err != nil {
			return err
		}
	}
	c.dropTAKDevices(func(d TAKDevice) bool { return d.Partner == p.ID })
	c.target = p.Name
	c.Delete(tPartner.OfID(p.ID))
	c.leaveTombstone(p.ID)
	return nil
}

func (c *change) partner(id fusion.ID) (Partner, error) {
	p, there := kv.Get[Partner](c, tPartner.OfID(id))
	c.target = cmp.Or(p.Name, id.String())
	if !there {
		return p, missing("partner_unknown", "there is no such partner")
	}
	return p, nil
}

// Partners lists the partners, the oldest first.
func (v *View) Partners() ([]Partner, error) {
	list, err := all[Partner](v, tPartner.Key())
	slices.SortStableFunc(list, func(a, b Partner) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// Partner returns a partner.
func (v *View) Partner(id fusion.ID) (Partner, error) {
	return one[Partner](v, tPartner.OfID(id), "partner_unknown", "partner")
}

// IsPartners reports whether a unit stands for a partner or its device.
func (u Unit) IsPartners() bool { return u.Kind == GatewayUnit && u.Org == PartnerOrg }

// isPartnersUnit picks out those who may not know of an exercise.
func isPartnersUnit(r kv.Source, n fusion.Number) bool {
	u, _ := kv.Get[Unit](r, tUnit.Of(n))
	return u.IsPartners()
}

// PartnerInvitationLife is how long a site has to take an invitation.
const PartnerInvitationLife = Millis(24 * 3600e3)

// PartnerBinding ties an invitation to the first site that uses it, so that a copy of it is worthless.
type PartnerBinding struct {
	Partner fusion.ID `json:"partner"`
	KeyHash []byte    `json:"key_hash"`
	Site    string    `json:"site"` // the name that it gives
}

// PartnerRefusal counts what a partner was refused.
type PartnerRefusal struct {
	Partner fusion.ID `json:"partner"` // the partner's ID
	Reason  string    `json:"reason"`  // in snake_case
	Count   int       `json:"count"`   // how many refusals
	At      Millis    `json:"at"`      // when it was refused
}

// CheckKey refuses a site's key, unless the invitation is bound to it or is still open at its age.
func (p Partner) CheckKey(keyHash []byte, age Millis) error {
	switch {
	case p.KeyHash != nil && !bytes.Equal(p.KeyHash, keyHash):
		return fusion.E(fusion.NotAllowed, "partner_identity", "another site has taken this invitation")
	case p.KeyHash == nil && age > PartnerInvitationLife:
		return fusion.E(fusion.NotAllowed, "partner_invitation_old", "the invitation is older than a day")
	}
	return nil
}

func (c *change) bindPartner(b PartnerBinding) error {
	p, err := c.partner(b.Partner)
	if err != nil {
		return err
	}
	if p.Kind != PartnerSite || p.Dial != nil || len(b.KeyHash) != sha256.Size {
		return bad("bad_partner", "only a site that we have invited is bound, by the hash of its key")
	}
	if err := checkName("site's name", b.Site); err != nil {
		return err
	}
	if err := p.CheckKey(b.KeyHash, c.moment().since(p.At)); err != nil {
		return err
	}
	p.KeyHash, p.AcceptedBy, c.detail = b.KeyHash, b.Site, b.Site
	c.Save(tPartner.OfID(p.ID), p)
	return nil
}

// PartnerAddresses replaces the addresses at which we call a site that has invited us.
type PartnerAddresses struct {
	Partner   fusion.ID `json:"partner"`
	Addresses []string  `json:"addresses"` // host:port
}

func (c *change) movePartner(x PartnerAddresses) error {
	p, err := c.partner(x.Partner)
	if err != nil {
		return err
	}
	if p.Dial == nil || len(x.Addresses) == 0 || len(x.Addresses) > maxPartnerAddresses {
		return bad("bad_partner", "only a site that has invited us is called, at 1 to %d addresses", maxPartnerAddresses)
	}
	detail := strings.Join(x.Addresses, " ")
	if err := checkText(detail); err != nil {
		return err
	}
	dial := *p.Dial
	dial.Addresses = x.Addresses
	p.Dial, c.detail = &dial, detail
	c.Save(tPartner.OfID(p.ID), p)
	return nil
}

func (c *change) notePartnerRefusal(r PartnerRefusal) error {
	p, err := c.partner(r.Partner)
	if err != nil {
		return err
	}
	if err := checkName("reason", r.Reason); err != nil {
		return err
	}
	c.detail = fmt.Sprintf("%s × %d", r.Reason, r.Count)
	if p.Refused != nil {
		r.Count += p.Refused.Count
	}
	r.At, p.Refused = c.at(), &r
	c.Save(tPartner.OfID(p.ID), p)
	return nil
}

// PartnerBySecret returns the partner to which we gave a secret.
func (v *View) PartnerBySecret(secret string) (Partner, error) {
	hash := sha256.Sum256([]byte(secret))
	list, err := v.Partners()
	if err != nil {
		return Partner{}, err
	}
	for _, p := range list {
		if bytes.Equal(p.Hash, hash[:]) {
			return p, nil
		}
	}
	return Partner{}, fusion.E(fusion.NotAllowed, "partner_unknown", "this secret is no partner's")
}

// GroupSince says since when something belongs to a group. The group's number may have been another's before.
type GroupSince struct {
	Group fusion.Number `json:"group"`
	At    Millis        `json:"at"`
}

// admitPartnersUnit notes a device's temporary group. The device gets that without a disclosure, since a rescue or an
// area's order can't wait for an approval. Any other membership of a partner is refused: it would get nothing.
func (c *change) admitPartnersUnit(m Member) error {
	if !isPartnersUnit(c, m.Unit) || kv.Has(c, memberKey(m.Group, m.Unit)) {
		return nil
	}
	devices := kv.List[TAKDevice](c, tTAK.Key())
	i := slices.IndexFunc(devices, func(d TAKDevice) bool { return d.Unit == m.Unit })
	if g, _ := kv.Get[Group](c, tGroup.Of(m.Group)); i < 0 || g.Kind != TemporaryGroup {
		return bad("partner_needs_disclosure", "%s is a partner: disclose the group to it instead", m.Unit)
	}
	d := devices[i]
	d.Added = slices.DeleteFunc(d.Added, func(x GroupSince) bool { return !kv.Has(c, memberKey(x.Group, d.Unit)) })
	d.Added = append(d.Added, GroupSince{Group: m.Group, At: c.at()})
	c.Save(tTAK.OfID(d.ID), d)
	return nil
}
