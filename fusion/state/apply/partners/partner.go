package partners

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/drawings"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file adds and removes partners. Each gets a unit, in whose name it writes. Of two partner sites, one invites
// and the other connects: Partner.Dial is set at the site that was invited.

const maxPartnerAddresses = 8

func addPartner(c *apply.Change, p state.Partner) error {
	if err := checkPartner(p); err != nil {
		return err
	}
	c.Target, c.Detail = p.Name, string(p.Kind)
	others := kv.List[state.Partner](c, table.Partner.Key())
	if len(others) >= state.MaxPartners {
		return refuse.Conflict("too_many_partners", "a site has at most %d partners: remove one first", state.MaxPartners)
	}
	if slices.ContainsFunc(others, p.Repeats) {
		return refuse.Conflict("partner_known", "another partner has this name or invitation")
	}
	p.ID, p.Unit, p.By, p.At = c.Cmd.ID, c.HighestFreeNumber(), c.Cmd.By, c.At()
	p.AcceptedBy, p.Refused, p.KeyHash = "", nil, nil
	if err := c.StoreUnit(state.Unit{Number: p.Unit, Name: p.Name, Kind: state.GatewayUnit,
		Org: state.PartnerOrg}); err != nil {
		return err
	}
	c.Target, c.MadeObject = p.Name, true
	c.Save(table.Partner.OfID(p.ID), p)
	return nil
}

func checkPartner(p state.Partner) error {
	switch {
	case p.Kind != state.PartnerAccount && p.Kind != state.PartnerSite:
		return refuse.Bad("bad_partner", "a partner is an account or a site")
	case len(p.Salt) != sha256.Size, p.Dial == nil && len(p.Hash) != sha256.Size:
		return refuse.Bad("bad_token", "a secret is known by a hash of %d octets", sha256.Size)
	case p.Dial != nil && (p.Kind != state.PartnerSite || len(p.Hash) != 0 || len(p.Dial.Addresses) > maxPartnerAddresses):
		return refuse.Bad("bad_partner", "only a site invites, with at most %d addresses", maxPartnerAddresses)
	}
	return state.CheckName("partner's name", p.Name)
}

// removePartner keeps the partner's unit, revoked, so that its messages keep their sender.
func removePartner(c *apply.Change, k state.IDKey) error {
	p, err := c.Partner(k.ID)
	if err != nil {
		return err
	}
	for _, d := range state.OpenDisclosures(c) {
		if d.Partner == p.ID {
			endDisclosure(c, d, c.Cmd.By, "已移除该单位，共享停止") // "the partner was removed, so the disclosure ends"
		}
	}
	if u, there := kv.Get[state.Unit](c, table.Unit.Of(p.Unit)); there && u.Org == state.PartnerOrg {
		u.Revoked = true
		if err := c.StoreUnit(u); err != nil {
			return err
		}
	}
	drawings.DropTAKDevices(c, func(d state.TAKDevice) bool { return d.Partner == p.ID })
	c.Target = p.Name
	c.Delete(table.Partner.OfID(p.ID))
	c.LeaveTombstone(p.ID)
	return nil
}

// bindPartner records the key of the site that has accepted our invitation.
func bindPartner(c *apply.Change, b state.PartnerBinding) error {
	p, err := c.Partner(b.Partner)
	if err != nil {
		return err
	}
	if p.Kind != state.PartnerSite || p.Dial != nil || len(b.KeyHash) != sha256.Size {
		return refuse.Bad("bad_partner", "only a site that we have invited is bound, by the hash of its key")
	}
	if err := state.CheckName("site's name", b.Site); err != nil {
		return err
	}
	if err := p.CheckKey(b.KeyHash, c.Moment().Since(p.At)); err != nil {
		return err
	}
	p.KeyHash, p.AcceptedBy, c.Detail = b.KeyHash, b.Site, b.Site
	c.Save(table.Partner.OfID(p.ID), p)
	return nil
}

// movePartner changes the addresses at which we connect to a partner's site.
func movePartner(c *apply.Change, x state.PartnerAddresses) error {
	p, err := c.Partner(x.Partner)
	if err != nil {
		return err
	}
	if p.Dial == nil || len(x.Addresses) == 0 || len(x.Addresses) > maxPartnerAddresses {
		return refuse.Bad("bad_partner", "only a site that has invited us is called, at 1 to %d addresses",
			maxPartnerAddresses)
	}
	detail := strings.Join(x.Addresses, " ")
	if err := state.CheckText(detail); err != nil {
		return err
	}
	dial := *p.Dial
	dial.Addresses = x.Addresses
	p.Dial, c.Detail = &dial, detail
	c.Save(table.Partner.OfID(p.ID), p)
	return nil
}

func notePartnerRefusal(c *apply.Change, r state.PartnerRefusal) error {
	p, err := c.Partner(r.Partner)
	if err != nil {
		return err
	}
	if err := state.CheckName("reason", r.Reason); err != nil {
		return err
	}
	c.Detail = fmt.Sprintf("%s × %d", r.Reason, r.Count)
	if p.Refused != nil {
		r.Count += p.Refused.Count
	}
	r.At, p.Refused = c.At(), &r
	c.Save(table.Partner.OfID(p.ID), p)
	return nil
}

// admitPartnersUnit checks a partner's unit that joins a group. Only its TAK device may join, and only a temporary
// group. That needs no disclosure, since a rescue or an order can't wait for an approval. Any other membership is
// refused, since the partner would get nothing from it.
func admitPartnersUnit(c *apply.Change, m state.Member) error {
	if !apply.IsPartnersUnit(c, m.Unit) || kv.Has(c, state.MemberKey(m.Group, m.Unit)) {
		return nil
	}
	devices := kv.List[state.TAKDevice](c, table.TAK.Key())
	i := slices.IndexFunc(devices, func(d state.TAKDevice) bool { return d.Unit == m.Unit })
	if g, _ := kv.Get[state.Group](c, table.Group.Of(m.Group)); i < 0 || g.Kind != state.TemporaryGroup {
		return refuse.Bad("partner_needs_disclosure", "%s is a partner: disclose the group to it instead", m.Unit)
	}
	d := devices[i]
	d.Added = slices.DeleteFunc(d.Added, func(x state.GroupSince) bool {
		return !kv.Has(c, state.MemberKey(x.Group, d.Unit))
	})
	d.Added = append(d.Added, state.GroupSince{Group: m.Group, At: c.At()})
	c.Save(table.TAK.OfID(d.ID), d)
	return nil
}
