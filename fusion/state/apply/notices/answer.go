package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Besides confirming a warning, a recipient may answer three things: whether they are at their post, how many
// people were moved, and whether they need help. Answers concern the hazard and not one message. So they are also
// written into the person's rows in the warning's other messages, and in parallel warnings of the same hazard.

// noteAnswers writes a person's answers into the message that they answer, and into the warning's latest ones. An
// earlier message gets them too if some site above gets the evidence of no other message that has them.
func noteAnswers(c *apply.Change, x state.Answering) error {
	n, err := FindNotice(c, x.Notice)
	if err := cmp.Or(err, x.Said.Check(), state.CheckName("means", string(x.Means))); err != nil {
		return err
	}
	answers := x.Said.Answers(originOf(c, x))
	var told []fusion.Site
	untold := func(s fusion.Site) bool { return !slices.Contains(told, s) }
	written := false
	for _, m := range state.MessagesOf(c, n) {
		wanted := !written || m.ID == n.ID || m.Open() || slices.ContainsFunc(m.Above, untold)
		if wanted && addAnswers(c, m, x.Unit, answers) {
			written, told = true, append(told, m.Above...)
		}
	}
	if !written {
		return refuse.Missing("not_a_recipient", "unit %s isn't among this site's recipients of the notice", x.Unit)
	}
	answerParallelWarnings(c, n, x.Unit, answers)
	c.CountByCallList(n, x)
	return nil
}

// originOf returns when, how and through whom an answer was given. It subtracts the time that the answer has waited
// in an outbox, so that it can't undo a later correction.
func originOf(c *apply.Change, x state.Answering) state.Answer {
	const counterBits = 16 // of a stamp, below its milliseconds
	age := min(max(x.Age, 0), state.Millis(c.Cmd.HLC>>counterBits))
	a := state.Answer{At: c.At() - age, Means: x.Means, Version: max(c.Cmd.HLC-uint64(age)<<counterBits, 1)}
	state.SetIf(&a.Via, fusion.Shorten(c.Cmd.By, state.MaxName), x.Means == state.ByOperator)
	return a
}

// addAnswers merges answers into a person's row, and reports whether the notice lists the person.
func addAnswers(c *apply.Change, n state.Notice, unit fusion.Number, answers state.Answers) bool {
	l := openList(c, n)
	for _, number := range state.SamePerson(c, unit) {
		if old, listed := l.get(number); listed {
			l.mergeAnswers(old, answers)
			l.concerned = append(l.concerned, old.Unit)
			l.close()
			return true
		}
	}
	return false
}

func (l *recipientList) mergeAnswers(old state.Recipient, answers state.Answers) {
	r := old
	if r.Answers = answers.With(old.Answers); r.Answers != old.Answers && r.Why != state.MergedAway {
		l.put(old, r)
	}
}

// answerParallelWarnings writes answers into the person's rows of n's parallel warnings.
func answerParallelWarnings(c *apply.Change, n state.Notice, unit fusion.Number, answers state.Answers) {
	self, numbers := c.Self().Number, state.SamePerson(c, unit)
	listsPerson := func(id fusion.ID) bool {
		return slices.ContainsFunc(numbers, func(u fusion.Number) bool { return kv.Has(c, state.RecipientKey(id, self, u)) })
	}
	for i, m := range parallelWarnings(c, n, listsPerson) {
		if i >= maxReplaced && !c.Roomy() {
			// "Too many warnings of one hazard are in force. An answer to … wasn't counted for all of them."
			c.NoteCut(n.Exercise, "同一灾种同时生效的预警过多，对“%s”的回复未能计入其中每一条。", n.Title)
			return
		}
		addAnswers(c, m, unit, answers)
	}
}

// parallelWarnings lists the other open warnings of n's hazard, such as the weather office's beside the county's.
// It reads only the notices whose ID passes test, and leaves out those that a site below distributes (Watched).
func parallelWarnings(c *apply.Change, n state.Notice, test func(fusion.ID) bool) (list []state.Notice) {
	hazard := n.Part(0).HazardName()
	if hazard == "" {
		return nil
	}
	for _, id := range state.IDsUnder(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if id == n.ID || !test(id) {
			continue
		}
		m, _ := kv.Get[state.Notice](c, state.NoticeKey(id))
		if m.Watched == 0 && m.Exercise == n.Exercise && m.Part(0).HazardName() == hazard {
			list = append(list, m)
		}
	}
	return list
}

// answeredMessages lists the messages of n's warning and of parallel ones for which this site's people have answers.
func answeredMessages(c *apply.Change, n state.Notice) (ids []fusion.ID) {
	if !n.Kind.Warns() {
		return nil
	}
	hasAnswers := func(id fusion.ID) bool { return kv.Any(c, state.ListKey(id, state.AnswerTag).Site(c.Self().Number)) }
	for _, m := range append(state.MessagesOf(c, n), parallelWarnings(c, n, hasAnswers)...) {
		if m.ID != n.ID && hasAnswers(m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// inheritedAnswers returns what a person has answered to the warning's other messages.
func (l *recipientList) inheritedAnswers(unit fusion.Number) (x state.Answers) {
	for _, id := range l.answered {
		for _, number := range state.SamePerson(l.change, unit) {
			row, _ := kv.Get[state.AnswerRow](l.change, answerKey(id, l.own.Site, number))
			x = x.With(row.Answers)
		}
	}
	return x
}

// endNeedForHelp ends a person's "need help" in the open notices, once their last alert is cleared.
func endNeedForHelp(c *apply.Change, cleared state.Alert) {
	unit, site := cleared.PersonInNeed(), c.Self().Number
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		row, _ := kv.Get[state.AnswerRow](c, answerKey(k.LastID(), site, unit))
		if !row.Answers.Help.Yes() || !c.Roomy() {
			continue
		}
		for _, other := range state.OpenAlerts(c) {
			if other.PersonInNeed() == unit { // the person has another open alert
				return
			}
		}
		// A refusal must not keep the alert open.
		_ = noteAnswers(c, state.Answering{Notice: k.LastID(), Unit: unit, Said: state.Statement{Help: new(false)},
			Means: state.ByPage})
	}
}

func answerKey(id fusion.ID, s fusion.Site, unit fusion.Number) kv.Key {
	return state.ListKey(id, state.AnswerTag).Site(s).Number(unit)
}

func (l *recipientList) indexAnswers(old, r state.Recipient) {
	isMerged := r.Why == state.MergedAway && (!r.HasLeft() || !state.IsUpgraded(l.change))
	if r.Answers != old.Answers || (isMerged && old.Why != state.MergedAway) {
		l.change.Save(answerKey(l.notice.ID, r.Site, r.Unit),
			state.AnswerRow{Division: r.Division, Answers: r.Answers, Merged: isMerged})
	}
}

func checkAnswers(x state.Answers) (err error) {
	for _, a := range []state.Answer{x.AtPost, x.Moved, x.Help} {
		err = cmp.Or(err, state.Statement{Moved: &a.Value}.Check(), state.CheckLabel("means", string(a.Means)),
			state.CheckLabel("dispatcher", a.Via))
	}
	return err
}
