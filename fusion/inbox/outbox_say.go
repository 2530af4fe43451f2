package inbox

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/reply"
)

// onAirFor is how long a word without a code may mean a text that went to all radios. Later it is more likely chatter
// of a radio that was off then.
const onAirFor = time.Hour

// LastSent returns when the latest message or question left for an addressee, or the zero time.
func (o *Outbox) LastSent(to string) time.Time {
	_, last := o.sent().since(to, time.Time{})
	if q := o.lastQuestion(to); q.left.After(last) {
		return q.left
	}
	return last
}

// Say is Inbox.Say for a device that gets the texts of the addressees in to; at is when its text was written. Air time
// is scarce, so there is an answer only for somebody who may wrongly believe that they have confirmed.
func (o *Outbox) Say(
	ctx context.Context, b *Inbox, in Incoming, at time.Time, to ...string,
) (_ Outcome, answer string, _ error) {
	code, said := reply.ReadCoded(in.Text)
	var from time.Time
	if code == "" && b.device.Net != 0 {
		from = at.Add(-onAirFor)
	}
	sent, crosses := o.answerable(to, from, at)
	// The text can confirm only what is in in.Sent. Without a code, that is set only if no other text can be meant.
	if q := o.questionFor(in, to); q.isAnsweredBy(in.ID, at) {
		in.Sent = []Sent{q.item}
	} else if code != "" || (!crosses && q == question{} && o.lastTextWaits(b, to)) {
		in.Sent = sent
	}
	outcome, err := b.Say(ctx, in)
	if err == nil && !in.ByKey && said.Acknowledges && outcome.Confirmed.IsZero() && len(sent) > 0 && b.Reminder(sent) != "" {
		o.withLanes(to[0], func(l *lanes) {
			if !l.answered { // only once, since a telephone may answer each text by itself
				answer, l.answered = textNothingConfirmed+textAnswerWithCode, true
			}
		})
	}
	return outcome, answer, err
}

// questionFor returns the question that a text may answer. A typed word answers none: a telephone may send it by itself.
func (o *Outbox) questionFor(in Incoming, addressees []string) question {
	if !in.ByKey || len(addressees) == 0 {
		return question{}
	}
	return o.lastQuestion(addressees[0])
}

// lastTextWaits reports whether the text that left last is to be confirmed. Otherwise a bare word answers that text,
// and the device may have been off for an earlier order.
func (o *Outbox) lastTextWaits(b *Inbox, addressees []string) bool {
	var last time.Time
	for _, to := range addressees {
		if _, at := o.sent().since(to, time.Time{}); at.After(last) {
			last = at
		}
	}
	newest, _ := o.answerable(addressees, last, last)
	return !slices.ContainsFunc(newest, func(x Sent) bool { return b.Reminder([]Sent{x}) == "" })
}

// answerable lists the texts that a reply may mean: those sent since from, and those leaving now that need a
// confirmation. crosses says that one of them hadn't left when the reply was written, so the two may have crossed.
func (o *Outbox) answerable(addressees []string, from, written time.Time) (sent []Sent, crosses bool) {
	for _, to := range addressees {
		l := o.lanesOf(to)
		for _, x := range []*leaving{l.urgent, l.other} {
			if x != nil && x.Confirm {
				sent, crosses = append(sent, Sent{ID: x.ID, Kind: x.Kind}), true
			}
		}
		some, last := o.sent().since(to, from)
		sent, crosses = append(sent, some...), crosses || last.After(written)
	}
	return sent, crosses
}
