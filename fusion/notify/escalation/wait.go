package escalation

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Writer is what RaiseAndWait needs of the site's record. cluster.Node implements it.
type Writer interface {
	state.Record
	WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// RaiseAndWait is for a device that repeats its alarm until it is told that this is stored. It returns nil only if
// the alert is on a disk. raise is Alarms.Raise, which lets the alert sound meanwhile. The alert needs an ID that is
// the same for each repetition, so that the record takes it once.
func RaiseAndWait(ctx context.Context, w Writer, raise func(key string, alert func() state.Alert), a state.Alert) error {
	raise(a.ID.String(), func() state.Alert { return a })
	return Store(ctx, w, a)
}

// Store returns nil only if an alert is on a disk.
func Store(ctx context.Context, w Writer, a state.Alert) error {
	sanitise(w, &a)
	return w.WriteOrHold(ctx, command.AlertRaise, a.ID, a)
}
