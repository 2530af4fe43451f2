package plan

import (
	"cmp"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// manualReview collects what people did in an exercise without a plan or the scenario.
type manualReview struct {
	view     *state.View
	exercise state.Exercise
	until    state.Millis
	scripted map[fusion.ID]bool // what steps and injects have made
	lines    []ReviewLine
}

// reviewByHand lists the warnings, call lists, orders, incidents and alerts that people began themselves.
// Alerts are listed only if withAlerts is set, since the list would reveal which other alerts are scripted.
func reviewByHand(v *state.View, x state.Exercise, runs []state.PlanRun, withAlerts bool) ([]ReviewLine, error) {
	h := &manualReview{view: v, exercise: x, until: exclusiveEnd(x),
		scripted: make(map[fusion.ID]bool)}
	err := errors.Join(h.findScripted(runs), h.notices(), h.orders(), h.incidents())
	if withAlerts {
		err = errors.Join(err, h.alerts())
	}
	slices.SortStableFunc(h.lines, func(a, b ReviewLine) int { return cmp.Compare(a.Due, b.Due) })
	for i := range h.lines {
		h.lines[i].N = i + 1
	}
	return h.lines, err
}

func (h *manualReview) findScripted(runs []state.PlanRun) error {
	for _, r := range runs {
		steps, err := h.view.RunSteps(r.ID)
		if err != nil {
			return err
		}
		for _, s := range steps {
			for _, id := range s.Result.Objects {
				h.scripted[id] = true
			}
			h.scripted[s.Result.Notice] = true
		}
	}
	injects, err := h.view.Injects(h.exercise.ID)
	for _, i := range injects {
		h.scripted[i.Object] = true
	}
	return err
}

// add adds a line if its object belongs to the exercise, and no step or inject has made it.
func (h *manualReview) add(id fusion.ID, mark string, l ReviewLine) {
	during := l.Due >= h.exercise.Began && l.Due < h.until
	if mark != h.exercise.Name || h.scripted[id] || !during {
		return
	}
	l.State = state.StepDone
	if l.Answered < l.Asked {
		l.State = state.StepAsked
	}
	h.lines = append(h.lines, l)
}

func (h *manualReview) notices() error {
	list, err := state.Collect(h.view.NoticesIn(h.exercise.Began, h.until))
	for _, n := range list {
		if !n.About.IsZero() {
			continue // the system's own call to a superior
		}
		tally, err := h.view.NoticeTotals(n)
		if err != nil {
			return err
		}
		l := ReviewLine{Kind: "warning", Title: n.Title, By: n.By, Due: n.At, Asked: tally.Listed, Answered: tally.Confirmed}
		if n.Warning == nil {
			l.Kind = "call_list"
		}
		h.add(n.ID, n.Exercise, l)
	}
	return err
}

func (h *manualReview) orders() error {
	list, err := state.Collect(h.view.RollCallsIn(state.RollCallSpan{From: h.exercise.Began}))
	for _, r := range list {
		if r, err = h.view.Account(r); err != nil {
			return err
		}
		l := ReviewLine{Kind: "order", Title: r.Order, By: r.By, Due: r.Start, Asked: r.Totals.Meant,
			Answered: r.Totals.Confirmed}
		if !r.IsOrder() {
			l.Kind, l.Title = "roll_call", "点名"
		}
		for _, e := range r.Called {
			if l.Answered == l.Asked {
				l.Ended = max(l.Ended, e.At)
			}
		}
		h.add(r.ID, r.Exercise, l)
	}
	return err
}

func (h *manualReview) incidents() error {
	list, err := state.Collect(h.view.IncidentsIn(h.exercise.Began, h.until))
	for _, x := range list {
		h.add(x.ID, x.Exercise, ReviewLine{Kind: "incident", Title: x.Title, By: x.By, Due: x.Opened, Ended: x.Closed})
	}
	return err
}

func (h *manualReview) alerts() error {
	list, err := state.Collect(h.view.AlertsIn(h.exercise.Began, h.until))
	names := &Names{view: h.view}
	for _, a := range list {
		if a.Carries != "" || !a.Into.IsZero() {
			continue // nobody has called for help, or a later alert has taken its place
		}
		taken := firstTaken(a)
		l := ReviewLine{Kind: "alert", Title: cmp.Or(names.Name(a.Unit), a.Unit.String()), Note: a.Text, By: taken.By,
			Due: a.Raised, Ended: taken.At, Asked: 1}
		if taken.At != 0 {
			l.Answered = 1
		}
		h.add(a.ID, a.Exercise, l)
	}
	return err
}

// firstTaken tells when and by whom an alert was first taken or closed. The exercise's end doesn't count.
func firstTaken(a state.Alert) state.ReceiptStep {
	if a.AckedAt != 0 || a.Result == state.EndedWithExercise {
		return state.ReceiptStep{At: a.AckedAt, By: a.AckedBy}
	}
	return state.ReceiptStep{At: a.ClearedAt, By: a.ClearedBy}
}

// manualKindLabels are the names of the kinds in a review's table.
var manualKindLabels = map[string]string{
	"warning": "预警", "call_list": "叫应", "order": "撤离令", "roll_call": "点名", "incident": "事件", "alert": "求救",
}
