package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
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

// PartnerKind says how a partner connects.
type PartnerKind string

// The kinds of partner.
const (
	PartnerAccount PartnerKind = "account" // people or programs with a secret
	PartnerSite    PartnerKind = "site"    // a site of another tree
)

// PartnerDial is what we need to connect to a site that has invited us.
type PartnerDial struct {
	Addresses []string `json:"addresses"` // host:port of each node
	Pin       []byte   `json:"pin"`       // its public key
	Secret    string   `json:"secret"`    // from the invitation
	Key       string   `json:"key"`       // our own, which the first connection binds to the invitation
}

const (
	// MaxPartners limits a site's partners.
	MaxPartners = 32
	// PartnerOrg is the organisation of the units under which partners write.
	PartnerOrg = "协同单位"
)

// Repeats reports whether two entries are for the same partner: they have the same name or the same secret.
func (p Partner) Repeats(other Partner) bool {
	if p.Dial != nil && other.Dial != nil && p.Dial.Secret == other.Dial.Secret {
		return true
	}
	return p.Name == other.Name || (p.Dial == nil && bytes.Equal(p.Hash, other.Hash))
}

// Partners lists the partners, the oldest first.
func (v *View) Partners() ([]Partner, error) {
	list, err := all[Partner](v, table.Partner.Key())
	slices.SortStableFunc(list, func(a, b Partner) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// Partner returns a partner.
func (v *View) Partner(id fusion.ID) (Partner, error) {
	return one[Partner](v, table.Partner.OfID(id), "partner_unknown", "partner")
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

// IsPartners reports whether a unit stands for a partner or its device.
func (u Unit) IsPartners() bool { return u.Kind == GatewayUnit && u.Org == PartnerOrg }

// PartnerInvitationLife is how long a site has to take an invitation.
const PartnerInvitationLife = Millis(24 * 3600e3)

// PartnerBinding ties an invitation to the first site that uses it, so that a copy of it is worthless.
type PartnerBinding struct {
	Partner fusion.ID `json:"partner"`
	KeyHash []byte    `json:"key_hash"`
	Site    string    `json:"site"` // the name that it gives
}

// CheckKey checks the key of a site that presents the invitation. A used invitation accepts only the key that it is
// bound to. An unused one accepts any key, until its age exceeds PartnerInvitationLife.
func (p Partner) CheckKey(keyHash []byte, age Millis) error {
	switch {
	case p.KeyHash != nil && !bytes.Equal(p.KeyHash, keyHash):
		return fusion.E(fusion.NotAllowed, "partner_identity", "another site has taken this invitation")
	case p.KeyHash == nil && age > PartnerInvitationLife:
		return fusion.E(fusion.NotAllowed, "partner_invitation_old", "the invitation is older than a day")
	}
	return nil
}

// PartnerRefusal counts what a partner was refused.
type PartnerRefusal struct {
	Partner fusion.ID `json:"partner"` // the partner's ID
	Reason  string    `json:"reason"`  // in snake_case
	Count   int       `json:"count"`   // how many refusals
	At      Millis    `json:"at"`      // when it was refused
}

// PartnerAddresses replaces the addresses at which we call a site that has invited us.
type PartnerAddresses struct {
	Partner   fusion.ID `json:"partner"`
	Addresses []string  `json:"addresses"` // host:port
}

// GroupSince says since when something belongs to a group. The group's number may have been another's before.
type GroupSince struct {
	Group fusion.Number `json:"group"`
	At    Millis        `json:"at"`
}
