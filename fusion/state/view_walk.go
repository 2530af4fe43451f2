package state

import (
	"cmp"
	"iter"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// These iterators read whole lists, where the queries with a limit return only one page for a client. They visit all
// that their query selects, the newest first, and ignore a filter's Limit. An error is their last item.

// AllMessages visits the messages that a filter selects.
func (v *View) AllMessages(f MessageFilter) iter.Seq2[Message, error] {
	return allPages(func(last Message, limit int) ([]Message, error) {
		page := f
		if page.Limit = limit; !last.ID.IsZero() {
			page.BeforeHLC, page.BeforeSeq = last.HLC, last.Seq
		}
		list, _, err := v.messagePage(page, Unbounded)
		return list, err
	})
}

// AllBursts visits the bursts that a filter selects.
func (v *View) AllBursts(f BurstFilter) iter.Seq2[Burst, error] {
	return allPages(func(last Burst, limit int) ([]Burst, error) {
		page := f
		page.Before, page.Limit = cmp.Or(last.ID, f.Before), limit
		return v.Bursts(page)
	})
}

// AllCalls visits the calls that a filter selects.
func (v *View) AllCalls(f CallFilter) iter.Seq2[CallRecord, error] {
	return allPages(func(last CallRecord, limit int) ([]CallRecord, error) {
		page := f
		page.Before, page.Limit = cmp.Or(last.ID, f.Before), limit
		return v.Calls(page)
	})
}

// AlertsIn visits the alerts that were raised in [from, to). Here and below, an end of 0 means none.
func (v *View) AlertsIn(from, to Millis) iter.Seq2[Alert, error] {
	return allPages(func(last Alert, limit int) ([]Alert, error) {
		return v.Alerts(AlertFilter{From: from, To: to, Before: last.ID, Limit: limit})
	})
}

// NoticesIn visits the notices that came in [from, to).
func (v *View) NoticesIn(from, to Millis) iter.Seq2[Notice, error] {
	return allPages(func(last Notice, limit int) ([]Notice, error) { return v.Notices(from, to, last.ID, limit) })
}

// EntriesIn visits the entries of the duty log that were written in [from, to).
func (v *View) EntriesIn(from, to Millis) iter.Seq2[Entry, error] {
	return allPages(func(last Entry, limit int) ([]Entry, error) { return v.Entries(from, to, last.ID, limit) })
}

// IncidentsIn visits the incidents that were opened in [from, to).
func (v *View) IncidentsIn(from, to Millis) iter.Seq2[Incident, error] {
	return allPages(func(last Incident, limit int) ([]Incident, error) { return v.Incidents(from, to, last.ID, limit) })
}

// ExercisesIn visits the exercises that began in [from, to).
func (v *View) ExercisesIn(from, to Millis) iter.Seq2[Exercise, error] {
	return allPages(func(last Exercise, limit int) ([]Exercise, error) { return v.Exercises(from, to, last.ID, limit) })
}

// PlanRunsIn visits the runs of plans that began in [from, to).
func (v *View) PlanRunsIn(from, to Millis) iter.Seq2[PlanRun, error] {
	return allPages(func(last PlanRun, limit int) ([]PlanRun, error) { return v.PlanRuns(from, to, last.ID, limit) })
}

// AllArrivals visits the received warnings in a state.
func (v *View) AllArrivals(s ArrivalState) iter.Seq2[WarningArrival, error] {
	return allPages(func(last WarningArrival, limit int) ([]WarningArrival, error) {
		return v.Arrivals(s, last.ID, limit)
	})
}

// AllHandovers visits the shift changes of a position.
func (v *View) AllHandovers(position fusion.Number) iter.Seq2[Handover, error] {
	return allPages(func(last Handover, limit int) ([]Handover, error) { return v.Handovers(position, last.ID, limit) })
}

// Collect lists all that one of View's iterators visits.
func Collect[T any](items iter.Seq2[T, error]) (list []T, _ error) {
	for x, err := range items {
		if err != nil {
			return list, err
		}
		list = append(list, x)
	}
	return list, nil
}

// allPages visits page after page. next reads what follows the last item, which is zero at first. Pages begin
// small, since many consumers stop early.
func allPages[T any](next func(last T, limit int) ([]T, error)) iter.Seq2[T, error] {
	const firstPage = 16
	return func(yield func(T, error) bool) {
		var last T
		for limit := firstPage; ; limit = min(2*limit, MaxLimit) {
			page, err := next(last, limit)
			if err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, last = range page {
				if !yield(last, nil) {
					return
				}
			}
			if len(page) < limit {
				return
			}
		}
	}
}

// walk visits what load makes of each record under a prefix, from a key on. It reads ahead, since no scan may run
// within another, so its consumer may make other queries. An error is its last item.
func walk[T any](
	v *View, prefix, from kv.Key, reverse bool, load func(kv.Source, kv.Key, []byte) (T, bool),
) iter.Seq2[T, error] {
	const batchSize = 64
	return func(yield func(T, error) bool) {
		for next, more := from, true; more; {
			var batch []T
			more = false
			err := v.try(func(s kv.Source) {
				kv.Scan(s, prefix, next, reverse, func(k kv.Key, data []byte) bool {
					if len(batch) == batchSize {
						next, more = slices.Clone(k), true
					} else if x, there := load(s, k, data); there {
						batch = append(batch, x)
					}
					return !more
				})
			})
			if err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, x := range batch {
				if !yield(x, nil) {
					return
				}
			}
		}
	}
}
