package queue

import (
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

func (r *reader) deadlines() error {
	chains, err := r.view.ReportChains()
	for _, ch := range chains {
		add := func(step string, due state.Millis) {
			r.add(QueuePart{Kind: Deadline, Object: IncidentObject, Key: ch.Incident.String(), Since: ch.Began,
				Incident: ch.Incident, Words: ch.Title, Step: step, Due: due, Exercise: ch.Exercise,
				about: matter.AboutIncident(ch.Incident)})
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

// unarrivedReports adds the signed reports that can't reach the site above, since somebody must telephone instead.
func (r *reader) unarrivedReports() error {
	reports, err := r.view.UnarrivedReports()
	for _, x := range reports {
		s, err := r.delivery.Report(x)
		if err != nil {
			return err
		}
		if s.State == delivery.Unreachable {
			r.add(QueuePart{Kind: Deadline, Object: SentObject, Key: x.ID.String(), Since: x.Signed, Who: x.ToName,
				Incident: x.Incident, Words: x.Form.Title, Due: x.Due, Exercise: x.Exercise,
				about: matter.AboutIncident(x.Incident)})
		}
	}
	return err
}
