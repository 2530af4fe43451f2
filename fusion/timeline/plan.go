package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *reading) runs() error {
	if !p.filter.wants(Plan, Receipt) {
		return nil
	}
	runs, err := state.Collect(p.view.PlanRunsIn(0, p.until))
	for _, run := range runs {
		if run.Ended != 0 && run.Ended < p.from-day {
			continue
		}
		for i, c := range run.Changes {
			p.addOwn(Item{Key: fmt.Sprint(run.ID, " level ", i), Of: run.ID.String(), Kind: Plan, What: levelWord(c.Level),
				At: c.At, Who: p.person(c.By, c.At), Text: strings.TrimSpace(run.Name + "\n" + c.Note),
				Exercise: run.Exercise})
		}
		steps, err := p.view.RunSteps(run.ID)
		p.note(err)
		for _, s := range steps {
			p.addStep(s, run)
		}
	}
	return err
}

func levelWord(level uint8) string {
	if level == state.AtEnd {
		return "response_end"
	}
	return fmt.Sprint("level_", level)
}

// addStep adds a step when it began, with its present state, and each answer to it.
func (p *reading) addStep(s state.RunStep, run state.PlanRun) {
	key, at := stepKey(s), cmp.Or(s.Began, s.Ended)
	for _, c := range run.Changes {
		if c.At <= at {
			run.Level = c.Level
		}
	}
	s.Step.Title = plan.Fill(s.Step.Title, run)
	x := Item{Key: key, Of: s.Run.String(), Kind: Plan, What: "step_" + string(s.State), At: at,
		Who: p.person(cmp.Or(s.EndedBy, s.By), at), Reason: s.Result.Reason, Exercise: s.Exercise,
		Text: strings.TrimSpace(s.Step.Title + "\n" + cmp.Or(s.Note, plan.Fill(s.Step.Text, run)))}
	missing := labelled("执行时找不到或未能呼叫", strings.Join(s.Result.Missing, "、")) // "not found or not rung then"
	x.Text = joined("\n", x.Text, missing)
	if s.Step.Kind == state.GroupStep && s.State == state.StepDone {
		x.Reason = cmp.Or(x.Reason, "listeners_unknown")
	}
	p.addReceipts(&x, s)
	p.addOwn(x)
	for _, a := range s.Result.Asked {
		p.addOwn(Item{Key: fmt.Sprint(key, " ", a.Number), Of: s.Run.String(), Kind: Plan, What: "step_answer",
			At: a.Answered, Unit: a.Number, Who: a.Name, Text: strings.TrimSpace(s.Step.Title + "\n" + a.Text),
			Exercise: s.Exercise})
	}
}

func stepKey(s state.RunStep) string { return fmt.Sprint(s.Run, " step ", s.N) }

// tellsPeople reports whether a step has a list of its own. A warning's step has the warning's.
func tellsPeople(s state.RunStep) bool {
	kinds := []state.StepKind{state.MessageStep, state.TaskStep, state.CallStep, state.ConferenceStep}
	return slices.Contains(kinds, s.Step.Kind)
}

// addReceipts counts a step's people as the response's board does. Its call list knows only this site's, and none of
// the answers that came by another way.
func (p *reading) addReceipts(step *Item, s state.RunStep) {
	if !tellsPeople(s) || step.At == 0 || step.At >= p.until {
		return
	}
	parent, listed := Item{Of: step.Key, At: step.At, Exercise: step.Exercise}, map[string]bool{}
	add := func(what string, unit fusion.Number, name string, at Millis, reason string) {
		if reason == noReceipt && s.Step.Kind == state.ConferenceStep {
			reason = p.whyNotJoined(unit)
		}
		x := receipt(parent, s.Step.Title, what, unit, cmp.Or(name, p.nameAt(unit, parent.At)))
		if !listed[x.Key] {
			listed[x.Key] = true
			x.Key, x.At, x.Reason = x.Key+" "+what, at, reason
			p.addOwn(x)
		}
	}
	starter, _ := p.view.User(s.By) // the site itself starts some
	for unit, at := range p.answersTo(s) {
		if unit == starter.Unit && s.Step.Kind == state.ConferenceStep {
			add(confirmed, unit, "", at, byAuthor)
		} else {
			add(confirmed, unit, "", at, "")
		}
	}
	if !p.has(step.At) {
		return
	}
	summary, acted := p.summaryOf(s)
	if !acted {
		return
	}
	n := summary.People
	step.Coverage = &Coverage{Meant: n.Meant(), Reached: n.Delivered + n.Confirmed, Confirmed: n.Confirmed}
	for _, x := range summary.Unreached {
		reason := noReceipt // most others tell how things stand today
		switch x.Reason {
		case delivery.Missing:
			step.Coverage.Meant++
			if reason = string(x.Reason); s.Step.Kind == state.ConferenceStep {
				reason = "not_invited"
			}
		case delivery.OtherSite, "":
			reason = string(x.Reason)
		}
		if x.Unit != 0 { // the summary's name has the site in front, which the report adds itself
			x.Name = ""
		}
		add(unreached, x.Unit, x.Name, step.At, reason)
	}
	people, err := p.deliveries().StepPeople(s)
	p.note(err)
	step.Unasked = p.cameUnasked(s, people)
	for unit, reached := range people {
		if reached != delivery.Delivered && reached != delivery.Confirmed {
			add(unreached, unit, "", step.At, noReceipt)
		} else if reached == delivery.Delivered && summary.NeedsConfirmation {
			add(unconfirmed, unit, "", step.At, "")
		}
	}
}

// cameUnasked names those in a step's conference whom it didn't call. A name that it couldn't use may mean them.
func (p *reading) cameUnasked(s state.RunStep, called map[fusion.Number]delivery.State) (names []string) {
	if s.Step.Kind != state.ConferenceStep || len(s.Result.Objects) == 0 {
		return nil
	}
	attendees, err := p.view.Attendees(s.Result.Objects[0])
	p.note(err)
	for _, a := range attendees {
		if _, wasCalled := called[a.Unit]; wasCalled || a.Called != 0 || len(a.Stays) == 0 {
			continue
		}
		name := a.Name
		if known := p.nameOf(a.Unit); name == "" || known == state.ErasedName {
			name = known
		}
		names = append(names, p.siteName(cmp.Or(a.Site, p.self.Number))+" "+name)
	}
	return names
}

// deliveries counts only what the record proves, since being online today says nothing of then.
func (p *reading) deliveries() *delivery.Reader {
	nobodyOnline := func(fusion.Number) presence.Entry { return presence.Entry{} }
	return delivery.NewReader(p.view, delivery.Live{Now: p.now, Presence: nobodyOnline})
}

// answersTo returns when each person has answered a task, joined a conference, or signed a step's message.
func (p *reading) answersTo(s state.RunStep) map[fusion.Number]Millis {
	answers := make(map[fusion.Number]Millis)
	for _, a := range s.Result.Asked {
		if a.Answered != 0 {
			answers[a.Number] = a.Answered
		}
	}
	if s.Step.Kind == state.ConferenceStep && len(s.Result.Objects) > 0 {
		attendees, err := p.view.Attendees(s.Result.Objects[0])
		meant, meantErr := p.deliveries().StepPeople(s)
		p.note(cmp.Or(err, meantErr))
		for _, a := range attendees {
			if _, isMeant := meant[a.Unit]; isMeant && len(a.Stays) > 0 {
				answers[a.Unit] = max(a.Stays[0].Came, s.Began)
			}
		}
	}
	if s.Step.Kind != state.MessageStep {
		return answers
	}
	for _, message := range s.Result.Objects {
		receipts, err := p.view.Receipts(message)
		p.note(err)
		for _, r := range receipts {
			if i := slices.IndexFunc(r.Steps, func(s state.ReceiptStep) bool { return s.State == state.Signed }); i >= 0 {
				answers[r.Recipient] = p.answeredAt(r.Recipient.Site(), r.Steps[i].At, s.Began)
			}
		}
	}
	return answers
}

// summaryOf counts each name in a failed step as unreached. The step never found out whom they stand for.
func (p *reading) summaryOf(s state.RunStep) (x delivery.Summary, acted bool) {
	if s.State == state.StepFailed {
		for _, name := range s.Step.To {
			x.Unreached = append(x.Unreached, delivery.Unreached{Name: name})
		}
		x.People.Unreachable = len(x.Unreached)
		return x, true
	}
	list, err := p.deliveries().Steps([]state.RunStep{s})
	if p.note(err); len(list) == 0 {
		return x, false
	}
	return list[0], true
}

// stepsOfLists returns the key of the step that each call list serves.
func (p *reading) stepsOfLists() map[fusion.ID]string {
	keys := make(map[fusion.ID]string)
	runs, err := state.Collect(p.view.PlanRunsIn(0, p.until))
	p.note(err)
	for _, run := range runs {
		if run.Ended != 0 && run.Ended < p.from-day {
			continue
		}
		steps, err := p.view.RunSteps(run.ID)
		p.note(err)
		for _, s := range slices.DeleteFunc(steps, func(s state.RunStep) bool { return !tellsPeople(s) }) {
			for _, id := range append(s.Result.Objects, s.Result.Notice) {
				keys[id] = stepKey(s)
			}
		}
	}
	return keys
}
