package handset

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// incoming is a text from outside.
type incoming struct {
	from, text string
	at         time.Time
}

// Later queues a text of a device that doesn't store texts. It is tried until the record has it.
func (o *Desk) Later(from, text string) {
	x := incoming{from, text, time.Now()}
	o.do(func(ctx context.Context) error {
		err := o.Take(ctx, x.from, x.text, x.at)
		if err != nil && len(o.untaken) < maxWork {
			o.untaken = append(o.untaken, x)
		}
		return err
	})
}

// takeAgain tries the queued texts that the record didn't take.
func (o *Desk) takeAgain(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, recordWithin)
	defer cancel()
	o.untaken = slices.DeleteFunc(o.untaken, func(x incoming) bool {
		return time.Since(x.at) > maxAge || o.Take(ctx, x.from, x.text, x.at) == nil
	})
}

// Take takes a text as the confirmation of a warning, as a message, or as both. It returns nil only if the text
// is kept. After an error the same text may be taken again.
func (o *Desk) Take(ctx context.Context, from, text string, at time.Time) error {
	var confirmed bool
	var unknown error
	if o.d.Replied != nil {
		confirmed, unknown = o.d.Replied(ctx, from, text)
	}
	if confirmed && notify.OnlyAcknowledges(text) {
		o.heard(from)
		return nil
	}
	return cmp.Or(unknown, o.post(ctx, incoming{from, text, at}))
}

// post turns a text into a message. The message's ID is derived from the text and its time.
func (o *Desk) post(ctx context.Context, x incoming) error {
	const longest = state.MaxText - 4*state.MaxName // leaves room for the label
	var units []fusion.Number
	if unit := o.heard(x.from); unit != 0 {
		units = append(units, unit)
	} else if o.d.Owners != nil {
		units = o.d.Owners(x.from)
	}
	x.from, x.text = notify.Label(x.from), fusion.Shorten(printable(strings.ToValidUTF8(x.text, "")), longest)
	m, err := state.Look(o.d.Record, func(v *state.View) (state.Message, error) { return o.message(v, x, units) })
	if err != nil {
		return err
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "text from outside/1\x00%s\x00%s\x00%d\x00%s",
		o.cfg.Name, x.from, x.at.UnixMilli(), x.text))
	return o.d.Record.WriteOrHold(ctx, command.MessagePost, fusion.ID(sum[:16]), m)
}

// Located records the position that a person's handset reports.
func (o *Desk) Located(from string, lat, lon, accuracy float64, at time.Time) {
	unit := o.heard(from)
	if unit == 0 {
		return
	}
	o.do(func(ctx context.Context) error {
		fix := state.Fix{Unit: unit, Lat: lat, Lon: lon, Accuracy: accuracy, At: state.Millis(at.UnixMilli())}
		return o.d.Record.WriteOrHold(ctx, command.FixSet, fusion.ID{}, fix)
	})
}

// printable removes control characters, which messages can't contain. Telephones send form feeds and others.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, text)
}
