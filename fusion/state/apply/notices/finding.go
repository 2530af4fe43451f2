package notices

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A finding is one piece of news about a recipient of a notice: it was delivered, read or confirmed, an attempt has
// ended, the person is overdue, and so on. This file applies findings, and takes back confirmations that prove
// false. An obstacle is the reason why a person can't be reached. A deputy is asked to stand in for a person who
// doesn't answer, the principal.

// noteFindings applies a batch of findings, which may concern several notices.
func noteFindings(c *apply.Change, x state.Findings) error {
	if len(x.Items) > state.MaxFindings {
		return refuse.Bad("too_many_findings", "at most %d findings at once", state.MaxFindings)
	}
	ls := openLists{change: c}
	for _, f := range x.Items {
		if err := f.Check(); err != nil {
			return err
		}
		if f.What == state.FoundEnded {
			releaseCall(c, f.Unit, f.Attempt)
		}
		if l := ls.of(f.Notice); l != nil {
			if takenBack := l.note(f); takenBack {
				ls.undoConfirmation(l, f.Unit)
			}
		}
	}
	ls.close()
	c.SignByCallLists(x.Items)
	return nil
}

// note applies a finding, and reports whether it has taken a confirmation back.
func (l *recipientList) note(f state.Finding) (unconfirmed bool) {
	old, there := l.get(f.Unit)
	r := old
	r.Attempts = slices.Clone(old.Attempts)
	if !there || !l.apply(&r, f) {
		return false
	}
	clearOutdated(&r)
	l.put(old, r)
	if r.Confirmed.At > old.Confirmed.At {
		l.signStepMessages(r.Unit)
	}
	// When the list is closed, the clients of the people in l.deputies and l.concerned get an event.
	if r.StandIn != old.StandIn {
		l.deputies = append(l.deputies, r.Unit)
	}
	if r.Confirmed != old.Confirmed || r.MustConfirm != old.MustConfirm {
		l.concerned = append(l.concerned, r.Unit)
	}
	return r.Confirmed.At < old.Confirmed.At
}

func clearOutdated(r *state.Recipient) {
	if r.Settled() { // nothing is left to do, so no dispatcher needs to call
		r.Taken = state.Taking{}
	}
	if r.Reached() {
		r.Unreachable = ""
	}
}

// apply changes a recipient, and reports whether the finding was news.
func (l *recipientList) apply(r *state.Recipient, f state.Finding) bool {
	at := l.change.At()
	proof := state.Proof{At: at, Means: f.Means, Via: f.Via, Note: f.Note}
	switch f.What {
	case state.FoundDelivered:
		return state.RecordProof(proof, &r.Delivered, &r.Sent)
	case state.FoundRead:
		return state.RecordProof(proof, &r.Read, &r.Delivered, &r.Sent)
	case state.FoundConfirmed:
		return r.Confirm(proof, answersStandIn(*r, f.Means))
	case state.FoundAgreed:
		answersOpenRequest := r.StandIn.Open && f.Attempt == state.StandInID(l.notice.ID, r.StandIn.Round)
		if !answersOpenRequest {
			return false
		}
		return r.Confirm(proof, answersOpenRequest)
	case state.FoundSentThere, state.FoundTwin, state.FoundNoTwin:
		return l.applyTwinFinding(r, f)
	case state.FoundRelieved:
		return state.SetIf(&r.StandIn.Open, false, r.StandIn.Open)
	case state.FoundObstacle:
		obstacle := state.Obstacle(f.Reason)
		return state.SetIf(&r.Unreachable, obstacle, !r.Reached() && r.Unreachable != obstacle)
	case state.FoundEnded:
		if ended := endAttempt(r, f, at); !ended {
			return false
		}
		lastCallFailed := f.Outcome == state.AttemptFailed && r.Last(state.ByCall).ID == f.Attempt
		if lastCallFailed {
			r.Unplaced++ // counts the calls that failed
		}
		if repliedToAnotherText(*r) {
			r.Delivered, r.Read, r.Confirmed = state.Proof{}, state.Proof{}, state.Proof{}
		}
		return true
	case state.FoundReleased:
		return state.SetIf(&r.Taken, state.Taking{}, r.Taken.By != "")
	case state.FoundStandIn:
		principal, _ := l.get(f.Other)
		return l.askToStandIn(r, principal)
	case state.FoundDeputy:
		return state.SetIf(&r.Deputy, f.Other, r.Deputy == 0 && !r.Answered())
	case state.FoundCovered:
		return state.SetIf(&r.Covered, at, !r.Answered())
	case state.FoundOverdue:
		late := state.SetIf(&r.Overdue, at, r.Overdue == 0 && !r.Answered())
		if late {
			l.escalate() // shows the notice to the parent site
		}
		return late
	case state.FoundTaken:
		return state.SetIf(&r.Taken, state.Taking{By: f.Via, Unit: f.Other, At: at}, r.Taken.By == "" && !r.Settled())
	}
	return false
}

// repliedToAnotherText reports whether a reply is the only sign of delivery, although all our texts have
// failed. The reply must then answer some other text, and proves nothing.
func repliedToAnotherText(r state.Recipient) bool {
	mayHaveArrived := func(a state.Attempt) bool { return a.Means == state.ByText && a.Outcome != state.AttemptFailed }
	return r.Confirmed.Means == state.ByText && r.Delivered.At == r.Confirmed.At &&
		r.Last(state.ByText).Outcome == state.AttemptFailed && !slices.ContainsFunc(r.Attempts, mayHaveArrived)
}

// undoConfirmation undoes what followed from a confirmation that has turned out false.
func (ls *openLists) undoConfirmation(l *recipientList, unit fusion.Number) {
	if l.notice.Kind == state.CallList {
		for _, n := range state.SamePerson(ls.change, unit) {
			unsignStepMessages(ls.change, l.notice.ID, n)
		}
	}
	ls.askAgain(l, unit)
}

// askAgain makes a person confirm a warning's latest message. They were spared that because they seemed to have
// confirmed an earlier message, whose list is l.
func (ls *openLists) askAgain(l *recipientList, unit fusion.Number) {
	was, _ := l.get(unit)
	latest := l.notice
	for i := 0; i < maxRelated && !latest.ReplacedBy.IsZero(); i++ {
		latest, _ = kv.Get[state.Notice](ls.change, state.NoticeKey(latest.ReplacedBy))
	}
	inForce := latest.Kind.Warns() && latest.Open()
	ruleExists := was.Rule <= len(latest.Rules) // call rules count from 1
	if !was.MustConfirm || !inForce || !ruleExists {
		return
	}
	l = ls.of(latest.ID)
	if old, _ := l.get(unit); old.Warned() && !old.MustConfirm {
		r := old
		r.Rule, r.MustConfirm = was.Rule, true
		l.put(old, r)
		l.concerned = append(l.concerned, unit)
	}
}

// dropReply takes back a person's confirmation of a notice, if it was a reply to a text.
func (ls *openLists) dropReply(n state.Notice, unit fusion.Number) {
	l := ls.of(n.ID)
	old, _ := l.get(unit)
	if old.Confirmed.Means != state.ByText || old.Read.Means != state.ByText || !ls.change.Roomy() {
		return
	}
	r := old
	r.Read, r.Confirmed = state.Proof{}, state.Proof{}
	l.put(old, r)
	l.concerned = append(l.concerned, unit)
	ls.undoConfirmation(l, unit)
}

// askToStandIn makes a recipient the deputy of another one, the principal. It reports whether r has changed.
func (l *recipientList) askToStandIn(r *state.Recipient, principal state.Recipient) bool {
	if !principal.MustConfirm {
		return false
	}
	changed := !r.MustConfirm
	if changed {
		r.Rule, r.MustConfirm = principal.Rule, true
	}
	names := principal.Name
	if r.StandIn.Open {
		names = fusion.Shorten(r.StandIn.For+"、"+names, state.MaxName)
	}
	r.StandIn = state.StandIn{For: names, Round: r.StandIn.Round + 1, Open: true, Calls: r.Calls}
	for i := range r.Attempts {
		r.Attempts[i].StandIn = false // earlier attempts didn't name this principal
	}
	l.progress.StandIns = true
	return true
}

// answersStandIn reports whether a deputy's confirmation also accepts the request to stand in. It does if the call
// or text included the request, or if a dispatcher entered it, who sees the request.
func answersStandIn(r state.Recipient, m state.Medium) bool {
	text, call := r.Last(state.ByText), r.Last(state.ByCall)
	return m == state.ByOperator || (m == state.ByCall && call.StandIn) ||
		(m == state.ByText && text.StandIn && text.Outcome == state.AttemptSent)
}
