package handset

import (
	"context"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	backlog = 10 // ordinary messages that a handset gets after a break: a Beidou card may send one a minute
	// queueTime is how long a text may wait at the gateway. If it is still open then, it is worded and offered anew.
	queueTime = 30 * time.Minute
)

func (o *Desk) device() inbox.Device {
	return inbox.Device{Proof: inbox.ByReply, Means: state.ByText, Gateway: o.cfg.Name, Backlog: backlog, Thin: true}
}

func (o *Desk) inboxOf(unit fusion.Number) *inbox.Inbox {
	inboxes := o.deps.Inboxes()
	return inboxes.Attach(inboxes.Carrier(unit, o.cfg.Name), o.device())
}

// offerUnsent gives the gateway its people's next texts.
func (o *Desk) offerUnsent() {
	if !o.deps.Up() {
		return
	}
	for _, p := range o.people.All() {
		box := o.inboxes[p.Unit]
		if box == nil {
			box = o.inboxOf(p.Unit)
			o.inboxes[p.Unit] = box
		}
		// It fails for a revoked unit, whose handset may be in a stranger's hands. The next round reads again.
		_ = o.outbox.Offer(box, p.Unit.String(), func(it inbox.Item, done func(error)) (func(), error) {
			return o.deps.Send(o.textOf(p, box, it, done))
		})
	}
}

func (o *Desk) textOf(p owners.Handset, box *inbox.Inbox, it inbox.Item, done func(error)) Text {
	now := time.Now()
	x := Text{To: p.Number, Text: o.device().Render(it, it.Writer()+"：", state.MillisOf(now)), Level: it.Level,
		Expires: now.Add(queueTime), Done: func(err error) { done(err); o.shareSent(p.Unit) }}
	if it.IsMessage() {
		x.Key = it.ID.Derive(p.Number + strconv.FormatInt(o.outbox.Ending(p.Unit.String(), it.ID).At, 10))
	}
	if m := it.Message; it.Kind == inbox.Message && m.Lifetime > 0 {
		age, _ := state.Look(o.deps.Record, func(v *state.View) (state.Millis, error) { // 0 after an error
			return v.Age(m.HereSince(), state.MillisOf(now)), nil
		})
		end := now.Add(time.Duration(m.Lifetime)*time.Second - time.Duration(age)*time.Millisecond)
		if end.Before(x.Expires) {
			x.Expires = end
		}
	}
	if it.IsMessage() && fusion.Flash.Above(x.Level) && o.hasAsked(p.Unit, now) {
		x.Level = fusion.Flash
	}
	x.Delivered = func(ok bool) {
		if ok {
			o.work.Put(it.ID.Derive(p.Number), func(ctx context.Context) error { return box.Mark(ctx, it, state.Delivered) })
		} else {
			o.outbox.Undelivered(box, p.Unit.String(), it)
			o.shareSent(p.Unit)
		}
	}
	return x
}

// hasAsked reports whether a unit has lately written more than "received", the only kind of text that is stored as
// Routine. The answer to a call for help must not wait behind a thin link's other traffic.
func (o *Desk) hasAsked(unit fusion.Number, now time.Time) bool {
	asked, _ := state.Look(o.deps.Record, func(v *state.View) (bool, error) { // false after an error
		for m, err := range v.AllMessages(state.MessageFilter{With: unit, Since: state.MillisOf(now) - inbox.Lifetime}) {
			if err != nil || (m.From == unit && m.Precedence != fusion.Routine) {
				return err == nil, err
			}
		}
		return false, nil
	})
	return asked
}

// answer tells a handset that its text has confirmed nothing.
func (o *Desk) answer(to, text string) {
	_, err := o.deps.Send(Text{To: to, Text: text, Level: fusion.Priority, Expires: time.Now().Add(queueTime),
		Done: func(error) {}})
	if err != nil {
		o.deps.Log.Warn("a handset isn't told that its reply has confirmed nothing", "gateway", o.cfg.Name, "error", err)
	}
}

// askNext sends a radio without a keypad the next item that it has to confirm.
func (o *Desk) askNext(unit fusion.Number, press incoming) {
	o.outbox.Ask(o.inboxOf(unit), unit.String(), o.idOf(press), func(text string, left func(bool)) {
		_, err := o.deps.Send(Text{To: press.from, Text: text, Level: fusion.Flash, Expires: time.Now().Add(queueTime),
			Done: func(err error) { left(err == nil) }, Delivered: left})
		if err != nil { // the next press asks again
			o.deps.Log.Warn("a radio isn't asked for what it still has to confirm", "gateway", o.cfg.Name, "error", err)
		}
	})
}

// Reachable notes that a handset is within reach, so that the texts which its network has given up are sent soon.
func (o *Desk) Reachable(number string) {
	if unit := o.unitAt(number); unit != 0 {
		o.outbox.Heard(unit.String())
	}
}
