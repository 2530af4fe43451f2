package agree

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

const (
	patience     = 12 * time.Second // for the sites to agree with the model, once nothing is on its way
	linkPatience = 90 * time.Second // for a link or a site to return
)

// The figures.
const (
	vanished  = "vanished"  // something that is owed has no row, or words or a result are lost
	doubled   = "doubled"   // one thing has several rows
	disagreed = "disagreed" // any other difference
)

// finding is a difference between the model and a site. It has no subject if it is about a row of nobody's.
type finding struct {
	figure  string
	subject *subject
	what    string
}

// sight is what a site's API says.
type sight struct {
	queue  wire.Queue
	alerts struct{ Items []state.Alert }
	orders struct{ Items []state.RollCall }
	screen struct{ Queue wire.SituationQueue }
	ended  json.RawMessage
}

// isModelled leaves out the rows that follow from the clock.
func isModelled(p queue.QueuePart) bool { return p.Kind != queue.Deadline && p.Kind != queue.DarkSite }

func (s *subject) owns(p queue.QueuePart) bool {
	return isModelled(p) && strings.Contains(p.Who+p.Words, s.mark)
}

// rowsOf returns the rows about a subject, each with only that subject's parts.
func (v *sight) rowsOf(s *subject) (rows []queue.QueueItem) {
	for _, row := range v.queue.Items {
		row.Parts = slices.DeleteFunc(slices.Clone(row.Parts), func(p queue.QueuePart) bool { return !s.owns(p) })
		if len(row.Parts) > 0 {
			rows = append(rows, row)
		}
	}
	return rows
}

func (v *sight) alertsOf(s *subject, states ...state.AlertState) []state.Alert {
	return slices.DeleteFunc(slices.Clone(v.alerts.Items), func(a state.Alert) bool {
		return !strings.Contains(a.Text, s.mark) || !slices.Contains(states, a.State)
	})
}

func (v *sight) orderOf(s *subject) state.RollCall {
	for _, o := range v.orders.Items {
		if strings.Contains(o.Order, s.mark) {
			return o
		}
	}
	return state.RollCall{}
}

// aspect is one part of the API, and its comparison.
type aspect struct {
	path    string
	into    func(*sight) any
	compare func(v *sight, s *subject, at int) (figure, what string)
}

const screenPath = "/situation"

func (n *night) aspects() []aspect {
	ended := "/matters?limit=200"
	if !n.hasMatters {
		ended = "/alerts?limit=200"
	}
	return []aspect{
		{"/queue?limit=200", func(v *sight) any { return &v.queue }, (*sight).compareRows},
		{"/alerts?open=1", func(v *sight) any { return &v.alerts }, (*sight).compareAlerts},
		{"/roll-calls", func(v *sight) any { return &v.orders }, (*sight).compareList},
		{ended, func(v *sight) any { return &v.ended }, (*sight).compareResults},
		{screenPath, func(v *sight) any { return &v.screen }, (*sight).compareScreen},
	}
}

// compare waits until both sites agree with the model, and counts the differences that remain.
func (n *night) compare(ctx context.Context) error {
	began := time.Now()
	lastMoved := began
	return harness.Poll(ctx, 150*time.Millisecond, func() (bool, error) {
		if n.isInTransit(ctx) {
			if lastMoved = time.Now(); time.Since(began) > linkPatience {
				return false, errors.New("the sites don't acknowledge each other's ops")
			}
			return false, nil
		}
		found, err := n.look(ctx)
		if err != nil || len(found) == 0 || time.Since(lastMoved) < patience {
			return len(found) == 0, err
		}
		for _, f := range found {
			n.count(f)
		}
		return false, nil // the other subjects' later aspects are still to be compared
	})
}

// look reads both sites, up to the first aspect that differs.
func (n *night) look(ctx context.Context) (found []finding, _ error) {
	n.seen = [2]*sight{{}, {}}
	for _, a := range n.aspects() {
		for at, p := range n.places {
			reader := p.desks[0]
			if a.path == screenPath {
				reader = p.screen
			}
			if err := n.get(ctx, reader, a.path, a.into(n.seen[at])); err != nil {
				return nil, err
			}
			for _, s := range n.subjects {
				if figure, what := a.compare(n.seen[at], s, at); figure != "" && !s.spoiled {
					found = append(found, finding{figure, s, fmt.Sprintf("%s, %s: %s", p.name, a.path, what)})
				}
			}
		}
		if len(found) > 0 {
			return found, nil
		}
	}
	return n.strayRows(), nil
}

func (n *night) strayRows() (found []finding) {
	for at, v := range n.seen {
		for _, row := range v.queue.Items {
			isKnown := func(s *subject) bool { return slices.ContainsFunc(row.Parts, s.owns) }
			what := fmt.Sprintf("%s has a row %s of kind %s about nobody", n.places[at].name, row.ID, row.Lead.Kind)
			if isModelled(row.Lead) && !slices.ContainsFunc(n.subjects, isKnown) && !n.counted[what] {
				found = append(found, finding{disagreed, nil, what})
			}
		}
	}
	return found
}

func (v *sight) compareRows(s *subject, at int) (figure, what string) {
	rows, m := v.rowsOf(s), &s.matters[at]
	switch isOwed := m.isOpen() || s.order[at] != nil; {
	case len(rows) > 1:
		return doubled, fmt.Sprintf("%d rows: %s", len(rows), describe(rows))
	case len(rows) == 0 && isOwed:
		return vanished, fmt.Sprintf("no row, want %+v", *m)
	case len(rows) == 0:
		return "", ""
	case !isOwed:
		return disagreed, "nothing is owed, but it has " + describe(rows)
	case s.order[at] != nil:
		return compareOrder(rows[0], s.order[at])
	}
	row := rows[0]
	for _, p := range m.parts {
		isShown := func(x queue.QueuePart) bool {
			return strings.Contains(x.Words, p.words) || x.Kind == support && p.kind == support
		}
		if (p.isOwed() || (p.kind == said && at == s.home && m.isLive())) && !slices.ContainsFunc(row.Parts, isShown) {
			return vanished, fmt.Sprintf("%q is not in %s", p.words, describe(rows))
		}
	}
	taker, _, _ := strings.Cut(row.Lead.TakenBy, "@")
	if string(row.Lead.Kind) != m.kind() || taker != m.shownTaker() || (m.isLive() && (row.Safe != 0) != m.safe) {
		return disagreed, fmt.Sprintf("want %s, taken by %q, safe %t; it has %s", m.kind(), m.shownTaker(), m.safe,
			describe(rows))
	}
	return "", ""
}

func compareOrder(row queue.QueueItem, a *account) (figure, what string) {
	silent := 0
	for _, has := range a.answered {
		if !has {
			silent++
		}
	}
	p := row.Lead
	if a.undelivered != (p.Kind == callOff) || (!a.undelivered && (p.Count != silent || p.Total != len(a.answered))) {
		return disagreed, fmt.Sprintf("want %d of %d unconfirmed, call-off owed %t; it has %s with %d of %d", silent,
			len(a.answered), a.undelivered, p.Kind, p.Count, p.Total)
	}
	return "", ""
}

// parentStage is the stage of an alert for which the site above was asked.
const parentStage = 3

// compareAlerts wants an untaken alert for just those things that wait.
func (v *sight) compareAlerts(s *subject, at int) (figure, what string) {
	m, sounding := &s.matters[at], v.alertsOf(s, state.AlertRaised)
	for _, p := range m.parts {
		hasIt := func(a state.Alert) bool {
			return strings.Contains(a.Text, p.words) && (at == county || a.Stage >= parentStage || len(a.Calls) > 0)
		}
		if p.sounds && !slices.ContainsFunc(sounding, hasIt) {
			return disagreed, fmt.Sprintf("no alert sounds and climbs for %q", p.words)
		}
	}
	if len(sounding) > 0 && !m.sounds() {
		return disagreed, fmt.Sprintf("%q sounds, but nothing waits", sounding[0].Text)
	}
	if taken := v.alertsOf(s, state.AlertAcknowledged); len(taken) > 0 && !m.isLive() {
		return disagreed, fmt.Sprintf("%q is open, but its matter is over", taken[0].Text)
	}
	return "", ""
}

func (v *sight) compareList(s *subject, at int) (figure, what string) {
	a, list := s.order[at], v.orderOf(s)
	if a == nil || a.undelivered {
		return "", ""
	}
	for u, has := range a.answered {
		entries := slices.DeleteFunc(slices.Clone(list.Called), func(e state.RollEntry) bool {
			return e.Unit != u.unit
		})
		switch {
		case len(entries) == 0:
			return vanished, u.name + " isn't listed"
		case len(entries) > 1:
			return doubled, u.name + " is listed twice"
		case (entries[0].State == state.RollAnswered) != has:
			return disagreed, fmt.Sprintf("%s is %s", u.name, entries[0].State)
		}
	}
	return "", ""
}

func (v *sight) compareResults(s *subject, at int) (figure, what string) {
	kept := string(v.ended)
	for _, row := range v.rowsOf(s) {
		kept += fmt.Sprint(row.Results)
	}
	for _, result := range s.results[at] {
		if !strings.Contains(kept, result) {
			return vanished, fmt.Sprintf("the result %q isn't kept", result)
		}
	}
	return "", ""
}

// compareScreen wants the large screen to have the queue's rows, which already agree with the model.
func (v *sight) compareScreen(s *subject, at int) (figure, what string) {
	shown := v.screen.Queue
	for _, row := range v.rowsOf(s) {
		i := slices.IndexFunc(shown.Items, func(x wire.SituationMatter) bool { return x.ID == row.ID })
		if i < 0 {
			return vanished, "the screen lacks " + describe([]queue.QueueItem{row})
		}
		got, want := shown.Items[i].Lead.TakenBy, s.matters[at].shownTaker()
		if !strings.Contains(got, want) || (got == "") != (want == "") || shown.Total != v.queue.Total {
			return disagreed, fmt.Sprintf("the screen has %d rows and the taker %q, want %d and %q", shown.Total, got,
				v.queue.Total, want)
		}
	}
	return "", ""
}

func describe(rows []queue.QueueItem) (s string) {
	for _, row := range rows {
		s += fmt.Sprintf("[%s, taken by %q, safe %t:", row.Lead.Kind, row.Lead.TakenBy, row.Safe != 0)
		for _, p := range row.Parts {
			s += fmt.Sprintf(" (%s %s %q, unread %t, over %t, taken by %q)", p.Kind, p.Object, p.Words, p.Unread,
				p.Over, p.TakenBy)
		}
		s += "]"
	}
	return s
}
