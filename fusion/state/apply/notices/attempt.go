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

// This file keeps a recipient's attempts, which are texts and calls. A node claims an attempt in the record before
// it makes it, so two nodes never make the same one.

const maxAttempts = 8 // stored for each recipient

// claimAttempts gives a node those of the attempts it asks for that are still needed. A person gets one call at a
// time, across all notices, and at most x.Lines calls are under way.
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
		needless := !there || old.Unit != claim.Unit || old.Settled()
		if needless || overtaken || claim.Attempt.IsZero() {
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
		if a.Reason != state.NoSpeech || r.Reached() { // a call without speech confirms only a text that has arrived
			heardRequestToStandIn := a.StandIn && a.Reason != state.NoSpeech
			r.Confirm(proof, heardRequestToStandIn)
		}
	}
	r.Calling = r.Last(state.ByCall).UnderWay()
	return true
}

func releaseCall(c *apply.Change, unit fusion.Number, attempt fusion.ID) {
	callKey := state.NoticeCallsKey().Number(unit)
	if call, there := kv.Get[state.NoticeCall](c, callKey); there && call.Attempt == attempt {
		c.Delete(callKey)
	}
}

// retryNewNumbers makes the open notices try a person again after their telephone numbers have changed. A number
// that was removed may have been a stranger's, so a reply, or a delivery by text or call, no longer counts.
func retryNewNumbers(c *apply.Change, unit fusion.Number, numberRemoved bool) {
	ls := openLists{change: c}
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if !kv.Has(c, state.RecipientKey(k.LastID(), c.Self().Number, unit)) {
			continue
		}
		l := ls.of(k.LastID())
		// A cancellation or an expiry stays delivered: sending an old all-clear again would only confuse.
		takeBack := numberRemoved && (l.notice.Kind.Warns() || l.notice.Kind == state.CallList)
		if takeBack {
			// A reply to an earlier message is dropped too, since it spares the person confirming this one.
			neverStop := func(fusion.ID) bool { return false }
			for _, n := range append(predecessors(c, l.notice, neverStop), l.notice) {
				ls.dropReply(n, unit)
			}
		}
		l.tryAnew(unit, takeBack)
	}
	ls.close()
}

// tryAnew gives a recipient the full number of texts and calls again, unless nothing is left to do for them.
func (l *recipientList) tryAnew(unit fusion.Number, dropDelivery bool) {
	old, _ := l.get(unit)
	r := old
	if by := r.Delivered.Means; dropDelivery && r.Read.At == 0 && (by == state.ByText || by == state.ByCall) {
		r.Sent, r.Delivered = state.Proof{}, state.Proof{}
	}
	if dropDelivery && r.Sent.Means == state.BySite && r.Read.At == 0 { // the other site has texted the old number
		r.Sent, r.Delivered = state.Proof{}, state.Proof{}
	}
	if (len(r.Attempts) == 0 && r.Sent == old.Sent) || r.Settled() || !l.change.Roomy() {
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
