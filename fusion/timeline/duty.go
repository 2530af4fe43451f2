package timeline

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// lookBack is how long before a timeline an incident or a response may have begun, and still add to it after its end.
const lookBack = 30 * day

func (p *reading) entries() error {
	if !p.filter.wants(Log, Link, Report) {
		return nil
	}
	history, err := historyFrom(p.view)
	p.note(err)
	return p.view.EachEntry(p.from, func(at Millis, e state.Entry) bool {
		if !p.goOn(at) {
			return false
		}
		x := Item{Key: e.ID.String(), Of: e.ID.String(), Kind: Log, What: string(e.Kind), At: at, Who: p.person(e.By),
			Text: e.Text, Exercise: e.Exercise, Filed: p.filed[e.Incident.String()]}
		_, x.Groups = p.recipients(e.Groups...)
		switch e.Kind {
		case state.ReportInEntry, state.ReportSentEntry: // the reports themselves say more
			return true
		case state.LinkDownEntry, state.LinkUpEntry:
			if x.Kind = Link; at >= history {
				return true
			}
		case state.NodeDownEntry, state.NodeUpEntry:
			x.Kind = Link
		case state.ReportPhonedEntry, state.ReportReceivedEntry, state.ReportWaivedEntry:
			x.Kind = Report
		case state.IncidentEntry:
			if e.Change != nil && e.Change.State != "" {
				x.What, x.Text = "incident_"+string(e.Change.State), strings.TrimSpace(e.Text+"\n"+e.Change.Result)
			}
		}
		if !e.Corrected.IsZero() {
			x.What = "corrected"
		}
		p.addOwn(x)
		return true
	})
}

func (p *reading) reports() error {
	if !p.filter.wants(Report) {
		return nil
	}
	incidents, err := p.view.OpenIncidents()
	p.note(p.view.EachIncident(p.Reader.from-lookBack, func(opened Millis, x state.Incident) bool {
		if x.State == state.IncidentClosed {
			incidents = append(incidents, x)
		}
		return opened < p.until
	}))
	for _, incident := range incidents {
		list, err := p.view.Reports(incident.ID)
		p.note(err)
		for _, r := range list {
			p.addReport(r)
		}
	}
	return err
}

// addReport adds an incoming report when it came, and ours when it was signed.
func (p *reading) addReport(r state.Report) {
	f := r.Form
	x := Item{Key: "report " + r.ID.String(), Of: r.ID.String(), Kind: Report, What: string(r.Stage), At: r.At,
		Unit: r.Unit, Who: r.Office, Incoming: r.Incoming, Text: strings.TrimSpace(f.Title + "\n" + f.Text),
		Place: placeOf(f.Lat, f.Lon), Exercise: r.Exercise, Filed: p.filed[r.Incident.String()]}
	if !r.Incoming {
		if x.At, x.Who = r.Signed, r.Signer; r.ToName != "" {
			x.To = []string{r.ToName}
		}
	}
	if p.has(x.At) {
		x.Files = p.files(f.Photos)
		p.addOwn(x)
	}
}

func (p *reading) runs() error {
	if !p.filter.wants(Plan) {
		return nil
	}
	runs, err := p.view.PlanRuns(0, p.until, fusion.ID{}, state.MaxLimit)
	for _, run := range runs {
		if run.Ended != 0 && run.Ended < p.from-day {
			continue
		}
		for i, c := range run.Changes {
			p.addOwn(Item{Key: fmt.Sprint(run.ID, " level ", i), Of: run.ID.String(), Kind: Plan, What: levelWord(c.Level),
				At: c.At, Who: p.person(c.By), Text: strings.TrimSpace(run.Name + "\n" + c.Note), Exercise: run.Exercise})
		}
		steps, err := p.view.RunSteps(run.ID)
		p.note(err)
		for _, s := range steps {
			p.addStep(s, run)
		}
	}
	return err
}

func levelWord(level uint8) string {
	if level == state.AtEnd {
		return "response_end"
	}
	return fmt.Sprint("level_", level)
}

// addStep adds a step when it began, with its present state, and each answer to it.
func (p *reading) addStep(s state.RunStep, run state.PlanRun) {
	key, at := fmt.Sprint(s.Run, " step ", s.N), cmp.Or(s.Began, s.Ended)
	for _, c := range run.Changes {
		if c.At <= at {
			run.Level = c.Level
		}
	}
	s.Step.Title = plan.Fill(s.Step.Title, run)
	p.addOwn(Item{Key: key, Of: s.Run.String(), Kind: Plan, What: "step_" + string(s.State), At: at,
		Who: p.person(cmp.Or(s.EndedBy, s.By)), Reason: s.Result.Reason, Exercise: s.Exercise,
		Text: strings.TrimSpace(s.Step.Title + "\n" + cmp.Or(s.Note, plan.Fill(s.Step.Text, run)))})
	for _, a := range s.Result.Asked {
		p.addOwn(Item{Key: fmt.Sprint(key, " ", a.Number), Of: s.Run.String(), Kind: Plan, What: "step_answer",
			At: a.Answered, Unit: a.Number, Who: a.Name, Text: strings.TrimSpace(s.Step.Title + "\n" + a.Text),
			Exercise: s.Exercise})
	}
}

func (p *reading) exercises() error {
	if !p.filter.wants(Plan) {
		return nil
	}
	list, err := p.view.Exercises(p.Reader.from-lookBack, p.until, fusion.ID{}, state.MaxLimit)
	for _, e := range list {
		x := Item{Key: e.ID.String() + " begin", Of: e.ID.String(), Kind: Plan, What: "exercise_begin", At: e.Began,
			Who: p.person(e.Director), Text: e.Name, Exercise: e.Name}
		p.addOwn(x)
		x.Key, x.What, x.At, x.Who = e.ID.String()+" end", "exercise_end", e.Ended, p.person(e.EndedBy)
		p.addOwn(x)
	}
	return err
}
