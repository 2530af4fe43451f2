package plans

import (
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// sendMessage sends the step's text. With a deadline its recipients must sign for it, and the review names
// those who were late.
func (w *stepWork) sendMessage() error {
	sign := w.step.Step.Within > 0
	// People without a connected page get a text and a telephone call; called lists them.
	called, err := w.textAndCall(w.step.Step.Title, sign)
	if w.noteRecipients(called); err != nil {
		return err
	}
	to := w.dropBookOnly(withoutCalledBookOnly(w.to, called))
	if len(to)+len(called) == 0 {
		return errNobody
	}
	if sign {
		w.noteAsked(dispatch.Filter(w.members,
			func(n fusion.Number) bool { return !n.InBook() || slices.Contains(called, n) }))
	}
	return w.write(to, w.text, sign)
}

// withoutCalledBookOnly drops the people who are only in the address book but are on the call list, so that
// they aren't reported as missing.
func withoutCalledBookOnly(list, called []fusion.Number) []fusion.Number {
	return dispatch.Filter(list, func(n fusion.Number) bool { return !n.InBook() || !slices.Contains(called, n) })
}

// giveTask asks people for something by a deadline. A dispatcher enters the answers of those without a page.
func (w *stepWork) giveTask() error {
	switch {
	case len(w.members) == 0:
		return errNobody
	case len(w.members) > state.MaxAsked:
		return fusion.E(fusion.BadRequest, "too_many_asked", "a task is for at most %d people, not %d", state.MaxAsked,
			len(w.members))
	}
	// The texts say: "[Task] <title>" and "(please answer by <time>)".
	title := "【任务】" + w.step.Step.Title
	deadline := "（请于" + time.UnixMilli(int64(w.step.Deadline())).In(fusion.Beijing()).Format("1月2日15:04") + "前反馈）"
	const mustConfirm = true
	called, err := w.textAndCall(title+deadline, mustConfirm) // a long text is cut off, so the deadline comes first
	if w.noteRecipients(called); err != nil {
		return err
	}
	w.noteAsked(w.members)
	return w.write(w.dropBookOnly(withoutCalledBookOnly(w.members, called)), title+"："+w.text+deadline, mustConfirm)
}

// noteAsked notes the first people whom the step waits for. The review finds the others by its messages or
// list.
func (w *stepWork) noteAsked(people []fusion.Number) {
	for _, n := range people[:min(len(people), state.MaxAsked)] {
		w.out.Asked = append(w.out.Asked, state.Asked{Number: n, Name: w.names[n]})
	}
}

// write sends a text, as several messages if it has many recipients. It carries the run's mark, even if the
// exercise ends at this moment.
func (w *stepWork) write(to []fusion.Number, text string, sign bool) error {
	m := state.Message{From: w.actor.Unit.Number, Position: w.actor.PositionNumber(), Text: text,
		Precedence: fusion.Immediate, Sign: sign, Exercise: w.step.Exercise}
	// An urgent message uses the user's quota of flash messages, unless an earlier attempt has committed it.
	if w.step.Step.Urgent && (w.committed() || w.steps.FlashQuota.Take(w.actor.User.Name, w.id, w.steps.Now()) == nil) {
		m.Precedence = fusion.Flash // beyond the user's quota it still goes, as immediate
	}
	b := w.batch()
	var ids []fusion.ID
	for m.To = range slices.Chunk(to, state.MaxRecipients) {
		ids = append(ids, b.Add("message"+strconv.Itoa(len(ids)), command.MessagePost, m))
	}
	if err := b.Commit(w.ctx); err != nil {
		w.out.Asked = nil
		return err
	}
	w.out.Objects = ids
	return nil
}
