package logins

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A situation link is a secret URL with which a large screen shows the situation. Only the hash of its secret is
// stored. Links that have expired or were revoked stay listed, up to a limit.

func addSituationLink(c *apply.Change, l state.SituationLink) error {
	c.Target = l.Name
	if err := state.CheckName("link's name", l.Name); err != nil {
		return err
	}
	switch {
	case len(l.Hash) != sha256.Size:
		return refuse.Bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case l.Expires != 0 && l.Expires <= c.At():
		return refuse.Bad("bad_end", "the link would have ended already")
	}
	k := table.SituationLink.Named(string(l.Hash))
	if kv.Has(c, k) {
		return refuse.Conflict("token_known", "the secret was used before")
	}
	if err := trimSituationLinks(c); err != nil {
		return err
	}
	l.ID, l.By, l.At, l.Revoked, l.RevokedBy = c.Cmd.ID, c.Cmd.By, c.At(), 0, ""
	c.Save(k, l)
	return nil
}

// trimSituationLinks deletes the oldest ended links, and refuses another link if too many are valid.
func trimSituationLinks(c *apply.Change) error {
	all := kv.List[state.SituationLink](c, table.SituationLink.Key())
	ended := slices.DeleteFunc(slices.Clone(all), func(l state.SituationLink) bool { return l.Ended(c.AsOf(l.At)) == 0 })
	if len(all)-len(ended) >= state.MaxSituationLinks {
		return refuse.Conflict("too_many_links", "%d links are valid: revoke one first", state.MaxSituationLinks)
	}
	// Stable, so that all nodes delete the same ones.
	slices.SortStableFunc(ended, func(a, b state.SituationLink) int { return cmp.Compare(b.Ended(c.At()), a.Ended(c.At())) })
	for _, l := range ended[min(len(ended), state.MaxSituationLinks):] {
		c.Delete(table.SituationLink.Named(string(l.Hash)))
	}
	return nil
}

// revokeSituationLink ends a link for good. A second revocation changes nothing.
func revokeSituationLink(c *apply.Change, x state.IDKey) error {
	c.Target = x.ID.String()
	all := kv.List[state.SituationLink](c, table.SituationLink.Key())
	i := slices.IndexFunc(all, func(l state.SituationLink) bool { return l.ID == x.ID })
	if i < 0 {
		return refuse.Missing("link_unknown", "there is no such link")
	}
	l := all[i]
	c.Target = l.Name
	if c.IsOverForGood(l.Revoked, l.Ended) {
		return nil
	}
	l.Revoked, l.RevokedBy = c.At(), c.Cmd.By
	c.Save(table.SituationLink.Named(string(l.Hash)), l)
	return nil
}
