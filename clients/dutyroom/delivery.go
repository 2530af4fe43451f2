package dutyroom

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// Deliveries tells who has received a message, an order or a report, and who can't be reached.
type Deliveries struct {
	Record state.Record
	Reach  *Reach
	Masks  *dispatch.Masks
}

// namesInList limits the names of each summary in a list.
const namesInList = 20

// readDeliveries runs a query with a Reader that shows what the actor may see.
func readDeliveries[T any](
	ds *Deliveries, by *dispatch.Actor, read func(*state.View, *delivery.Reader) (T, error),
) (none T, _ error) {
	live, err := ds.Reach.Live()
	if err != nil {
		return none, err
	}
	return state.Look(ds.Record, func(v *state.View) (T, error) {
		reader := delivery.NewReader(v, live)
		reader.Telephones = by.SeesContacts() && !ds.Masks.MasksFor(by)
		return read(v, reader)
	})
}

// Of summarises one message, report or order, with all names.
func (ds *Deliveries) Of(_ context.Context, by *dispatch.Actor, id fusion.ID) (delivery.Summary, error) {
	return readDeliveries(ds, by, func(v *state.View, reader *delivery.Reader) (delivery.Summary, error) {
		return summaryOf(v, reader, dispatch.AsSender(v, by), id)
	})
}

// OfSeveral leaves out what doesn't exist or the actor may not see, so that one ID doesn't fail the others.
func (ds *Deliveries) OfSeveral(by *dispatch.Actor, ids []fusion.ID) ([]delivery.Summary, error) {
	return readDeliveries(ds, by, func(v *state.View, reader *delivery.Reader) (out []delivery.Summary, _ error) {
		reader.Names = namesInList
		for _, id := range ids {
			if x, err := summaryOf(v, reader, dispatch.AsSender(v, by), id); err == nil {
				out = append(out, x)
			} else if fusion.FaultOf(err) != fusion.NotFound {
				return nil, err
			}
		}
		return out, nil
	})
}

// summaryOf summarises the message, report or order with an ID. The actor needs the right to see all its receipts.
func summaryOf(
	v *state.View, reader *delivery.Reader, vis *dispatch.Visibility, id fusion.ID,
) (none delivery.Summary, _ error) {
	m, err := v.Message(id)
	if err == nil && vis.SeesReceipt(m, state.Receipt{}) { // the empty receipt stands for anybody's
		return reader.Message(m)
	} else if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return none, err
	}
	report, err := v.Report(id)
	if err == nil && vis.SeesAll() && report.Signed != 0 && !report.Incoming {
		return reader.Report(report)
	} else if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return none, err
	}
	order, found, err := v.RollCall(id)
	if found && order.IsPartners() && vis.SeesRollCall(order) { // its list is empty, so its message tells who has it
		summary, err := summaryOf(v, reader, vis, order.Message)
		summary.ID = id
		return summary, err
	}
	if found && order.IsOrder() && vis.SeesRollCall(order) {
		return reader.Order(order)
	} else if err != nil {
		return none, err
	}
	return none, fusion.E(fusion.NotFound, "delivery_unknown", "there is no such message, order or signed report")
}

// OfSteps summarises each step of a run that is meant for somebody, or needs a dispatcher.
func (ds *Deliveries) OfSteps(_ context.Context, by *dispatch.Actor, id fusion.ID) ([]delivery.Summary, error) {
	if err := by.NeedSeesAll(); err != nil {
		return nil, err
	}
	return readDeliveries(ds, by, func(v *state.View, reader *delivery.Reader) ([]delivery.Summary, error) {
		run, err := v.PlanRun(id)
		if err != nil {
			return nil, err
		}
		steps, err := v.RunSteps(id)
		summaries := []delivery.Summary{}
		reader.Names = state.MaxAsked
		for _, step := range steps {
			if s, there, err := reader.StepWithTrouble(step, run, steps); err != nil {
				return nil, err
			} else if there {
				summaries = append(summaries, s)
			}
		}
		return summaries, err
	})
}

// AddToReview adds whom the steps of a review have reached.
func (ds *Deliveries) AddToReview(by *dispatch.Actor, x plan.Review) (plan.Review, error) {
	return readDeliveries(ds, by, func(v *state.View, reader *delivery.Reader) (plan.Review, error) {
		reader.Names = state.MaxAsked // how many people each step lists by name
		err := x.AddDeliveries(v, reader)
		return x, err
	})
}

// UnarrivedReports lists the reports that this site has signed and the site above doesn't have yet.
func (ds *Deliveries) UnarrivedReports(_ context.Context, by *dispatch.Actor) ([]wire.UnarrivedReport, error) {
	if err := by.NeedSeesAll(); err != nil {
		return nil, err
	}
	return readDeliveries(ds, by, func(v *state.View, reader *delivery.Reader) (out []wire.UnarrivedReport, _ error) {
		reports, err := v.UnarrivedReports()
		for _, x := range reports {
			summary, err := reader.Report(x)
			if err != nil {
				return nil, err
			}
			out = append(out, wire.UnarrivedReport{Report: x.ID, Incident: x.Incident, Title: x.Form.Title,
				Stage: x.Stage, Number: x.Number, Signed: x.Signed, Due: x.Due, To: x.To, ToName: x.ToName,
				Exercise: x.Exercise, Delivery: summary})
		}
		return out, err
	})
}
