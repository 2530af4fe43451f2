package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

var errExport = fusion.E(fusion.BadRequest, "span_too_long", "the span holds more than %d objects; ask for it in parts", maxExport)

// wholly reads a list to its end, page by page, and gives the chosen objects. It fails rather than give an
// incomplete export.
func wholly[T any](id func(T) fusion.ID, read func(before fusion.ID) ([]T, error), chosen func(T) bool) (out []T, err error) {
	for before := (fusion.ID{}); ; {
		some, err := read(before)
		if err != nil {
			return nil, err
		}
		if out = append(out, keep(some, chosen)...); len(some) < state.MaxLimit {
			return out, nil
		}
		if len(out) > maxExport {
			return nil, errExport
		}
		before = id(some[len(some)-1])
	}
}

// every chooses everything.
func every[T any](T) bool { return true }

// spanOf reads everything that was made in a span of time, page by page.
func spanOf[T any](v *state.View, read spanReader[T], from, to state.Millis, id func(T) fusion.ID, chosen func(T) bool) ([]T, error) {
	return wholly(id, func(before fusion.ID) ([]T, error) { return read(v, from, to, before, state.MaxLimit) }, chosen)
}

func burstsIn(v *state.View, f state.BurstFilter, chosen func(state.Burst) bool) ([]state.Burst, error) {
	f.Limit = state.MaxLimit
	return wholly(burstID, func(before fusion.ID) ([]state.Burst, error) {
		f.Before = before
		return v.Bursts(f)
	}, chosen)
}

func messagesIn(v *state.View, f state.MessageFilter, chosen func(state.Message) bool) ([]state.Message, error) {
	f.Limit = state.MaxLimit
	next := func(m state.Message) (none fusion.ID) { // messages are paged by their clock
		f.BeforeHLC, f.BeforeSeq = m.HLC, m.Seq
		return none
	}
	return wholly(next, func(fusion.ID) ([]state.Message, error) { return v.Messages(f) }, chosen)
}

func alertsIn(v *state.View, from, to state.Millis, chosen func(state.Alert) bool) ([]state.Alert, error) {
	f := state.AlertFilter{From: from, To: to, Limit: state.MaxLimit}
	return wholly(alertID, func(before fusion.ID) ([]state.Alert, error) {
		f.Before = before
		return v.Alerts(f)
	}, chosen)
}

func callsIn(v *state.View, f state.CallFilter, chosen func(state.CallRecord) bool) ([]state.CallRecord, error) {
	f.Limit = state.MaxLimit
	return wholly(callID, func(before fusion.ID) ([]state.CallRecord, error) {
		f.Before = before
		return v.Calls(f)
	}, chosen)
}

// rollCallsIn lists the roll-calls and orders that were open during a span of time.
func rollCallsIn(v *state.View, from, to state.Millis, chosen func(state.RollCall) bool) ([]state.RollCall, error) {
	all, err := v.RollCalls(state.MaxLimit)
	return keep(all, func(r state.RollCall) bool { return r.Start < to && (r.End == 0 || r.End >= from) && chosen(r) }), err
}

// conferencesIn lists the conferences that were held during a span of time.
func conferencesIn(v *state.View, from, to state.Millis, chosen func(state.Conference) bool) ([]state.Conference, error) {
	all, err := v.Conferences(state.MaxLimit)
	return keep(all, func(x state.Conference) bool { return x.Start < to && (x.End == 0 || x.End >= from) && chosen(x) }), err
}

// listSpan gives a page of what was made in a span of time. Only callers who may see everything get it.
func listSpan[T any](s *Server, r *http.Request, read spanReader[T], id func(T) fusion.ID) (page[T], error) {
	if err := callerOf(r).needSeesAll(); err != nil {
		return page[T]{}, err
	}
	q := query{r: r}
	from, to, limit, before := q.millis("from"), q.millis("to"), q.limit(), q.cursor()
	if q.err != nil {
		return page[T]{}, q.err
	}
	found, err := view(s, func(v *state.View) ([]T, error) { return read(v, from, to, before, limit) })
	out := pageOf(found)
	if len(found) == limit {
		out.Next = id(found[limit-1]).String()
	}
	return out, err
}

// spanReader reads a page of what was made in a span of time.
type spanReader[T any] = func(v *state.View, from, to state.Millis, before fusion.ID, limit int) ([]T, error)
