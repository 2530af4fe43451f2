package situation

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// arrivesWithin is how long a report may be on its way over a working link before it is listed.
const arrivesWithin = state.Millis(30_000)

// reports lists the signed reports that haven't arrived at the site above.
func (g *gathering) reports() error {
	all, err := g.v.UnarrivedReports()
	var items []wire.SituationItem
	for _, r := range all {
		s, err := g.reader.Report(r)
		if err != nil {
			return err
		}
		if s.State == delivery.Unreachable || r.To != 0 && g.out.Time-r.Signed > arrivesWithin {
			items = append(items, wire.SituationItem{ID: r.ID.String(), State: string(s.State),
				What: state.MarkedText(r.Exercise, r.Form.Title), Where: r.ToName, Since: r.Signed})
		}
	}
	g.add("report", longest(items))
	return err
}

// warnings lists the open warnings and call lists that haven't reached somebody, or still wait for a confirmation.
func (g *gathering) warnings() error {
	open, err := g.v.OpenNotices()
	var warnings, callLists []wire.SituationItem
	for _, id := range open {
		n, err := g.v.Notice(id)
		if err != nil {
			return err
		}
		if !n.Kind.Warns() && n.Kind != state.CallList {
			continue
		}
		s, err := g.reader.Notice(n)
		tally, uncounted := g.v.NoticeTally(id)
		if err := cmp.Or(err, uncounted); err != nil {
			return err
		}
		x := wire.SituationItem{ID: id.String(), What: n.Title, Exercise: n.Exercise, Since: n.At,
			Count: s.People.Unreachable + s.Sites.Unreachable, Names: namesOf(s.Unreached),
			ToCall: tally.ToCall, Overdue: tally.Overdue}
		switch {
		case x.Count+x.ToCall == 0:
		case n.Kind.Warns():
			warnings = append(warnings, x)
		default:
			callLists = append(callLists, x)
		}
	}
	// A plan starts many call lists, which would push a new warning off the screen.
	g.add("warning", append(longest(warnings), longest(callLists)...))
	return err
}

// steps lists the steps of running plans that haven't reached somebody.
func (g *gathering) steps() error {
	runs, err := g.v.OpenRuns()
	var items []wire.SituationItem
	for _, run := range runs {
		steps, err := g.v.RunSteps(run.ID)
		if err != nil {
			return err
		}
		for _, step := range steps {
			if !stillCounts(step, run, steps) {
				continue
			}
			summaries, err := g.reader.Steps([]state.RunStep{step})
			if err != nil {
				return err
			}
			if len(summaries) == 0 || summaries[0].State != delivery.Unreachable {
				continue
			}
			s := summaries[0]
			items = append(items, wire.SituationItem{ID: step.ID().String(), What: state.MarkedText(step.Exercise, step.Step.Title),
				Since: step.Began, Count: len(s.Unreached) + s.More, Names: namesOf(s.Unreached)})
		}
	}
	g.add("step", longest(items))
	return err
}

// stillCounts reports whether a step has acted at the present level, and wasn't repeated since.
func stillCounts(step state.RunStep, run state.PlanRun, all []state.RunStep) bool {
	acted := step.State == state.StepDone || step.State == state.StepAsked
	return acted && step.Step.Level >= run.Level &&
		!slices.ContainsFunc(all, func(other state.RunStep) bool { return other.Repeats == step.N })
}

// addBeyondList adds what an order's list doesn't show: the sites that aren't reached, and people it has no room for.
func (g *gathering) addBeyondList(x *wire.SituationItem, order state.RollCall) error {
	s, err := g.reader.Order(order)
	sites := slices.DeleteFunc(s.Unreached, func(u delivery.Unreached) bool { return u.Site == 0 })
	x.Of, x.Count = s.People.Meant(), s.People.Meant()-s.People.Confirmed
	x.SignalOnly = s.SignalOnly[:min(len(s.SignalOnly), mostNames)]
	if x.Names = append(namesOf(sites), x.Names...); len(sites) > 0 {
		x.State = "late"
	} else if s.Done {
		x.State = "confirmed"
	}
	return err
}

func namesOf(list []delivery.Unreached) (names []string) {
	for _, u := range list {
		names = append(names, cmp.Or(u.Name, fmt.Sprint("#", u.Site)))
	}
	return names
}
