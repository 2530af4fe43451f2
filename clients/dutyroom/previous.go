package dutyroom

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// Until an upgrade from release 0.4 is confirmed, matters are taken and ended by that release's commands alone. This
// file is deleted after the next release.

// takeUnstored leaves a plea unread, and takes its carrier instead. So it stays in the queue until it is ended.
func (ms *Matters) takeUnstored(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, m wire.Matter, news int,
) (wire.Matter, error) {
	item := func() (queue.QueueItem, error) {
		return state.Look(ms.Commit.Record, func(v *state.View) (queue.QueueItem, error) {
			return queue.Item(v, queue.Live{Now: state.MillisOf(ms.Now())}, m.ID)
		})
	}
	x, err := item()
	if carrying := x.PleasToCarry(); err == nil && len(carrying.Parts) > 0 {
		id := matter.CarrierID(request.Derive("carrier"), carrying.Matter)
		if err = ms.Commit.Propose(ctx, dispatch.System(), id, command.AlertCarry, carrying); err == nil {
			x, err = item()
		}
	}
	if err == nil {
		m, err = ms.Get(ctx, by, m.ID)
	}
	parts := slices.DeleteFunc(slices.Clone(m.Parts), func(p matter.Part) bool {
		isIt := func(q queue.QueuePart) bool { return q.Key == p.ID.String() && q.IsCarried() }
		return p.Kind == matter.Plea && p.Object == matter.MessageObject && slices.ContainsFunc(x.Parts, isIt)
	})
	for i, p := range parts {
		if p.IsOwnCarrier() {
			parts[i].N = 0 // the page can't have seen it
		}
	}
	if err == nil {
		err = ms.takeParts(ctx, by, request, parts, news)
	}
	return ms.after(ctx, by, m, err)
}

// endUnstored clears the alerts of a matter whose other parts are read. Nothing of 0.4 ends a missed call or a
// call-off, so the record refuses those for now.
func (ms *Matters) endUnstored(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, m wire.Matter, result string,
) (_ wire.Matter, err error) {
	for _, p := range m.Parts {
		if id := request.Derive("end " + p.ID.String()); err == nil && p.Object == matter.AlertObject {
			_, err = ms.Alerts.Clear(ctx, by, id, state.AlertChange{ID: p.ID, Result: result})
		}
	}
	if err == nil && (m.Kind == matter.MissedCall || m.Kind == matter.CallOff) {
		err = ms.Commit.Propose(ctx, by, request, command.MatterEnd, m.Deed(m.News))
	}
	return ms.after(ctx, by, m, err)
}
