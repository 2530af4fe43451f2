package inbox

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// Incoming is a text that a person has written.
type Incoming struct {
	ID   fusion.ID // the same for each delivery of one text; zero: a new one
	Text string
	To   []fusion.Number // none: the duty room
	// DutyRoomToo says that the writer has named the duty room beside To.
	DutyRoomToo bool
	// Misaddressed says that the device has named a recipient whom the gateway doesn't know.
	Misaddressed bool
	Answering    fusion.Number // the writer whom it answers privately; a word then confirms only their texts
	ByKey        bool          // it is the meaning of a key, on a device that can't type a code
	Sent         []Sent        // what the device had been sent when the text came: Inbox.Sent, or the gateway's own list

	AlertGroup fusion.Number // is told if the text is an SOS
	Lat, Lon   *float64      // go with an alert

	Label string // the gateway's own words before the text, such as a radio's number. They aren't read for meaning
	// Post stores the text, if the gateway must make the message itself, as for a text from outside. It may be nil.
	Post func(context.Context, state.TextVerdict) (held bool, err error)
	// Alert raises an alert with the given ID, if the gateway must make that itself too. It doesn't wait, and tries
	// until the alert is stored. Post then also gets an SOS. It may be nil.
	Alert func(fusion.ID)
}

// ErrMisaddressed refuses an ordinary text whose recipient is unknown.
var ErrMisaddressed = fusion.E(fusion.NotFound, "recipient_unknown", "the text's recipient is unknown")

// Say takes a text. An SOS raises an alert, a confirmation confirms, and all else is posted. An error means that the
// text isn't stored. The outcome has the answers in any case.
func (b *Inbox) Say(ctx context.Context, in Incoming) (Outcome, error) {
	if in.ID.IsZero() {
		in.ID = b.service.deps.NewID()
	}
	t := typed{Incoming: in, box: b}
	if t.code, t.said = reply.ReadCoded(in.Text); t.said.SOS || help.IsSOS(in.Text) {
		return t.callForHelp(ctx, in.AlertGroup)
	}
	if t.confirm(ctx) && t.said.Bare && !t.answersRollCall() {
		return t.outcome, nil
	}
	err := t.post(ctx)
	if err == nil {
		return t.outcome, nil
	}
	if t.said.DistressWords {
		return t.callForHelp(ctx, 0) // without a group, since it may be private
	}
	t.outcome.Answers = append(t.outcome.Answers, t.refusal(err))
	return t.outcome, err
}

// typed is a text on its way through Say.
type typed struct {
	Incoming
	box     *Inbox
	code    string
	said    reply.Meaning
	outcome Outcome
}

func (t *typed) callForHelp(ctx context.Context, group fusion.Number) (Outcome, error) {
	if t.Alert != nil {
		return t.alertAndPost(ctx)
	}
	q := dispatch.Alert{Group: group, Text: t.Label + t.Text, Lat: t.Lat, Lon: t.Lon}
	return t.box.call(ctx, dispatch.TypedAlertID(t.ID), q)
}

// alertAndPost raises one alert, however often a gateway offers a text that can't be stored.
func (t *typed) alertAndPost(ctx context.Context) (Outcome, error) {
	id := dispatch.TypedAlertID(t.ID)
	if raised, _ := state.Find(t.box.service.record, (*state.View).Used, id); !raised {
		t.Alert(id)
	}
	t.outcome.Alerted = true
	err := t.write(ctx, t.ID, t.To)
	return t.outcome, err
}

// answersRollCall reports whether a roll-call waits for the person. A roll-call finds its answers among the messages,
// so even a bare confirmation must then be posted.
func (t *typed) answersRollCall() bool {
	waits, err := read(t.box, func(s *survey) (bool, error) {
		return slices.ContainsFunc(t.Sent, func(x Sent) bool {
			if x.Kind != RollCall {
				return false
			}
			r, _, err := s.v.RollCall(x.ID)
			it, listed := s.rollCall(r)
			return s.ok(err) && listed && it.Urgent
		}), s.err
	})
	return waits || err != nil
}

func (t *typed) isBarred() bool {
	guest := t.box.device.Guest
	return t.Misaddressed || (guest != nil && len(t.To) > 0 && !guest.MayWrite(t.To))
}

func (t *typed) refusal(err error) Answer {
	switch {
	case errors.Is(err, ErrMisaddressed):
		return Answer{Failed, textNoRecipient + excerpt(t.Text)}
	case t.isBarred():
		return Answer{Failed, textReadOnly + excerpt(t.Text)}
	}
	return NotSent(t.Text)
}

// post stores the text as a message. The duty room gets a copy if the writer has an open alert, since the text may say
// where they are, or if a coded confirmation says more, which an order's list wouldn't show. A possible call for help
// that can't go to its recipients goes to the duty room instead.
func (t *typed) post(ctx context.Context) error {
	calling := t.box.isCalling()
	if (calling || t.said.DistressWords) && t.isBarred() {
		err := t.write(ctx, t.ID, nil) // from the device's own unit, so that the answer finds it
		if err == nil {
			t.outcome.answer(Attention, textOnlyToDutyRoom+excerpt(t.Text))
		}
		if t.outcome.Held {
			t.outcome.answer(Attention, textHeld)
		}
		return err
	}
	if t.Misaddressed {
		return ErrMisaddressed
	}
	var copyErr error
	hasReservation := t.code != "" && (t.said.NeedsHuman() || t.said.HasFigure)
	if len(t.To) > 0 && t.Post == nil && (calling || hasReservation || t.DutyRoomToo) {
		copyErr = t.write(ctx, t.ID.Derive("to the duty room"), nil)
	}
	if err := cmp.Or(t.write(ctx, t.ID, t.To), copyErr); err != nil {
		return err
	}
	t.answerPosted(calling)
	return nil
}

func (t *typed) write(ctx context.Context, id fusion.ID, to []fusion.Number) error {
	a, err := t.box.actor()
	var held bool
	switch guest := t.box.device.Guest; {
	case t.Post != nil: // also for a revoked unit: its text may be a call for help
		held, err = t.Post(ctx, state.VerdictOf(t.said, t.said.HasFigure))
	case err != nil:
	case guest != nil && len(to) > 0:
		err = guest.Post(ctx, to, t.Text)
	default:
		q := dispatch.Text(slices.Clone(to), t.Label+t.Text)
		if q.Alerted = t.said.DistressWords; t.Label != "" { // the label must not affect the verdict
			q.Verdict = state.VerdictOf(t.said, t.said.HasFigure)
		}
		var posted dispatch.Added[state.Message]
		posted, err = t.box.service.deps.Dispatch.Poster.Post(ctx, a, id, q)
		held = posted.IsHeld()
	}
	t.outcome.Posted, t.outcome.Held = t.outcome.Posted || err == nil, t.outcome.Held || held
	return err
}

func (t *typed) answerPosted(calling bool) {
	switch o, isPlea := &t.outcome, t.said.Distress; {
	case o.Held && isPlea:
		o.answer(Attention, textPleaHeld)
	case o.Held:
		o.answer(Plain, textHeld)
	case calling && (isPlea || len(t.To) > 0):
		o.answer(Plain, textAddedToAlert)
	case isPlea:
		o.answer(Attention, textPleaPosted)
	case len(t.To) == 0:
		o.answer(Plain, textToDutyRoom)
	}
}
