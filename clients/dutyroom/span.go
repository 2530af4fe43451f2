package dutyroom

import (
	"iter"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxExport is how many objects of each kind an export may have.
const maxExport = 50_000

var errSpanTooLong = fusion.E(fusion.BadRequest, "span_too_long",
	"the span holds more than %d objects; ask for it in parts", maxExport)

// AllMatching lists the matching objects. It fails rather than give an incomplete export.
func AllMatching[T any](all iter.Seq2[T, error], match func(T) bool) (out []T, _ error) {
	for x, err := range all {
		switch {
		case err != nil:
			return nil, err
		case !match(x):
		case len(out) == maxExport:
			return nil, errSpanTooLong
		default:
			out = append(out, x)
		}
	}
	return out, nil
}

func matchAll[T any](T) bool { return true }

// rollCallsIn lists the roll-calls and orders that were open during a span of time.
func rollCallsIn(v *state.View, from, to state.Millis, match func(state.RollCall) bool) ([]state.RollCall, error) {
	all, err := state.Collect(v.RollCallsIn(state.RollCallSpan{From: from, To: to}))
	return dispatch.Filter(all,
		func(r state.RollCall) bool { return r.Start < to && match(r) }), err
}

// wholeRollCallsIn is rollCallsIn for evidence, which needs everybody who was addressed, and the totals.
func wholeRollCallsIn(v *state.View, from, to state.Millis, match func(state.RollCall) bool) ([]state.RollCall, error) {
	list, err := rollCallsIn(v, from, to, match)
	for i := 0; i < len(list) && err == nil; i++ {
		list[i], err = v.Account(list[i])
	}
	return list, err
}

// conferencesIn lists the conferences that were held during a span of time.
func conferencesIn(v *state.View, from, to state.Millis, match func(state.Conference) bool) ([]state.Conference, error) {
	all, err := state.Collect(v.AllConferences())
	return dispatch.Filter(all,
		func(x state.Conference) bool { return x.Start < to && (x.End == 0 || x.End >= from) && match(x) }), err
}

// runsIn lists the responses that were in force during a span of time.
func runsIn(v *state.View, from, to state.Millis) ([]state.PlanRun, error) {
	return AllMatching(v.PlanRunsIn(0, to),
		func(r state.PlanRun) bool { return r.Ended == 0 || r.Ended >= from })
}
