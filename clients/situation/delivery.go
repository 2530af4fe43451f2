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
func (g *collector) reports() error {
	all, err := g.view.UnarrivedReports()
	var items []wire.SituationItem
	for _, r := range all {
		s, err := g.reader.Report(r)
		if err != nil {
			return err
		}
		hasSiteAbove := r.To != 0 // otherwise the report goes on paper
		late := hasSiteAbove && g.out.Time-r.Signed > arrivesWithin
		if s.State == delivery.Unreachable || late {
			items = append(items, wire.SituationItem{ID: r.ID.String(), State: string(s.State),
				What: state.MarkedText(r.Exercise, r.Form.Title), Where: r.ToName, Since: r.Signed})
		}
	}
	g.add("report", oldestFirst(items))
	return err
}

// warnings lists the open warnings and call lists that haven't reached somebody, or still wait for a confirmation.
func (g *collector) warnings() error {
	open, err := g.view.OpenNotices()
	var warnings, callLists []wire.SituationItem
	for _, id := range open {
		n, err := g.view.Notice(id)
		if err != nil {
			return err
		}
		if !n.Kind.Warns() && n.Kind != state.CallList {
			continue
		}
		s, err := g.reader.Notice(n)
		tally, tallyErr := g.view.NoticeTotals(n)
		if err := cmp.Or(err, tallyErr); err != nil {
			return err
		}
		item := wire.SituationItem{ID: id.String(), What: n.Title, Exercise: n.Exercise, Since: n.At,
			Count: s.People.Unreachable + s.Sites.Unreachable, Names: namesOf(s.Unreached),
			ToCall: tally.ToCall, Overdue: tally.Overdue}
		for _, x := range s.Unreached {
			if x.Reason == delivery.NotPublished { // an outlet or a group, which is neither a person nor a site
				item.Count++
			}
		}
		switch {
		case item.Count+item.ToCall == 0: // nothing to show
		case n.Kind.Warns():
			warnings = append(warnings, item)
		default:
			callLists = append(callLists, item)
		}
	}
	// A plan starts many call lists, which would push a new warning off the screen.
	g.add("warning", append(oldestFirst(warnings), oldestFirst(callLists)...))
	return err
}

// steps lists the steps of running plans that haven't reached somebody.
func (g *collector) steps() error {
	runs, err := g.view.OpenRuns()
	var items []wire.SituationItem
	for _, run := range runs {
		steps, err := g.view.RunSteps(run.ID)
		if err != nil {
			return err
		}
		for _, step := range steps {
			if !g.reader.MayNeedSomebody(step, run, steps) {
				continue
			}
			s, _, err := g.reader.StepWithTrouble(step, run, steps)
			if err != nil {
				return err
			}
			if s.Trouble == "" || len(s.Unreached)+s.More == 0 {
				continue
			}
			items = append(items, wire.SituationItem{ID: step.ID().String(), What: state.MarkedText(step.Exercise, step.Step.Title),
				Since: step.Began, Count: len(s.Unreached) + s.More, Names: namesOf(s.Unreached)})
		}
	}
	g.add("step", oldestFirst(items))
	return err
}

// addDelivery adds the sites that an order doesn't reach, and those who may lack its words.
func (g *collector) addDelivery(item *wire.SituationItem, order state.RollCall) error {
	s, err := g.reader.Order(order)
	isPerson := func(u delivery.Unreached) bool { return u.Site == 0 }
	sites := slices.DeleteFunc(s.Unreached, isPerson)
	// SignalOnly names those who confirmed the signal by a key, but gave no receipt for the order's text.
	item.SignalOnly = s.SignalOnly[:min(len(s.SignalOnly), maxNames)]
	item.Names = append(namesOf(sites), item.Names...)
	if len(sites) > 0 {
		item.State = "late"
	} else if s.Done {
		item.State = "confirmed"
	}
	return err
}

func namesOf(list []delivery.Unreached) (names []string) {
	for _, u := range list {
		names = append(names, cmp.Or(u.Name, fmt.Sprint("#", u.Site)))
	}
	return names
}
