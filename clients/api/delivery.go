package api

import (
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// Limits of GET /deliveries, which pages repeat for all that they show.
const (
	maxDeliveries = 50
	namesInList   = 20
)

// deliveries are the routes that tell who has got something, and who isn't reached.
func (s *Server) deliveries() []route {
	v1 := "/api/v1"
	return []route{
		{method: "GET", path: v1 + "/deliveries", guard: settled, serve: answer(s.listDeliveries)},
		{method: "GET", path: v1 + "/deliveries/{id}", guard: settled, serve: withID(s.getDelivery)},
		{method: "GET", path: v1 + "/plan-runs/{id}/deliveries", guard: settled, serve: withID(s.listStepDeliveries)},
		{method: "GET", path: v1 + "/unarrived-reports", guard: settled, serve: answer(s.listUnarrivedReports)},
		{method: "GET", path: v1 + "/unrecorded-orders", guard: settled, serve: answer(s.listUnrecordedOrders)},
	}
}

// liveReach tells what can be reached now. Call it outside of a view, since the state of the links reads the record.
func (s *Server) liveReach() (delivery.Live, error) {
	sites, err := s.d.Sites()
	return s.reachBy(sites), err
}

func (s *Server) reachBy(sites []wire.SiteState) delivery.Live {
	live := delivery.Live{Now: msOf(s.d.Now()), CutOff: make(map[fusion.Site]bool), Presence: s.d.Presence.Of}
	for _, x := range sites {
		live.CutOff[x.Site] = x.State == "cut_off"
	}
	return live
}

// readDeliveries runs a query with a Reader that shows what the caller may see.
func readDeliveries[T any](s *Server, c *caller, read func(*state.View, *delivery.Reader) (T, error)) (none T, _ error) {
	live, err := s.liveReach()
	if err != nil {
		return none, err
	}
	return view(s, func(v *state.View) (T, error) {
		reader := delivery.NewReader(v, live)
		reader.Telephones = c.seesContacts()
		return read(v, reader)
	})
}

func (s *Server) getDelivery(r *http.Request, id fusion.ID) (any, error) {
	c := callerOf(r)
	return readDeliveries(s, c, func(v *state.View, reader *delivery.Reader) (delivery.Summary, error) {
		return summaryOf(v, reader, &sight{caller: c}, id)
	})
}

// listDeliveries leaves out what doesn't exist or the caller may not see, so that one ID doesn't fail the others.
func (s *Server) listDeliveries(r *http.Request) (any, error) {
	var ids []fusion.ID
	for text := range strings.SplitSeq(r.URL.Query().Get("of"), ",") {
		id, err := fusion.ParseID(text)
		if err != nil || len(ids) == maxDeliveries {
			return nil, bad("bad_query", "of= lists 1 to %d IDs, separated by commas", maxDeliveries)
		}
		ids = append(ids, id)
	}
	c := callerOf(r)
	list, err := readDeliveries(s, c, func(v *state.View, reader *delivery.Reader) (out []delivery.Summary, _ error) {
		reader.Names = namesInList
		for _, id := range ids {
			if x, err := summaryOf(v, reader, &sight{caller: c}, id); err == nil {
				out = append(out, x)
			} else if fusion.FaultOf(err) != fusion.NotFound {
				return nil, err
			}
		}
		return out, nil
	})
	return pageOf(list), err
}

// summaryOf summarises the message, report or order with an ID. The caller needs the right to see all its receipts.
func summaryOf(v *state.View, reader *delivery.Reader, st *sight, id fusion.ID) (none delivery.Summary, _ error) {
	m, err := v.Message(id)
	if err == nil && st.receipt(m, state.Receipt{}) {
		return reader.Message(m)
	} else if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return none, err
	}
	report, err := v.Report(id)
	if err == nil && st.sees() && report.Signed != 0 && !report.Incoming {
		return reader.Report(report)
	} else if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return none, err
	}
	order, there, err := v.RollCall(id)
	if there && order.Order != "" && st.rollCall(order) {
		return reader.Order(order)
	} else if err != nil {
		return none, err
	}
	return none, fusion.E(fusion.NotFound, "delivery_unknown", "there is no such message, order or signed report")
}

func (s *Server) listStepDeliveries(r *http.Request, run fusion.ID) (any, error) {
	if err := callerOf(r).needSight(); err != nil {
		return nil, err
	}
	list, err := readDeliveries(s, callerOf(r), func(v *state.View, reader *delivery.Reader) ([]delivery.Summary, error) {
		if _, err := v.PlanRun(run); err != nil {
			return nil, err
		}
		steps, err := v.RunSteps(run)
		if err != nil {
			return nil, err
		}
		reader.Names = state.MaxAsked
		return reader.Steps(steps)
	})
	return pageOf(list), err
}

func (s *Server) listUnarrivedReports(r *http.Request) (any, error) {
	if err := callerOf(r).needSight(); err != nil {
		return nil, err
	}
	list, err := readDeliveries(s, callerOf(r), func(v *state.View, reader *delivery.Reader) (out []wire.UnarrivedReport, _ error) {
		reports, err := v.UnarrivedReports()
		for _, x := range reports {
			summary, err := reader.Report(x)
			if err != nil {
				return nil, err
			}
			out = append(out, wire.UnarrivedReport{Report: x.ID, Incident: x.Incident, Title: x.Form.Title, Stage: x.Stage,
				Number: x.Number, Signed: x.Signed, Due: x.Due, To: x.To, ToName: x.ToName, Exercise: x.Exercise, Delivery: summary})
		}
		return out, err
	})
	return pageOf(list), err
}
