package night

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The read functions ask the API what an action's sender is told, and note it in a Look: each success as a
// claim, and each person or site that is shown as not reached in Look.Named. Judge later compares both
// with what really arrived. A claim's last argument is the wording that a finding quotes.

// list is a page of a list. The night's lists fit on one.
type list[T any] struct{ Items []T }

// summary is the API's answer to "who was reached?".
type summary struct {
	Step              int
	Done              bool
	NeedsConfirmation bool `json:"needs_confirmation"`
	People            struct{ Delivered, Confirmed int }
	Awaited           []struct{ Name string }
	Unreached         []struct {
		Site fusion.Site
		Unit fusion.Number // 0: the whole site
	}
}

func (n *night) addSummary(l *Look, s summary) {
	l.claimCount(Received, s.People.Delivered+s.People.Confirmed, "delivered or confirmed")
	l.claimCount(Confirmed, s.People.Confirmed, "confirmed")
	if s.Done {
		fact := Received
		if s.NeedsConfirmation {
			fact = Confirmed
		}
		l.claimAll(fact, "done")
	}
	for _, site := range s.Awaited {
		l.Named = append(l.Named, site.Name)
	}
	for _, u := range s.Unreached {
		if p := n.personOf(u.Unit); p != nil {
			l.Named = append(l.Named, p.name)
		} else if far := n.placeOf(u.Site); far != nil && u.Unit == 0 {
			l.Named = append(l.Named, far.name)
		}
	}
}

// readSummary adds an action's summary to a look, and reports whether the server has one.
func (n *night) readSummary(l *Look, viewer *person, id fusion.ID) (found bool, err error) {
	var s summary
	if err = n.get(viewer, "/deliveries/"+id.String(), &s); isNotFound(err) {
		return false, nil
	}
	n.addSummary(l, s)
	return err == nil, err
}

// readMessage reads the claims about a message. The unreached come from the summary. If the server has none,
// they are the people without a delivery receipt and the sites at which the message hasn't arrived.
func (n *night) readMessage(l *Look, viewer *person, id fusion.ID) error {
	summarised, err := n.readSummary(l, viewer, id)
	if err != nil {
		return err
	}
	var receipts list[state.Receipt]
	if err := n.get(viewer, "/messages/"+id.String()+"/receipts", &receipts); err != nil {
		return err
	}
	for _, r := range receipts.Items {
		switch p := n.personOf(r.Recipient); {
		case p == nil || p.role == dispatcher: // a dispatcher sees messages without being a recipient
		case r.State == state.Signed:
			l.claim(Confirmed, p.name, "signed")
		case r.State >= state.Delivered:
			l.claim(Received, p.name, "delivered")
		case !summarised:
			l.Named = append(l.Named, p.name)
		}
	}
	var carriages list[wire.CarriageInfo] // how far the message has come towards each other site
	err = n.get(viewer, "/messages/"+id.String()+"/carriage", &carriages)
	for _, c := range carriages.Items {
		if name := n.placeOf(c.Site).name; c.State == state.Arrived {
			l.claim(Received, name, "arrived")
		} else if !summarised {
			l.Named = append(l.Named, name)
		}
	}
	return err
}

// readOrder reads an order's list, which names all who haven't confirmed.
func (n *night) readOrder(l *Look, viewer *person, id fusion.ID) error {
	if err := n.readRoll(l, viewer, id); err != nil {
		return err
	}
	return errorOf(n.readSummary(l, viewer, id))
}

// readRoll reads the list of an order or a roll-call.
func (n *night) readRoll(l *Look, viewer *person, id fusion.ID) error {
	var orders list[state.RollCall]
	if err := n.get(viewer, "/roll-calls?limit=100", &orders); err != nil {
		return err
	}
	if i := slices.IndexFunc(orders.Items, func(r state.RollCall) bool { return r.ID == id }); i >= 0 {
		for _, e := range orders.Items[i].Called {
			name := e.Name
			if p := n.personOf(e.Unit); p != nil {
				name = p.name
			}
			if e.State == state.RollAnswered {
				l.claim(Confirmed, name, "confirmed")
			} else {
				l.Named = append(l.Named, name)
			}
		}
	}
	return nil
}

// readNotice reads the evidence of a warning or a call list. Its list names all who weren't reached.
func (n *night) readNotice(l *Look, viewer *person, id fusion.ID) error {
	var notice struct {
		Tally    state.Tally
		Sites    []state.SiteTally
		Unlisted []state.SiteTally // sites that have counted unreached people, but not yet named them
		Silent   []struct{ Site fusion.Site }
	}
	if err := n.get(viewer, "/notices/"+id.String(), &notice); err != nil {
		return err
	}
	l.claimCount(Received, notice.Tally.Delivered, "delivered")
	l.claimCount(Confirmed, notice.Tally.Confirmed, "confirmed")
	for _, s := range notice.Sites {
		if hasNotice := s.Came != 0; hasNotice {
			l.claim(Received, n.placeOf(s.Site).name, "came")
		}
	}
	for _, s := range notice.Silent {
		n.markSubtreeUnreached(l, n.placeOf(s.Site))
	}
	for _, s := range notice.Unlisted {
		l.Named = append(l.Named, n.placeOf(s.Site).name)
	}
	var recipients list[state.Recipient]
	err := n.get(viewer, "/notices/"+id.String()+"/recipients?limit=200", &recipients)
	for _, r := range recipients.Items {
		addRecipient(l, r)
	}
	return err
}

// markSubtreeUnreached notes a site that lacks a warning, and the sites below, which get it only through it.
func (n *night) markSubtreeUnreached(l *Look, s *place) {
	for _, below := range n.below(s) {
		l.Named = append(l.Named, below.name)
	}
}

func addRecipient(l *Look, r state.Recipient) {
	if r.Delivered.At == 0 {
		l.Named = append(l.Named, r.Name)
	} else {
		l.claim(Received, r.Name, "delivered by "+string(r.Delivered.Means))
	}
	if r.Confirmed.At != 0 {
		l.claim(Confirmed, r.Name, "confirmed by "+string(r.Confirmed.Means))
	}
	if r.Covered != 0 {
		l.claim(StoodIn, r.Name, "the deputy has confirmed for this person")
	}
}

// readReport reads the claims about a report to the site above. If the server has no summary, that site
// counts as shown unreached until the report has arrived.
func (n *night) readReport(l *Look, viewer *person, id fusion.ID) error {
	summarised, err := n.readSummary(l, viewer, id)
	if err != nil {
		return err
	}
	var r state.Report
	if err := n.get(viewer, "/reports/"+id.String(), &r); err != nil {
		return err
	}
	above := viewer.place.parent.name
	arrived := addReport(l, r, above)
	if !arrived && !summarised {
		l.Named = append(l.Named, above)
	}
	return nil
}

func (n *night) readFieldReport(l *Look, viewer *person, id fusion.ID) error {
	var reports list[state.Report]
	err := n.get(viewer, "/field-reports", &reports)
	for _, r := range reports.Items {
		if r.ID == id {
			addReport(l, r, viewer.place.name)
		}
	}
	return err
}

func addReport(l *Look, r state.Report, to string) (arrived bool) {
	arrived = r.State == state.ReportArrived || r.State == state.ReportReceived
	if arrived {
		l.claim(Received, to, "arrived")
	}
	if r.State == state.ReportReceived {
		l.claim(Confirmed, to, "taken over")
	}
	return arrived
}

// readStep reads a plan's step. Without a summary, its state is all that the sender has.
func (n *night) readStep(l *Look, viewer *person, run fusion.ID, number int) error {
	var info wire.RunInfo
	if err := n.get(viewer, "/plan-runs/"+run.String(), &info); err != nil {
		return err
	}
	if len(info.Steps) < number {
		return fmt.Errorf("the run has only %d steps", len(info.Steps))
	}
	var summaries list[summary]
	if err := n.get(viewer, "/plan-runs/"+run.String()+"/deliveries", &summaries); err != nil && !isNotFound(err) {
		return err
	}
	if i := slices.IndexFunc(summaries.Items, func(s summary) bool { return s.Step == number }); i >= 0 {
		n.addSummary(l, summaries.Items[i])
		return nil
	}
	step := info.Steps[number-1]
	l.Named = append(l.Named, step.Result.Missing...)
	switch {
	case step.State != state.StepDone: // it claims nothing yet
	case step.Step.Kind == state.CallStep && len(step.Result.Objects) > 0:
		return n.readNotice(l, viewer, step.Result.Objects[0]) // the step's call list
	default:
		l.claimAll(Received, "done")
	}
	return nil
}
