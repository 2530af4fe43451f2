package queue

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func incidentsMatter(incident fusion.ID) fusion.ID {
	return matterOf(IncidentObject, incident.String(), "")
}

// reports runs after texts, since a report with words of distress is announced by a text.
func (r *reader) reports() error {
	waiting, err := r.view.WaitingReports(0)
	announced := map[string]QueuePart{} // by the message that announces or carries it
	for _, x := range waiting {
		p := QueuePart{Kind: Report, Object: ReportObject, Key: x.ID.String(), Since: x.At, Unit: x.Unit, Who: x.Office,
			Incident: x.Incident, Words: x.Form.Title, Lat: x.Form.Lat, Lon: x.Form.Lon, Exercise: x.Exercise,
			matter: incidentsMatter(x.Incident), site: x.Site}
		if x.Form.HasCasualties() {
			p.Kind, p.summary = Casualties, x.Form.AsText()
			if r.isRecent(x.At) {
				p.mark = x.ID
			}
		}
		if r.add(p); p.Kind == Casualties {
			p = r.parts[len(r.parts)-1]
			announced[x.PleaID().String()], announced[x.Message.String()] = p, p
		}
	}
	for i := range r.parts {
		text := &r.parts[i]
		if report, is := announced[text.Key]; is && text.Object == MessageObject { // the report climbs for both
			text.Incident, text.matter, text.mark = report.Incident, report.matter, fusion.ID{}
			text.Stage, text.TakenBy, text.Exercise = report.Stage, report.TakenBy, report.Exercise
		}
	}
	return err
}

func (r *reader) deadlines() error {
	chains, err := r.view.ReportChains()
	for _, ch := range chains {
		add := func(step string, due state.Millis) {
			r.add(QueuePart{Kind: Deadline, Object: IncidentObject, Key: ch.Incident.String(), Since: ch.Began,
				Incident: ch.Incident, Words: ch.Title, Step: step, Due: due, Exercise: ch.Exercise,
				matter: incidentsMatter(ch.Incident)})
		}
		if ch.PhoneDue != 0 {
			add("phone", ch.PhoneDue)
		}
		if drafted := !ch.Draft.IsZero() && !ch.Closed; drafted {
			add("unsigned", ch.Due)
		} else if ch.Due != 0 {
			add("written", ch.Due)
		}
		if ch.ReceiptDue != 0 {
			add("receipt", ch.ReceiptDue)
		}
	}
	return err
}
