package state

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// situationLinkSubject declares the links of large screens.
func situationLinkSubject() subject {
	return subject{
		commands: commands{
			command.SituationLinkAdd: onCommand[SituationLink]{
				run: (*change).addSituationLink, audit: "situation.link",
			},
			command.SituationLinkRevoke: onCommand[IDKey]{
				run: (*change).revokeSituationLink, audit: "situation.revoke", reserve: wholeReserve,
			},
		},
	}
}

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

// MaxSituationLinks limits the valid links. As many ended ones are kept, so that a screen can say why it is
// dark.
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

func (c *change) addSituationLink(l SituationLink) error {
	c.target = l.Name
	if err := checkName("link's name", l.Name); err != nil {
		return err
	}
	switch {
	case len(l.Hash) != sha256.Size:
		return bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case l.Expires != 0 && l.Expires <= c.at():
		return bad("bad_end", "the link would have ended already")
	}
	k := tSituationLink.Named(string(l.Hash))
	if kv.Has(c, k) {
		return conflict("token_known", "the secret was used before")
	}
	if err := c.trimSituationLinks(); err != nil {
		return err
	}
	l.ID, l.By, l.At, l.Revoked, l.RevokedBy = c.cmd.ID, c.cmd.By, c.at(), 0, ""
	c.Save(k, l)
	return nil
}

// trimSituationLinks makes room for another link.
func (c *change) trimSituationLinks() error {
	all := kv.List[SituationLink](c, tSituationLink.Key())
	ended := slices.DeleteFunc(slices.Clone(all), func(l SituationLink) bool { return l.Ended(c.asOf(l.At)) == 0 })
	if len(all)-len(ended) >= MaxSituationLinks {
		return conflict("too_many_links", "%d links are valid: revoke one first", MaxSituationLinks)
	}
	// Stable, so that all nodes delete the same ones.
	slices.SortStableFunc(ended, func(a, b SituationLink) int { return cmp.Compare(b.Ended(c.at()), a.Ended(c.at())) })
	for _, l := range ended[min(len(ended), MaxSituationLinks):] {
		c.Delete(tSituationLink.Named(string(l.Hash)))
	}
	return nil
}

// revokeSituationLink ends a link for good. If it has already ended, it doesn't change.
func (c *change) revokeSituationLink(x IDKey) error {
	c.target = x.ID.String()
	all := kv.List[SituationLink](c, tSituationLink.Key())
	i := slices.IndexFunc(all, func(l SituationLink) bool { return l.ID == x.ID })
	if i < 0 {
		return missing("link_unknown", "there is no such link")
	}
	l := all[i]
	c.target = l.Name
	if l.Ended(c.asOf(l.At)) != 0 {
		return nil
	}
	l.Revoked, l.RevokedBy = c.at(), c.cmd.By
	c.Save(tSituationLink.Named(string(l.Hash)), l)
	return nil
}

// SituationLinks lists the links, the newest first, including some that have ended.
func (v *View) SituationLinks() ([]SituationLink, error) {
	all, err := all[SituationLink](v, tSituationLink.Key())
	slices.SortFunc(all, func(a, b SituationLink) int { return cmp.Compare(b.At, a.At) })
	return all, err
}

// SituationLink returns the link whose secret has this hash.
func (v *View) SituationLink(hash []byte) (SituationLink, error) {
	return one[SituationLink](v, tSituationLink.Named(string(hash)), "link_unknown", "link")
}
