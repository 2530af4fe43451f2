package api

import (
	"context"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (a *takAccount) Tell(ctx context.Context, to []fusion.Number, text string, isReal bool) (held bool, err error) {
	if err := a.check(); err != nil {
		return false, err
	}
	q := dispatch.Text(to, text)
	q.AboutReal = isReal
	posted, err := a.accounts.poster.Post(ctx, a.caller(), a.accounts.newID(), q)
	return posted.IsHeld(), err
}

// isCalling reports whether one of the open alerts is this device's.
func (a *takAccount) isCalling(open []state.Alert) bool {
	key := dispatch.DeviceOf(a.caller(), dispatch.Alert{})
	return slices.ContainsFunc(open, func(x state.Alert) bool { return x.Device == key })
}

func (a *takAccount) Draw(ctx context.Context, x state.TAKDrawing) (tak.Drawn, error) {
	x.Device = a.device.ID
	if !dispatch.HasClusterVersion(a.accounts.record, state.AddresseesSince) {
		x.People = nil
	}
	old, _ := getObject(a.accounts, (*state.View).Annotation, x.Annotation()) // there may be none
	d, err := view(a.accounts, a.refresh)
	isStale := func(s state.SentDrawing) bool { return s.Annotation == old.ID && !reflect.DeepEqual(s.Shape, x.Shape) }
	original, known := d.Original(x.Annotation())
	changed := !known || original.Differs(x.Shape)
	// Apps repeat their markers. One of an exercise may have become real meanwhile.
	repeated := !changed && original.Colour == x.Shape.Colour && !old.ID.IsZero() && old.Exercise == "" &&
		len(x.Groups)+len(x.People) == 0 && (x.Addressed || old.IsForAll()) && !slices.ContainsFunc(d.Sent, isStale)
	if err == nil && !repeated {
		err = a.accounts.commit.Propose(ctx, a.caller(), a.accounts.newID(), command.TAKDraw, x)
	}
	drawn, gone := getObject(a.accounts, (*state.View).Annotation, x.Annotation())
	if gone != nil {
		drawn = old
	}
	return tak.Drawn{New: old.ID.IsZero(), Real: !drawn.ID.IsZero() && drawn.Exercise == "", Changed: changed,
		Corrected: d.IsCorrected(old), Restored: err == nil && known && !original.Marked && old.ID.IsZero(),
		Zone: old.Danger, ForAll: drawn.IsForAll(), Narrowed: drawn.HidesFromSome(old)}, err
}

func (a *takAccount) Told() ([]state.ToldDrawing, error) {
	return getObject(a.accounts, (*state.View).ToldDrawings, a.device.ID)
}

func (a *takAccount) NoteTold(ctx context.Context, x state.ToldDrawing) error {
	x.Device = a.device.ID
	return a.accounts.commit.Propose(ctx, a.caller(), a.accounts.newID(), command.TAKTell, x)
}

func (a *takAccount) Items() ([]state.TAKItem, error) {
	return getObject(a.accounts, (*state.View).TAKItems, a.device.ID)
}

func (a *takAccount) NoteItems(ctx context.Context, x state.TAKItemsChange) error {
	x.Device = a.device.ID
	return a.accounts.commit.Propose(ctx, dispatch.System(), a.accounts.newID(), command.TAKShow, x)
}
