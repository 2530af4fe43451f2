package notify

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// orderCheckEvery is much shorter than an order's signal, after which an interrupted announcement starts over.
const orderCheckEvery = 250 * time.Millisecond

// OrderMark stands before an order's text wherever a partner gets it.
const OrderMark = "【撤离令：立即撤离】"

// FlashMark stands before a flash message where nothing else shows its precedence.
const FlashMark = "【特急】"

var errOrderFollowed = fusion.E(fusion.Conflict, state.OrderFollowed, "the group got an order to evacuate meanwhile")

// announce speaks a notice in a group. An all-clear is skipped or cut off if the group has got an order to evacuate
// since, because it would seem to take that order back.
func (s *Sender) announce(ctx context.Context, a *attempt, group fusion.Number, x Speech) ([]fusion.Number, error) {
	if a.notice.Kind != state.WarningCancelled {
		return s.deps.Means.Announcer.Announce(ctx, a.id, group, x)
	}
	if s.orderFollowed(a.notice, group) {
		return nil, errOrderFollowed
	}
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	watching.Go(func() {
		for range jobs.Every(ctx, orderCheckEvery) {
			if s.orderFollowed(a.notice, group) {
				stop()
			}
		}
	})
	heard, err := s.deps.Means.Announcer.Announce(ctx, a.id, group, x)
	if err != nil && s.orderFollowed(a.notice, group) {
		err = errOrderFollowed
	}
	return heard, err
}

// orderFollowed reports whether a group has got an order since a notice came. An exercise's order doesn't count for a
// real notice.
func (s *Sender) orderFollowed(n state.Notice, group fusion.Number) (found bool) {
	_ = s.deps.Record.View(func(v *state.View) error { // the next check tries again
		for m, err := range v.MessagesToHeed(group, n.At) {
			found = found || (err == nil && m.Exercise == "" && IsPartnersOrder(v, m))
		}
		return v.EachRollCall(n.At, func(_ state.Millis, r state.RollCall) bool {
			m, _ := v.Message(r.Message) // it also names the patched groups
			counts := r.IsOrder() && (r.Exercise == "" || n.Exercise != "")
			found = found || (counts && slices.Contains(slices.Concat(r.To(), m.To), group))
			return !found
		})
	})
	return found
}
