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

// forSitesAbove returns the recipient in the fields that the first release with notices knew, since that release
// can't read others. The obstacle travels as a failed attempt, which that release discards.
func forSitesAbove(r state.Recipient) state.Recipient {
	r.Attempts, r.Change = nil, 0
	if r.Unreachable != "" {
		r.Attempts = []state.Attempt{{Outcome: state.AttemptFailed, Detail: string(r.Unreachable)}}
	}
	r.Calls -= r.Unplaced // calls that couldn't be placed don't count
	r.Unreachable, r.Unplaced, r.StandIn, r.Renumbered = "", 0, state.StandIn{}, state.Renumbering{}
	return r
}

// sentObstacle returns the obstacle that forSitesAbove has put among the attempts.
func sentObstacle(r state.Recipient) state.Obstacle {
	if len(r.Attempts) != 1 || state.CheckLabel("obstacle", r.Attempts[0].Detail) != nil {
		return ""
	}
	return state.Obstacle(r.Attempts[0].Detail)
}

func withoutObstacles(t state.Tally) state.Tally {
	t.Unreachable, t.Bounced, t.Withheld = 0, 0, 0
	return t
}

// openLists opens the lists that one command changes, each once.
type openLists struct {
	change *apply.Change
	open   []*recipientList
}

// of returns a notice's list, or nil if the notice was deleted.
func (ls *openLists) of(id fusion.ID) *recipientList {
	if i := slices.IndexFunc(ls.open, func(l *recipientList) bool { return l.notice.ID == id }); i >= 0 {
		return ls.open[i]
	}
	n, err := FindNotice(ls.change, id)
	if err != nil {
		return nil
	}
	ls.open = append(ls.open, openList(ls.change, n))
	return ls.open[len(ls.open)-1]
}

func (ls *openLists) close() {
	for _, l := range ls.open {
		l.close()
	}
}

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
	// When the list is closed, the pages of l.deputies and l.concerned are told.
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
	case state.FoundRelieved:
		return state.SetIf(&r.StandIn.Open, false, r.StandIn.Open)
	case state.FoundObstacle:
		return state.SetIf(&r.Unreachable, state.Obstacle(f.Reason), !r.Reached() &&
			r.Unreachable != state.Obstacle(f.Reason))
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

// endAttempt records an outcome. A text that has left may still fail, and a node that was thought dead may still
// know how its attempt ended.
func endAttempt(r *state.Recipient, f state.Finding, at state.Millis) bool {
	i := slices.IndexFunc(r.Attempts, func(a state.Attempt) bool { return a.ID == f.Attempt })
	if i < 0 {
		return false
	}
	a := &r.Attempts[i]
	failedAfterAll := a.Outcome == state.AttemptSent && f.Outcome == state.AttemptFailed
	knownAfterAll := a.Outcome == state.AttemptInterrupted && f.Outcome != state.AttemptInterrupted
	if !a.UnderWay() && !failedAfterAll && !knownAfterAll {
		return false
	}
	a.Ended, a.Outcome, a.Detail, a.Reason = at, f.Outcome, f.Note, f.Reason
	proof := state.Proof{At: at, Means: a.Means, Via: a.Via}
	switch f.Outcome {
	case state.AttemptPostponed:
		*r.Tries(a.Means)-- // a postponed attempt doesn't count
	case state.AttemptSent:
		state.RecordProof(proof, &r.Sent)
	case state.AttemptAnswered:
		if a.Reason == "" { // otherwise the call didn't say the whole text
			state.RecordProof(proof, &r.Delivered, &r.Sent)
		}
	case state.AttemptConfirmed:
		if a.Reason != state.NoSpeech || r.Reached() { // nobody can confirm what they were never told
			heardRequestToStandIn := a.StandIn && a.Reason != state.NoSpeech
			r.Confirm(proof, heardRequestToStandIn)
		}
	}
	r.Calling = r.Last(state.ByCall).UnderWay()
	return true
}

const maxAttempts = 8 // that a recipient keeps

func claimAttempts(c *apply.Change, x state.Claims) error {
	n, err := FindNotice(c, x.Notice)
	if err != nil || !n.Open() {
		return err
	}
	if len(x.Items) > state.MaxFindings || (x.Means != state.ByText && x.Means != state.ByCall) {
		return refuse.Bad("bad_claims", "a node claims at most %d texts or calls at once", state.MaxFindings)
	}
	l := openList(c, n)
	freeLines := x.Lines - len(kv.Keys(c, state.NoticeCallsKey(), kv.NoLimit))
	for _, claim := range x.Items {
		if err := cmp.Or(state.CheckName("node's name", x.Node), state.CheckLabel("gateway", claim.Via)); err != nil {
			return err
		}
		old, there := l.get(claim.Unit)
		// Skip a claim that is needless, or that another node's attempt has overtaken.
		last := old.Last(x.Means)
		overtaken := last.UnderWay() || last.ID != claim.After
		if !there || old.Unit != claim.Unit || old.Settled() || overtaken || claim.Attempt.IsZero() {
			continue
		}
		if x.Means == state.ByCall {
			callKey := state.NoticeCallsKey().Number(claim.Unit)
			dispatcherCalls := old.Taken.By != ""
			if freeLines <= 0 || dispatcherCalls || kv.Has(c, callKey) {
				continue
			}
			freeLines--
			c.Save(callKey, state.NoticeCall{Notice: n.ID, Unit: claim.Unit, Node: x.Node, Attempt: claim.Attempt})
		}
		l.put(old, withAttempt(old, state.Attempt{ID: claim.Attempt, Means: x.Means, Via: claim.Via, Node: x.Node,
			Began: c.At()}))
	}
	l.close()
	return nil
}

// withAttempt returns the recipient with a new attempt. The latest attempt by the other medium is always kept.
func withAttempt(r state.Recipient, a state.Attempt) state.Recipient {
	r.Attempts = slices.DeleteFunc(slices.Clone(r.Attempts), func(old state.Attempt) bool {
		return old.Means == a.Means && old.Outcome == state.AttemptPostponed && old.Reason != state.LineTaken
	})
	a.StandIn = r.StandIn.Open
	r.Attempts = append(r.Attempts, a)
	trimAttempts(&r)
	*r.Tries(a.Means)++
	r.Calling = r.Last(state.ByCall).UnderWay()
	return r
}

// trimAttempts drops the oldest attempts that aren't the latest of their medium.
func trimAttempts(r *state.Recipient) {
	for len(r.Attempts) > maxAttempts {
		i := max(0, slices.IndexFunc(r.Attempts, func(old state.Attempt) bool { return old.ID != r.Last(old.Means).ID }))
		r.Attempts = slices.Delete(r.Attempts, i, i+1)
	}
}

func releaseCall(c *apply.Change, unit fusion.Number, attempt fusion.ID) {
	callKey := state.NoticeCallsKey().Number(unit)
	if call, there := kv.Get[state.NoticeCall](c, callKey); there && call.Attempt == attempt {
		c.Delete(callKey)
	}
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

// askAgain makes a person confirm a warning's latest message. They were spared that because they seemed to
// have confirmed an earlier message, whose list is l.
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

// renumber makes the open notices try a person again after their telephone numbers have changed. A number
// that was removed may have been a stranger's, so a reply, or a delivery by text or call, no longer counts.
func renumber(c *apply.Change, unit fusion.Number, numberRemoved bool) {
	ls := openLists{change: c}
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if !kv.Has(c, state.RecipientKey(k.LastID(), c.Self().Number, unit)) {
			continue
		}
		l := ls.of(k.LastID())
		// A cancellation or an expiry stays delivered: sending an old all-clear again would only confuse.
		takeBack := numberRemoved && (l.notice.Kind.Warns() || l.notice.Kind == state.CallList)
		if takeBack {
			// Earlier messages of the warning count too: a reply to one spares the person confirming this
			// one.
			neverStop := func(fusion.ID) bool { return false }
			for _, n := range append(predecessors(c, l.notice, neverStop), l.notice) {
				ls.dropReply(n, unit)
			}
		}
		l.tryAnew(unit, takeBack)
	}
	ls.close()
}

// tryAnew gives a recipient all tries again, unless they are settled.
func (l *recipientList) tryAnew(unit fusion.Number, dropDelivery bool) {
	old, _ := l.get(unit)
	r := old
	if by := r.Delivered.Means; dropDelivery && r.Read.At == 0 && (by == state.ByText || by == state.ByCall) {
		r.Sent, r.Delivered = state.Proof{}, state.Proof{}
	}
	if len(r.Attempts) == 0 || r.Settled() || !l.change.Roomy() {
		return
	}
	r.Renumbered = state.Renumbering{Round: old.Renumbered.Round + 1, Texts: r.Texts, Calls: r.Calls}
	r.Attempts = slices.Clone(old.Attempts)
	for i := range r.Attempts {
		r.Attempts[i].OldNumbers = true
	}
	if r.Unreachable != state.WarnedAgain {
		r.Unreachable = "" // the leading node checks for obstacles again
	}
	l.put(old, r)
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

// answersStandIn reports whether a confirmation by a medium answers the request. A dispatcher sees the
// request while speaking with the deputy.
func answersStandIn(r state.Recipient, m state.Medium) bool {
	text, call := r.Last(state.ByText), r.Last(state.ByCall)
	return m == state.ByOperator || (m == state.ByCall && call.StandIn) ||
		(m == state.ByText && text.StandIn && text.Outcome == state.AttemptSent)
}
