package handset

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const repeatWindow = time.Minute // a network operator repeats a delivery within this time

// post turns a text into a message.
func (o *Desk) post(ctx context.Context, d draft, said reply.Meaning) error {
	x := d.incoming
	verdict, counted := o.judge(x, said)
	x.from = notify.Label(x.from)
	x.text = fusion.Shorten(inbox.Printable(x.text), inbox.MaxOutsideText)
	m, err := state.Look(o.deps.Record, func(v *state.View) (state.Message, error) {
		return o.message(v, x, d.units, verdict)
	})
	if errors.Is(err, errNoDispatcher) && d.writer == 0 && said.DistressWords {
		o.pleaWithoutReader(d)
	}
	if err != nil {
		return err
	}
	if counted != "" {
		m.Text += "【" + counted + "】"
	}
	if x.key == "" && o.stillUnread(m) {
		return nil
	}
	err = o.deps.Record.WriteOrHold(ctx, command.MessagePost, d.id, m)
	// If the disk is full, a text that may call for help becomes an alert. Only an understood text is Routine.
	inboxAlerts := d.writer != 0 && said.DistressWords // then the writer's inbox raises the alert itself
	if fusion.FaultOf(err) == fusion.Full && m.Precedence != fusion.Routine && !inboxAlerts && o.deps.RefusedPlea != nil {
		o.deps.RefusedPlea(o.deliveryID(x), m)
	}
	return err
}

// deliveryID is the same in each delivery of a text. Without a key, the same words in a later minute are a new text.
func (o *Desk) deliveryID(x incoming) fusion.ID {
	if x.key == "" {
		return o.idOf(x).Derive(time.Now().UTC().Truncate(repeatWindow).String())
	}
	return o.idOf(x)
}

// judge returns the verdict on a text's own words, and the mark that says whether its figures were counted.
func (o *Desk) judge(x incoming, said reply.Meaning) (_ state.TextVerdict, mark string) {
	leftOver := said.HasFigure
	if o.deps.Counted != nil && o.mayBeKnown(x.from) {
		mark, leftOver = o.deps.Counted(o.listedAs(x.from), x.text)
	}
	return state.VerdictOf(said, leftOver), notify.Label(mark)
}

// stillUnread reports whether the same text of the same sender has just come, and nobody has read it yet.
func (o *Desk) stillUnread(m state.Message) bool {
	since := state.MillisOf(time.Now().Add(-repeatWindow))
	newest, _ := state.Look(o.deps.Record, func(v *state.View) ([]state.Message, error) {
		return state.Collect(v.AllMessages(state.MessageFilter{With: m.From, Since: since}))
	})
	return slices.ContainsFunc(newest, func(old state.Message) bool {
		unread := old.Outside != nil && old.Outside.ReadBy == ""
		return unread && old.At >= since && strings.Contains(old.Text+"\n", m.Text+"\n")
	})
}
