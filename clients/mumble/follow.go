package mumble

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// follow passes the record's events after last to the sessions that they concern, until ctx ends.
func (g *Gateway) follow(ctx context.Context, last uint64) {
	defer g.deps.Refusals(func(m state.Message, _ string) { g.reportRefused(m) })()
	for {
		events, err := g.deps.Record.Next(ctx, last)
		if err == nil && state.EventFollows(last, events[0].Seq) {
			last = events[len(events)-1].Seq
			g.dispatch(events)
			continue
		}
		if !jobs.Pause(ctx, time.Second) {
			return
		}
		// Events are missing, as after a snapshot. So every session reads the record itself.
		last, _ = state.Look(g.deps.Record, (*state.View).LastEvent) // after a failure, Next fails again
		for _, s := range g.all() {
			s.later(func() { s.recheck(); s.showWaiting() })
		}
	}
}

func (g *Gateway) dispatch(events []state.Event) {
	sessions := sync.OnceValue(g.all)
	for _, e := range events {
		if a, is := e.Data.(state.Alert); is && a.ClearedAt != 0 {
			recheckRescues(sessions())
		}
		if o, is := e.Data.(state.RollCall); is && !o.IsOrder() {
			dispatchRollCall(sessions(), e, o)
			continue
		} else if is && !g.isNewOrder(o) {
			continue
		}
		if changesRights := rightsTest(e); changesRights != nil {
			for _, s := range sessions() {
				if changesRights(s.profile.Load()) {
					s.changes.Add(1)
					jobs.Poke(s.stale)
				}
			}
		} else if isAddressed := audienceTest(e); isAddressed != nil {
			for _, s := range sessions() {
				if s.changes.Load() > 0 || isAddressed(s.profile.Load()) {
					s.later(func() { s.showEvent(e) })
				}
			}
		}
	}
}

// reportRefused tells a writer that a held message won't be sent after all.
func (g *Gateway) reportRefused(m state.Message) {
	for _, s := range g.all() {
		if s.profile.Load().Unit == m.From {
			s.later(func() { s.answer(inbox.HeldRefused(m)) })
		}
	}
}

func recheckRescues(sessions []*session) {
	for _, s := range sessions {
		if s.changes.Load() > 0 || slices.ContainsFunc(s.profile.Load().Groups, func(g Group) bool { return g.Rescue }) {
			jobs.Poke(s.stale)
		}
	}
}

// isNewOrder reports whether this is an open order's first event. Further ones come with each confirmation.
func (g *Gateway) isNewOrder(o state.RollCall) bool {
	const remembered = 64
	isNew := o.End == 0 && !slices.Contains(g.orders, o.ID)
	if isNew {
		g.orders = appendUpTo(g.orders, o.ID, remembered)
	}
	return isNew
}

// rightsTest returns a test for the devices whose rights an event may change, or nil if there are none.
func rightsTest(e state.Event) func(*Profile) bool {
	if a, is := e.Data.(state.Attendee); is {
		return func(p *Profile) bool { return a.Unit == p.Unit }
	}
	switch e.Type {
	case "mumble_device", "phone":
		id, _ := fusion.ParseID(e.Key)
		return func(p *Profile) bool { return id == p.Device || id == p.Phone }
	case "user":
		return func(p *Profile) bool { return e.Key == p.User }
	case "unit", "member", "group":
		g, _ := e.Data.(state.Group)
		n, err := strconv.ParseUint(e.Key[strings.LastIndex(e.Key, "/")+1:], 10, 32)
		return func(p *Profile) bool { return err != nil || g.Open || p.sees(fusion.Number(n)) }
	case "conference":
		return func(*Profile) bool { return true }
	}
	return nil
}

// audienceTest returns a test for the devices that an event may have a text for, or nil if there are none.
// It only saves work: the inbox decides.
func audienceTest(e state.Event) func(*Profile) bool {
	switch x := e.Data.(type) {
	case state.Message:
		isFlash := x.Precedence.Above(fusion.Immediate) // to an open group, it also reaches self-named people
		return func(p *Profile) bool {
			return isFlash || slices.ContainsFunc(x.To, p.sees) || (x.From == p.Unit && x.ReadAtDesk())
		}
	case state.RollCall:
		return func(*Profile) bool { return true }
	case state.Concerned:
		return func(p *Profile) bool { return x.Includes(p.Unit) }
	case state.Alert:
		isRescue := func(g Group) bool { return g.Rescue || g.RescueOver } // helpers needn't be in the alert's group
		return func(p *Profile) bool {
			return x.Unit == p.Unit || p.sees(x.Group) || slices.ContainsFunc(p.Groups, isRescue)
		}
	}
	return nil
}
