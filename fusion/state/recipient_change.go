package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MaxFindings limits the findings or claims in one command.
const MaxFindings = 100

// Findings are news about recipients of this site. They come in batches, since there may be 50,000 recipients.
type Findings struct {
	Items []Finding `json:"items"`
}

// Finding is one piece of news about a recipient. It is ignored if it no longer applies.
type Finding struct {
	Notice  fusion.ID     `json:"notice"`
	Unit    fusion.Number `json:"unit"`
	What    FindingKind   `json:"what"`
	Means   Medium        `json:"means,omitempty"`
	Via     string        `json:"via,omitempty"`  // as in Proof; for FoundTaken, the dispatcher
	Note    string        `json:"note,omitempty"` // as in Proof, or the Detail of an attempt
	Attempt fusion.ID     `json:"attempt,omitzero"`
	Outcome AttemptEnd    `json:"outcome,omitempty"`
	Other   fusion.Number `json:"other,omitempty"`  // the deputy, or the dispatcher's unit
	Reason  string        `json:"reason,omitempty"` // an Obstacle, or as in Attempt
}

// FindingKind says what was found.
type FindingKind string

// The kinds of finding.
const (
	FoundDelivered FindingKind = "delivered"
	FoundRead      FindingKind = "read"
	FoundConfirmed FindingKind = "confirmed"
	FoundEnded     FindingKind = "ended"    // an attempt has its outcome
	FoundDeputy    FindingKind = "deputy"   // the person's deputy is called
	FoundStandIn   FindingKind = "stand_in" // the person is a deputy, and must confirm under the rule of Other
	FoundCovered   FindingKind = "covered"  // the deputy has confirmed for the person
	FoundOverdue   FindingKind = "overdue"
	FoundTaken     FindingKind = "taken"    // a dispatcher calls the person instead of the system
	FoundReleased  FindingKind = "released" // the system may call again
	FoundObstacle  FindingKind = "obstacle" // the person can't be reached; without a Reason: they can again
	FoundAgreed    FindingKind = "agreed"   // a deputy's page confirms the request whose StandInID is in Attempt
	FoundRelieved  FindingKind = "relieved" // the deputy isn't needed any more
)

// Check returns the refusal that the record would give for a batch with this finding.
func (f Finding) Check() error {
	if f.What == FoundEnded && !f.Outcome.valid() {
		return bad("bad_outcome", "no outcome %.20q", string(f.Outcome))
	}
	return cmp.Or(checkLabel("means", string(f.Means)), checkLabel("gateway", f.Via), checkLabel("note", f.Note),
		checkLabel("reason", f.Reason))
}

// openLists opens the lists that one command changes, each once.
type openLists struct {
	change *change
	open   []*recipientList
}

// of returns a notice's list, or nil if the notice was deleted.
func (ls *openLists) of(id fusion.ID) *recipientList {
	if i := slices.IndexFunc(ls.open, func(l *recipientList) bool { return l.notice.ID == id }); i >= 0 {
		return ls.open[i]
	}
	n, err := ls.change.notice(id)
	if err != nil {
		return nil
	}
	ls.open = append(ls.open, ls.change.openList(n))
	return ls.open[len(ls.open)-1]
}

func (ls *openLists) close() {
	for _, l := range ls.open {
		l.close()
	}
}

func (c *change) noteFindings(x Findings) error {
	if len(x.Items) > MaxFindings {
		return bad("too_many_findings", "at most %d findings at once", MaxFindings)
	}
	ls := openLists{change: c}
	for _, f := range x.Items {
		if err := f.Check(); err != nil {
			return err
		}
		if f.What == FoundEnded {
			c.releaseCall(f.Unit, f.Attempt)
		}
		if l := ls.of(f.Notice); l != nil {
			if takenBack := l.note(f); takenBack {
				ls.undoConfirmation(l, f.Unit)
			}
		}
	}
	ls.close()
	c.signByCallLists(x.Items)
	return nil
}

// note applies a finding, and reports whether it has taken a confirmation back.
func (l *recipientList) note(f Finding) (unconfirmed bool) {
	old, there := l.get(f.Unit)
	r := old
	r.Attempts = slices.Clone(old.Attempts)
	if !there || !l.apply(&r, f) {
		return false
	}
	r.clearOutdated()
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

func (r *Recipient) clearOutdated() {
	if r.Settled() { // nothing is left to do, so no dispatcher needs to call
		r.Taken = Taking{}
	}
	if r.Reached() {
		r.Unreachable = ""
	}
}

// apply changes a recipient, and reports whether the finding was news.
func (l *recipientList) apply(r *Recipient, f Finding) bool {
	at := l.change.at()
	proof := Proof{At: at, Means: f.Means, Via: f.Via, Note: f.Note}
	switch f.What {
	case FoundDelivered:
		return recordProof(proof, &r.Delivered, &r.Sent)
	case FoundRead:
		return recordProof(proof, &r.Read, &r.Delivered, &r.Sent)
	case FoundConfirmed:
		return r.confirm(proof, r.answersStandIn(f.Means))
	case FoundAgreed:
		answersOpenRequest := r.StandIn.Open && f.Attempt == StandInID(l.notice.ID, r.StandIn.Round)
		if !answersOpenRequest {
			return false
		}
		return r.confirm(proof, answersOpenRequest)
	case FoundRelieved:
		return setIf(&r.StandIn.Open, false, r.StandIn.Open)
	case FoundObstacle:
		return setIf(&r.Unreachable, Obstacle(f.Reason), !r.Reached() && r.Unreachable != Obstacle(f.Reason))
	case FoundEnded:
		if ended := r.endAttempt(f, at); !ended {
			return false
		}
		lastCallFailed := f.Outcome == AttemptFailed && r.Last(ByCall).ID == f.Attempt
		if lastCallFailed {
			r.Unplaced++ // counts the calls that failed
		}
		if r.repliedToAnotherText() {
			r.Delivered, r.Read, r.Confirmed = Proof{}, Proof{}, Proof{}
		}
		return true
	case FoundReleased:
		return setIf(&r.Taken, Taking{}, r.Taken.By != "")
	case FoundStandIn:
		principal, _ := l.get(f.Other)
		return l.askToStandIn(r, principal)
	case FoundDeputy:
		return setIf(&r.Deputy, f.Other, r.Deputy == 0 && !r.Answered())
	case FoundCovered:
		return setIf(&r.Covered, at, !r.Answered())
	case FoundOverdue:
		late := setIf(&r.Overdue, at, r.Overdue == 0 && !r.Answered())
		if late {
			l.escalate() // shows the notice to the parent site
		}
		return late
	case FoundTaken:
		return setIf(&r.Taken, Taking{By: f.Via, Unit: f.Other, At: at}, r.Taken.By == "" && !r.Settled())
	}
	return false
}

// repliedToAnotherText reports whether a reply is the only sign of delivery, although all our texts have
// failed. The reply must then answer some other text, and proves nothing.
func (r Recipient) repliedToAnotherText() bool {
	mayHaveArrived := func(a Attempt) bool { return a.Means == ByText && a.Outcome != AttemptFailed }
	return r.Confirmed.Means == ByText && r.Delivered.At == r.Confirmed.At &&
		r.Last(ByText).Outcome == AttemptFailed && !slices.ContainsFunc(r.Attempts, mayHaveArrived)
}

// confirm notes a confirmation, which may answer a request to stand in, and reports whether it was new.
func (r *Recipient) confirm(p Proof, answersRequest bool) bool {
	agreed := r.agree(answersRequest, p.At)
	return recordProof(p, &r.Confirmed, &r.Read, &r.Delivered, &r.Sent) || agreed
}

// setIf sets a field if a condition holds, and returns the condition.
func setIf[T any](field *T, value T, when bool) bool {
	if when {
		*field = value
	}
	return when
}

// recordProof sets a step of the evidence unless it is proved already, and the earlier steps that it implies.
func recordProof(p Proof, step *Proof, implied ...*Proof) bool {
	if step.At != 0 {
		return false
	}
	*step = p
	p.Note = "" // the implied steps get no note
	for _, earlier := range implied {
		setIf(earlier, p, earlier.At == 0)
	}
	return true
}

// endAttempt records an outcome. A text that has left may still fail, and a node that was thought dead may still
// know how its attempt ended.
func (r *Recipient) endAttempt(f Finding, at Millis) bool {
	i := slices.IndexFunc(r.Attempts, func(a Attempt) bool { return a.ID == f.Attempt })
	if i < 0 {
		return false
	}
	a := &r.Attempts[i]
	failedAfterAll := a.Outcome == AttemptSent && f.Outcome == AttemptFailed
	knownAfterAll := a.Outcome == AttemptInterrupted && f.Outcome != AttemptInterrupted
	if !a.UnderWay() && !failedAfterAll && !knownAfterAll {
		return false
	}
	a.Ended, a.Outcome, a.Detail, a.Reason = at, f.Outcome, f.Note, f.Reason
	proof := Proof{At: at, Means: a.Means, Via: a.Via}
	switch f.Outcome {
	case AttemptPostponed:
		*r.tries(a.Means)-- // a postponed attempt doesn't count
	case AttemptSent:
		recordProof(proof, &r.Sent)
	case AttemptAnswered:
		if a.Reason == "" { // otherwise the call didn't say the whole text
			recordProof(proof, &r.Delivered, &r.Sent)
		}
	case AttemptConfirmed:
		if a.Reason != NoSpeech || r.Reached() { // nobody can confirm what they were never told
			heardRequestToStandIn := a.StandIn && a.Reason != NoSpeech
			r.confirm(proof, heardRequestToStandIn)
		}
	}
	r.Calling = r.Last(ByCall).UnderWay()
	return true
}

// tries returns the recipient's counter of attempts by a medium.
func (r *Recipient) tries(m Medium) *int {
	if m == ByCall {
		return &r.Calls
	}
	return &r.Texts
}

// Claims reserve texts or calls of one notice for a node. The node then reads which of them it has got.
type Claims struct {
	Notice fusion.ID `json:"notice"`
	Node   string    `json:"node"`
	Means  Medium    `json:"means"`
	Lines  int       `json:"lines,omitempty"` // calls that the site may make at once
	Items  []Claim   `json:"items"`
}

// Claim asks for one attempt. It fails if there was another one since the attempt After.
type Claim struct {
	Unit    fusion.Number `json:"unit"`
	Attempt fusion.ID     `json:"attempt"`
	After   fusion.ID     `json:"after,omitzero"`
	Via     string        `json:"via,omitempty"`
}

// NoticeCall is a call that is under way. There is at most one for a person, whatever the notice.
type NoticeCall struct {
	Notice  fusion.ID     `json:"notice"`
	Unit    fusion.Number `json:"unit"`
	Node    string        `json:"node"`
	Attempt fusion.ID     `json:"attempt"`
}

const maxAttempts = 8 // that a recipient keeps

func noticeCallsKey() kv.Key { return tNotice.Named("c") }

func (c *change) claimAttempts(x Claims) error {
	n, err := c.notice(x.Notice)
	if err != nil || !n.Open() {
		return err
	}
	if len(x.Items) > MaxFindings || (x.Means != ByText && x.Means != ByCall) {
		return bad("bad_claims", "a node claims at most %d texts or calls at once", MaxFindings)
	}
	l := c.openList(n)
	freeLines := x.Lines - len(kv.Keys(c, noticeCallsKey(), noLimit))
	for _, claim := range x.Items {
		if err := cmp.Or(checkName("node's name", x.Node), checkLabel("gateway", claim.Via)); err != nil {
			return err
		}
		old, there := l.get(claim.Unit)
		// Skip a claim that is needless, or that another node's attempt has overtaken.
		last := old.Last(x.Means)
		overtaken := last.UnderWay() || last.ID != claim.After
		if !there || old.Unit != claim.Unit || old.Settled() || overtaken || claim.Attempt.IsZero() {
			continue
		}
		if x.Means == ByCall {
			callKey := noticeCallsKey().Number(claim.Unit)
			dispatcherCalls := old.Taken.By != ""
			if freeLines <= 0 || dispatcherCalls || kv.Has(c, callKey) {
				continue
			}
			freeLines--
			c.Save(callKey, NoticeCall{Notice: n.ID, Unit: claim.Unit, Node: x.Node, Attempt: claim.Attempt})
		}
		l.put(old, old.withAttempt(Attempt{ID: claim.Attempt, Means: x.Means, Via: claim.Via, Node: x.Node, Began: c.at()}))
	}
	l.close()
	return nil
}

// withAttempt returns the recipient with a new attempt. The latest attempt by the other medium is always kept.
func (r Recipient) withAttempt(a Attempt) Recipient {
	r.Attempts = slices.DeleteFunc(slices.Clone(r.Attempts), func(old Attempt) bool {
		return old.Means == a.Means && old.Outcome == AttemptPostponed && old.Reason != LineTaken
	})
	a.StandIn = r.StandIn.Open
	r.Attempts = append(r.Attempts, a)
	r.trimAttempts()
	*r.tries(a.Means)++
	r.Calling = r.Last(ByCall).UnderWay()
	return r
}

// trimAttempts drops the oldest attempts that aren't the latest of their medium.
func (r *Recipient) trimAttempts() {
	for len(r.Attempts) > maxAttempts {
		i := max(0, slices.IndexFunc(r.Attempts, func(old Attempt) bool { return old.ID != r.Last(old.Means).ID }))
		r.Attempts = slices.Delete(r.Attempts, i, i+1)
	}
}

func (c *change) releaseCall(unit fusion.Number, attempt fusion.ID) {
	callKey := noticeCallsKey().Number(unit)
	if call, there := kv.Get[NoticeCall](c, callKey); there && call.Attempt == attempt {
		c.Delete(callKey)
	}
}

// undoConfirmation undoes what followed from a confirmation that has turned out false.
func (ls *openLists) undoConfirmation(l *recipientList, unit fusion.Number) {
	if l.notice.Kind == CallList {
		for _, n := range samePerson(ls.change, unit) {
			ls.change.unsignStepMessages(l.notice.ID, n)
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
		latest, _ = kv.Get[Notice](ls.change, noticeKey(latest.ReplacedBy))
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
func (ls *openLists) dropReply(n Notice, unit fusion.Number) {
	l := ls.of(n.ID)
	old, _ := l.get(unit)
	if old.Confirmed.Means != ByText || old.Read.Means != ByText || !ls.change.Roomy() {
		return
	}
	r := old
	r.Read, r.Confirmed = Proof{}, Proof{}
	l.put(old, r)
	l.concerned = append(l.concerned, unit)
	ls.undoConfirmation(l, unit)
}

// Renumbering is the last change of a recipient's telephone numbers. Their tries count from there.
type Renumbering struct {
	Round int `cbor:"1,keyasint"`           // grows with each change
	Texts int `cbor:"2,keyasint,omitempty"` // the tries before it
	Calls int `cbor:"3,keyasint,omitempty"`
}

// renumber makes the open notices try a person again after their telephone numbers have changed. A number
// that was removed may have been a stranger's, so a reply, or a delivery by text or call, no longer counts.
func (c *change) renumber(unit fusion.Number, numberRemoved bool) {
	ls := openLists{change: c}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		if !kv.Has(c, recipientKey(k.LastID(), c.self().Number, unit)) {
			continue
		}
		l := ls.of(k.LastID())
		// A cancellation or an expiry stays delivered: sending an old all-clear again would only confuse.
		takeBack := numberRemoved && (l.notice.Kind.Warns() || l.notice.Kind == CallList)
		if takeBack {
			// Earlier messages of the warning count too: a reply to one spares the person confirming this
			// one.
			neverStop := func(fusion.ID) bool { return false }
			for _, n := range append(c.predecessors(l.notice, neverStop), l.notice) {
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
	if by := r.Delivered.Means; dropDelivery && r.Read.At == 0 && (by == ByText || by == ByCall) {
		r.Sent, r.Delivered = Proof{}, Proof{}
	}
	if len(r.Attempts) == 0 || r.Settled() || !l.change.Roomy() {
		return
	}
	r.Renumbered = Renumbering{Round: old.Renumbered.Round + 1, Texts: r.Texts, Calls: r.Calls}
	r.Attempts = slices.Clone(old.Attempts)
	for i := range r.Attempts {
		r.Attempts[i].OldNumbers = true
	}
	if r.Unreachable != WarnedAgain {
		r.Unreachable = "" // the leading node checks for obstacles again
	}
	l.put(old, r)
}
