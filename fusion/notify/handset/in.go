package handset

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// incoming is a text from outside.
type incoming struct {
	from, text string
	// key is the same in each delivery of one text: its time, or the operator's ID. It is empty if there is none.
	key     string
	at      time.Time
	byKey   bool      // it is the meaning of a status code
	firstID fusion.ID // the text's ID before TakeSpooled added words to it; zero: idOf computes the ID
}

func timedText(from, text string, at time.Time) incoming {
	return incoming{from: from, text: text, key: strconv.FormatInt(at.UnixMilli(), 10), at: at}
}

// Take takes a text as a confirmation, an alert, a message, or several of these. It returns nil only if the text
// is kept. After an error the same text may be taken again.
func (o *Desk) Take(ctx context.Context, from, text string, at time.Time) error {
	return o.take(ctx, timedText(from, text, at))
}

// TakeReply is Take for a text that an operator delivers without a time. id is the operator's ID of it. Without
// one, a repeated delivery looks like a second call for help, and is left out only while the first is unread.
func (o *Desk) TakeReply(ctx context.Context, from, text, id string) error {
	return o.TakeText(ctx, from, text, id, time.Now())
}

// TakeText is Take for a text that has both an ID and a time.
func (o *Desk) TakeText(ctx context.Context, from, text, id string, at time.Time) error {
	return o.take(ctx, incoming{from: from, text: text, key: id, at: at})
}

// TakeCode is TakeText for the meaning of a status code. Its radio may have no keypad, so after a confirmation it is
// asked for the next one.
func (o *Desk) TakeCode(ctx context.Context, from, meaning, id string, at time.Time) error {
	x := incoming{from: from, text: meaning, key: id, at: at, byKey: true}
	err := o.take(ctx, x)
	if unit := o.unitAt(from); err == nil && unit != 0 && reply.Read(meaning).Acknowledges {
		o.askNext(unit, x)
	}
	return err
}

func (o *Desk) take(ctx context.Context, x incoming) error {
	o.Reachable(x.from)
	confirmed, confirmErr := o.confirm(ctx, x)
	if confirmed && reply.Read(x.text).Bare { // it says nothing else, so no dispatcher needs to read it
		o.markPresent(x.from)
		return nil
	}
	return cmp.Or(confirmErr, o.say(ctx, o.draftOf(x), confirmed || confirmErr != nil))
}

// draft is a text that may become a message.
type draft struct {
	incoming
	id     fusion.ID
	units  []fusion.Number // those that have the sender's number
	writer fusion.Number   // the first of them that isn't revoked; 0: a stranger
}

func (o *Desk) draftOf(x incoming) draft {
	d := draft{incoming: x, id: o.idOf(x)}
	if x.key == "" { // a new ID, so that the record doesn't drop the same words as a repetition
		d.id = d.id.Derive(rand.Text())
	}
	if unit := o.markPresent(x.from); unit != 0 {
		d.units = []fusion.Number{unit}
	} else if o.deps.Owners != nil && o.mayBeKnown(x.from) {
		d.units = o.deps.Owners(x.from)
	}
	_ = o.deps.Record.View(func(v *state.View) error { // if the record can't be read, post says so
		d.writer, _ = sender(v, d.units)
		return nil
	})
	return d
}

// say posts a stranger's text, and hands a known person's text to their inbox. There it may confirm what was sent
// to the handset, such as an order, unless it has answered a warning.
func (o *Desk) say(ctx context.Context, d draft, isAboutWarning bool) error {
	if d.writer == 0 {
		return o.post(ctx, d, reply.Read(d.text))
	}
	var addressees []string
	said := reply.Read(d.text)
	if o.unitAt(d.from) == d.writer && !isAboutWarning {
		addressees = []string{d.writer.String()}
		_, said = reply.ReadCoded(d.text)
	}
	in := inbox.Incoming{ID: d.id, Text: d.text, ByKey: d.byKey, Alert: func(id fusion.ID) { o.typedSOS(id, d) },
		Post: func(ctx context.Context, _ state.TextVerdict) (bool, error) { return false, o.post(ctx, d, said) }}
	outcome, answer, err := o.outbox.Say(ctx, o.inboxOf(d.writer), in, d.at, addressees...)
	if !outcome.Confirmed.IsZero() && d.key != "" {
		o.replies.Add(d.id, true)
	}
	if answer != "" {
		o.answer(d.from, answer)
	}
	return err
}

// confirm reports whether a text confirms a warning. A repeated delivery gets the first one's result, or it would
// confirm a warning that was sent in between.
func (o *Desk) confirm(ctx context.Context, x incoming) (bool, error) {
	if o.deps.Replied == nil || !o.mayBeKnown(x.from) {
		return false, nil
	}
	id := o.idOf(x)
	if confirmed, repeated := o.replies.Get(id); repeated {
		return confirmed, nil
	}
	confirmed, err := o.deps.Replied(ctx, o.listedAs(x.from), x.text, o.outbox.LastSent(o.unitAt(x.from).String()))
	if err == nil && x.key != "" {
		o.replies.Add(id, confirmed)
	}
	return confirmed, err
}

// idOf returns an ID that is the same for each delivery of one text.
func (o *Desk) idOf(x incoming) fusion.ID {
	sum := sha256.Sum256(fmt.Appendf(nil, "text from outside/1\x00%s\x00%s\x00%s\x00%s",
		o.cfg.Name, x.from, x.key, x.text))
	return cmp.Or(x.firstID, fusion.ID(sum[:16]))
}

// Located records the location that a person's handset reports, without waiting.
func (o *Desk) Located(from string, lat, lon, accuracy float64, at time.Time) {
	if unit := o.markPresent(from); unit != 0 && !input.NoFix(lat, lon) {
		o.work.Put(unit, func(ctx context.Context) error { return o.locate(ctx, unit, lat, lon, accuracy, at) })
	}
}

// TakePlace is Located, but returns when the location is stored.
func (o *Desk) TakePlace(ctx context.Context, from string, lat, lon, accuracy float64, at time.Time) error {
	if unit := o.markPresent(from); unit != 0 && !input.NoFix(lat, lon) {
		return o.locate(ctx, unit, lat, lon, accuracy, at)
	}
	return nil
}

func (o *Desk) locate(ctx context.Context, unit fusion.Number, lat, lon, accuracy float64, at time.Time) error {
	fix := state.Fix{Unit: unit, Lat: lat, Lon: lon, Accuracy: accuracy, At: state.Millis(at.UnixMilli())}
	return o.deps.Record.WriteOrHold(ctx, command.FixSet, fusion.ID{}, fix)
}
