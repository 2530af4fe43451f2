package delivery

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Steps summarises those steps of a run that have acted, and concern somebody or have missed something.
func (r *Reader) Steps(steps []state.RunStep) ([]Summary, error) {
	out := []Summary{}
	for _, step := range steps {
		var ended state.NoticeEnd
		if step.Step.Kind == state.WarningStep && len(step.Result.Objects) > 0 {
			var latest fusion.ID
			latest, ended = r.followWarning(step.Result.Objects[0])
			step.Result.Objects = []fusion.ID{latest}
		}
		l := r.newList()
		if step.State == state.StepFailed || !l.addStep(step) {
			continue
		}
		needsConfirmation := step.Step.Kind == state.CallStep || step.Step.Kind == state.ConferenceStep || len(step.Result.Asked) > 0
		s, _ := l.summary(step.Run, needsConfirmation)
		s.Step, s.Ended = step.N, ended
		if step.Step.Kind == state.CallStep && s.State == Delivered {
			s.Done = r.allAnswered(step.Result.Objects)
		}
		out = append(out, s)
	}
	return out, r.firstErr
}

// followWarning returns a warning's latest update, and why the danger is over: "" while it lasts.
func (r *Reader) followWarning(id fusion.ID) (latest fusion.ID, ended state.NoticeEnd) {
	latest = id
	for seen := make(map[fusion.ID]bool); !id.IsZero() && !seen[id]; {
		n, err := r.view.Notice(id)
		switch {
		case !r.found(err):
			return latest, ""
		case n.Kind == state.WarningCancelled: // it lifts a warning whose calls were stopped before
			return latest, state.NoticeCancelled
		case n.Cause == state.NoticeCancelled || n.Cause == state.NoticeExpired:
			return id, n.Cause
		}
		seen[id] = true
		latest, id = id, n.ReplacedBy
	}
	return latest, ""
}

// allAnswered reports whether everybody on some call lists has confirmed, or has a deputy who stands in.
func (r *Reader) allAnswered(lists []fusion.ID) bool {
	all := true
	for _, id := range lists {
		r.keepError(r.view.EachRecipient(id, 0, 0, func(x state.Recipient) bool {
			all = all && (x.Confirmed.At != 0 || x.Covered != 0 || x.Why == state.AsDeputy)
			return all
		}))
	}
	return all
}

// addStep lists the recipients of what a step has made (Result.Objects): messages, notices or a conference.
// It reports whether there are any; there are none for messages that retention has deleted.
func (l *list) addStep(s state.RunStep) bool {
	var messages []state.Message
	var attending []string
	for _, id := range s.Result.Objects {
		switch s.Step.Kind {
		case state.MessageStep, state.TaskStep:
			if m, err := l.view.Message(id); l.found(err) {
				messages = append(messages, m)
			}
		case state.CallStep, state.WarningStep:
			l.addNotice(id)
		case state.ConferenceStep:
			attending = l.addConference(id, s)
		}
	}
	l.addMissing(s, attending)
	if s.Step.Kind == state.GroupStep {
		l.addOutOfGroups(s.Result.Groups)
	}
	l.addMessages(messages, s.Result.Meant)
	l.addNotice(s.Result.Notice)
	l.addAsked(s)
	if s.Step.Kind == state.TaskStep && s.State == state.StepDone {
		clear(l.sites) // everybody has answered, by whatever way
	}
	return len(l.people)+len(l.sites)+len(l.others)+l.countedOnly.Meant() > 0
}

// addMissing names what a step couldn't find or use, except for the people whom it lists anyway.
func (l *list) addMissing(s state.RunStep, attending []string) {
	listed := make(map[string]bool)
	for _, a := range s.Result.Asked {
		listed[a.Name] = true
	}
	for _, name := range attending {
		listed[name] = true
	}
	for _, name := range s.Result.Missing {
		if !listed[name] {
			l.noteOther(0, name, Missing)
		}
	}
}

// namesOf lists how a plan may name an attendee, who may be of another site and unknown here.
func (l *list) namesOf(a state.Attendee) []string {
	if a.Unit == 0 {
		return nil
	}
	u, _ := l.view.Unit(a.Unit)
	return []string{l.person(a.Unit).name, u.Name, a.Name, a.Unit.String()}
}

// addOutOfGroups names the people who don't hear a new group: they have no page open, or their site doesn't share
// it. It counts nobody, since a page gives no receipt for a group.
func (l *list) addOutOfGroups(groups []fusion.Number) {
	for _, g := range groups {
		members, err := l.view.Members(g)
		l.keepError(err)
		sharers, err := l.view.Sharers(g)
		l.keepError(err)
		for _, m := range members {
			u, err := l.view.Unit(m.Unit)
			if l.foreign(m.Unit) && !slices.Contains(sharers, m.Unit.Site()) {
				l.others = append(l.others, l.unreachedEntry(m.Unit, NotShared))
			} else if why := l.person(m.Unit).obstacle; why != "" && l.found(err) && u.Kind != state.GatewayUnit {
				l.others = append(l.others, l.unreachedEntry(m.Unit, why))
			}
		}
	}
}

// addMessages lists the people of a step's messages. If the step has recorded its recipients, later changes
// to their groups don't matter.
func (l *list) addMessages(messages []state.Message, recipients []fusion.Number) {
	if len(recipients) == 0 || len(messages) == 0 {
		for _, m := range messages {
			l.addMessage(m)
		}
		return
	}
	for _, m := range messages {
		l.addSites(m)
	}
	for _, n := range recipients {
		l.addPerson(messages[0], n)
	}
	for _, m := range messages {
		l.addReceipts(m)
	}
}

// addAsked lists those whom a step waits for. A signature only says that a task has arrived: its answer confirms it.
func (l *list) addAsked(s state.RunStep) {
	for _, a := range s.Result.Asked {
		switch p, listed := l.people[a.Number]; {
		case a.Answered != 0:
			l.note(a.Number, progress{state: Confirmed})
		case p.state == Confirmed && s.Step.Kind == state.TaskStep:
			l.people[a.Number] = progress{state: Delivered}
		case !listed && s.Step.Kind == state.CallStep && l.foreign(a.Number):
			n, err := l.view.Notice(cmp.Or(s.Result.Objects...))
			l.keepError(err)
			l.note(a.Number, l.progressElsewhere(n, a.Number))
		case !listed && l.person(a.Number).obstacle != "":
			l.note(a.Number, unreachable(l.person(a.Number).obstacle))
		case !listed:
			l.note(a.Number, progress{state: Waiting})
		}
	}
}

// addConference lists those who were called to a conference. Joining counts as confirmation. The step's
// Missing names the people to whom no call could be made. It returns the names of those whom it lists.
func (l *list) addConference(id fusion.ID, s state.RunStep) (names []string) {
	conference, err := l.view.Conference(id)
	if !l.found(err) {
		return nil
	}
	attendees, err := l.view.Attendees(id)
	l.keepError(err)
	sharers, err := l.view.Sharers(conference.Group)
	l.keepError(err)
	owners := make(map[string]fusion.Number) // somebody who is called on a mobile attends under its digits
	for _, a := range attendees {
		contact, err := l.view.Contact(a.Unit)
		l.keepError(err)
		for _, digits := range contact.Mobiles {
			owners[state.Person(0, digits)] = a.Unit
		}
	}
	isMissing := func(name string) bool { return slices.Contains(s.Result.Missing, name) }
	for _, a := range attendees {
		p := progress{state: Sent}
		switch {
		case a.Called == 0 && !slices.ContainsFunc(l.namesOf(a), isMissing): // came unasked
			continue
		case len(a.Stays) > 0: // has joined
			p.state = Confirmed
		case a.Unit != 0 && a.Unit == conference.Opener && conference.By == s.By: // a step doesn't ring its starter
			continue
		case conference.End == 0 && a.Unit != 0 && l.foreign(a.Unit) && !slices.Contains(sharers, a.Unit.Site()):
			p = unreachable(NotShared)
		case a.Unit != 0 && slices.Contains(s.Result.Missing, l.person(a.Unit).name):
			p = unreachable(cmp.Or(l.person(a.Unit).obstacle, NoAnswer))
		case conference.End != 0 || l.live.Now-a.Called > joinTimeout:
			p = unreachable(NoAnswer)
		}
		if unit := cmp.Or(a.Unit, owners[a.Who]); unit != 0 {
			l.note(unit, p)
			names = append(names, l.namesOf(a)...)
			continue
		}
		l.countedOnly.add(p.state, 1)
		if p.state == Unreachable {
			l.noteOther(0, a.Name, p.reason)
		}
	}
	return names
}

// joinTimeout is how long somebody who is called to a conference has, before the step names them.
const joinTimeout = state.Millis(45_000)

// StepPeople returns how far a step has come with each person. A Summary names only some of them.
func (r *Reader) StepPeople(step state.RunStep) (map[fusion.Number]State, error) {
	l := r.newList()
	l.addStep(step)
	states := make(map[fusion.Number]State, len(l.people))
	for n, p := range l.people {
		states[n] = p.state
	}
	return states, r.firstErr
}
