package plans

import (
	"cmp"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// callList has people called until each has confirmed (叫应). With a deadline, their superiors are told after
// it. The step also waits for its groups' members at other sites, whom those sites call.
func (w *stepWork) callList() error {
	own, err := state.Look(w.steps.Record, func(v *state.View) ([]fusion.Number, error) { return v.OwnUnits(w.units) })
	if err != nil {
		return err
	}
	if len(own) == 0 {
		return errNobody
	}
	confirmed, err1 := state.Look(w.steps.Record, w.confirmedLately)
	groups, err2 := state.Look(w.steps.Record, w.groupsWithForeignMembers)
	isToCall := func(n fusion.Number) bool { return !confirmed[n] }
	own = dispatch.Filter(own, isToCall)
	if err := cmp.Or(err1, err2); err != nil || len(own)+len(groups) == 0 {
		return err
	}
	d := notify.CallListDraft{Title: w.step.Step.Title, Text: w.text,
		Audience: state.Audience{Units: own, Groups: groups}}
	if within := w.step.Step.Within; within > 0 {
		d.Rule = &state.CallRule{Overdue: within}
	}
	err = w.addNotice(func(x notify.Writer) (state.Notice, error) { return x.CallList(d) })
	if err == nil {
		w.noteAsked(dispatch.Filter(w.units, isToCall))
	}
	return err
}

// confirmationLasts is short, since people go home after a level is lowered.
const confirmationLasts = state.Millis(3600_000)

// confirmedLately returns those who needn't be called when a change of level runs the step again, since they have just
// confirmed the same words. A dispatcher who repeats a step means everybody.
func (w *stepWork) confirmedLately(v *state.View) (map[fusion.Number]bool, error) {
	confirmed := make(map[fusion.Number]bool)
	if w.step.Added || w.step.Repeats != 0 {
		return confirmed, nil
	}
	for _, id := range w.earlierObjects(state.CallStep, w.step.Step.Title) {
		if list, err := v.Notice(id); err != nil || list.Text != w.text { // other words outdate all before them
			break
		}
		err := v.EachRecipient(id, 0, 0, func(r state.Recipient) bool {
			if r.Confirmed.At != 0 && w.step.Began-r.Confirmed.At < confirmationLasts {
				confirmed[r.Unit] = true
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return confirmed, nil
}

// groupsWithForeignMembers lists those of the step's groups that have members at other sites. A call list
// that names these groups has their sites call them.
func (w *stepWork) groupsWithForeignMembers(v *state.View) (groups []fusion.Number, _ error) {
	for _, n := range w.to {
		if kind, err := v.KindOf(n); err != nil {
			return nil, err
		} else if kind != "group" {
			continue
		}
		list := state.Notice{Kind: state.CallList, Audience: state.Audience{Groups: []fusion.Number{n}}}
		if foreign, err := v.ForeignMembers(list); err != nil {
			return nil, err
		} else if len(foreign) > 0 && len(groups) < state.MaxChosen {
			groups = append(groups, n)
		} else if len(foreign) > 0 { // the list has no room to show them
			g, _ := v.Group(n)
			w.out.Missing = append(w.out.Missing, g.Name+"的外站成员") // "its members at other sites"
		}
	}
	return groups, nil
}

// warn issues a warning for the step's divisions, or for the site's own.
func (w *stepWork) warn() error {
	x, err := plan.WarningOf(w.step.Step)
	if err != nil {
		return err
	}
	d := notify.WarningDraft{Hazard: x.Hazard, Colour: x.Colour, Description: w.text}
	for _, division := range x.Divisions {
		d.Divisions = append(d.Divisions, string(division))
	}
	if lasts := w.step.Step.Lasts; lasts > 0 {
		d.Ends = w.step.Began + state.Millis(lasts)*1000 // lasts is in seconds
	}
	return w.addNotice(func(x notify.Writer) (state.Notice, error) { return x.Issue(d) })
}

// addNotice commits a notice with the run's mark, even if the exercise ends at this moment.
func (w *stepWork) addNotice(compose func(notify.Writer) (state.Notice, error)) error {
	if !w.committed() { // an earlier attempt at this step may have done it
		n, err := state.Look(w.steps.Record, func(v *state.View) (state.Notice, error) {
			return compose(notify.Writer{View: v, ID: w.id, Now: w.steps.Now()})
		})
		if err != nil {
			return err
		}
		n.Exercise = w.step.Exercise
		if n.Warning != nil && n.Exercise != "" {
			n.Warning.Status = warning.Exercise
		}
		request := state.Signoff{Notice: &n, Run: w.step.Run, Step: w.step.N}
		switch err := w.steps.Signoffs.Hold(w.ctx, w.actor, w.id, request); {
		case errors.Is(err, state.ErrSignoffWaits):
			return nil // the record finishes the step when the request is decided
		case err != nil:
			return err
		}
		if err := w.propose(command.NoticeAdd, n); err != nil {
			return err
		}
	}
	w.out.Objects = []fusion.ID{w.id}
	return nil
}
