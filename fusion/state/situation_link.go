package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// SituationLink lets a large screen (态势大屏) show the situation without a log-in. By, At, Revoked and RevokedBy
// are set by Apply.
type SituationLink struct {
	ID        fusion.ID `json:"id"`
	Name      string    `json:"name"`                 // says which screen it is for
	Hash      []byte    `json:"-" cbor:"hash"`        // SHA-256 of the secret in the link
	Expires   Millis    `json:"expires,omitempty"`    // 0: never
	By        string    `json:"by"`                   // the user who made it
	At        Millis    `json:"at"`                   // when it was made
	Revoked   Millis    `json:"revoked,omitempty"`    // when it was revoked
	RevokedBy string    `json:"revoked_by,omitempty"` // the user who revoked it

	Places   bool `json:"places,omitempty"`   // the screen may show the map, with people's locations
	Pictures bool `json:"pictures,omitempty"` // the screen may show live pictures
}

// MaxSituationLinks limits the valid links. The same number of ended ones is kept, so that a screen can say why
// it is dark.
const MaxSituationLinks = 32

// Ended returns when the link stopped being valid, or 0 if it is valid.
func (l SituationLink) Ended(now Millis) Millis {
	switch {
	case l.Revoked != 0:
		return l.Revoked
	case l.Expires != 0 && l.Expires <= now:
		return l.Expires
	}
	return 0
}

// SituationLinks lists the links, the newest first, including some that have ended.
func (v *View) SituationLinks() ([]SituationLink, error) {
	all, err := all[SituationLink](v, table.SituationLink.Key())
	slices.SortFunc(all, func(a, b SituationLink) int { return cmp.Compare(b.At, a.At) })
	return all, err
}

// SituationLink returns the link whose secret has this hash.
func (v *View) SituationLink(hash []byte) (SituationLink, error) {
	return one[SituationLink](v, table.SituationLink.Named(string(hash)), "link_unknown", "link")
}
