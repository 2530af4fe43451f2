package roster

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// readUnit plans the person's unit, and sets the row's action: same, change or create.
func (p *rowPlan) readUnit(v *state.View, n fusion.Number, person *Person) error {
	// person.Org merges the row's organisation with an old one; none is known yet.
	u := state.Unit{Number: n, Name: p.reply.Name, Kind: person.UnitKind(), Org: person.Org("")}
	if u.Kind == "" {
		return badRow("bad_unit_kind", "no kind of unit %q", input.Excerpt(person.Cells[Kind]))
	}
	old, err := v.Unit(n)
	switch {
	case err == nil:
		p.reply.Action = "same"
		u.Org, u.Revoked, u.Revision = person.Org(old.Org), old.Revoked, old.Revision
		u.SelfNamed = old.SelfNamed
		if person.Cells[Kind] == "" {
			u.Kind = old.Kind
		}
		u.Name = p.nameAfter(old)
		if u == old {
			return nil
		}
		p.reply.Action = "change"
	case fusion.FaultOf(err) != fusion.NotFound:
		return err
	case p.bookNumber != 0: // a person of the address book gets a number that can be dialled
		p.reply.Action = "change"
		if old, err = v.Unit(p.bookNumber); err != nil {
			return err
		}
		u.Name, u.Org = p.nameAfter(old), person.Org(old.Org)
	default:
		p.reply.Action = "create"
		u.Org = cmp.Or(u.Org, person.SectionOrg())
		if p.match.revoked {
			p.warn("was_revoked", "a person of this name was revoked, and would be entered anew")
		}
		if person.Cells[Number] == "" && p.match.namesake && p.match.question == nil {
			p.warn("namesake", "somebody else has this name: if it is the same person, add the number")
		}
		if n.Site() != p.site.Number && !n.InBook() {
			p.warn("other_site", "the number belongs to site %d", n.Site())
		}
	}
	if p.mayChange(identity.AdminObjects, "unit") {
		p.unit = &u
		return nil
	}
	// With OwnParts, parts that this administrator may not change are skipped. A new unit can't be skipped,
	// because the row's other parts need it.
	isNewUnit := old.Revision == 0 || p.bookNumber != 0
	if p.OwnParts && isNewUnit {
		return fusion.E(fusion.NotFound, "unit_first", "the system administrator imports this person first")
	}
	p.reply.Action = "same"
	return p.refuseOrSkip(identity.AdminObjects)
}

// nameAfter returns the name of a known unit after the import. Blanks alone change no name.
func (p *rowPlan) nameAfter(old state.Unit) string {
	if input.Name(old.Name) == p.reply.Name {
		return old.Name
	}
	if p.match.question == nil {
		p.warn("renamed", "the name %q is replaced", old.Name)
	}
	return p.reply.Name
}
