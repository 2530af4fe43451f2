package situation

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/toll"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// movedFor is how long answers count after a warning's last message or an order's calling, since people don't return
// at once.
const movedFor = state.Millis(3 * 24 * 3600_000)

// addAnswers completes the moved people by the answers to warnings, after the incidents are added. Reports, and the
// answers to each warning, count the same people, so only the largest sum counts.
func (t *table) addAnswers(v *state.View, notices []state.Notice) error {
	whole := t.reported[toll.Moved]
	for _, n := range notices {
		answers, err := v.MovedAnswers(n)
		told, toldErr := v.MovedSums(n)
		if err := cmp.Or(err, toldErr); err != nil {
			return err
		}
		byRow := map[*wire.SituationRow]state.MovedAnswers{}
		for _, a := range answers {
			if row := t.row(a.Site); row != t.own || !coversOtherRows(a) {
				byRow[row] = append(byRow[row], a)
			}
		}
		all := sumOf(answers)
		for _, row := range append(slices.Clip(t.rows), t.own) {
			sum := sumOf(byRow[row])
			if x := told[row.Site]; x.At > sum.At { // the answers themselves still wait for a fast link
				all.Count -= max(sum.Count-x.People, 0)
				sum = wire.SituationFigure{Count: x.People, At: x.At}
			}
			if sum.At != 0 {
				row.Figures[toll.Moved] = larger(row.Figures[toll.Moved], sum)
			}
		}
		whole = larger(whole, all)
	}
	t.addRest(toll.Moved, whole)
	return nil
}

// addHeadCounts raises each row to the head counts that its people gave for orders. Reports and the answers to
// warnings count the same people, so nothing is added to those.
func (t *table) addHeadCounts(orders []state.RollCall, exercise string) {
	lists := map[*wire.SituationRow][][]state.RollEntry{}
	for _, order := range orders {
		if order.Exercise != exercise {
			continue
		}
		byRow := map[*wire.SituationRow][]state.RollEntry{}
		for _, e := range order.Called {
			row := t.row(e.Unit.Site())
			byRow[row] = append(byRow[row], e)
		}
		for row, list := range byRow {
			lists[row] = append(lists[row], list)
		}
	}
	for row, ofRow := range lists {
		if sum := sumOfLists(ofRow); sum.At != 0 {
			row.Figures[toll.Moved] = larger(row.Figures[toll.Moved], sum)
		}
	}
}

// sumOfLists adds up the head counts of several orders. Orders to the same people move the same villagers, whoever
// counts them. So a person counts only on the list with the largest sum that has them.
func sumOfLists(lists [][]state.RollEntry) (sum wire.SituationFigure) {
	slices.SortStableFunc(lists, func(a, b []state.RollEntry) int { return cmp.Compare(movedOn(b), movedOn(a)) })
	listed := map[fusion.Number]bool{}
	for _, list := range lists {
		for _, e := range list {
			if e.Counted != 0 && !listed[e.Unit] {
				sum = plus(sum, toll.Figure{Count: e.Moved, At: e.Counted})
			}
		}
		for _, e := range list {
			listed[e.Unit] = true
		}
	}
	return sum
}

func movedOn(list []state.RollEntry) (people int) {
	for _, e := range list {
		people += e.Moved
	}
	return people
}

// countedOrders lists the standing and the recent orders that have a head count. An order may come twice, and
// sumOfLists counts it once.
func (g *collector) countedOrders() (orders []state.RollCall, err error) {
	standing, err := state.Collect(g.view.StandingOrders(g.out.Time))
	recent, recentErr := state.Collect(g.view.RollCallsIn(state.RollCallSpan{From: max(g.out.Time-movedFor, 0)}))
	if err := cmp.Or(err, recentErr); err != nil {
		return nil, err
	}
	for _, order := range slices.Concat(standing, recent) {
		if slices.ContainsFunc(order.Called, func(e state.RollEntry) bool { return e.Counted != 0 }) {
			if order.Called, err = g.view.WithoutDoubles(order.Called); err != nil {
				return nil, err
			}
			orders = append(orders, order)
		}
	}
	return orders, nil
}

// coversOtherRows reports whether an answer at this site may include what the sites below have counted.
func coversOtherRows(a state.MovedAnswer) bool {
	return a.Answers.Moved.Whole && a.Division.Level() < warning.Village
}

// addRest gives this site's own row the people whom a figure for the whole area has beyond all rows.
func (t *table) addRest(key string, whole wire.SituationFigure) {
	own, isKnown := t.own.Figures[key]
	for _, row := range t.rows {
		x, has := row.Figures[key]
		whole.Count, isKnown = whole.Count-x.Count, isKnown || has
	}
	if whole.Count > own.Count || (!isKnown && whole.At != 0) {
		t.own.Figures[key] = whole
	}
}

func sumOf(answers state.MovedAnswers) wire.SituationFigure {
	people, at := answers.Sum()
	return wire.SituationFigure{Count: people, At: at}
}

// larger returns the later of two equal figures.
func larger(a, b wire.SituationFigure) wire.SituationFigure {
	if cmp.Or(cmp.Compare(a.Count, b.Count), cmp.Compare(a.At, b.At)) < 0 {
		return b
	}
	return a
}

// recentWarnings lists the last message of each warning, which has the answers to all its messages.
func (g *collector) recentWarnings() ([]state.Notice, error) {
	from := max(g.out.Time-movedFor, 0)
	list, err := state.Collect(g.view.NoticesIn(from, g.out.Time+movedFor)) // the leader's clock may be ahead
	for _, w := range g.out.Warnings {
		if !slices.ContainsFunc(list, func(n state.Notice) bool { return n.ID == w.ID }) {
			older, readErr := g.view.Notice(w.ID)
			list, err = append(list, older), cmp.Or(err, readErr)
		}
	}
	isOther := func(n state.Notice) bool { return n.Kind == state.CallList || !n.ReplacedBy.IsZero() }
	return slices.DeleteFunc(list, isOther), err
}
