package roster

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster/rosterfile"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Import brings a list into the record. Its check and the import itself are two passes with the same planning.
type Import struct {
	Server
	ID       fusion.ID // passwords are made from it
	List     *List
	OwnParts bool // leave the parts that the administrator may not change to other administrators
	// Answers say whom the rows with a question mean, by the questions' IDs.
	Answers map[string]string

	// Administrator reads the importing user's present rights, which may change during a long import.
	Administrator func(*state.View) (Administrator, error)
	// Again is asked after an error that leaves it open whether rows were committed. It waits and says
	// whether to try again. It may be nil.
	Again func(error) bool

	matches map[int]match      // by the rows' serials
	people  *rosterfile.People // nil unless the list names deputies or superiors
}

// Server is what an import needs of the server.
type Server struct {
	Record       Record
	Machine      *apply.Machine // tries commands without committing them
	Emergency    emergency.Plan
	Classes      []string // classes of service for telephones
	RadioSystems []string // the gateways that have radios

	Password func(request fusion.ID, what string) (string, error) // gives the same one each time
	Hash     func(password string) (string, error)
	Fault    func(error) wire.Fault     // what a user may see of an error
	Mask     func(number string) string // what a user may see of a stored number
}

// Record is the site's replicated state.
type Record interface {
	Propose(context.Context, command.Command) (state.Result, error)
	View(func(*state.View) error) error
}

// Administrator is the user who imports a list.
type Administrator interface {
	May(identity.Right) bool
	Need(identity.Right) error // the refusal, if May is false
	MayGiveRoles(state.User, state.Site) error
	Command(id fusion.ID, t command.Type, payload any) (command.Command, error)
}

// Result is what an import does, or would do, with one person.
type Result struct {
	Row   wire.ImportRow
	Sheet state.AccountSheet // has a user or a telephone only if that gets a new password

	MissingGroups []string // the row is refused because the site has no groups of these names
}

func resultsOf(plans []*rowPlan) []Result {
	results := make([]Result, len(plans))
	for i, p := range plans {
		sheet := state.AccountSheet{Line: p.person.Serial, Unit: p.reply.Number, Request: p.rowID()}
		if p.user != nil && p.passwordHash != "" {
			sheet.User = p.user.Name
		}
		if p.needsSecret {
			sheet.Username = p.ext.Username
		}
		results[i] = Result{p.reply, sheet, p.missingGroups}
	}
	return results
}

// prepared returns the import with all that needs a look at the whole list.
func (im Import) prepared(ctx context.Context) (_ Import, err error) {
	if im.matches, err = im.matchRows(ctx); err != nil {
		return im, err
	}
	return im.withPeople(ctx)
}

// Check finds out what Apply would do with each person. It passes the results to the callback in batches.
func (im Import) Check(ctx context.Context, each func([]Result)) error {
	im, err := im.prepared(ctx)
	if err != nil {
		return err
	}
	return im.run(ctx, (*rowPlan).dryRun, func(plans []*rowPlan) error {
		each(resultsOf(plans))
		return nil
	})
}

// Apply imports the people in batches. The function note may add a command to each batch.
func (im Import) Apply(ctx context.Context, note NoteFunc, each func([]Result)) error {
	im, err := im.prepared(ctx)
	if err != nil {
		return err
	}
	var pending []importedRow
	err = im.run(ctx, nil, func(plans []*rowPlan) (err error) {
		todo := plans
		for len(todo) > 0 && err == nil {
			im.commit(ctx, todo, note)
			todo, err = im.renumber(todo)
		}
		for _, p := range plans {
			if p.setsOthers && p.reply.Error == "" {
				pending = append(pending, importedRow{p.person.Serial, p.reply.Number})
			}
		}
		each(resultsOf(plans))
		return err
	})
	if err != nil || pending == nil {
		return err
	}
	return im.setOthers(ctx, pending)
}

// commit imports some people. If it isn't known whether a person was imported, the row gets the error.
func (im Import) commit(ctx context.Context, plans []*rowPlan, note NoteFunc) {
	err := im.propose(ctx, plans, note)
	for err != nil && im.Again != nil && im.Again(err) {
		err = im.propose(ctx, plans, note)
	}
	for _, p := range plans {
		if err != nil && p.reply.Error == "" {
			p.fail(err)
		}
	}
}

// renumber plans those people again whose free numbers or radios were taken by others at the same moment.
func (im Import) renumber(plans []*rowPlan) (replanned []*rowPlan, err error) {
	for _, p := range plans {
		if !p.lostNumberRace() && !p.lostRadio() {
			continue
		}
		err := im.Record.View(func(v *state.View) error {
			fresh, err := p.plan(v, p.person)
			if err == nil {
				fresh.replanned = p.replanned + 1
				*p = *fresh
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		replanned = append(replanned, p)
	}
	return replanned, nil
}

// run plans the people in batches, and releases the record in between so that others can write. It calls
// inspect, if that isn't nil, for every plan that wasn't refused.
func (im Import) run(ctx context.Context, inspect func(*rowPlan, *state.View) error, each func([]*rowPlan) error) error {
	var pl *planner
	err := im.Record.View(func(v *state.View) (err error) {
		pl, err = im.newPlanner(v)
		return err
	})
	if err != nil {
		return err
	}
	for at, total := 0, im.List.Len(); at < total; at += batchSize {
		plans := make([]*rowPlan, 0, batchSize)
		err := im.Record.View(func(v *state.View) (err error) {
			if pl.admin, err = im.Administrator(v); err != nil {
				return err
			}
			for i := at; i < min(at+batchSize, total); i++ {
				p, err := pl.plan(v, im.List.At(i))
				if err == nil && inspect != nil && p.reply.Error == "" {
					err = inspect(p, v)
				}
				if err != nil {
					return err
				}
				plans = append(plans, p)
			}
			return ctx.Err()
		})
		if err != nil {
			return err
		}
		if err := each(plans); err != nil {
			return err
		}
	}
	return nil
}
