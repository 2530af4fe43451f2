package roster

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// batchSize is the number of people in one command. Larger batches are faster, since each command waits for
// the disks of a majority.
const batchSize = 50

// rowID gives the request ID of a row, from which its passwords are made.
func (p *rowPlan) rowID() fusion.ID { return p.ID.Derive(p.reply.Number.String()) }

// requestID gives the ID of one of a row's commands. A row that was planned again needs new ones, since the record
// remembers a refusal.
func (p *rowPlan) requestID(what string) fusion.ID {
	return p.rowID().Derive(what + strings.Repeat(" again", p.replanned))
}

// commands gives the commands for a row.
func (p *rowPlan) commands() ([]command.Command, error) {
	var list []command.Command
	var firstErr error
	add := func(what string, t command.Type, payload any) {
		cmd, err := p.admin.Command(p.requestID(what), t, payload)
		list, firstErr = append(list, cmd), cmp.Or(firstErr, err)
	}
	if p.unit != nil {
		add("unit", command.UnitSet, *p.unit)
	}
	if p.contact != nil {
		add("contact", command.ContactSet, *p.contact)
	}
	if p.bookNumber != 0 && p.unit != nil { // the new unit replaces the person's entry in the address book
		add("book", command.UnitDelete, state.NumberKey{Number: p.bookNumber})
		if p.hasRosters {
			add("rosters", command.RosterMove, state.RosterMove{From: p.bookNumber, To: p.unit.Number})
		}
	}
	if p.user != nil {
		change := state.UserChange{User: *p.user}
		if p.user.Revision == 0 { // a new user
			change.Secret = &state.UserSecret{Name: p.user.Name, Password: p.passwordHash}
		}
		add("user", command.UserSet, change)
	}
	if p.ext != nil {
		change := state.ExtensionChange{Extension: *p.ext}
		if p.needsSecret {
			secret := identity.ExtensionSecret(p.ext.Username, p.site.Realm, p.reply.Secret)
			change.Secret = &secret
		}
		add("extension", command.ExtensionSet, change)
	}
	for _, m := range p.groups {
		add("member"+m.Group.String(), command.MemberSet, m)
	}
	return list, firstErr
}

// dryRun tests a plan on the record, as the site would, so that refusals are known before anything changes.
func (p *rowPlan) dryRun(v *state.View) error {
	p.passwordHash = "$argon2id$" // a placeholder: a dry run makes no password
	commands, err := p.commands()
	if err == nil {
		err = p.Machine.Try(v, commands)
	}
	for _, m := range p.groups {
		if err == nil {
			err = p.checkGroupCapacity(v, m.Group)
		}
	}
	if err != nil && fusion.FaultOf(err) != fusion.Broken {
		p.fail(err)
		return nil
	}
	return err
}

// checkGroupCapacity refuses a member for whom the group has no room left, counting the earlier rows of the list.
func (pl *planner) checkGroupCapacity(v *state.View, group fusion.Number) error {
	if _, known := pl.memberCounts[group]; !known {
		all, err := v.Members(group)
		if err != nil {
			return err
		}
		pl.memberCounts[group] = len(all)
	}
	pl.memberCounts[group]++
	if pl.memberCounts[group] > state.MaxMembers {
		return badRow("too_many_members", "a group has at most %d members", state.MaxMembers)
	}
	return nil
}

// makePasswords makes the rows' passwords, using all cores.
func makePasswords(plans []*rowPlan) error {
	var all errgroup.Group
	all.SetLimit(runtime.GOMAXPROCS(0))
	for _, p := range plans {
		all.Go(p.makePassword)
	}
	return all.Wait()
}

func (p *rowPlan) makePassword() (err error) {
	if p.user != nil && p.user.Revision == 0 { // a new user
		if p.reply.Password, err = p.Password(p.rowID(), "user"); err != nil {
			return err
		}
		if p.passwordHash, err = p.Hash(p.reply.Password); err != nil {
			return err
		}
	}
	if p.ext != nil && p.needsSecret {
		p.reply.Secret, err = p.Password(p.rowID(), "extension")
	}
	return err
}

// propose commits rows, each completely or not at all. Refusals are noted with their rows. After an error it
// isn't known what was committed, and the same rows may be applied again.
func (im Import) propose(ctx context.Context, plans []*rowPlan, note NoteFunc) error {
	plans = slices.DeleteFunc(slices.Clone(plans), func(p *rowPlan) bool { return p.reply.Error != "" })
	if err := makePasswords(plans); err != nil {
		return err
	}
	batch, err := batchOf(plans, note)
	if err != nil || len(batch.Commands) == 0 {
		return err
	}
	id := plans[0].requestID(fmt.Sprint("batch", len(plans)))
	cmd, err := plans[0].admin.Command(id, command.Batch, batch)
	if err != nil {
		return err
	}
	res, err := im.Record.Propose(ctx, cmd)
	if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	refusal := res.Err()
	if refusal == nil {
		return nil
	}
	if len(plans) == 1 {
		plans[0].fail(refusal)
		return nil
	}
	for i := range plans { // one row is refused: apply them one by one
		if err := im.propose(ctx, plans[i:i+1], note); err != nil {
			return err
		}
	}
	return nil
}

// NoteFunc gives a command that is committed together with the rows. It may be nil.
type NoteFunc func([]Result) (command.Command, error)

func batchOf(plans []*rowPlan, note NoteFunc) (batch state.BatchChange, err error) {
	for _, p := range plans {
		commands, err := p.commands()
		if err != nil {
			return batch, err
		}
		batch.Commands = append(batch.Commands, commands...)
	}
	if note != nil && len(plans) > 0 {
		cmd, err := note(resultsOf(plans))
		batch.Commands = append(batch.Commands, cmd)
		return batch, err
	}
	return batch, nil
}
