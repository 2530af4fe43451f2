package handset

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
)

// CallForHelp raises an alert for a handset's emergency key, without waiting. The text may be empty, and the
// place nil. A stranger calls as the gateway's unit, if it has one.
func (o *Desk) CallForHelp(from, text string, lat, lon *float64) {
	a := o.alertOfKey(from, text, lat, lon)
	key := a.Text
	if lat != nil && lon != nil {
		key += fmt.Sprint(*lat, *lon)
	}
	o.deps.Raise(a.Device, key, func() state.Alert { return a })
}

// TakeHelp is CallForHelp for a gateway that repeats a call under the same id until it is stored. It returns nil
// only then.
func (o *Desk) TakeHelp(ctx context.Context, from, text, id string, lat, lon *float64) error {
	a := o.alertOfKey(notify.Label(from), text, lat, lon)
	a.ID = o.idOf(incoming{from: from, text: text, key: cmp.Or(id, rand.Text())}).Derive("emergency key")
	raise := func(key string, alert func() state.Alert) { o.deps.Raise(a.Device, key, alert) }
	return escalation.RaiseAndWait(ctx, o.deps.Record, raise, a)
}

func (o *Desk) alertOfKey(from, text string, lat, lon *float64) state.Alert {
	return help.Call{Device: state.OutsideText + from, Unit: cmp.Or(o.markPresent(from), o.cfg.Unit),
		Claims: o.cfg.By + " " + from, Key: true, Text: text, Lat: lat, Lon: lon}.Alert()
}

// pleaWithoutReader raises an alert for a stranger's call for help while the site has no dispatcher to read it.
// The alert escalates, so the site above hears of it.
func (o *Desk) pleaWithoutReader(d draft) {
	id := o.deliveryID(d.incoming).Derive("plea without a reader")
	if raised, _ := state.Find(o.deps.Record, (*state.View).Used, id); !raised {
		o.typedSOS(id, d)
	}
}

// typedSOS raises an alert for a text that calls for help, unless it has raised one already as a reply to a warning.
func (o *Desk) typedSOS(id fusion.ID, d draft) {
	if o.deps.RaisesHelp != nil && o.mayBeKnown(d.from) && o.deps.RaisesHelp(o.listedAs(d.from), d.text) {
		return
	}
	from := notify.Label(d.from)
	a := help.Call{ID: id, Device: state.OutsideText + from, Unit: d.writer, Claims: o.cfg.By + " " + from,
		Text: inbox.Printable(d.text)}.Alert()
	o.deps.Raise(a.Device, a.Text, func() state.Alert { return a })
}
