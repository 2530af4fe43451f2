package plans

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// stepCallRule rings a person one minute after the text, and leaves them to the dispatchers after three
// rounds. A person who got no text is called at once.
func stepCallRule(confirm bool) state.CallRule {
	// The name means "notice from a plan". The times are seconds.
	return state.CallRule{Name: "预案通知", Confirm: confirm, Unread: 60, Read: 60, Again: 120, Rounds: 3}
}

// noteRecipients stores whom the step is for, since groups change and end before the review is written.
func (w *stepWork) noteRecipients(called []fusion.Number) {
	if len(w.members) <= state.MaxNamed {
		w.out.Meant = dispatch.Filter(w.members, func(n fusion.Number) bool {
			addressed := !n.InBook() || slices.Contains(called, n) // people only in the address book get no message
			return n != w.actor.Unit.Number && addressed
		})
	}
}

// textAndCall starts a call list for those of the step's people who have no connected page, and returns them. If the
// record refuses the list, the step goes on without it, and its delivery status shows who wasn't reached.
func (w *stepWork) textAndCall(title string, confirm bool) ([]fusion.Number, error) {
	id := w.id.Derive("notice")
	live, err := w.steps.Reach()
	if err != nil {
		return nil, err
	}
	n, err := state.Look(w.steps.Record, func(v *state.View) (state.Notice, error) {
		if earlier, err := v.Notice(id); err == nil || fusion.FaultOf(err) != fusion.NotFound {
			return earlier, err
		}
		return w.draftCallList(v, delivery.NewReader(v, live), id, title)
	})
	if err != nil || n.ID.IsZero() {
		return nil, err
	}
	if n.At == 0 { // no earlier attempt has made it
		n.Exercise, n.Rules = w.step.Exercise, []state.CallRule{stepCallRule(confirm)}
		err = w.steps.Commit.Propose(w.ctx, w.actor, id, command.NoticeAdd, n)
	}
	refusals := []fusion.Fault{fusion.BadRequest, fusion.NotAllowed, fusion.NotFound, fusion.Conflict, fusion.Full}
	if err != nil && slices.Contains(refusals, fusion.FaultOf(err)) {
		w.steps.Log.Warn("a plan's step sends no texts and makes no calls", "run", w.step.Run.String(), "step",
			w.step.N, "error", err)
		return nil, nil
	}
	if err == nil {
		w.out.Notice = id
	}
	return n.Audience.Units, err
}

// draftCallList returns a zero notice if nobody needs one, or if the step's user can't start it.
func (w *stepWork) draftCallList(
	v *state.View, reader *delivery.Reader, id fusion.ID, title string,
) (state.Notice, error) {
	if !w.actor.May(identity.Warn) {
		return state.Notice{}, nil
	}
	units, err := reader.NeedTextOrCall(w.units)
	if err != nil || len(units) == 0 {
		return state.Notice{}, err
	}
	for _, n := range units[min(len(units), state.MaxNamed):] { // a call list has no room for them
		w.out.Missing = append(w.out.Missing, w.names[n])
	}
	d := notify.CallListDraft{Title: title, Text: w.text,
		Audience: state.Audience{Units: units[:min(len(units), state.MaxNamed)]}}
	return notify.Writer{View: v, ID: id, Now: w.steps.Now()}.CallList(d)
}
