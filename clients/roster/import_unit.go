package roster

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *rowPlan) readUnit(v *state.View, n fusion.Number, x *Person) error {
	u := state.Unit{Number: n, Name: p.reply.Name, Kind: x.UnitKind(), Org: x.Org("")}
	if u.Kind == "" {
		return badRow("bad_unit_kind", "no kind of unit %q", input.Excerpt(x.Cells[Kind]))
	}
	old, err := v.Unit(n)
	switch {
	case err == nil:
		p.reply.Action = "same"
		u.Org, u.Revoked, u.Revision = x.Org(old.Org), old.Revoked, old.Revision
		if x.Cells[Kind] == "" {
			u.Kind = old.Kind
		}
		if u.Name != old.Name {
			p.formerName = old.Name
		}
		if u == old {
			return nil
		}
		p.reply.Action = "change"
	case fusion.FaultOf(err) != fusion.NotFound:
		return err
	case p.from != 0:
		p.reply.Action = "change"
		if old, err = v.Unit(p.from); err != nil {
			return err
		}
		u.Org = x.Org(old.Org)
	default:
		p.reply.Action = "create"
		u.Org = cmp.Or(u.Org, x.SectionOrg())
		if x.Cells[Number] == "" && len(p.numbering.units[u.Name]) > 0 {
			p.warn("namesake", "somebody else has this name: if it is the same person, add the number")
		}
		if n.Site() != p.site.Number && !n.InBook() {
			p.warn("other_site", "the number belongs to site %d", n.Site())
		}
	}
	if p.mine(identity.AdminObjects, "unit") {
		p.unit = &u
		return nil
	}
	if p.OwnParts && (old.Revision == 0 || p.from != 0) {
		return fusion.E(fusion.NotFound, "unit_first", "the system administrator imports this person first")
	}
	p.reply.Action = "same"
	return p.need(identity.AdminObjects)
}
