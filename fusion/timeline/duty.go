package timeline

import (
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
		x := Item{Key: e.ID.String(), Of: e.ID.String(), Kind: Log, What: string(e.Kind), At: at,
			Who: p.person(e.By, at), Text: e.Text, Exercise: e.Exercise, Filed: p.filed[e.Incident.String()]}
		_, x.Groups = p.recipients(at, e.Groups...)
		switch e.Kind {
		case state.ReportInEntry, state.ReportSentEntry: // the reports themselves say more
			return true
		case state.LinkDownEntry, state.LinkUpEntry:
			if e.OfPartner() { // no site is cut off by that
				words := map[state.EntryKind]string{state.LinkDownEntry: "：连接中断", state.LinkUpEntry: "：连接恢复"}
				x.What, x.Text = string(state.NoteEntry), e.Text+words[e.Kind]
			} else if x.Kind = Link; at >= history {
				return true
			}
		case state.NodeDownEntry, state.NodeUpEntry:
			x.Kind, x.Reason = Link, "as_noticed"
		case state.ReportPhonedEntry, state.ReportReceivedEntry, state.ReportWaivedEntry:
			x.Kind = Report
		case state.IncidentEntry:
			if e.Change == nil {
				break
			}
			if x.Text = changeText(e.Text, *e.Change); e.Change.State != "" {
				x.What = "incident_" + string(e.Change.State)
			}
			if in, err := p.view.Incident(e.Incident); err == nil && x.What == "incident_open" && at > in.Opened {
				x.What = "incident_reopened"
			}
		}
		if in, err := p.view.Incident(e.Incident); err == nil && e.Kind != state.IncidentEntry {
			x.Text = joined("\n", x.Text, labelled("事件", in.Title)) // "incident": several are open at once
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
		Unit: r.Unit, Who: r.Office, Incoming: r.Incoming, Text: formText(f),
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

func (p *reading) exercises() error {
	if !p.filter.wants(Plan) {
		return nil
	}
	list, err := state.Collect(p.view.ExercisesIn(p.Reader.from-lookBack, p.until))
	for _, e := range list {
		x := Item{Key: e.ID.String() + " begin", Of: e.ID.String(), Kind: Plan, What: "exercise_begin", At: e.Began,
			Who: p.person(e.Director, e.Began), Text: e.Name, Exercise: e.Name}
		p.addOwn(x)
		x.Key, x.What, x.At, x.Who = e.ID.String()+" end", "exercise_end", e.Ended, p.person(e.EndedBy, e.Ended)
		p.addOwn(x)
	}
	return err
}
