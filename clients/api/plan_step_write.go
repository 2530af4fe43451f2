package api

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// sendMessage sends the step's text. With a deadline its recipients must sign for it, and the review names those
// who were late.
func (w *stepWork) sendMessage() error {
	sign := w.step.Step.Within > 0
	called, err := w.textAndCall(w.step.Step.Title, sign)
	if err = cmp.Or(err, w.noteMeant(called)); err != nil {
		return err
	}
	to := w.numbered(apartFrom(w.to, called))
	if len(to)+len(called) == 0 {
		return errNobody
	}
	if sign {
		w.ask(keep(w.members, func(n fusion.Number) bool { return !n.InBook() || slices.Contains(called, n) }))
	}
	return w.write(to, w.text, sign)
}

// apartFrom leaves out the people without a number whom a call list looks after, since they aren't missing.
func apartFrom(list, called []fusion.Number) []fusion.Number {
	return keep(list, func(n fusion.Number) bool { return !n.InBook() || !slices.Contains(called, n) })
}

// giveTask asks people for something by a deadline. A dispatcher enters the answers of those without a page.
func (w *stepWork) giveTask() error {
	switch {
	case len(w.members) == 0:
		return errNobody
	case len(w.members) > state.MaxAsked:
		return bad("too_many_asked", "a task is for at most %d people, not %d", state.MaxAsked, len(w.members))
	}
	title := "【任务】" + w.step.Step.Title
	by := "（请于" + time.UnixMilli(int64(w.step.Deadline())).In(fusion.Beijing()).Format("1月2日15:04") + "前反馈）"
	called, err := w.textAndCall(title+by, true) // a short text loses its end, so the deadline comes first
	if err = cmp.Or(err, w.noteMeant(called)); err != nil {
		return err
	}
	w.ask(w.members)
	return w.write(w.numbered(apartFrom(w.members, called)), title+"："+w.text+by, true)
}

// ask notes whom the step waits for.
func (w *stepWork) ask(people []fusion.Number) {
	for _, n := range people[:min(len(people), state.MaxAsked)] {
		w.out.Asked = append(w.out.Asked, state.Asked{Number: n, Name: w.names[n]})
	}
}

// write sends a text, as several messages if it has many recipients. It carries the run's mark, even if the
// exercise ends at this moment.
func (w *stepWork) write(to []fusion.Number, text string, sign bool) error {
	m := state.Message{From: w.c.unit.Number, Position: w.c.desk(), Text: text, Precedence: fusion.Immediate, Sign: sign, Exercise: w.step.Exercise}
	if w.step.Step.Urgent && (w.committed() || w.s.flash.take(w.c.user.Name, w.id, w.s.d.Now()) == nil) {
		m.Precedence = fusion.Flash // beyond the user's quota it still goes, as immediate
	}
	b := w.batch()
	for m.To = range slices.Chunk(to, state.MaxRecipients) {
		b.add("message"+strconv.Itoa(len(b.list)), command.MessagePost, m)
	}
	if err := b.commit(w.r.Context()); err != nil {
		w.out.Asked = nil
		return err
	}
	for _, cmd := range b.list {
		w.out.Objects = append(w.out.Objects, cmd.ID)
	}
	return nil
}
