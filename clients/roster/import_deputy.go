package roster

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster/rosterfile"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A row may name a deputy or a superior who comes later in the list. So the check first plans the whole list to
// learn its people, and the import sets deputies and superiors when everybody is in the record.

func (x *Person) namesOthers() bool { return x.Cells[Deputy] != "" || x.Cells[Superior] != "" }

// withPeople returns the import with the site's people as they will be after it, if any row needs them.
func (im Import) withPeople(ctx context.Context) (Import, error) {
	needed := false
	for i := 0; i < im.List.Len() && !needed; i++ {
		needed = im.List.At(i).namesOthers()
	}
	if !needed {
		return im, nil
	}
	people, err := state.Look(im.Record, rosterfile.PeopleOf)
	err = cmp.Or(err, im.run(ctx, nil, func(plans []*rowPlan) error {
		for _, p := range plans {
			x := people.Person(p.reply.Number)
			if p.unit != nil {
				x.Unit, x.Name, x.Org = p.unit.Number, p.unit.Name, p.unit.Org
			}
			if p.contact != nil {
				x.Mobiles = p.contact.Mobiles
			}
			if people.Remove(p.bookNumber); x.Unit != 0 {
				people.Add(x)
			}
		}
		return nil
	}))
	im.people = &people
	return im, err
}

// withOthers returns a contact with a row's deputy and superior. It reports the cells that don't name exactly one.
func withOthers(people rosterfile.People, c state.Contact, x *Person, unclear func(why, cell string)) state.Contact {
	find := func(cell string, old fusion.Number) fusion.Number {
		if cell == mention(people.Person(old).Name, old) {
			return old
		}
		var units []fusion.Number
		mentions := people.Mentions(cell)
		for _, m := range mentions {
			found, otherNumber := people.Find(m, people.Person(c.Unit).Org)
			if otherNumber && !slices.Contains(found, old) {
				continue // the cell may mean a namesake
			}
			units = append(units, slices.DeleteFunc(found, func(n fusion.Number) bool { return n == c.Unit })...)
		}
		switch {
		case cell == "" || slices.Contains(units, old):
		case len(units) == 0:
			unclear("other_unknown", cell)
		case len(units) > 1 || len(mentions) > 1:
			unclear("other_ambiguous", cell)
		default:
			return units[0]
		}
		return old
	}
	c.Deputy, c.Superior = find(x.Cells[Deputy], c.Deputy), find(x.Cells[Superior], c.Superior)
	return c
}

// readOthers checks a row's deputy and superior.
func (p *rowPlan) readOthers(v *state.View, n fusion.Number, person *Person) error {
	if p.people == nil || !person.namesOthers() {
		return nil
	}
	old, err := v.Contact(n)
	c := withOthers(*p.people, old, person, func(why, cell string) {
		p.warn(why, "%q isn't exactly one other person, so it is left out: add the mobile", input.Excerpt(cell))
	})
	if err != nil || (c.Deputy == old.Deputy && c.Superior == old.Superior) {
		return err
	}
	if !p.mayChange(identity.AdminObjects, "contact") {
		return p.refuseOrSkip(identity.AdminObjects)
	}
	p.setsOthers = true
	p.markChanged()
	return nil
}

// importedRow is a row whose deputy or superior is still to be set.
type importedRow struct {
	serial int
	unit   fusion.Number
}

func (im Import) setOthers(ctx context.Context, rows []importedRow) error {
	people, err := state.Look(im.Record, rosterfile.PeopleOf)
	for chunk := range slices.Chunk(rows, batchSize) {
		for again := err == nil; again; again = err != nil && im.Again != nil && im.Again(err) {
			err = im.commitOthers(ctx, people, chunk)
		}
	}
	return err
}

func (im Import) commitOthers(ctx context.Context, people rosterfile.People, rows []importedRow) error {
	id := im.ID.Derive("deputies " + rows[0].unit.String())
	cmd, err := state.Look(im.Record, func(v *state.View) (none command.Command, _ error) {
		admin, err := im.Administrator(v)
		if err != nil {
			return none, err
		}
		var batch state.BatchChange
		for _, row := range rows {
			c, err1 := v.Contact(row.unit)
			c = withOthers(people, c, im.List.BySerial(row.serial), func(_, _ string) {})
			cmd, err2 := admin.Command(id.Derive(row.unit.String()), command.ContactSet, c)
			batch.Commands, err = append(batch.Commands, cmd), cmp.Or(err, err1, err2)
		}
		if err = cmp.Or(err, admin.Need(identity.AdminObjects)); err != nil {
			return none, err
		}
		return admin.Command(id, command.Batch, batch)
	})
	if err != nil {
		return err
	}
	res, err := im.Record.Propose(ctx, cmd)
	return cmp.Or(err, res.Err())
}
