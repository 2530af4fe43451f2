package queue_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

type counts = map[string]int

func flood(n counts) state.ReportForm {
	return state.ReportForm{Kind: "11D01", Title: "洪水", Counts: n}
}

func (d *desk) draft(incident fusion.ID, n counts) fusion.ID {
	return d.Do(command.ReportDraft, state.ReportDrafting{Incident: incident, Form: flood(n)})
}

func (d *desk) sign(draft fusion.ID) {
	d.Do(command.ReportSign, state.ReportSigning{ID: draft, Revision: must(d.State().Report(draft)).Revision})
}

// hear lets a person report to the township, which reads that and ends the matter. It returns the incident.
func (c *county) hear(from fusion.Number, thread fusion.ID, n counts) fusion.ID {
	c.run(time.Second)
	d := c.below
	id := d.Do(command.ReportGive,
		state.FieldReport{Unit: from, Thread: thread, Stage: state.FollowUpReport, Form: flood(n)})
	d.Do(command.ReportReceive, state.ReportReceiving{ID: id})
	m := must(matter.Find(d.State(), id))
	d.Do(command.MatterEnd, m.Deed(m.News))
	c.run(time.Second)
	return must(d.State().Report(id)).Incident
}

func TestTheRowOfATownshipsReportHasItsFigures(t *testing.T) {
	c := newCounty(t)
	c.below.sign(c.below.draft(fusion.ID{}, counts{"trapped": 5, "missing": 2}))
	c.run(5 * time.Second)
	if x := c.items(c.above)[0]; !maps.Equal(x.Figures, counts{"trapped": 5, "missing": 2}) {
		t.Errorf("the county has %+v", x)
	}
}

func TestMoreCasualtiesAreOwedUpwardsUntilAReportIsSent(t *testing.T) {
	c := newCounty(t)
	d, person, thread := c.below, c.below.addPerson(1), fusion.ID{}.Derive("thread")
	send := func(draft fusion.ID) { d.sign(draft); c.run(5 * time.Second) }
	incident := c.hear(person, thread, counts{"trapped": 5, "missing": 2})
	send(d.draft(incident, counts{"trapped": 5, "missing": 2}))
	c.hear(person, thread, counts{"trapped": 4, "missing": 2})
	c.wantEmpty(d)

	c.hear(person, thread, counts{"dead": 1})
	if p := c.wantOnly(d, queue.Deadline); p.Step != "written" || p.Due > state.MillisOf(c.Now.Add(time.Hour)) {
		t.Errorf("the follow-up is %+v", p)
	}
	outdated := d.draft(incident, counts{"dead": 1})
	c.hear(person, thread, counts{"dead": 2})
	send(outdated)
	c.wantOnly(d, queue.Deadline)
	send(d.draft(incident, counts{"dead": 2}))
	c.wantEmpty(d)

	double := c.hear(d.addPerson(2), thread, counts{"dead": 3})
	d.Do(command.ReportMerge, state.ReportMerging{Incident: double, Into: incident})
	c.wantOnly(d, queue.Deadline)
}

func TestMoreCasualtiesUndoAWaiver(t *testing.T) {
	c := newCounty(t)
	d, person, thread := c.below, c.below.addPerson(1), fusion.ID{}.Derive("thread")
	d.Do(command.ReportWaive, state.ReportNote{Incident: c.hear(person, thread, counts{"injured": 1}), Text: "轻伤"})
	c.hear(person, thread, counts{"injured": 1})
	c.wantEmpty(d)
	c.hear(person, thread, counts{"dead": 1})
	c.wantOnly(d, queue.Deadline)
}

func TestASignedReportIsAnItemWhileItCannotReachTheSiteAbove(t *testing.T) {
	c := newCounty(t)
	d := c.below
	hasIt := func() bool {
		isIt := func(p queue.QueuePart) bool { return p.Object == queue.SentObject && p.Who == "松阳县" }
		items := c.items(d)
		return len(items) == 1 && slices.ContainsFunc(items[0].Parts, isIt)
	}
	d.Disconnect(c.above.Site)
	if d.sign(d.draft(fusion.ID{}, counts{"trapped": 5})); hasIt() {
		t.Error("a report that is on its way is an item")
	}
	if c.cutOff = c.above.Number; !hasIt() {
		t.Errorf("the township has %+v, want the report in its incident's item", c.items(d))
	}
	d.Connect(c.above.Site)
	if c.run(30 * time.Second); hasIt() {
		t.Error("a report that has arrived is an item")
	}
}
