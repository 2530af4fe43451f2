package night

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// list is a page of a list. The night's lists fit on one.
type list[T any] struct{ Items []T }

// summary is the API's answer to "who was reached?". Release 9821d353 has none.
type summary struct {
	Step              int
	Done              bool
	NeedsConfirmation bool `json:"needs_confirmation"`
	People            struct{ Delivered, Confirmed int }
	Unreached         []struct {
		Site fusion.Site
		Unit fusion.Number
	}
}

func (n *night) addSummary(l *Look, s summary) {
	l.claimCount(Received, s.People.Delivered+s.People.Confirmed, "delivered or confirmed")
	l.claimCount(Confirmed, s.People.Confirmed, "confirmed")
	if s.Done {
		l.claimAll(map[bool]Fact{false: Received, true: Confirmed}[s.NeedsConfirmation], "done")
	}
	for _, u := range s.Unreached {
		if p := n.personOf(u.Unit); p != nil {
			l.Named = append(l.Named, p.name)
		} else if far := n.placeOf(u.Site); far != nil && u.Unit == 0 {
			l.Named = append(l.Named, far.name)
		}
	}
}

// readSummary reports whether the server has a summary.
func (n *night) readSummary(l *Look, as *person, id fusion.ID) (there bool, err error) {
	var s summary
	if err = n.get(as, "/deliveries/"+id.String(), &s); isNotFound(err) {
		return false, nil
	}
	n.addSummary(l, s)
	return err == nil, err
}

// readMessage takes the names from the summary. Without one, a receipt or a carriage that isn't green is a name.
func (n *night) readMessage(l *Look, as *person, id fusion.ID) error {
	summarised, err := n.readSummary(l, as, id)
	if err != nil {
		return err
	}
	var receipts list[state.Receipt]
	if err := n.get(as, "/messages/"+id.String()+"/receipts", &receipts); err != nil {
		return err
	}
	for _, r := range receipts.Items {
		switch p := n.personOf(r.Recipient); {
		case p == nil || p.role == dispatcher: // a dispatcher's page reads along
		case r.State == state.Signed:
			l.claim(Confirmed, p.name, "signed")
		case r.State >= state.Delivered:
			l.claim(Received, p.name, "delivered")
		case !summarised:
			l.Named = append(l.Named, p.name)
		}
	}
	var carriages list[wire.CarriageInfo]
	err = n.get(as, "/messages/"+id.String()+"/carriage", &carriages)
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
func (n *night) readOrder(l *Look, as *person, id fusion.ID) error {
	var orders list[state.RollCall]
	if err := n.get(as, "/roll-calls?limit=100", &orders); err != nil {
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
	return errorOf(n.readSummary(l, as, id))
}

// readNotice reads the evidence of a warning or a call list. Its list names all who weren't reached.
func (n *night) readNotice(l *Look, as *person, id fusion.ID) error {
	var notice struct {
		Tally    state.Tally
		Sites    []state.SiteTally
		Unlisted []state.SiteTally
		Silent   []struct{ Site fusion.Site }
	}
	if err := n.get(as, "/notices/"+id.String(), &notice); err != nil {
		return err
	}
	l.claimCount(Received, notice.Tally.Delivered, "delivered")
	l.claimCount(Confirmed, notice.Tally.Confirmed, "confirmed")
	for _, s := range notice.Sites {
		if s.Came != 0 {
			l.claim(Received, n.placeOf(s.Site).name, "came")
		}
	}
	for _, s := range notice.Silent {
		n.nameWithThoseBelow(l, n.placeOf(s.Site))
	}
	for _, s := range notice.Unlisted {
		l.Named = append(l.Named, n.placeOf(s.Site).name)
	}
	var recipients list[state.Recipient]
	err := n.get(as, "/notices/"+id.String()+"/recipients?limit=200", &recipients)
	for _, r := range recipients.Items {
		addRecipient(l, r)
	}
	return err
}

// nameWithThoseBelow notes a site that lacks a warning. The sites below it can only get the warning through it.
func (n *night) nameWithThoseBelow(l *Look, s *place) {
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

// readReport reads a report to the site above. Without a summary, its state names that site until it has arrived.
func (n *night) readReport(l *Look, as *person, id fusion.ID) error {
	summarised, err := n.readSummary(l, as, id)
	if err != nil {
		return err
	}
	var r state.Report
	if err := n.get(as, "/reports/"+id.String(), &r); err != nil {
		return err
	}
	if above := as.place.parent.name; !addReport(l, r, above) && !summarised {
		l.Named = append(l.Named, above)
	}
	return nil
}

func (n *night) readFieldReport(l *Look, as *person, id fusion.ID) error {
	var reports list[state.Report]
	err := n.get(as, "/field-reports", &reports)
	for _, r := range reports.Items {
		if r.ID == id {
			addReport(l, r, as.place.name)
		}
	}
	return err
}

func addReport(l *Look, r state.Report, to string) (arrived bool) {
	if arrived = r.State == state.ReportArrived || r.State == state.ReportReceived; arrived {
		l.claim(Received, to, "arrived")
	}
	if r.State == state.ReportReceived {
		l.claim(Confirmed, to, "taken over")
	}
	return arrived
}

// readStep reads a plan's step. Without a summary, its state is all that the sender has.
func (n *night) readStep(l *Look, as *person, run fusion.ID, number int) error {
	var info wire.RunInfo
	if err := n.get(as, "/plan-runs/"+run.String(), &info); err != nil {
		return err
	}
	if len(info.Steps) < number {
		return fmt.Errorf("the run has only %d steps", len(info.Steps))
	}
	var summaries list[summary]
	if err := n.get(as, "/plan-runs/"+run.String()+"/deliveries", &summaries); err != nil && !isNotFound(err) {
		return err
	}
	if i := slices.IndexFunc(summaries.Items, func(s summary) bool { return s.Step == number }); i >= 0 {
		n.addSummary(l, summaries.Items[i])
		return nil
	}
	step := info.Steps[number-1]
	l.Named = append(l.Named, step.Result.Missing...)
	switch {
	case step.State != state.StepDone:
	case step.Step.Kind == state.CallStep && len(step.Result.Objects) > 0:
		return n.readNotice(l, as, step.Result.Objects[0])
	default:
		l.claimAll(Received, "done")
	}
	return nil
}
