package situation

import (
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/queue"
)

// matters gives the screen the duty room's queue, in its order.
func (g *collector) matters(items []queue.QueueItem) {
	q := wire.SituationQueue{Items: []wire.SituationMatter{}, Total: len(items)}
	for _, x := range items {
		if x.IsUntakenLife() {
			q.Lives++
		}
		if len(q.Items) < maxItems {
			q.Items = append(q.Items, wire.SituationMatter{ID: x.ID, Lead: g.forVisitors(leadOf(x))})
		}
	}
	g.out.Queue = q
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
func (g *collector) forVisitors(p queue.QueuePart) queue.QueuePart {
	shown := queue.QueuePart{Kind: p.Kind, Object: p.Object, Key: p.Key, Since: p.Since, Incident: p.Incident,
		Count: p.Count, Total: p.Total, Colour: p.Colour, Step: p.Step, Due: p.Due, Exercise: p.Exercise,
		Stage: p.Stage, TakenBy: g.person(p.TakenBy), Carrier: p.Carrier}
	if p.Object != queue.CallObject && p.Kind != queue.Text && p.Kind != queue.Zone {
		shown.Who, shown.Outside = p.Who, p.Outside
	}
	switch p.Object {
	case queue.OrderObject: // an order often says only at its end what to do
		shown.Words = p.Words
	case queue.ReportObject, queue.IncidentObject, queue.NoticeObject:
		shown.Words = shortened(p.Words)
	case queue.AlertObject:
		if p.Kind == queue.Zone { // any other alert quotes what a person has written
			shown.Words = shortened(p.Words)
		}
	}
	return shown
}
