package dutyroom

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// An administrator doesn't see the duty room's rosters and plans, so a deletion first says what relies on its object.

// UserDependants lists what relies on a log-in.
func UserDependants(v *state.View, name string) ([]wire.Dependant, error) {
	d := dependants{view: v}
	err := d.addOfUser(name)
	return d.list, err
}

// NumberDependants lists what relies on a group, a position, or a unit and its log-ins.
func NumberDependants(v *state.View, n fusion.Number, now time.Time) ([]wire.Dependant, error) {
	d := dependants{view: v}
	if n == 0 { // it stands for nobody in the fields that are compared
		return nil, nil
	}
	users, err := v.UsersOf(n)
	err = cmp.Or(err, d.addDuties(n, state.MillisOf(now)), d.addContacts(n), d.addPlans(n, now), d.addCalls(n))
	for _, u := range users {
		err = cmp.Or(err, d.addOfUser(u.Name))
	}
	return d.list, err
}

type dependants struct {
	view *state.View
	list []wire.Dependant
}

func (d *dependants) addIf(relies bool, kind wire.DependantKind, name string) {
	if x := (wire.Dependant{Kind: kind, Name: name}); relies && !slices.Contains(d.list, x) {
		d.list = append(d.list, x)
	}
}

func (d *dependants) addPersonIf(relies bool, kind wire.DependantKind, n fusion.Number) {
	if relies {
		u, err := d.view.Unit(n)
		d.addIf(err == nil && !u.Revoked, kind, u.Name)
	}
}

func (d *dependants) addDuties(n fusion.Number, now state.Millis) error {
	rosters, err1 := d.view.DutyRosters()
	absences, err2 := d.view.Absences()
	isToCome := func(s state.RosterShift) bool { return s.To > now && slices.Contains(s.Units, n) }
	for _, r := range rosters {
		d.addIf(slices.ContainsFunc(r.Shifts, isToCome), wire.DependantRoster, r.Name)
	}
	for _, a := range absences {
		d.addPersonIf(a.StandIn == n && a.To > now, wire.DependantDeputy, a.Unit)
	}
	return cmp.Or(err1, err2)
}

func (d *dependants) addContacts(n fusion.Number) error {
	contacts, err := d.view.Contacts()
	for _, c := range contacts {
		d.addPersonIf(c.Deputy == n, wire.DependantDeputy, c.Unit)
		d.addPersonIf(c.Superior == n, wire.DependantSuperior, c.Unit)
	}
	return err
}

func (d *dependants) addPlans(n fusion.Number, now time.Time) error {
	plans, err1 := d.view.Plans()
	runs, err2 := d.view.OpenRuns()
	names, err3 := plan.NamesAt(d.view, nil, now)
	for _, p := range plans {
		d.addIf(names.Uses(p.Content, n), wire.DependantPlan, p.Content.Name)
	}
	for _, r := range runs { // a run keeps the version that it began with
		content, err := d.view.RunContent(r.ID)
		if err != nil {
			return err
		}
		d.addIf(names.Uses(content, n), wire.DependantRun, r.Name)
	}
	return cmp.Or(err1, err2, err3)
}

func (d *dependants) addCalls(n fusion.Number) error {
	positions, err := d.view.Positions()
	for _, p := range positions {
		d.addIf(p.DutyPhone == n || p.Overflow == n || slices.Contains(p.Phones, n), wire.DependantCalls, p.Name)
	}
	return err
}

func (d *dependants) addOfUser(name string) error {
	positions, err1 := d.view.Positions()
	keys, err2 := d.view.ProgramKeys()
	steps, err3 := d.view.PendingSteps()
	for _, p := range positions {
		d.addIf(p.Occupant == name, wire.DependantSeat, p.Name)
	}
	for _, k := range keys {
		d.addIf(k.User == name, wire.DependantKey, k.Name)
	}
	for _, s := range steps {
		run, err := d.view.PlanRun(s.Run)
		if err != nil {
			return err
		}
		d.addIf(s.By == name, wire.DependantSteps, run.Name)
	}
	return cmp.Or(err1, err2, err3)
}
