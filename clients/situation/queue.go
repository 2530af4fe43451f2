package situation

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// waiting shows the duty room's queue, also in the rows that released screens know. The words and numbers of texts,
// calls for help and calls stay off the screen, which visitors see.
func (g *collector) waiting() error {
	items, err := queue.Items(g.view, queue.Live{Now: g.out.Time, Alerts: g.Alerts, Dark: g.darkSites(), Reach: g.Reach})
	g.queue = items
	g.matters(items)
	byObject := map[string][]queue.QueuePart{}
	for _, item := range items {
		for _, p := range item.Parts {
			isRepeat := p.Object == queue.MessageObject && !p.Outside && item.Counts[queue.Support] > 0
			if p.Object == queue.AlertObject && p.TakenBy != "" {
				p.TakenBy = cmp.Or(item.Lead.TakenBy, p.TakenBy) // it may have been passed on
			}
			p.TakenBy = matter.NameOf(g.view, item.FarNames, p.TakenBy)
			if !isRepeat && hasReleasedRow(p) {
				byObject[p.Object] = append(byObject[p.Object], p)
			}
		}
	}
	g.add("alert", g.alertRows(byObject[queue.AlertObject]))
	g.add("text", rowsOf(byObject[queue.MessageObject], textRow))
	g.add("support", rowsOf(byObject[queue.UnitObject], supportRow))
	g.add("incoming", rowsOf(byObject[queue.ReportObject], incomingRow))
	g.add("deadline", rowsOf(byObject[queue.IncidentObject], deadlineRow))
	g.add("missed", missedRow(byObject[queue.CallObject]))
	return err
}

// hasReleasedRow reports whether a part is an open alert, or something that nobody has seen. Those rows know no other.
func hasReleasedRow(p queue.QueuePart) bool {
	if p.Object == queue.AlertObject {
		return !p.Over
	}
	return p.Matter.IsZero() || (p.Unread && p.Kind != queue.Said && p.Kind != queue.CallOff)
}

// rowsOf makes a row of each part, in the queue's order.
func rowsOf(parts []queue.QueuePart, row func(queue.QueuePart) wire.SituationItem) (rows []wire.SituationItem) {
	slices.SortStableFunc(parts, queue.ByUrgency)
	for _, p := range parts {
		rows = append(rows, row(p))
	}
	return rows
}

// alertRows puts the untaken alerts first, since a screen counts those from the first rows that it gets.
func (g *collector) alertRows(parts []queue.QueuePart) []wire.SituationItem {
	rows := rowsOf(parts, func(p queue.QueuePart) wire.SituationItem {
		x := wire.SituationItem{ID: p.Key, State: string(state.AlertRaised), Who: p.Who,
			Where: g.name(p.Group), By: p.TakenBy, Since: p.Since, Exercise: p.Exercise}
		if p.TakenBy != "" {
			x.State = string(state.AlertAcknowledged)
		}
		if p.Carrier {
			x.Carries = string(p.Kind)
		} else if x.Zone = p.Kind == queue.Zone; x.Zone {
			x.Who, x.What = zoneName, p.Words
		}
		return x
	})
	slices.SortStableFunc(rows, func(a, b wire.SituationItem) int {
		return cmp.Compare(b.State, a.State) // "raised" > "acknowledged"
	})
	return rows
}

func textRow(p queue.QueuePart) wire.SituationItem {
	x := wire.SituationItem{ID: p.Key, Who: p.Who, Since: p.Since, Count: p.Count}
	if !p.Outside {
		x.State, x.Exercise = "unclear", p.Exercise
		if p.Kind == queue.Plea {
			x.State = "plea"
		}
	}
	return x
}

func supportRow(p queue.QueuePart) wire.SituationItem {
	return wire.SituationItem{ID: p.Key, Who: p.Who, Since: p.Since}
}

func incomingRow(p queue.QueuePart) wire.SituationItem {
	x := wire.SituationItem{ID: p.Key, Who: p.Who, What: state.MarkedText(p.Exercise, p.Words), Since: p.Since}
	if p.Kind == queue.Casualties && p.Exercise == "" {
		x.State = string(p.Kind)
	}
	return x
}

func deadlineRow(p queue.QueuePart) wire.SituationItem {
	report := p.Step
	if report == "unsigned" {
		report = "written"
	}
	return wire.SituationItem{ID: p.Key + "/" + report, State: p.Step, Who: p.Words, Since: p.Since, Due: p.Due,
		Exercise: p.Exercise}
}

func missedRow(calls []queue.QueuePart) []wire.SituationItem {
	if len(calls) == 0 {
		return nil
	}
	first := slices.MinFunc(calls, func(a, b queue.QueuePart) int { return cmp.Compare(a.Since, b.Since) })
	return []wire.SituationItem{{ID: "calls", Count: len(calls), Since: first.Since}}
}

// DarkSites lists the sites that a screen shows as unreachable, for the queue.
func DarkSites(v *state.View, neighbours []wire.SiteState) ([]queue.Silence, error) {
	g := &collector{Live: Live{Sites: neighbours}, view: v}
	err := g.surveyFarSites()
	return g.darkSites(), err
}

func (g *collector) darkSites() (dark []queue.Silence) {
	unreachable, _ := g.siteFaults()
	for _, x := range unreachable {
		site, _ := strconv.Atoi(x.ID) // siteID has written it
		dark = append(dark, queue.Silence{Site: fusion.Site(site), Name: x.Who, Since: x.Since})
	}
	return dark
}

// matters gives the screen the duty room's queue, in its order.
func (g *collector) matters(items []queue.QueueItem) {
	q := wire.SituationQueue{Items: []wire.SituationMatter{}, Total: len(items)}
	for _, x := range items {
		if x.IsUntakenLife() {
			q.Lives++
		}
		if len(q.Items) < maxItems {
			q.Items = append(q.Items, g.matterOf(x))
		}
	}
	g.out.Queue = q
}

func (g *collector) matterOf(x queue.QueueItem) wire.SituationMatter {
	nameOf := func(user string) string { return matter.NameOf(g.view, x.FarNames, user) }
	shown := wire.SituationMatter{ID: x.ID, Lead: forVisitors(leadOf(x)), EndedBy: nameOf(x.EndedBy)}
	shown.Lead.TakenBy = nameOf(x.Lead.TakenBy)
	for _, h := range x.Below {
		shown.Below = append(shown.Below, matter.Handling{By: nameOf(h.By), Ended: h.Ended})
	}
	return shown
}

// leadOf prefers a report or a need for support to the text that announces it, whose words a screen doesn't get.
func leadOf(x queue.QueueItem) queue.QueuePart {
	i := slices.IndexFunc(x.Parts, func(p queue.QueuePart) bool {
		return p.Object == queue.ReportObject || p.Kind == queue.Support
	})
	if x.Lead.Object == queue.MessageObject && i >= 0 {
		return x.Parts[i]
	}
	return x.Lead
}

// forVisitors copies what everybody in the room may read. It leaves out locations, telephone numbers, callers, and the
// words of texts, of calls for help, and of warnings that aren't issued yet.
func forVisitors(p queue.QueuePart) queue.QueuePart {
	shown := queue.QueuePart{Kind: p.Kind, Object: p.Object, Key: p.Key, Since: p.Since, Incident: p.Incident,
		Count: p.Count, Total: p.Total, Colour: p.Colour, Step: p.Step, Due: p.Due, Exercise: p.Exercise,
		Stage: p.Stage, Carrier: p.Carrier}
	if p.Object != queue.CallObject && p.Kind != queue.Text && p.Kind != queue.Zone {
		shown.Who, shown.Outside = p.Who, p.Outside
	}
	switch p.Object {
	case queue.OrderObject: // an order often says only at its end what to do
		shown.Words = p.Words
	case queue.ReportObject, queue.IncidentObject, queue.NoticeObject, queue.StepObject, queue.SentObject:
		shown.Words = shortened(p.Words)
	case queue.AlertObject:
		if p.Kind == queue.Zone { // any other alert quotes what a person has written
			shown.Words = shortened(p.Words)
		}
	}
	return shown
}
