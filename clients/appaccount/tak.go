package appaccount

import (
	"context"
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// takAccount implements tak.Account for a person's app and for a feed. The app has a phone's limits and none of
// its user's rights. Every method reads the rights anew.
type takAccount struct {
	accounts *Accounts
	device   state.TAKDevice // as at the log-in; only its drawings change
	address  string
	vis      atomic.Pointer[dispatch.Visibility] // as of the last refresh
	ledAt    atomic.Int64                        // of a guest: when this node was last known to follow the site
}

var errTAKEnded = fusion.E(fusion.NotAllowed, "tak_device_unknown", "this device is unknown, or has ended")

// refresh reads the device and its rights.
func (a *takAccount) refresh(v *state.View) (state.TAKDevice, error) {
	c := &dispatch.Actor{Phone: a.device.ID, Address: a.address}
	vis := &dispatch.Visibility{Actor: c} // without a user it is in no group, not even an open one
	d, err := v.TAKDevice(a.device.ID)
	switch {
	case err != nil:
	case d.Feed:
		c.User.Name = "TAK " + d.Name
	case d.User == "":
		c.Unit, err = v.Unit(d.Unit)
		c.User.Name = partner.DeviceUser + c.Unit.Name
	default:
		if c.User, c.Unit, err = dispatch.AccountOf(v, d.User); err == nil {
			vis, err = a.accounts.Viewer.Of(v, c)
		}
	}
	if (err != nil && fusion.FaultOf(err) == fusion.NotFound) || c.User.Disabled || c.Unit.Revoked {
		return d, errTAKEnded
	}
	if err == nil {
		a.vis.Store(vis)
	}
	return d, err
}

func (a *takAccount) check() error {
	_, err := state.Look(a.accounts.Record, a.refresh)
	return err
}

func (a *takAccount) caller() *dispatch.Actor { return a.vis.Load().Actor }

func (a *takAccount) Enter() (leave func()) {
	s, c := a.accounts, a.caller()
	if s.PhoneQuota.Allow(a.device.ID.String()) { // an app that reconnects in a loop mustn't fill the audit
		s.Auditor.Action(c, "tak.login", a.device.Name, "")
	}
	leaveDevice := s.Connected.Enter(a.device.ID)
	if a.device.Feed {
		return leaveDevice
	}
	leaveUnit := s.Presence.Enter(c.Unit.Number, presence.TAK)
	return func() { leaveDevice(); leaveUnit() }
}

func (a *takAccount) Refused(reason string) {
	c := a.caller()
	a.accounts.Auditor.Refusal(state.Audit{By: c.User.Name, Action: "tak.refuse", Target: a.device.Name, Result: reason,
		From: c.Address})
	if !a.device.Partner.IsZero() {
		_ = a.accounts.PartnerGate.Refuse(a.device.Partner, partnerRefusalOf(reason))
	}
}

func partnerRefusalOf(reason string) error {
	switch reason {
	case tak.OverLimit:
		return partner.ErrTooMuch
	case tak.FalseIdentity:
		return fusion.E(fusion.NotAllowed, "partner_identity", "it sends under another's name")
	case tak.UnknownRoom:
		return partner.ErrNotDisclosed
	}
	return partner.ErrMalformed
}

func (a *takAccount) Inbox(d inbox.Device) *inbox.Inbox {
	return a.accounts.Inboxes.Attach(func(v *state.View) (*dispatch.Visibility, error) {
		_, err := a.refresh(v)
		return a.vis.Load(), err
	}, d)
}

func (a *takAccount) Tell(ctx context.Context, to []fusion.Number, text string, isReal bool) (held bool, err error) {
	if err := a.check(); err != nil {
		return false, err
	}
	q := dispatch.Text(to, text)
	q.AboutReal = isReal
	posted, err := a.accounts.Poster.Post(ctx, a.caller(), a.accounts.NewID(), q)
	return posted.IsHeld(), err
}

// isCalling reports whether one of the open alerts is this device's.
func (a *takAccount) isCalling(open []state.Alert) bool {
	key := dispatch.DeviceOf(a.caller(), dispatch.Alert{})
	return slices.ContainsFunc(open, func(x state.Alert) bool { return x.Device == key })
}

func (a *takAccount) Draw(ctx context.Context, x state.TAKDrawing) (tak.Drawn, error) {
	x.Device = a.device.ID
	if !state.Upgraded(a.accounts.Record) {
		x.People = nil
	}
	old, _ := dispatch.Read(a.accounts.Record, (*state.View).Annotation, x.Annotation()) // there may be none
	d, err := state.Look(a.accounts.Record, a.refresh)
	isStale := func(s state.SentDrawing) bool { return s.Annotation == old.ID && !reflect.DeepEqual(s.Shape, x.Shape) }
	original, known := d.Original(x.Annotation())
	changed := !known || original.Differs(x.Shape)
	// Apps repeat their markers. One of an exercise may have become real meanwhile.
	repeated := !changed && original.Colour == x.Shape.Colour && !old.ID.IsZero() && old.Exercise == "" &&
		len(x.Groups)+len(x.People) == 0 && (x.Addressed || old.IsForAll()) && !slices.ContainsFunc(d.Sent, isStale)
	if err == nil && !repeated {
		err = a.accounts.Committer.Propose(ctx, a.caller(), a.accounts.NewID(), command.TAKDraw, x)
	}
	drawn, gone := dispatch.Read(a.accounts.Record, (*state.View).Annotation, x.Annotation())
	if gone != nil {
		drawn = old
	}
	return tak.Drawn{New: old.ID.IsZero(), Real: !drawn.ID.IsZero() && drawn.Exercise == "", Changed: changed,
		Corrected: d.IsCorrected(old), Restored: err == nil && known && !original.Marked && old.ID.IsZero(),
		Zone: old.Danger, ForAll: drawn.IsForAll(), Narrowed: drawn.HidesFromSome(old)}, err
}

func (a *takAccount) Told() ([]state.ToldDrawing, error) {
	return dispatch.Read(a.accounts.Record, (*state.View).ToldDrawings, a.device.ID)
}

func (a *takAccount) NoteTold(ctx context.Context, x state.ToldDrawing) error {
	x.Device = a.device.ID
	return a.accounts.Committer.Propose(ctx, a.caller(), a.accounts.NewID(), command.TAKTell, x)
}

func (a *takAccount) Items() ([]state.TAKItem, error) {
	return dispatch.Read(a.accounts.Record, (*state.View).TAKItems, a.device.ID)
}

func (a *takAccount) NoteItems(ctx context.Context, x state.TAKItemsChange) error {
	x.Device = a.device.ID
	return a.accounts.Committer.Propose(ctx, dispatch.System(), a.accounts.NewID(), command.TAKShow, x)
}
