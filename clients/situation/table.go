package situation

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/duty/toll"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// This file makes the leader's table. Each call for help, incident and answer counts in one row, so the rows add up.

// lateAfter is the age at which a figure is late. Townships report at least that often on a bad night.
const lateAfter = state.Millis(2 * 3600_000)

// calls is the key of the open calls for help among a row's figures. The other keys are those of package toll.
const calls = "calls"

// table is the leader's table while it is added up, for real events or for an exercise.
type table struct {
	rows []*wire.SituationRow // of the sites directly below
	own  *wire.SituationRow   // of this site
	// reported has the reports' sums for the whole area, of the people who were moved and who must be.
	reported map[string]wire.SituationFigure
	rowOf    map[fusion.Site]*wire.SituationRow // of every site below
}

// leadersTable runs after the incidents are read. It also gives released screens their totals.
func (g *collector) leadersTable() error {
	notices, err := g.recentWarnings()
	orders, ordersErr := g.countedOrders()
	if err := cmp.Or(err, ordersErr); err != nil {
		return err
	}
	if g.out.Table, g.out.Totals, err = g.addUp("", notices, orders); err != nil || g.out.Exercise == "" {
		return err
	}
	played, totals, err := g.addUp(g.out.Exercise, notices, orders)
	g.out.ExerciseTotals = totals
	if g.out.Totals.Figures == nil && g.out.Table.Total.Figures[calls].Count == 0 {
		g.out.Table = played
	}
	return err
}

func (g *collector) addUp(
	exercise string, notices []state.Notice, orders []state.RollCall,
) (wire.SituationTable, wire.SituationTotals, error) {
	t := g.newTable()
	t.addCalls(g.queue, exercise)
	var callsErr error
	if exercise == "" {
		callsErr = t.addToldCalls(g.view, g.queue)
	}
	var totals wire.SituationTotals
	for _, x := range g.tolls {
		if x.exercise == exercise {
			t.addIncident(x)
			totals.Incidents++
			state.SetIf(&totals.Unsigned, totals.Unsigned+1, x.unsigned)
		}
	}
	t.addHeadCounts(orders, exercise)
	isOther := func(n state.Notice) bool { return n.Exercise != exercise }
	err := t.addAnswers(g.view, slices.DeleteFunc(slices.Clone(notices), isOther))
	t.addRest(toll.ToMove, t.reported[toll.ToMove])
	out := t.finish(g.out.Time)
	out.Exercise = exercise
	for key, x := range out.Total.Figures {
		if key != calls && key != toll.ToMove {
			if totals.Figures == nil {
				totals.Figures = make(map[string]int)
			}
			totals.Figures[key] = x.Count
		}
	}
	totals.MovedByAnswers = totals.Figures[toll.Moved] > t.reported[toll.Moved].Count
	return out, totals, cmp.Or(callsErr, err)
}

func newRow(site fusion.Site, name, link string) *wire.SituationRow {
	return &wire.SituationRow{Site: site, Name: name, State: link, Figures: map[string]wire.SituationFigure{}}
}

// newTable makes the empty rows. The tree lists each site after its parent.
func (g *collector) newTable() *table {
	t := &table{own: newRow(g.self, g.out.Site, "here"), rowOf: map[fusion.Site]*wire.SituationRow{},
		reported: map[string]wire.SituationFigure{}}
	for _, x := range g.tree {
		row := t.rowOf[x.Parent]
		if x.Parent == g.self {
			row = newRow(x.Site, x.Name, x.State)
			t.rows = append(t.rows, row)
		} else if row == nil {
			continue
		} else if isCut(x.State) && x.Behind == 0 {
			row.CutBelow++
		}
		t.rowOf[x.Site] = row
		row.Delayed = row.Delayed || x.Thin || isCut(x.State)
	}
	for _, x := range g.Sites { // our own links are known sooner than the tree's routes
		if row := t.rowOf[x.Site]; row != nil && x.Thin {
			row.Delayed = true
		}
	}
	return t
}

// isCut reports whether nothing comes from a site whose link is in that state.
func isCut(link string) bool {
	return slices.Contains([]string{"cut_off", "expelled", "stalled", "one_way"}, link)
}

func (t *table) row(site fusion.Site) *wire.SituationRow { return cmp.Or(t.rowOf[site], t.own) }

// addCalls counts the queue's open calls for help.
func (t *table) addCalls(items []queue.QueueItem, exercise string) {
	for _, item := range items {
		if p := item.Lead; item.IsOpenCall() && p.Exercise == exercise {
			row := t.row(p.Site())
			x := row.Figures[calls]
			row.Figures[calls] = wire.SituationFigure{Count: x.Count + 1, At: state.Earliest(x.At, p.Since)}
			if p.TakenBy == "" {
				row.Untaken++
			}
		}
	}
}

// addToldCalls adds the calls that the sites below have open and our queue lacks, since most never climb. A site of
// release 0.4 doesn't tell of them.
func (t *table) addToldCalls(v *state.View, items []queue.QueueItem) error {
	conditions, err := v.Conditions()
	untakenHere, keysErr := kv.Ask(v.Reader(), func(r kv.Source) map[uint32]bool { return keysOfCalls(r, items) })
	told := map[*wire.SituationRow]state.OpenCalls{}
	for _, c := range conditions {
		row, n := t.rowOf[c.Site], c.Condition.Calls
		if row == nil || n == nil {
			continue
		}
		x := row.Figures[calls]
		for _, call := range n.First {
			if !slices.ContainsFunc(call.Keys, func(key uint32) bool { _, has := untakenHere[key]; return has }) {
				x.Count++
			}
			if call.Untaken && !slices.ContainsFunc(call.Keys, func(key uint32) bool { return untakenHere[key] }) {
				row.Untaken++
			}
		}
		row.Figures[calls] = wire.SituationFigure{Count: x.Count, At: state.Earliest(x.At, n.Since)}
		told[row] = state.OpenCalls{Count: told[row].Count + n.Count, Untaken: told[row].Untaken + n.Untaken}
	}
	for row, n := range told { // a site with very many calls lists only the first
		x := row.Figures[calls]
		x.Count, row.Untaken = max(x.Count, n.Count), max(row.Untaken, n.Untaken)
		row.Figures[calls] = x
		row.Untaken = min(row.Untaken, x.Count)
	}
	return cmp.Or(err, keysErr)
}

// keysOfCalls has the keys of the real calls for help in a queue, each with whether its call is untaken.
func keysOfCalls(r kv.Source, items []queue.QueueItem) map[uint32]bool {
	untaken := map[uint32]bool{}
	for _, item := range items {
		if item.IsOpenCall() && item.Lead.Exercise == "" {
			m, _ := matter.Get(r, item.ID)
			for _, key := range queue.CallKeys(r, m) {
				untaken[key] = untaken[key] || item.IsUntakenLife()
			}
		}
	}
	return untaken
}

// incidentToll is an open incident that has figures.
type incidentToll struct {
	senders  []fusion.Site // the sites of its incoming reports, the first one first
	figures  map[string]toll.Figure
	unsigned bool
	exercise string
}

func senderOf(r state.Report) fusion.Site { return cmp.Or(r.Site, r.Unit.Site()) }

// noteToll keeps an incident's figures for the table, and returns them.
func (g *collector) noteToll(incident state.Incident) (map[string]int, error) {
	reports, err := g.view.Reports(incident.ID)
	x := incidentToll{exercise: incident.Exercise}
	for _, r := range slices.Backward(reports) {
		if r.Incoming {
			x.senders = append(x.senders, senderOf(r))
		}
	}
	if x.figures, x.unsigned = toll.Dated(reports); len(x.figures) == 0 {
		return nil, err
	}
	g.tolls = append(g.tolls, x)
	return toll.Counts(x.figures), err
}

// addIncident counts an incident for the first site below that has reported it.
func (t *table) addIncident(x incidentToll) {
	row := t.own
	for _, site := range slices.Backward(x.senders) {
		row = cmp.Or(t.rowOf[site], row)
	}
	row.Unsigned = row.Unsigned || x.unsigned
	for key, f := range x.figures {
		if key == toll.Moved || key == toll.ToMove {
			t.reported[key] = plus(t.reported[key], f)
			if len(x.senders) == 0 { // the duty room's own figure may include the townships'
				continue
			}
		}
		row.Figures[key] = plus(row.Figures[key], f)
	}
}

func plus(sum wire.SituationFigure, f toll.Figure) wire.SituationFigure {
	return wire.SituationFigure{Count: sum.Count + f.Count, At: max(sum.At, f.At)}
}

// finish marks what is late, sorts the rows and adds them up.
func (t *table) finish(now state.Millis) wire.SituationTable {
	slices.SortStableFunc(t.rows, func(a, b *wire.SituationRow) int { return slices.Compare(gravity(b), gravity(a)) })
	out := wire.SituationTable{Total: *newRow(0, "", "")}
	for _, row := range append(t.rows, t.own) {
		if _, has := row.Figures[calls]; !has && !isCut(row.State) { // silence from a cut site doesn't mean none
			row.Figures[calls] = wire.SituationFigure{}
		}
		for key, x := range row.Figures {
			x.Late = row.Delayed || (key != calls && now-x.At > lateAfter)
			row.Figures[key] = x
		}
		out.Rows = append(out.Rows, *row)
		addRow(&out.Total, *row)
	}
	for key, sum := range out.Total.Figures {
		sum.AtLeast = slices.ContainsFunc(out.Rows, func(row wire.SituationRow) bool { return lacks(row, key) })
		out.Total.Figures[key] = sum
	}
	return out
}

// gravity is greater for a row that the leader should see sooner.
func gravity(row *wire.SituationRow) []int {
	count := func(key string) int { return row.Figures[key].Count }
	cut, delayed := 0, 0
	state.SetIf(&cut, 1, isCut(row.State))
	state.SetIf(&delayed, 1, row.Delayed)
	return []int{row.Untaken, count(calls), count("trapped") + count("missing"), count("dead"), cut,
		count("injured"), delayed}
}

func addRow(total *wire.SituationRow, row wire.SituationRow) {
	total.Untaken += row.Untaken
	total.Delayed, total.Unsigned = total.Delayed || row.Delayed, total.Unsigned || row.Unsigned
	for key, x := range row.Figures {
		sum := total.Figures[key]
		total.Figures[key] = wire.SituationFigure{Count: sum.Count + x.Count, At: state.Earliest(sum.At, x.At),
			Late: sum.Late || x.Late}
	}
}

// lacks reports whether a row may have people whom a total doesn't count. A site that can report and doesn't is
// taken to have none.
func lacks(row wire.SituationRow, key string) bool {
	_, has := row.Figures[key]
	return !has && (row.Delayed || (key == toll.ToMove && row.Figures[toll.Moved].Count > 0))
}
